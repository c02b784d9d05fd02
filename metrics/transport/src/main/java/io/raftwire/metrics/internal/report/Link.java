// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a member knows about its connections to one peer. Thread-safe. */
public final class Link {

  /** Why a link may lack streams although nothing is wrong. A phase ends after the grace period. */
  private enum Phase {
    /** The peer is new to this process, or its streams have only just opened. */
    CONNECTING,
    /** The peer receives its first snapshot, from which it learns whom to connect to. */
    JOINING,
    /** The peer has ended its streams in order, which a crash or a cut cannot do. */
    STOPPED
  }

  // As for the transport's warning about an inactive peer.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);
  // A link is saturated if its load delays messages by this much.
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  // More than the framing and the keepalives of an idle link between two checks.
  static final long MIN_LOAD_BYTES = 4096;
  // A busy machine also delays probes, so they only blame a load that could fill a queue.
  private static final long MIN_PROBED_LOAD_BYTES = 64 << 10;
  // After a pause of a process, its peers send it a single burst.
  private static final int SATURATED_CHECKS = 3;
  // Long enough for a dashboard to get a later report of each member.
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(3);
  // Per probe, so that the delay of a longer route is not taken for a queue for ever.
  private static final long ROUND_TRIP_AGEING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  // Covers two of the peer's probes, with the default settings.
  private static final long CONTACT_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(10);

  // As in the alert RaftwireMessagesDropped.
  private static final Set<DropReason> HARMLESS_DROPS =
      Set.of(DropReason.SUPERSEDED, DropReason.REMOVED, DropReason.UNKNOWN_GROUP);

  final String peer;
  private final Consumer<TimelineEvent> events;
  private final LongSupplier nanoTime;
  private final Predicate<Direction> partitioned;
  // Each lane is watched separately, because heartbeats would otherwise hide stalled appends.
  private final Map<PeerChannel, WatchedLane> lanes = new ConcurrentHashMap<>();

  private final Map<Direction, LinkTraffic> traffic =
      new EnumMap<>(
          Map.of(Direction.SEND, new LinkTraffic(), Direction.RECEIVE, new LinkTraffic()));

  // Guarded by this.
  private long sent;
  private long received;
  private long saved;
  private long dropped;
  private long checkedSent;
  // The sent bytes minus the received ones, as of the last probe.
  private long probedBalance;
  private int dialledStreams;
  private int acceptedStreams;
  private @Nullable Long contactAt;
  private @Nullable Long longWaitAt;
  private @Nullable Duration roundTrip;
  private long minRoundTripNanos = Long.MAX_VALUE / 2;
  private boolean delaysProbes;
  private int congestedChecks;
  private Phase phase = Phase.CONNECTING;
  private long phaseEnd;
  // When the phase began or a stream opened.
  private long changedAt;
  private @Nullable Long firstStreamAt;
  // The event that has announced the current outage.
  private @Nullable String outage;

  public Link(
      String peer,
      Consumer<TimelineEvent> events,
      LongSupplier nanoTime,
      Predicate<Direction> partitioned) {
    this.peer = peer;
    this.events = events;
    this.nanoTime = nanoTime;
    this.partitioned = partitioned;
    this.changedAt = nanoTime.getAsLong();
    this.phaseEnd = changedAt + GRACE_NANOS;
  }

  /** See {@link PeerRecorder#transferred}. */
  public synchronized void transferred(PeerChannel channel, Direction direction, long bytes) {
    // The polling for these figures would otherwise be most of an idle link's traffic.
    long counted = channel == PeerChannel.REPORT ? 0 : bytes;
    traffic(direction).transferred(channel, counted);
    if (direction == Direction.SEND) {
      sent += counted;
    } else {
      received += counted;
      contactAt = dialledStreams == 0 ? Long.valueOf(nanoTime.getAsLong()) : null;
    }
  }

  /** Returns the messages and snapshots of one direction. */
  public LinkTraffic traffic(Direction direction) {
    return Objects.requireNonNull(traffic.get(direction));
  }

  /** See {@link PeerRecorder#snapshotEnded}. */
  public void snapshotEnded(Direction direction, long bytes, boolean failed) {
    traffic(direction).snapshotEnded(bytes, failed);
    events.accept(TimelineEvent.snapshot(peer, direction, bytes, failed));
  }

  /** Counts dropped messages, unless their reason is harmless or an outage explains them. */
  public synchronized void dropped(DropReason reason, long messages) {
    if (!HARMLESS_DROPS.contains(reason) && isSettled()) {
      dropped += messages;
    }
  }

  /** Adds to the bytes that compression has saved. */
  public synchronized void saved(long bytes) {
    saved += bytes;
  }

  /** Notes that a stream has opened. Its receiver has dialled it. */
  public synchronized void streamOpened(Direction direction) {
    changedAt = nanoTime.getAsLong();
    if (direction == Direction.SEND) {
      acceptedStreams++;
    } else {
      dialledStreams++;
      firstStreamAt = Objects.requireNonNullElse(firstStreamAt, nanoTime.getAsLong());
      contactAt = null;
    }
    // The peer's latest report may still be from the outage.
    if (phase() == null || (dialledStreams > 0 && acceptedStreams > 0)) {
      enter(Phase.CONNECTING, RECENT_NANOS);
    }
  }

  /** See {@link PeerRecorder#streamClosed}. */
  public synchronized void streamClosed(Direction direction, LinkFailure.Reason reason) {
    if (direction == Direction.SEND) {
      acceptedStreams--;
      return;
    }
    dialledStreams--;
    if (reason == LinkFailure.Reason.CLOSED_BY_PEER) {
      enter(Phase.STOPPED, GRACE_NANOS);
    } else if (phase != Phase.STOPPED) {
      // This member closes a stream if it stops, or if it removes the peer or changes its URL.
      enter(Phase.CONNECTING, reason == LinkFailure.Reason.LOCAL ? RECENT_NANOS : 0);
    }
  }

  private void enter(Phase next, long nanos) {
    phase = next;
    changedAt = nanoTime.getAsLong();
    phaseEnd = changedAt + nanos;
  }

  private @Nullable Phase phase() {
    return nanoTime.getAsLong() - phaseEnd < 0 ? phase : null;
  }

  // Until then, delays and drops are those of the messages that have waited for the streams.
  synchronized boolean isSettled() {
    return dialledStreams > 0 && phase() == null;
  }

  /** See {@link PeerRecorder#removed}. A member that replays its log removes peers again. */
  public synchronized void removed() {
    if (firstStreamAt != null) {
      events.accept(new TimelineEvent(TimelineEvent.Kind.MEMBERSHIP, "removed", peer, 0));
    }
  }

  /** See {@link PeerRecorder#lane}. */
  public void lane(PeerChannel channel, PeerRecorder.Lane lane) {
    lanes.put(channel, new WatchedLane(lane));
  }

  /** See {@link PeerRecorder#queued}. */
  public void queued(PeerChannel channel, long nanos) {
    WatchedLane lane = lanes.get(channel);
    if (lane != null) {
      lane.moved = true;
    }
    waited(nanos);
  }

  private void waited(long nanos) {
    if (nanos >= MAX_DELAY_NANOS) {
      synchronized (this) {
        longWaitAt = nanoTime.getAsLong();
      }
    }
  }

  /** Notes the round-trip time of a probe, or null if it has failed. */
  public synchronized void probed(@Nullable Duration time) {
    roundTrip = time;
    if (time == null) {
      delaysProbes = false;
      return;
    }
    long nanos = time.toNanos();
    minRoundTripNanos = Math.min(minRoundTripNanos + ROUND_TRIP_AGEING_NANOS, nanos);
    // A full queue in the network delays the probes of both members. The one that sends more fills
    // it.
    delaysProbes = nanos - minRoundTripNanos >= MAX_DELAY_NANOS && sent - received > probedBalance;
    probedBalance = sent - received;
  }

  /** Returns whether an injected partition drops the messages of either direction. */
  public boolean isPartitioned() {
    return partitioned.test(Direction.SEND) || partitioned.test(Direction.RECEIVE);
  }

  /** Emits an event if an outage has begun or ended since the last call, or if it is saturated. */
  void check() {
    // Reads the lanes without this lock, which a lane may need while it holds its own.
    lanes.values().forEach(watched -> checkStall(watched, watched.lane.messages() > 0));
    traffic(Direction.RECEIVE).checkUnfinished();
    long queued = lanes.values().stream().mapToLong(watched -> watched.lane.bytes()).sum();
    boolean partition = isPartitioned();
    boolean sendsSnapshot = traffic(Direction.SEND).hasSnapshot();
    synchronized (this) {
      boolean up = dialledStreams > 0 && !partition;
      if (firstStreamAt == null && sendsSnapshot) {
        enter(Phase.JOINING, GRACE_NANOS);
      } else if (firstStreamAt != null && (dialledStreams > 0 || phase() != Phase.CONNECTING)) {
        announce(up ? null : phase() == Phase.STOPPED ? "stopped" : "cut");
      }
      // The heartbeats of an idle link also wait, during a pause of either process.
      long load = queued + sent - checkedSent;
      checkedSent = sent;
      boolean delayed =
          (load >= MIN_LOAD_BYTES && isWithin(longWaitAt, RECENT_NANOS))
              || (load >= MIN_PROBED_LOAD_BYTES && delaysProbes);
      congestedChecks = up && delayed && isSettled() ? congestedChecks + 1 : 0;
      if (congestedChecks > 0) {
        events.accept(new TimelineEvent(TimelineEvent.Kind.SATURATION, "saturated", peer, 0));
      }
    }
  }

  private void announce(@Nullable String now) {
    if (!Objects.equals(now, outage)) {
      String name = now != null ? now : "stopped".equals(outage) ? "restarted" : "restored";
      events.accept(new TimelineEvent(TimelineEvent.Kind.LINK, name, peer, 0));
      outage = now;
    }
  }

  Stream<Map<String, Object>> snapshots() {
    return Stream.of(Direction.values()).flatMap(way -> traffic(way).snapshot(peer, way.label()));
  }

  Map<String, Object> describe() {
    Map<String, Object> json = figures();
    traffic.forEach((direction, one) -> one.describe(direction.label() + ".", json));
    json.put("thin", traffic(Direction.RECEIVE).isThin());
    json.put("dropsSent", partitioned.test(Direction.SEND));
    json.put("dropsReceived", partitioned.test(Direction.RECEIVE));
    return json;
  }

  // A lane that does not move reports no queue time.
  private synchronized void checkStall(WatchedLane lane, boolean waiting) {
    if (lane.moved || !waiting || lane.waitingSince == null) {
      lane.moved = false;
      lane.waitingSince = waiting ? Long.valueOf(nanoTime.getAsLong()) : null;
    } else {
      waited(nanoTime.getAsLong() - lane.waitingSince);
    }
  }

  private synchronized Map<String, Object> figures() {
    Map<String, Object> json =
        new TreeMap<>(Map.of("state", state(), "sent", sent, "received", received, "saved", saved));
    json.put("dropped", dropped);
    json.put("age", TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - changedAt));
    Optional.ofNullable(phase()).ifPresent(now -> json.put("phase", now));
    if (firstStreamAt != null) {
      json.put("since", TimeUnit.NANOSECONDS.toMillis(firstStreamAt));
    }
    if (roundTrip != null && dialledStreams > 0) {
      json.put("rtt", roundTrip.toNanos() / 1e9);
    }
    // A host has no pipeline to fall back on, so it sends nothing unless all streams are open.
    if (!lanes.containsKey(PeerChannel.PIPELINE)
        && Math.min(dialledStreams, acceptedStreams) < lanes.size()) {
      json.put("blocked", true);
    }
    return json;
  }

  private String state() {
    if (dialledStreams == 0) {
      // Bytes alone may be a proxy's refusals, and an open stream alone may lead nowhere.
      return acceptedStreams > 0 && isWithin(contactAt, CONTACT_LIFETIME_NANOS) ? "one-way" : "cut";
    }
    return congestedChecks >= SATURATED_CHECKS ? "saturated" : "connected";
  }

  private boolean isWithin(@Nullable Long time, long nanos) {
    return time != null && nanoTime.getAsLong() - time < nanos;
  }

  private static final class WatchedLane {
    private final PeerRecorder.Lane lane;
    private volatile boolean moved;
    // Guarded by the link.
    private @Nullable Long waitingSince;

    WatchedLane(PeerRecorder.Lane lane) {
      this.lane = lane;
    }
  }
}
