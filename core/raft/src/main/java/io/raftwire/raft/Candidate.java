// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.event.RaftEvent.ProposalDropped;
import io.raftwire.raft.internal.event.RaftEvent.TimeoutNowReceived;
import io.raftwire.raft.internal.event.RaftEvent.VoteReceived;
import io.raftwire.raft.internal.event.RaftEvent.VotesCounted;
import io.raftwire.raft.internal.quorum.IdSet;
import io.raftwire.raft.internal.quorum.JointConfig;
import io.raftwire.raft.internal.quorum.Vote;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.HashMap;
import java.util.Map;

/** The candidate and pre-candidate roles, which collect votes (Raft paper, section 5.2). */
final class Candidate implements Role {

  private final RaftCore core;
  private final RaftRole name;
  private final Map<Long, Vote> votes = new HashMap<>();

  Candidate(RaftCore core, RaftRole name) {
    this.core = core;
    this.name = name;
  }

  @Override
  public RaftRole name() {
    return name;
  }

  @Override
  public void tick() {
    core.elections().tick();
  }

  @Override
  public StepResult step(Message message) {
    switch (message.getType()) {
      case MsgProp -> {
        core.emit(new ProposalDropped(StepResult.NO_LEADER, 0, core.term()));
        return StepResult.NO_LEADER;
      }
      case MsgApp, MsgHeartbeat, MsgSnap -> {
        // Another member has won this term.
        core.becomeFollower(core.term(), message.getFrom());
        return core.role().step(message);
      }
      case MsgVoteResp, MsgPreVoteResp -> {
        // A candidate may still receive responses to its earlier pre-vote.
        boolean preVote = message.getType() == MessageType.MsgPreVoteResp;
        if (preVote == (name == RaftRole.PRE_CANDIDATE)) {
          count(message);
        }
      }
      case MsgTimeoutNow -> core.emit(new TimeoutNowReceived(message.getFrom(), core.term(), name));
      default -> {}
    }
    return StepResult.OK;
  }

  private void count(Message message) {
    boolean granted = !message.getReject();
    core.emit(new VoteReceived(message.getType(), message.getFrom(), granted, core.term()));
    // Only a voter's first response counts.
    votes.putIfAbsent(message.getFrom(), granted ? Vote.GRANTED : Vote.REJECTED);
    JointConfig voters = core.members().voters();
    core.emit(
        new VotesCounted(
            message.getType(),
            count(voters.voters(), Vote.GRANTED),
            count(voters.voters(), Vote.REJECTED)));
    switch (voters.voteResult(id -> votes.getOrDefault(id, Vote.MISSING))) {
      case WON -> {
        if (name == RaftRole.PRE_CANDIDATE) {
          core.elections().campaign(CampaignType.ELECTION);
        } else {
          core.becomeLeader();
        }
      }
      case LOST -> core.becomeFollower(core.term(), 0);
      case PENDING -> {}
    }
  }

  private int count(IdSet voters, Vote vote) {
    return (int) voters.toList().stream().filter(id -> votes.get(id) == vote).count();
  }
}
