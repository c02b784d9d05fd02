// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static io.micrometer.core.instrument.Meter.Type.COUNTER;
import static io.micrometer.core.instrument.Meter.Type.GAUGE;
import static io.micrometer.core.instrument.Meter.Type.TIMER;
import static io.raftwire.metrics.RaftwireTag.LOCAL_ID;
import static io.raftwire.metrics.RaftwireTag.PEER;
import static io.raftwire.metrics.RaftwireTag.STAGE;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.raftwire.InternalApi;
import io.raftwire.metrics.docs.DocumentedMeter;
import io.raftwire.metrics.internal.Buckets;
import java.time.Duration;
import java.util.List;

/**
 * The meters of a Raft member. A {@code RaftDriver} and a {@code RaftNode} publish the same ones,
 * except that only a driver has {@code raftwire.driver.*}. Those with the tag {@code peer} exist
 * once for each member, including this one, until it is removed.
 */
@SuppressWarnings("ImmutableEnumChecker") // the lists are from List.of or Stream.toList
public enum MemberMeter implements DocumentedMeter {
  /** Readiness. */
  READY("raftwire.node.ready", GAUGE, "", "1 if reads and writes would succeed now, otherwise 0"),
  /** The current period without readiness. */
  UNREADY_TIME(
      "raftwire.node.unready.time",
      GAUGE,
      "seconds",
      "Time for which this member has not been ready"),
  /** The lag of the slowest member. */
  FOLLOWER_LAG(
      "raftwire.node.follower.lag",
      GAUGE,
      "entries",
      "Largest known lag among the members that this one leads; absent if it leads none"),
  /** The term. */
  TERM("raftwire.node.term", GAUGE, "", "Current term"),
  /** Whether there is a leader. */
  HAS_LEADER("etcd.server.has.leader", GAUGE, "", "Whether a leader is known"),
  /** Whether this member leads. */
  IS_LEADER("etcd.server.is.leader", GAUGE, "", "Whether this member is the leader"),
  /** The elections that had a winner. */
  LEADER_CHANGES(
      "etcd.server.leader.changes.seen", COUNTER, "", "Elected leaders seen by this member"),
  /** The commit index. */
  COMMITTED("etcd.server.proposals.committed", COUNTER, "", "Commit index of the log"),
  /** The applied index. */
  APPLIED("etcd.server.proposals.applied", COUNTER, "", "Index of the last applied entry"),
  /** Which member this is. */
  LOCAL("raftwire.member.local", GAUGE, "", "1 for this member, otherwise 0", LOCAL_ID, PEER),
  /** Which member leads. */
  LEADER(
      "raftwire.member.leader", GAUGE, "", "1 for the known leader, otherwise 0", LOCAL_ID, PEER),
  /** Which members vote. */
  VOTER("raftwire.member.voter", GAUGE, "", "1 for a voter, 0 for a learner", LOCAL_ID, PEER),
  /** The lag of each member. */
  LAG(
      "raftwire.member.lag",
      GAUGE,
      "entries",
      "Committed entries that the member lacks; absent unless this member leads and knows them",
      LOCAL_ID,
      PEER),
  /** The time since each member's last message. */
  LAST_CONTACT(
      "raftwire.member.last.contact",
      GAUGE,
      "seconds",
      "Time since the member's last message; absent if there was none. Followers exchange none",
      LOCAL_ID,
      PEER),
  /** The durations of a driver's stages. */
  STAGE_DURATION(
      "raftwire.driver.stage.duration", TIMER, "seconds", "Duration of a stage's calls", STAGE),
  /** The duration so far of a call that may never end. */
  STAGE_ACTIVE(
      "raftwire.driver.stage.active",
      GAUGE,
      "seconds",
      "Age of the stage's call in progress, or 0",
      STAGE),
  /** A driver's backlog. */
  BACKLOG("raftwire.driver.backlog", GAUGE, "bytes", "Size of the entries not applied yet"),
  /** Whether a driver waits for a later release of its application. */
  UPGRADE_REQUIRED(
      "raftwire.driver.upgrade.required",
      GAUGE,
      "",
      "1 if this member has stopped applying until it runs a later release, otherwise 0");

  private final Definition definition;

  MemberMeter(String name, Meter.Type type, String baseUnit, String description, KeyName... tags) {
    List<Duration> buckets =
        type == TIMER ? Buckets.exponential(Duration.ofNanos(250_000), 2, 16) : List.of();
    this.definition = new Definition(name, type, baseUnit, description, buckets, List.of(tags));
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
