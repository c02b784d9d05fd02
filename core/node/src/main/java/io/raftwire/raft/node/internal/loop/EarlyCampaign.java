// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raft.RaftRole;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.startup.LogStart;
import java.util.List;

/**
 * Bootstraps a new cluster, and starts its first election without waiting for the timeout. A single
 * voter does not wait either.
 */
final class EarlyCampaign {

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  // For how many more ticks this member tries to be the first leader.
  private int foundingTicks;

  EarlyCampaign(NodeContext node, RaftState state, Peers peers) {
    this.node = node;
    this.state = state;
    this.peers = peers;
  }

  /** Starts to take part, as an initial member of a new cluster if the log is empty. */
  void begin(ReplicaParts parts) {
    List<Member> founders = parts.founders();
    ClusterMode clusterMode = parts.clusterMode();
    if (LogStart.isEmpty(parts.recovered().log()) && !founders.isEmpty()) {
      state.raft.bootstrap(MemberChanges.initial(clusterMode.memberFormat(), founders));
    }
    int advance = clusterMode.initialTicks(node.electionTicks());
    for (int tick = 0; tick < advance; tick++) {
      state.raft.tick();
    }
    // The initial members take turns by group id; the others wait for their election timeout.
    if (advance == 0
        && !parts.restarted()
        && node.priority() > 0
        && !founders.isEmpty()
        && founders.get(Math.floorMod(node.group(), founders.size())).id().equals(node.id())) {
      foundingTicks = 2 * node.electionTicks();
    }
  }

  void campaignIfDue() {
    if (foundingTicks > 0 && state.term == 1) {
      foundingTicks--;
      state.raft.campaign();
    } else if (state.role == RaftRole.FOLLOWER
        && state.leader == 0
        && state.dispatchedIndex >= state.commitIndex
        && peers.allVoters().equals(List.of(node.id()))) {
      state.raft.campaign();
    }
  }
}
