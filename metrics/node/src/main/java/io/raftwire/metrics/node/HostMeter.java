// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.micrometer.core.instrument.Meter.Type.COUNTER;
import static io.micrometer.core.instrument.Meter.Type.GAUGE;
import static io.raftwire.metrics.RaftwireTag.DIRECTION;
import static io.raftwire.metrics.RaftwireTag.GROUP;
import static io.raftwire.metrics.RaftwireTag.RANK;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Meter;
import io.raftwire.InternalApi;
import io.raftwire.metrics.RaftwireTag;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.util.List;

/**
 * The meters that {@link RaftHostMetrics} derives from a host's groups. Those with the {@code
 * group} tag exist only for selected groups, while they run. Bytes are serialized protobuf sizes.
 */
@SuppressWarnings("ImmutableEnumChecker") // the list is from List.of
public enum HostMeter implements DocumentedMeter {
  /** Running groups. */
  GROUPS("raftwire.host.groups", GAUGE, "", "Groups that are starting or running on this host"),
  /** Groups that the host leads. */
  LEADERS("raftwire.host.leaders", GAUGE, "", "Groups whose leader is on this host"),
  /** Groups that another host leads. */
  PEER_LEADERS(
      "raftwire.host.peer.leaders",
      GAUGE,
      "",
      "Groups of this host whose leader is on the peer; absent if there are none",
      RaftwireTag.PEER),
  /** Groups without a leader. */
  LEADERLESS_GROUPS(
      "raftwire.host.leaderless.groups", GAUGE, "", "Groups of which this host knows no leader"),
  /** The longest current period without a leader. */
  LEADERLESS_TIME(
      "raftwire.host.leaderless.time",
      GAUGE,
      "seconds",
      "Longest time for which a group has now been without a leader, or 0 if all have one"),
  /** Groups that are not ready. */
  UNREADY_GROUPS(
      "raftwire.host.unready.groups", GAUGE, "", "Groups whose replica on this host is not ready"),
  /** Quiescent groups. */
  QUIESCENT_GROUPS(
      "raftwire.host.quiescent.groups",
      GAUGE,
      "",
      "Idle groups that have suspended their heartbeats"),
  /** Failed groups. */
  FAILED_GROUPS(
      "raftwire.host.failed.groups",
      GAUGE,
      "",
      "Groups that an error stopped, until they are started again or removed"),
  /** Groups without a quorum. */
  STOPPED_GROUPS(
      "raftwire.host.stopped.groups", GAUGE, "", "Groups of all hosts that have no quorum"),
  /** Groups that one more failure would stop. */
  AT_RISK_GROUPS(
      "raftwire.host.at.risk.groups",
      GAUGE,
      "",
      "Groups of all hosts that have a quorum, but would lose it if one more host or zone failed"),
  /** Moves of replicas that are running. */
  RUNNING_MOVES(
      "raftwire.host.running.moves", GAUGE, "", "Moves of replicas that are running on all hosts"),
  /** Whether a move has an obstacle. */
  MOVES_BLOCKED(
      "raftwire.host.moves.blocked",
      GAUGE,
      "",
      "1 if a running or waiting move on any host cannot proceed, otherwise 0"),
  /** The ids of the busiest groups. */
  BUSIEST_GROUP(
      "raftwire.host.busiest.group",
      GAUGE,
      "",
      "Id of the group at this rank by bytes per second; absent if the host has fewer groups",
      DIRECTION,
      RANK),
  /** The throughput of the busiest groups. */
  BUSIEST_THROUGHPUT(
      "raftwire.host.busiest.bytes.per.second",
      GAUGE,
      "",
      "Message bytes per second of the group at this rank",
      DIRECTION,
      RANK),
  /** Whether all groups have a leader. */
  HAS_LEADER(
      "etcd.server.has.leader",
      GAUGE,
      "",
      "1 if all groups have a leader, otherwise 0; absent without groups"),
  /** Whether the host leads a group. */
  IS_LEADER("etcd.server.is.leader", GAUGE, "", "1 if this host leads any group, otherwise 0"),
  /** Entries committed. */
  COMMITTED("etcd.server.proposals.committed", COUNTER, "", "Entries committed in all groups"),
  /** Entries applied. */
  APPLIED("etcd.server.proposals.applied", COUNTER, "", "Entries applied in all groups"),
  /** Pending proposals. */
  PENDING(
      "etcd.server.proposals.pending",
      GAUGE,
      "",
      "Proposals of this host that are not committed yet"),
  /** Bytes that a group sent. */
  GROUP_SENT_BYTES(
      "raftwire.group.sent.bytes", COUNTER, "bytes", "Size of the messages sent", GROUP),
  /** Bytes that a group received. */
  GROUP_RECEIVED_BYTES(
      "raftwire.group.received.bytes", COUNTER, "bytes", "Size of the messages received", GROUP),
  /** Whether a group has a leader. */
  GROUP_HAS_LEADER(
      "raftwire.group.has.leader", GAUGE, "", "1 if a leader is known, otherwise 0", GROUP),
  /** Whether the host leads a group. */
  GROUP_IS_LEADER(
      "raftwire.group.is.leader", GAUGE, "", "1 if the leader is on this host, otherwise 0", GROUP),
  /** Whether a group is quiescent. */
  GROUP_QUIESCENT(
      "raftwire.group.quiescent", GAUGE, "", "1 if the group is quiescent, otherwise 0", GROUP),
  /** Leader changes of a group. */
  GROUP_LEADER_CHANGES(
      "raftwire.group.leader.changes",
      COUNTER,
      "changes",
      "Leader changes seen by this host",
      GROUP),
  /** The commit index of a group. */
  GROUP_COMMIT_INDEX("raftwire.group.commit.index", GAUGE, "", "Commit index of the log", GROUP),
  /** The applied index of a group. */
  GROUP_APPLIED_INDEX(
      "raftwire.group.applied.index", GAUGE, "", "Index of the last applied entry", GROUP),
  /** Pending proposals of a group. */
  GROUP_PENDING(
      "raftwire.group.pending.proposals",
      GAUGE,
      "proposals",
      "Proposals of this host that are not committed yet",
      GROUP),
  /** Failed proposals of a group. */
  GROUP_FAILED(
      "raftwire.group.failed.proposals",
      COUNTER,
      "proposals",
      "Failed proposals of this host",
      GROUP);

  private final Definition definition;

  HostMeter(String name, Meter.Type type, String baseUnit, String description, KeyName... tags) {
    this.definition = new Definition(name, type, baseUnit, description, List.of(), List.of(tags));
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
