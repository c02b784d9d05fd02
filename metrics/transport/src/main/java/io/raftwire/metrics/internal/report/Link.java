// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import io.raftwire.DropReason;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a member knows about its connections to one peer. Thread-safe. */
public final class Link {

  // A link is saturated if its load delays messages by this much.
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long MIN_LOAD_BYTES = 4096;
  private static final long WAIT_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(3);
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

  private final LongAdder dropped = new LongAdder();

  // Guarded by this.
  private long sent;
  private long received;
  private long saved;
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
  // As of the last check. It is null until the first stream, so that a start is no event.
  private @Nullable Boolean wasUp;

  public Link(
      String peer,
      Consumer<TimelineEvent> events,
      LongSupplier nanoTime,
      Predicate<Direction> partitioned) {
    this.peer = peer;
    this.events = events;
    this.nanoTime = nanoTime;
    this.partitioned = partitioned;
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

  /** Counts dropped messages, unless their reason is harmless. */
  public void dropped(DropReason reason, long messages) {
    if (!HARMLESS_DROPS.contains(reason)) {
      dropped.add(messages);
    }
  }

  /** Adds to the bytes that compression has saved. */
  public synchronized void saved(long bytes) {
    saved += bytes;
  }

  /** Notes that a stream has opened (1) or closed (-1). Its receiver has dialled it. */
  public synchronized void streamChanged(Direction direction, int change) {
    if (direction == Direction.SEND) {
      acceptedStreams += change;
    } else {
      dialledStreams += change;
      wasUp = Objects.requireNonNullElse(wasUp, true);
      contactAt = null;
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

  /** Emits an event if the link was cut or restored since the last call, or if it is saturated. */
  void check() {
    checkStalls();
    long queued = lanes.values().stream().mapToLong(watched -> watched.lane.bytes()).sum();
    boolean partition = isPartitioned();
    synchronized (this) {
      boolean up = dialledStreams > 0 && !partition;
      if (wasUp != null && wasUp != up) {
        events.accept(new TimelineEvent(TimelineEvent.Kind.LINK, up ? "restored" : "cut", peer, 0));
      }
      wasUp = wasUp == null ? null : Boolean.valueOf(up);
      // The heartbeats of an idle link also wait, during a reconnect or a pause of the process.
      boolean loaded = queued + sent - checkedSent >= MIN_LOAD_BYTES;
      checkedSent = sent;
      if (up && loaded && state().equals("saturated")) {
        events.accept(new TimelineEvent(TimelineEvent.Kind.SATURATION, "saturated", peer, 0));
      }
    }
  }

  // Reads the lanes without this lock, which a lane may need while it holds its own.
  private void checkStalls() {
    lanes.values().forEach(watched -> checkStall(watched, watched.lane.messages() > 0));
  }

  Stream<Map<String, Object>> snapshots() {
    return Stream.of(Direction.values()).flatMap(way -> traffic(way).snapshot(peer, way.label()));
  }

  Map<String, Object> describe() {
    checkStalls();
    Map<String, Object> json = figures();
    traffic.forEach((direction, one) -> one.describe(direction.label() + ".", json));
    json.put("dropped", dropped.sum());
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
    return delaysProbes || isWithin(longWaitAt, WAIT_LIFETIME_NANOS) ? "saturated" : "connected";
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
