// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.internal.TransportThreads;
import io.raftwire.metrics.internal.Registries;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * The report of the member that records in a registry, and the latest ones of its peers. Only the
 * events are collected all the time. Nothing else is computed or requested unless a dashboard asks.
 * Thread-safe. A report looks like this:
 *
 * <pre>
 * {"id": "1", "time": 81234, "condition": "ready", "conditionName": "READY",
 *  "committed": 1200, "applied": 1190,
 *  "gauges": {"member.lag/2": 5.0, "node.disk.free": 1.0E10},
 *  "links": {"2": {"urls": "http://b:2380", "state": "connected", "rtt": 0.0004,
 *                  "sent": 9000, "received": 4000, "saved": 0,
 *                  "since": 2100, "phase": "CONNECTING", "age": 900, "thin": false,
 *                  "send.append": 7000, "receive.proposal": 3000,
 *                  "send.wire.msgapp": 7200, "dropped": 0,
 *                  "dropsSent": false, "dropsReceived": false}},
 *  "authenticationFailures": ["https://c:2380"],
 *  "snapshots": [{"peer": "2", "direction": "send", "progress": 1000, "size": 5000}],
 *  "events": [{"name": "elected", "peer": "2", "time": 70100, "until": 70100,
 *              "count": 1, "amount": 5}]}
 * </pre>
 *
 * The time is in milliseconds of a monotonic clock, and the byte counts are totals without the
 * reports themselves. An unknown value is absent. A link drops messages during an injected
 * partition. A link between hosts that carries no messages has {@code "blocked": true}. A link has
 * the message bytes of each direction and class, the bytes on the wire of each channel, and the
 * number of messages that were dropped for a harmful reason. The snapshots are those in transit,
 * with a size of -1 if it is unknown. The events are those of the last hour, and at most 40 of each
 * {@link TimelineEvent.Kind}. Older members report no {@link AuthenticationFailures}.
 *
 * <p>The {@code condition} is a phrase to be shown, and a reader decides by its enum's name. A link
 * has the time {@code since} which this process has had streams of the peer, and a {@code phase}
 * while a lack of streams is no fault. Its {@code age} is the time since a phase began or a stream
 * opened. It is {@code thin} if a message from the peer needs seconds to arrive. Older members
 * report none of those, and their pages refuse a report with a new value of {@code state}.
 *
 * <p>A host also names its {@code cluster}, because clusters of hosts may share the transport's id.
 * Its {@code stopped} and {@code atRisk} have the {@code count} and the {@code first} ids of such
 * groups, and {@code atRisk} has the first {@code failures} that would stop one. Its {@code lags}
 * have the largest lag of each host in the groups that it leads, or -1 if one of those lags is
 * unknown. Its {@code zones} has the zone of each host, and its {@code moves} has the numbers of
 * the {@code running} and the {@code next} ones, and the {@code first} of them.
 */
public final class Reports {

  // A dashboard is given only the registry, so this is how it finds the recorders.
  private static final Map<MeterRegistry, WeakReference<Reports>> BY_REGISTRY = new WeakHashMap<>();

  private static final String PREFIX = "raftwire.";
  private static final Set<String> GAUGES =
      Set.of(
          "member.leader",
          "member.voter",
          "member.lag",
          "node.term",
          "node.disk.free",
          "host.groups",
          "host.leaders",
          "host.leaderless.groups",
          "host.unready.groups",
          "host.failed.groups",
          "host.busiest.group",
          "host.busiest.bytes.per.second");

  private record Received(String report, long time) {}

  private final MeterRegistry registry;
  private final Map<String, Supplier<?>> details = new ConcurrentHashMap<>();
  private final Set<Peer> peers = ConcurrentHashMap.newKeySet();
  private final Map<MemberId, EventLog> transportEvents = new ConcurrentHashMap<>();
  private final Map<MemberId, AuthenticationFailures> failures = new ConcurrentHashMap<>();
  // Also those of remotes, since a joining member gets its snapshot from a leader that is no peer
  // yet.
  private final Map<Link, MemberId> allLinks = new ConcurrentHashMap<>();
  private final EventLog raftEvents = new EventLog();
  private volatile @Nullable MemberId shown;

  private Reports(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Returns the instance of a registry, which lasts while a caller holds it. */
  public static Reports of(MeterRegistry registry) {
    synchronized (BY_REGISTRY) {
      WeakReference<Reports> known = BY_REGISTRY.get(registry);
      Reports reports = known == null ? null : known.get();
      if (reports == null) {
        reports = new Reports(registry);
        BY_REGISTRY.put(registry, new WeakReference<>(reports));
      }
      return reports;
    }
  }

  /** Sets the member whose cluster the dashboard shows: that of the latest transport. */
  public void show(MemberId local) {
    shown = local;
  }

  /** Sets that member unless a transport has done so, since a transport may have no recorder. */
  public void showIfAbsent(MemberId local) {
    if (shown == null) {
      shown = local;
    }
  }

  /** Records an event of the driver, node or host. A registry has at most one of those. */
  public void record(TimelineEvent event) {
    raftEvents.add(event, millis());
  }

  /** Records an event of a member's transport. */
  public void record(MemberId local, TimelineEvent event) {
    eventsOf(local).add(event, millis());
  }

  private EventLog eventsOf(MemberId local) {
    return transportEvents.computeIfAbsent(local, id -> new EventLog());
  }

  /** Returns those of a member's requests, to its peers and to any other URL. */
  public AuthenticationFailures authenticationFailures(MemberId local) {
    return failures.computeIfAbsent(local, id -> new AuthenticationFailures(this::millis));
  }

  /** Adds a value that no meter has to the report. The supplier may be called on any thread. */
  public void detail(String name, Supplier<?> value) {
    details.put(name, value);
  }

  /** Removes such a value. */
  public void removeDetail(String name) {
    details.remove(name);
  }

  /** Reports the snapshots on a link to a peer or a remote, until the result is disposed. */
  public Disposable addSnapshots(MemberId local, Link link) {
    allLinks.put(link, local);
    return () -> allLinks.remove(link);
  }

  /** Adds a peer, and checks its link for events once a second until the result is disposed. */
  public Disposable add(MemberId local, Link link, Supplier<PeerUrls> urls, Mono<String> report) {
    Peer peer = new Peer(local, link, urls, report);
    // At its start, a member adds peers that are not new.
    if (peersOf(local).stream().anyMatch(other -> other.link.isSettled())) {
      record(local, new TimelineEvent(TimelineEvent.Kind.MEMBERSHIP, "added", link.peer, 0));
    }
    peers.add(peer);
    return Disposables.composite(
        () -> peers.remove(peer),
        TransportThreads.TIMER.schedulePeriodically(link::check, 1, 1, TimeUnit.SECONDS));
  }

  /** Returns the report of a local member. It reads gauges, which may block. */
  public String report(MemberId local) {
    Map<String, Object> links = new TreeMap<>();
    peersOf(local).forEach(peer -> links.put(peer.link.peer, peer.describe()));
    Map<String, Object> report =
        new TreeMap<>(Map.of("id", local, "time", millis(), "gauges", Map.of(), "links", links));
    List<Map<String, Object>> events = new ArrayList<>(eventsOf(local).describe(millis()));
    report.put("events", events);
    report.put("authenticationFailures", authenticationFailures(local).describe());
    report.put(
        "snapshots",
        allLinks.entrySet().stream()
            .filter(link -> link.getValue().equals(local))
            .flatMap(link -> link.getKey().snapshots())
            .toList());
    // If members share the registry, the rest may be that of another one.
    if (peers.stream().allMatch(peer -> peer.local.equals(local))) {
      events.addAll(raftEvents.describe(millis()));
      report.put("gauges", gauges());
      details.forEach((name, value) -> report.put(name, value.get()));
    }
    return JsonText.write(report);
  }

  /**
   * Returns this member's report and the latest of each peer, with their ages and the wall times of
   * their arrivals in milliseconds, and requests the next ones. So a peer that does not respond
   * delays no other. A report is a string, because that of a peer may be malformed.
   */
  public String cluster() {
    // If members share the registry, the shown one may have stopped.
    MemberId local =
        peers.stream().anyMatch(peer -> peer.local.equals(shown))
            ? shown
            : peers.stream().map(peer -> peer.local).min(Comparator.naturalOrder()).orElse(shown);
    Reports parent = local == null ? parent() : null;
    if (parent != null) {
      return parent.cluster();
    }
    List<Map<String, Object>> all = new ArrayList<>();
    if (local != null) {
      all.add(entry(local.toString(), 0, report(local)));
      for (Peer peer : peersOf(local)) {
        Received last = peer.last;
        if (last != null) {
          all.add(entry(peer.link.peer, millis() - last.time(), last.report()));
        }
        peer.refresh();
      }
    }
    return JsonText.write(all);
  }

  private Map<String, Object> entry(String id, long age, String report) {
    long arrival = registry.config().clock().wallTime() - age;
    return Map.of("id", id, "age", age, "arrival", arrival, "report", report);
  }

  /** A dashboard may be given one part of the composite registry in which the member records. */
  private @Nullable Reports parent() {
    synchronized (BY_REGISTRY) {
      return BY_REGISTRY.values().stream()
          .map(WeakReference::get)
          .filter(
              other ->
                  other != null
                      && other.registry instanceof CompositeMeterRegistry all
                      && all.getRegistries().contains(registry))
          .findFirst()
          .orElse(null);
    }
  }

  private List<Peer> peersOf(MemberId local) {
    return peers.stream().filter(peer -> peer.local.equals(local)).toList();
  }

  // A composite reads an arbitrary child, which may have no values, as OpenTelemetry's bridge.
  private Map<String, Double> gauges() {
    return Stream.concat(Stream.of(registry), Registries.leaves(registry))
        .distinct()
        .map(Reports::gauges)
        .filter(values -> !values.isEmpty())
        .findFirst()
        .orElse(Map.of());
  }

  private static Map<String, Double> gauges(MeterRegistry source) {
    Map<String, Double> values = new TreeMap<>();
    source.forEachMeter(
        meter -> {
          String name = meter.getId().getName();
          if (meter instanceof Gauge gauge
              && name.startsWith(PREFIX)
              && GAUGES.contains(name.substring(PREFIX.length()))) {
            Stream<String> tags =
                Stream.of("peer", "direction", "rank")
                    .map(meter.getId()::getTag)
                    .filter(Objects::nonNull);
            values.put(
                Stream.concat(Stream.of(name.substring(PREFIX.length())), tags)
                    .collect(Collectors.joining("/")),
                gauge.value());
          }
        });
    values.values().removeIf(value -> !Double.isFinite(value));
    return values;
  }

  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(registry.config().clock().monotonicTime());
  }

  private final class Peer {
    private final MemberId local;
    private final Link link;
    private final Supplier<PeerUrls> urls;
    private final Mono<String> report;
    private final AtomicBoolean requested = new AtomicBoolean();
    private volatile @Nullable Received last;

    Peer(MemberId local, Link link, Supplier<PeerUrls> urls, Mono<String> report) {
      this.local = local;
      this.link = link;
      this.urls = urls;
      this.report = report;
    }

    Map<String, Object> describe() {
      Map<String, Object> json = link.describe();
      json.put("urls", urls.get());
      return json;
    }

    void refresh() {
      if (!requested.getAndSet(true)) {
        // The page shows a failure as the growing age of the last report.
        report
            .onErrorComplete()
            .doFinally(signal -> requested.set(false))
            .subscribe(text -> last = new Received(text, millis()));
      }
    }
  }
}
