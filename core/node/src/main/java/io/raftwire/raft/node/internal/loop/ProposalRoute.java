// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.leadership.LeaderContact;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proposal.Proposals;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.proto.ProposalCheck;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import java.util.List;

/** Connects the {@link Proposals} of this member to the rest of the cluster. */
final class ProposalRoute implements Proposals.Route {

  private final RaftState state;
  private final Peers peers;
  private final LeaderContact contact;
  private final HostMonitor monitor;

  ProposalRoute(RaftState state, Peers peers, LeaderContact contact, HostMonitor monitor) {
    this.state = state;
    this.peers = peers;
    this.contact = contact;
    this.monitor = monitor;
  }

  @Override
  public void check(ProposalCheck check) {
    peers.send(MemberId.of(state.leader), state.term, Notice.newBuilder().setProposalCheck(check));
  }

  @Override
  public void lost(int bytes) {
    monitor.lost(MemberId.of(state.leader), bytes);
  }

  @Override
  public List<MemberId> voters() {
    return peers.voters();
  }

  // The members of a replica that replays its log may have had other versions.
  @Override
  public int minVersion() {
    return state.leader != 0 && contact.isCaughtUp() ? peers.members().minApplicationVersion() : -1;
  }
}
