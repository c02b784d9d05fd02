// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Clock;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.docs.DocumentedMeter;
import io.raftwire.metrics.internal.MeterSet;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of the health gauges for one replica. Its Raft thread writes them. {@link
 * GroupRecorder} extends it, which saves an object per group.
 */
class ReplicaHealth implements NodeRecorder {

  /** What the replicas of a host have in common. Each gauge has the worst value among them. */
  static final class Common {
    private final Clock clock;
    private final MeterSet meters;
    private final Supplier<Stream<? extends ReplicaHealth>> all;
    private final Reports reports;
    private int leaders; // The replicas that know a lag. Guarded by this.

    Common(
        Clock clock,
        MeterSet meters,
        Reports reports,
        Supplier<Stream<? extends ReplicaHealth>> all) {
      this.clock = clock;
      this.meters = meters;
      this.reports = reports;
      this.all = all;
    }

    /** Registers the gauges that need a replica. Without one, a stopped host would look ready. */
    void hasReplicas(boolean any) {
      LongSupplier ready = () -> all.get().allMatch(ReplicaHealth::isReady) ? 1 : 0;
      meters.gaugeIfKnown(MemberMeter.READY, any ? ready : null);
      gauge(MemberMeter.UNREADY_TIME, any, r -> r.ready ? 0 : r.since(r.unreadySince));
      gauge(NodeMeter.SNAPSHOT_AGE, any, r -> r.since(r.snapshotAt));
      gauge(NodeMeter.STATE_DIVERGED, any, r -> r.diverged == null ? 0 : 1);
    }

    /** Publishes the first replica whose comparison needs an operator, after a change of one. */
    private synchronized void divergedChanged() {
      NavigableMap<Long, StateComparison> groups = new TreeMap<>();
      for (ReplicaHealth replica : all.get().toList()) {
        StateComparison diverged = replica.diverged;
        if (diverged != null) {
          groups.put(replica.group(), diverged);
        }
      }
      if (groups.isEmpty()) {
        meters.gaugeIfKnown(NodeMeter.STATE_AGREED_POSITION, null);
        reports.removeDetail("diverged");
        return;
      }
      StateComparison first = groups.firstEntry().getValue();
      meters.gaugeIfKnown(NodeMeter.STATE_AGREED_POSITION, first::agreedPosition);
      // The numbers are strings, because JavaScript would round them.
      Map<String, Object> detail =
          Map.of(
              "count", groups.size(),
              "group", groups.firstKey().toString(),
              "outcome", first.outcome().name(),
              "position", Long.toString(first.agreedPosition()));
      reports.detail("diverged", () -> detail);
    }

    void clocks(Optional<Duration> offset, Duration timeAhead) {
      meters.gaugeIfKnown(
          NodeMeter.CLOCK_OFFSET, offset.isEmpty() ? null : () -> nanos(offset.get()));
      meters.gaugeIfKnown(NodeMeter.TIME_AHEAD, () -> nanos(timeAhead));
    }

    // Duration.toNanos would throw if a clock is wrong by centuries.
    private static long nanos(Duration duration) {
      return TimeUnit.NANOSECONDS.convert(duration);
    }

    /** Removes the gauges of the log, the volume and the clocks, which are no longer measured. */
    void stopped() {
      Stream.of(
              NodeMeter.LOG_SIZE,
              NodeMeter.LOG_LIMIT,
              NodeMeter.DISK_FREE,
              NodeMeter.DISK_REQUIRED,
              NodeMeter.CLOCK_OFFSET,
              NodeMeter.TIME_AHEAD)
          .forEach(meter -> meters.gaugeIfKnown(meter, null));
    }

    private synchronized void addLeaders(int change) {
      leaders += change;
      gauge(MemberMeter.FOLLOWER_LAG, leaders > 0, r -> Math.max(0, r.followerLag));
    }

    private void gauge(DocumentedMeter meter, boolean known, ToLongFunction<ReplicaHealth> value) {
      meters.gaugeIfKnown(meter, known ? () -> all.get().mapToLong(value).max().orElse(0) : null);
    }
  }

  private final Common common;
  private volatile boolean ready;
  private volatile boolean leader;
  private volatile @Nullable StateComparison diverged;
  private volatile long unreadySince;
  private volatile long snapshotAt;
  private volatile long followerLag = -1; // It is negative while it is unknown.

  ReplicaHealth(Common common) {
    this.common = common;
    this.unreadySince = common.clock.monotonicTime();
    this.snapshotAt = unreadySince;
  }

  private long since(long time) {
    return common.clock.monotonicTime() - time;
  }

  long group() {
    return 0;
  }

  boolean isReady() {
    return ready;
  }

  boolean isLeader() {
    return leader;
  }

  @Override
  public void status(NodeStatus now) {
    if (ready && !now.ready()) {
      unreadySince = common.clock.monotonicTime();
    }
    ready = now.ready();
    setLeading(now.isLeader());
    setDiverged(now.comparison().needsOperator() ? now.comparison() : null);
  }

  void setDiverged(@Nullable StateComparison now) {
    if (!Objects.equals(diverged, now)) {
      diverged = now;
      common.divergedChanged();
    }
  }

  void setLeading(boolean now) {
    leader = now;
    // A node that has stopped records no further lag.
    if (!now) {
      followerLag(0);
    }
  }

  @Override
  public synchronized void followerLag(long entries) {
    boolean wasKnown = followerLag >= 0;
    followerLag = leader ? entries : -1;
    if (wasKnown != (followerLag >= 0)) {
      common.addLeaders(wasKnown ? -1 : 1);
    }
  }

  @Override
  public void logOpened(LongSupplier bytes, long maxBytes) {
    common.meters.gaugeIfKnown(NodeMeter.LOG_SIZE, bytes);
    common.meters.gaugeIfKnown(NodeMeter.LOG_LIMIT, () -> maxBytes);
  }

  @Override
  public void volumeMeasured(LongSupplier freeBytes, LongSupplier requiredBytes) {
    common.meters.gaugeIfKnown(NodeMeter.DISK_FREE, freeBytes);
    common.meters.gaugeIfKnown(NodeMeter.DISK_REQUIRED, requiredBytes);
  }

  @Override
  public void event(Event event) {
    if (event == Event.SNAPSHOT_TAKEN || event == Event.SNAPSHOT_INSTALLED) {
      snapshotAt = common.clock.monotonicTime();
    }
  }
}
