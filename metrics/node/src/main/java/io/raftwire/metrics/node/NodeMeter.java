// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.raftwire.metrics.RaftwireTag;
import io.raftwire.metrics.docs.DocumentedMeter;
import io.raftwire.metrics.internal.Buckets;
import java.time.Duration;
import java.util.List;

/**
 * The meters of {@link RaftNodeMetrics} that describe a member's health, its proposals, and the
 * cluster as it sees it. Those with the tag {@code peer} exist once for each member, including this
 * one, until it is removed.
 *
 * <p>A host publishes these meters too, except for {@link #TERM} and those with the tag {@code
 * peer}. Its gauges have the worst value among its running groups, so the same alert rules serve
 * both. They are absent while it has no running group.
 *
 * <p>The gauges of the log and the volume are absent until the log is open, and after a stop.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists are from List.of or Stream.toList
public enum NodeMeter implements DocumentedMeter {
  /** Readiness. */
  READY("raftwire.node.ready", "", "1 if reads and writes would succeed now, otherwise 0"),
  /** The current period without readiness. */
  UNREADY_TIME(
      "raftwire.node.unready.time", "seconds", "Time for which this member has not been ready"),
  /** The lag of the slowest member. */
  FOLLOWER_LAG(
      "raftwire.node.follower.lag",
      "entries",
      "Largest known lag among the members that this one leads; absent if it leads none"),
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
      Buckets.exponential(Duration.ofNanos(250_000), 2, 16)),
  /** The term. */
  TERM("raftwire.node.term", "", "Current term"),
  /** Which member this is. */
  MEMBER_LOCAL("raftwire.member.local", "", "1 for this member, otherwise 0"),
  /** Which member leads. */
  MEMBER_LEADER("raftwire.member.leader", "", "1 for the known leader, otherwise 0"),
  /** Which members vote. */
  MEMBER_VOTER("raftwire.member.voter", "", "1 for a voter, 0 for a learner"),
  /** The lag of each member. */
  MEMBER_LAG(
      "raftwire.member.lag",
      "entries",
      "Committed entries that the member lacks; absent unless this member leads and knows them"),
  /** The time since each member's last message. */
  MEMBER_LAST_CONTACT(
      "raftwire.member.last.contact",
      "seconds",
      "Time since the member's last message; absent if there was none. Followers exchange none");

  private final Definition definition;

  NodeMeter(String name, String baseUnit, String description) {
    this(name, baseUnit, description, List.of());
  }

  NodeMeter(String name, String baseUnit, String description, List<Duration> buckets) {
    Meter.Type type = buckets.isEmpty() ? Meter.Type.GAUGE : Meter.Type.TIMER;
    List<KeyName> tags =
        name.startsWith("raftwire.member.") ? List.of(RaftwireTag.PEER) : List.of();
    this.definition = new Definition(name, type, baseUnit, description, buckets, tags);
  }

  @Override
  public Definition definition() {
    return definition;
  }
}
