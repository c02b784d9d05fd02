// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static io.raftwire.raft.node.internal.membership.StepResponses.require;
import static io.raftwire.raft.node.internal.membership.StepResponses.waiting;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.peers.Roster;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.List;

/**
 * Checks whether a set of voters could commit. A member counts as active only if the leader has
 * received a message from it since the operation got its ticket.
 */
final class QuorumCheck {

  private final NodeContext node;
  private final Roster peers;
  private final Learners learners;
  private final long since;

  QuorumCheck(NodeContext node, Roster peers, Learners learners, long since) {
    this.node = node;
    this.peers = peers;
    this.learners = learners;
    this.since = since;
  }

  /** Returns whether the ticket is younger than a number of election timeouts. */
  boolean isWithin(int electionTimeouts) {
    return node.now() - since < electionTimeouts * node.electionNanos();
  }

  boolean isActive(MemberId id) {
    return peers.isActiveSince(id, since);
  }

  // A voter that receives nothing still sends pre-votes, but acknowledges no entry.
  boolean follows(MemberId id) {
    return isActive(id) && !peers.isCampaigning(id);
  }

  boolean isHealthy() {
    return peers.members().voters().stream().allMatch(peers::isActive);
  }

  boolean hasQuorum(List<MemberId> voters, List<MemberId> assumedActive) {
    return voters.stream().filter(id -> follows(id) || assumedActive.contains(id)).count()
        > voters.size() / 2;
  }

  // A voter that needs a snapshot follows too, but a quorum that depends on it commits nothing.
  boolean canCommit(List<MemberId> voters) {
    return caughtUp(voters).size() > voters.size() / 2;
  }

  private List<MemberId> caughtUp(List<MemberId> voters) {
    return voters.stream().filter(learners::hasCaughtUp).toList();
  }

  ControlResponse.Builder lagging(List<MemberId> voters) {
    return waiting(
        "the change would stop the commits: of the voters %s, only %s have caught up"
            .formatted(voters, caughtUp(voters)));
  }

  // Each member has an election timeout to respond to a heartbeat.
  ControlResponse.Builder noQuorum(List<MemberId> voters) {
    String problem =
        "the change would lose the quorum: of the voters %s, only %s are active"
            .formatted(voters, voters.stream().filter(this::follows).toList());
    require(isWithin(1), "%s", problem);
    return waiting(problem);
  }
}
