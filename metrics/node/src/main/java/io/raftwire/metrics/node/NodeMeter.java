// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Meter;
import io.raftwire.InternalApi;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.docs.DocumentedMeter;
import io.raftwire.metrics.internal.Buckets;
import java.time.Duration;
import java.util.List;

/**
 * The meters of {@link RaftNodeMetrics} that describe a member's health and its proposals. The
 * others are the {@link MemberMeter}s.
 *
 * <p>A host publishes these meters too, and {@link MemberMeter#READY}, {@link
 * MemberMeter#UNREADY_TIME} and {@link MemberMeter#FOLLOWER_LAG}. Its gauges have the worst value
 * among its running groups, so the same alert rules serve both. They are absent while it has no
 * running group.
 *
 * <p>The gauges of the log and the volume are absent until the log is open, and after a stop.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists are from List.of or Stream.toList
public enum NodeMeter implements DocumentedMeter {
  /** The size of the log. */
  LOG_SIZE("raftwire.node.log.size", "bytes", "Size of the write-ahead log on disk"),
  /** The configured size of the log. */
  LOG_LIMIT("raftwire.node.log.limit", "bytes", "The maxLogBytes setting"),
  /** The free space on the volume. It is absent if the volume reports no size. */
  DISK_FREE("raftwire.node.disk.free", "bytes", "Free space on the volume of the data directory"),
  /** The free space that the member needs. It is absent if the volume reports no size. */
  DISK_REQUIRED(
      "raftwire.node.disk.required", "bytes", "Free space below which commands are refused"),
  /** The error of the clock. */
  CLOCK_OFFSET(
      "raftwire.node.clock.offset",
      "seconds",
      "This member's clock minus those of a majority; absent without peers"),
  /** The error of the replicated time. */
  TIME_AHEAD(
      "raftwire.node.time.ahead",
      "seconds",
      "Time by which the replicated time is ahead of a majority's clocks; 0 up to a second"),
  /** Whether the members' states differ. */
  STATE_DIVERGED(
      "raftwire.node.state.diverged",
      "",
      "1 if the state differs from a majority's or no majority agrees, otherwise 0"),
  /** Up to where the state is known to have been right. */
  STATE_AGREED_POSITION(
      "raftwire.node.state.agreed.position",
      "",
      "Last position at which a diverged state agreed, or 0; on a host, that of the first such group; absent without one"),
  /** The time since the last snapshot. */
  SNAPSHOT_AGE(
      "raftwire.node.snapshot.age",
      "seconds",
      "Time since a snapshot was last taken or installed, or else since the start"),
  /** The latency of proposals. */
  PROPOSAL_DURATION(
      "raftwire.node.proposal.duration",
      "seconds",
      "Time from a successful proposal on this member or host to its result",
      Buckets.exponential(Duration.ofNanos(250_000), 2, 16));

  private final Definition definition;

  NodeMeter(String name, String baseUnit, String description) {
    this(name, baseUnit, description, List.of());
  }

  NodeMeter(String name, String baseUnit, String description, List<Duration> buckets) {
    Meter.Type type = buckets.isEmpty() ? Meter.Type.GAUGE : Meter.Type.TIMER;
    this.definition = new Definition(name, type, baseUnit, description, buckets, List.of());
  }

  /**
   * @hidden
   */
  @InternalApi
  @Override
  public Definition definition() {
    return definition;
  }
}
