// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.startup.LogStart;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Bootstraps a new cluster, and starts its first election without waiting for the timeout. A single
 * voter does not wait either.
 *
 * <p>A new group of hosts needs no election. The catalog gives all founders the same list, which
 * names one of them as the leader of term 1. That member leads only in the run that has created its
 * replica, and so only once. The others need not know of this: to them, it has won that term.
 */
final class EarlyCampaign {

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final HostMonitor monitor;
  // The founder that leads without an election, or null.
  private @Nullable MemberId appointed;
  // The index of the last entry that adds a founder.
  private long foundingIndex;
  // For how many more ticks this member tries to be the first leader.
  private int foundingTicks;

  EarlyCampaign(NodeContext node, RaftState state, Peers peers, HostMonitor monitor) {
    this.monitor = monitor;
    this.node = node;
    this.state = state;
    this.peers = peers;
  }

  /** Starts to take part, as an initial member of a new cluster if the log is empty. */
  void begin(ReplicaParts parts) {
    List<Member> founders = parts.founders();
    ClusterMode clusterMode = parts.clusterMode();
    if (LogStart.isEmpty(parts.recovered().log()) && !founders.isEmpty()) {
      state.raft.bootstrapWith(
          MemberChanges.initial(clusterMode.memberFormat(), founders).stream()
              .map(
                  change ->
                      Entry.newBuilder()
                          .setType(EntryType.EntryConfChange)
                          .setData(change.toByteString())
                          .build())
              .toList());
    }
    int advance = clusterMode.initialTicks(node.electionTicks());
    for (int tick = 0; tick < advance; tick++) {
      state.raft.tick();
    }
    if (advance > 0 || parts.restarted() || founders.isEmpty()) {
      return;
    }
    // The initial members take turns by group id; the others wait for their election timeout.
    MemberId first = founders.get(Math.floorMod(node.group(), founders.size())).id();
    if (first.equals(node.id()) && node.priority() > 0) {
      foundingTicks = 2 * node.electionTicks();
    }
    boolean isOnHosts = node.settings().addressing() == Addressing.BY_HOST && node.group() >= 0;
    foundingIndex = state.raft.lastIndex();
    appointed = isOnHosts && founders.size() > 1 ? first : null;
  }

  /**
   * Returns whether this member waits for replicas that live hosts are still creating. With many
   * new groups, one host may be seconds ahead of another, and its elections would only add work.
   */
  boolean awaitsFounders() {
    if (appointed == null || state.term > 1 || state.commitIndex > foundingIndex) {
      return false;
    } else if (!appointed.equals(node.id())) {
      return state.leader == 0 && isCreating(appointed);
    }
    return state.isLeader()
        && peers.ids().stream().allMatch(id -> !peers.isActive(id) && isCreating(id));
  }

  private boolean isCreating(MemberId founder) {
    return monitor.pulse(founder) != 0
        && monitor.generation(founder.value()) != 0
        && monitor.runs(founder, node.group());
  }

  void campaignIfDue() {
    if (foundingTicks > 0 && state.term == 1) {
      foundingTicks--;
      if (appointed == null) {
        state.raft.campaign();
      } else if (state.raft.leadFirstTerm()) {
        foundingTicks = 0;
      }
    } else if (state.role == RaftRole.FOLLOWER
        && state.leader == 0
        && state.dispatchedIndex >= state.commitIndex
        && peers.allVoters().equals(List.of(node.id()))) {
      state.raft.campaign();
    }
  }
}
