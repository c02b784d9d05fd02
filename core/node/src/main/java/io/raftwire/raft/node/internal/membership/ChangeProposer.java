// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static io.raftwire.raft.node.internal.membership.StepResponses.done;
import static io.raftwire.raft.node.internal.membership.StepResponses.waiting;

import io.raftwire.MemberId;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.peers.Roster;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Carries out one step: proposes a configuration change, or transfers the leadership. For a request
 * without a valid ticket it does nothing, because that request may be outdated.
 */
final class ChangeProposer {

  private final RaftState state;
  private final Roster peers;
  private final Succession leadership;
  private final boolean mayAct;

  ChangeProposer(RaftState state, Roster peers, Succession leadership, boolean mayAct) {
    this.state = state;
    this.peers = peers;
    this.leadership = leadership;
    this.mayAct = mayAct;
  }

  boolean isChangePending() {
    return state.raft.isConfChangePending();
  }

  ControlResponse.Builder update(Member member, MemberRecord.Builder changed) {
    return NativeMemberFormat.toRecord(member).equals(changed.build())
        ? done()
        : propose(ConfChangeType.ConfChangeUpdateNode, changed);
  }

  ControlResponse.Builder propose(ConfChangeType type, MemberRecord.Builder member) {
    ConfChange change =
        MemberChanges.change(type, MemberId.of(member.getId()), member.build().toByteString());
    return propose(() -> state.raft.proposeConfChange(change));
  }

  ControlResponse.Builder propose(ConfChangeV2 change) {
    return propose(() -> state.raft.proposeConfChange(change));
  }

  private ControlResponse.Builder propose(Supplier<StepResult> proposal) {
    if (!mayAct) {
      return waiting("the leader has yet to take the next step");
    }
    if (isChangePending()) {
      return waiting("another configuration change is in progress");
    }
    if (proposal.get() != StepResult.OK) {
      return waiting("the leader does not accept proposals at present");
    }
    return waiting("a configuration change is not committed yet")
        .setStatus(ControlResponse.Status.PROPOSED);
  }

  boolean canSucceed(MemberId voter) {
    Member member = peers.members().all().get(voter);
    return member != null && member.priority() > 0 && peers.isActive(voter);
  }

  ControlResponse.Builder transfer(List<MemberId> excluded) {
    if (mayAct && !isChangePending()) {
      leadership.leave(Set.copyOf(excluded));
    }
    return waiting("the leadership is not transferred yet");
  }
}
