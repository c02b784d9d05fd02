// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.TransportRecorder;
import io.raftwire.internal.TransportThreads;
import io.raftwire.metrics.RaftwirePeerRecorder.Lifecycle;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.metrics.internal.report.Link;
import io.raftwire.metrics.internal.report.Reports;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Publishes the activity of one transport as Micrometer meters.
 *
 * <pre>{@code
 * MicrometerRecorder recorder = MicrometerRecorder.builder(registry).build();
 * RaftHttpConfig.builder(id, clusterId).recorder(recorder)...
 * }</pre>
 *
 * <p>A peer's meters are registered at zero when the peer is added. They stay after the transport
 * has stopped, until {@link #close}. The gauges of a removed peer go when its connections are
 * closed. Its counters stay for ten minutes, so that each backend gets their last values. The step
 * of a push registry must therefore be shorter.
 *
 * <p>Callers that the application has not added share the series of the peer {@code unknown}. A
 * joining member gets its snapshot from such a caller, so the sender of a snapshot gets series of
 * its own, as long as fewer than eight peers have them.
 *
 * <p>Each transport needs its own recorder. Recorders may share a registry, and a meter with the
 * same tags then has their sum. A client needs no {@linkplain Builder#tags tags} beside a member.
 *
 * <p>A peer has about 190 Prometheus series, and so has {@code unknown}. The recorder runs on event
 * loops and on the threads that send, and performs no I/O. A value that is not known is absent,
 * such as the round-trip time of a peer that has stopped responding.
 */
public final class MicrometerRecorder implements TransportRecorder, AutoCloseable {

  /** The tag value for all callers that the application has not added. */
  static final String UNKNOWN = "unknown";

  // Limits the work that remote clients can cause, since a host's gauges visit all its groups.
  private static final Duration REPORT_LIFETIME = Duration.ofMillis(250);

  // Any admitted client can send snapshots under invented ids. A cluster has fewer peers than this.
  private static final int MAX_PEERS_WITH_CALLERS = 8;

  private final SharedMeters registry;
  private final Set<MeterNames> names;
  private final Tags tags;
  private final ObservationRegistry observations;
  private final MeterSet transport;
  private final Clock clock;
  private final Reports reports;
  private final Mono<String> report;
  private volatile @Nullable MemberId member;
  private volatile BiPredicate<MemberId, Direction> partitioned = (peer, direction) -> false;
  private final ConcurrentMap<MemberId, MeterSet> peers = new ConcurrentHashMap<>();
  private final Set<MeterSet> stopped = ConcurrentHashMap.newKeySet();
  // By the local id. A host, its transport and its client port record into the same set.
  private final ConcurrentMap<MemberId, MeterSet> unknown = new ConcurrentHashMap<>();

  private MicrometerRecorder(Builder builder) {
    this.registry = new SharedMeters(builder.registry);
    this.clock = builder.registry.config().clock();
    this.reports = Reports.of(builder.registry);
    this.report =
        Mono.fromSupplier(() -> member)
            .map(reports::report)
            .onErrorStop()
            .subscribeOn(TransportThreads.WORKERS)
            .cache(REPORT_LIFETIME, TransportThreads.TIMER);
    this.names = builder.names;
    this.tags = builder.tags;
    this.observations = builder.observations;
    this.transport = new MeterSet(registry, tags, Map.of());
    if (!names.contains(MeterNames.RAFTWIRE)) {
      transport.close(); // etcd has no meters of this kind
    }
    transport.gaugeValue(RaftwireMeter.INBOUND_STALLED);
    transport.timer(RaftwireMeter.INBOUND_STALLS);
    transport.counter(RaftwireMeter.CERTIFICATE_RELOADS, "success");
    transport.counter(RaftwireMeter.CERTIFICATE_RELOADS, "failure");
  }

  /**
   * Returns a builder for a recorder that registers its meters only in the given registry.
   *
   * <p>A {@code MeterFilter} on that registry may drop the {@code peer} tag: counters then survive
   * the removal of a peer, and gauges report the sum over all peers. Do not put such a filter on a
   * child of a composite registry, where removing one peer would remove the meters of all. The
   * dashboard and the alert rules do not work without that tag.
   */
  public static Builder builder(MeterRegistry registry) {
    return new Builder(registry);
  }

  @Override
  public PeerRecorder peer(MemberId local, MemberId peer) {
    PeerRecorder recorder = caller(local, peer);
    recorder.added();
    return recorder;
  }

  @Override
  public PeerRecorder caller(MemberId local, MemberId peer) {
    // rafthttp reserves ID 0 for "none". etcd exposes a series for it, which is a bug.
    if (peer.value() == 0) {
      return TransportRecorder.noop().peer(local, peer);
    }
    MeterSet meters = new MeterSet(registry, tags, ends(local, peer.toString()), unknown(local));
    Link link = link(local, peer.toString(), way -> partitioned.test(peer, way));
    Disposable snapshots = reports.addSnapshots(local, link);
    Runnable closed =
        () -> {
          snapshots.dispose();
          stopped.add(meters);
        };
    Lifecycle lifecycle =
        new Lifecycle(
            () -> publish(peer, meters),
            () -> publishCaller(peer, meters),
            () -> retire(meters),
            closed);
    return recorder(local, peer.toString(), meters, link, lifecycle);
  }

  private void retire(MeterSet meters) {
    stopped.remove(meters);
    peers.values().remove(meters);
    meters.retire();
  }

  // The counters of a peer that is added again, or whose transport is replaced, continue.
  private void publish(MemberId peer, MeterSet meters) {
    MeterSet before = peers.put(peer, meters);
    if (before != null && !before.equals(meters)) {
      before.retire();
    }
    meters.publish();
  }

  private void publishCaller(MemberId peer, MeterSet meters) {
    if (peers.size() < MAX_PEERS_WITH_CALLERS && peers.putIfAbsent(peer, meters) == null) {
      meters.publish();
    }
  }

  @Override
  public PeerRecorder unknownPeers(MemberId local) {
    // A client has the ID 0, and must not displace a member that shares its registry.
    if (local.value() != 0) {
      // A transport that replaces a stopped one may lack some of its peers, or have another id.
      stopped.forEach(this::retire);
      MemberId before = member;
      MeterSet former = before == null || before.equals(local) ? null : unknown.remove(before);
      if (former != null) {
        former.retire();
      }
      member = local;
      reports.show(local);
    }
    Lifecycle none = new Lifecycle(() -> {}, () -> {}, () -> {}, () -> {});
    return recorder(local, UNKNOWN, unknown(local), link(local, UNKNOWN, way -> false), none);
  }

  private MeterSet unknown(MemberId local) {
    return unknown.computeIfAbsent(
        local,
        id -> {
          MeterSet meters = new MeterSet(registry, tags, ends(local, UNKNOWN));
          if (names.contains(MeterNames.RAFTWIRE)) {
            ZeroSeries.ofUnknownPeers(meters, local.value() == 0);
          }
          return meters;
        });
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public void partitions(BiPredicate<MemberId, Direction> partitioned) {
    this.partitioned = partitioned;
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public Mono<String> report() {
    return report;
  }

  private static Map<KeyName, String> ends(MemberId local, String peer) {
    return Map.of(
        RaftwireTag.LOCAL_ID, local.toString(),
        RaftwireTag.PEER, peer,
        EtcdTag.LOCAL, local.toString(),
        EtcdTag.REMOTE, peer,
        EtcdTag.TO, peer,
        EtcdTag.FROM, peer);
  }

  private Link link(MemberId local, String peer, Predicate<Direction> isPartitioned) {
    return new Link(
        peer, event -> reports.record(local, event), clock::monotonicTime, isPartitioned);
  }

  private PeerRecorder recorder(
      MemberId local, String peer, MeterSet meters, Link link, Lifecycle lifecycle) {
    return new RaftwirePeerRecorder(
        names.contains(MeterNames.RAFTWIRE)
            ? meters
            : new MeterSet(registry, tags, ends(local, peer), null),
        names.contains(MeterNames.ETCD) ? new EtcdPeerRecorder(meters) : new PeerRecorder() {},
        new RequestObserver(observations, peer),
        link,
        reports.authenticationFailures(local),
        (urls, remote) -> reports.add(local, link, urls, remote),
        lifecycle);
  }

  @Override
  public void inboundStallBegan() {
    transport.gaugeValue(RaftwireMeter.INBOUND_STALLED).incrementAndGet();
  }

  @Override
  public void inboundStalled(Duration stall) {
    transport.gaugeValue(RaftwireMeter.INBOUND_STALLED).decrementAndGet();
    transport.timer(RaftwireMeter.INBOUND_STALLS).record(stall);
  }

  @Override
  public void certificatesReloaded() {
    transport.counter(RaftwireMeter.CERTIFICATE_RELOADS, "success").increment();
  }

  @Override
  public void certificateReloadFailed() {
    transport.counter(RaftwireMeter.CERTIFICATE_RELOADS, "failure").increment();
  }

  @Override
  public void certificateExpires(Instant notAfter, Duration validity) {
    // The conversion saturates, since some certificates are valid until the year 9999.
    transport.gaugeIfKnown(
        RaftwireMeter.CERTIFICATE_VALIDITY, () -> TimeUnit.NANOSECONDS.convert(validity), "peer");
    transport.gaugeIfKnown(
        RaftwireMeter.CERTIFICATE_EXPIRY,
        () -> TimeUnit.NANOSECONDS.convert(Duration.between(Instant.now(), notAfter)),
        "peer");
  }

  /**
   * Removes all meters of this recorder at once, except those that another one shares. Call it
   * after the transport has stopped. A push registry loses the last step of these meters unless it
   * is closed first. Idempotent.
   */
  @Override
  public void close() {
    transport.close();
    peers.values().forEach(MeterSet::close);
    peers.clear();
    unknown.values().forEach(MeterSet::close);
    registry.close();
  }

  /** Builder for a {@link MicrometerRecorder}. */
  public static final class Builder {

    private final MeterRegistry registry;
    private Set<MeterNames> names = EnumSet.of(MeterNames.RAFTWIRE);
    private Tags tags = Tags.empty();
    private ObservationRegistry observations = ObservationRegistry.NOOP;

    private Builder(MeterRegistry registry) {
      this.registry = Objects.requireNonNull(registry, "registry");
    }

    /**
     * Sets the naming schemes; each event is recorded in all of them. Default: {@link
     * MeterNames#RAFTWIRE}, which the bundled dashboard and alert rules require.
     */
    public Builder names(MeterNames first, MeterNames... others) {
      this.names = EnumSet.of(Objects.requireNonNull(first, "first"), others);
      return this;
    }

    /**
     * Sets tags to add to every meter, such as the member name when several members share a
     * registry. Default: none.
     */
    public Builder tags(Iterable<Tag> tags) {
      this.tags = Tags.of(tags);
      return this;
    }

    /**
     * Sets the registry that observes every message and snapshot POST, for tracing. See {@link
     * RaftwireObservation}. Default: no observations.
     *
     * <p>The requests of a client are traced by {@code ClientTracer} in {@code
     * raftwire-metrics-node} instead.
     */
    public Builder observations(ObservationRegistry observations) {
      this.observations = Objects.requireNonNull(observations, "observations");
      return this;
    }

    /** Creates the recorder and registers the transport-level meters. */
    public MicrometerRecorder build() {
      return new MicrometerRecorder(this);
    }
  }
}
