// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.internal.quorum.Configuration;
import io.raftwire.raft.internal.quorum.JointConfig;
import io.raftwire.raft.internal.quorum.Vote;
import io.raftwire.raft.internal.quorum.VoteResult;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Asks the voters of a proposed configuration whether they run. Without a quorum of them, the
 * cluster could neither commit after the change nor undo it.
 *
 * <p>A follower asks too, since a leader cannot return a refusal to it. The request is that for a
 * {@linkplain EmptyStart#termRequest witness}, to which every member responds.
 */
final class VoterProbe {

  // A new voter has to be connected first, perhaps with TLS.
  private static final int ELECTION_TIMEOUTS = 2;

  /** The proposal for which this probe runs. */
  final Object proposal;

  private final ClusterMembers present;
  private final ClusterMembers proposed;
  private final JointConfig quorums;
  private final Set<Long> responded = new HashSet<>();
  private final long maxTicks;
  private long ticks;

  VoterProbe(Object proposal, RaftConfig config, ClusterMembers present, ClusterMembers proposed) {
    this.proposal = proposal;
    this.present = present;
    this.proposed = proposed;
    quorums = Configuration.of(proposed.toSnapshot(0, 0).getConfState()).voters();
    maxTicks = (long) ELECTION_TIMEOUTS * config.electionTicks();
    responded.add(config.id());
  }

  /** Returns the voters to ask. */
  List<MemberId> missing() {
    return proposed.voters().stream().filter(id -> !responded.contains(id.value())).toList();
  }

  void received(Message message) {
    if (message.getType() == MessageType.MsgPreVoteResp) {
      responded.add(message.getFrom());
    }
  }

  void tick() {
    ticks++;
  }

  boolean hasQuorum() {
    return quorums.voteResult(id -> responded.contains(id) ? Vote.GRANTED : Vote.MISSING)
        == VoteResult.WON;
  }

  boolean hasExpired() {
    return ticks > maxTicks;
  }

  /** Returns whether a sole voter adds a new one, which is often started only afterwards. */
  boolean addsSecondVoter() {
    return present.voters().size() == 1
        && missing().stream().noneMatch(id -> present.contains(id.value()));
  }

  IllegalStateException refusal() {
    return new IllegalStateException(
        "the change would lose the quorum: of the voters %s, %s do not respond (expected: start those, or remove the voters that are lost first; add a new member as a learner, and promote it once it has caught up)"
            .formatted(proposed.voters(), missing()));
  }
}
