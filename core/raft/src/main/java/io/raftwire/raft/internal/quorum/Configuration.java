// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

import io.raftwire.raftpb.ConfState;

/**
 * The configuration of a cluster: its voters and learners (etcd: {@code tracker.Config}).
 *
 * @param voters the voting members
 * @param learners the non-voting members that replicate the log; disjoint from both halves of the
 *     voters
 * @param learnersNext voters of the outgoing half that become learners when it is dropped
 * @param autoLeave whether the leader leaves the joint configuration automatically
 */
public record Configuration(
    JointConfig voters, IdSet learners, IdSet learnersNext, boolean autoLeave) {

  /** The empty configuration of a member that is not bootstrapped. */
  public static final Configuration EMPTY =
      new Configuration(new JointConfig(IdSet.EMPTY, IdSet.EMPTY), IdSet.EMPTY, IdSet.EMPTY, false);

  /**
   * Returns the configuration described by the {@link ConfState} of a snapshot or storage.
   *
   * @throws ConfChangeException if no sequence of changes leads to it
   */
  public static Configuration of(ConfState state) {
    Configuration members =
        new Configuration(
            new JointConfig(
                IdSet.of(state.getVotersList()), IdSet.of(state.getVotersOutgoingList())),
            IdSet.of(state.getLearnersList()),
            IdSet.of(state.getLearnersNextList()),
            state.getAutoLeave());
    if (!members.isPossible()) {
      throw new ConfChangeException(ConfChangeException.Reason.IMPOSSIBLE, members);
    }
    return members;
  }

  /** Converts this configuration to the message stored in snapshots. */
  public ConfState toConfState() {
    // Even for an empty list, addAll would allocate an array that the message keeps.
    ConfState.Builder state = ConfState.newBuilder().setAutoLeave(autoLeave);
    voters.incoming().toList().forEach(state::addVoters);
    voters.outgoing().toList().forEach(state::addVotersOutgoing);
    learners.toList().forEach(state::addLearners);
    learnersNext.toList().forEach(state::addLearnersNext);
    return state.build();
  }

  /** Returns whether this is a joint configuration. */
  public boolean isJoint() {
    return voters.isJoint();
  }

  /** Returns whether there is a single voter and the configuration is not joint. */
  public boolean isSingleton() {
    return voters.incoming().size() == 1 && !isJoint();
  }

  /** Returns whether the id is a voter or a learner. */
  public boolean contains(long id) {
    return voters.contains(id) || learners.contains(id);
  }

  /** Returns all voters and learners. */
  public IdSet all() {
    return voters.voters().union(learners);
  }

  private boolean isPossible() {
    boolean hasMembers = !learners.isEmpty() || isJoint();
    return !(voters.incoming().isEmpty() && hasMembers)
        && learners.toList().stream().noneMatch(voters::contains)
        && learnersNext.toList().stream().allMatch(voters.outgoing()::contains)
        && learnersNext.toList().stream().noneMatch(voters.incoming()::contains)
        && (isJoint() || !autoLeave);
  }
}
