// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.simulation.kernel;

import static io.raftwire.testing.simulation.kernel.Probe.Run.DEPLOYMENTS;
import static io.raftwire.testing.simulation.kernel.Probe.Run.HOSTS;
import static io.raftwire.testing.simulation.kernel.Probe.Run.NODES;

import io.raftwire.raft.node.spi.Environment;
import java.util.List;
import java.util.stream.Stream;

/**
 * The guards and rare branches that the node marks with {@link Environment#probe}, each with the
 * kinds of run that must reach it. Search the node's sources for a name to see what it means.
 */
public enum Probe {
  // Leases and reads
  LEASE_REVOKED(NODES, HOSTS),
  LEASE_PREDATES_CHANGE(NODES, HOSTS),
  VOTE_DURING_PROMISE(NODES, HOSTS, DEPLOYMENTS),
  LATE_PRE_VOTE_IGNORED(NODES, HOSTS, DEPLOYMENTS),
  PRE_VOTE_WITHHELD(NODES, HOSTS),
  READ_DROPPED(NODES, HOSTS, DEPLOYMENTS),
  READ_OF_EARLIER_START(NODES, HOSTS),
  WATCH_STALE(NODES, HOSTS),
  WATCH_AFTER_SNAPSHOT(NODES, HOSTS),

  // Proposals and sessions
  PROPOSAL_LOST_ON_LINK(NODES, HOSTS, DEPLOYMENTS),
  PROPOSAL_BELOW_FLOOR(NODES, HOSTS),
  DORMANT_PROPOSAL_LOST(NODES),
  OUTCOME_IN_SNAPSHOT(NODES, HOSTS),
  PREDECESSOR_MISSING(NODES, HOSTS),
  SESSION_EVICTED(NODES, HOSTS),
  CALLER_EVICTED(NODES, HOSTS),
  CALLER_CLOSED(NODES, HOSTS),
  CALLER_TIMED_OUT(NODES, HOSTS),
  RESULT_EVICTED(NODES, HOSTS),

  // Time and sleep
  DEADLINE_NOT_DUE(NODES, HOSTS),
  TIME_AHEAD_OF_CLOCKS(NODES, HOSTS),
  CALL_RELAYED(HOSTS),
  SLEEPING_LEADER_ABANDONED(HOSTS),

  // Membership
  STALE_TICKET(NODES, HOSTS, DEPLOYMENTS),
  OPERATION_WHILE_JOINT(NODES, HOSTS, DEPLOYMENTS),
  JOINT_SNAPSHOT_TAKEN(NODES, HOSTS, DEPLOYMENTS),
  JOINT_SNAPSHOT_INSTALLED(HOSTS),
  JOINT_SNAPSHOT_RECOVERED(HOSTS, DEPLOYMENTS),
  BACKUP_WHILE_JOINT(HOSTS),

  // Snapshots
  DAMAGED_SNAPSHOT_REPLACED(NODES),
  SNAPSHOT_DURING_REPLAY(NODES),
  SNAPSHOT_PREDATES_MEMBER(NODES, HOSTS, DEPLOYMENTS),
  INVENTORY_TIMED_OUT(NODES, HOSTS),
  TRANSFER_CONTINUED(NODES, HOSTS),
  LOG_RETAINED(NODES, HOSTS, DEPLOYMENTS),
  RETENTION_ENDED(NODES),
  WRITER_OUTLIVES_NODE(NODES),

  // Recovery
  TORN_TAIL_ERASED(NODES, HOSTS),
  COMMAND_IN_STORE(NODES, HOSTS, DEPLOYMENTS),
  STORE_WITHIN_ENTRY(NODES, HOSTS),
  DEADLINE_IN_STORE(NODES, HOSTS),
  STORE_BEHIND_SNAPSHOT(NODES),
  STORE_AHEAD_OF_LOG(NODES),
  ACKNOWLEDGED_ENTRIES_LOST(NODES),

  // The catalog
  STALE_START_MOVE(DEPLOYMENTS),
  STALE_SETTLE(HOSTS, DEPLOYMENTS),
  CONFLICTING_MOVE(HOSTS, DEPLOYMENTS),
  MOVE_STALLED(HOSTS, DEPLOYMENTS),
  MEMBER_WANTED_BACK(HOSTS),
  MEMBER_RENEWED(HOSTS),
  HOST_SUCCEEDED(HOSTS, DEPLOYMENTS),

  // Forces and backups
  FORCE_REFUSED(DEPLOYMENTS),
  FORCED_WHILE_JOINT(DEPLOYMENTS),
  LEARNER_FORCED(DEPLOYMENTS),
  CATALOG_FORCED(DEPLOYMENTS),
  CATALOG_FOLLOWS_FORCE(DEPLOYMENTS),
  LOST_GROUP_FORCED(DEPLOYMENTS),
  NO_REPLICA_SURVIVED(DEPLOYMENTS),
  REPLICA_SET_ASIDE(DEPLOYMENTS),
  BACKUP_SOURCE_FAILED(DEPLOYMENTS);

  /** A kind of run. */
  public enum Run {
    NODES,
    HOSTS,
    DEPLOYMENTS;

    /** Returns the probes that a long series of such runs must reach. */
    public List<Probe> probes() {
      return Stream.of(Probe.values()).filter(probe -> probe.runs.contains(this)).toList();
    }
  }

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<Run> runs;

  Probe(Run... runs) {
    this.runs = List.of(runs);
  }
}
