// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * Two majorities that must both agree (Raft paper, section 6; etcd: {@code quorum.JointConfig}).
 *
 * @param incoming the new voters; the only ones unless the configuration is joint
 * @param outgoing the old voters of a joint configuration, otherwise empty
 */
public record JointConfig(IdSet incoming, IdSet outgoing) {

  /** Returns whether decisions require both majorities. */
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /** Returns whether the id is a voter in either half. */
  public boolean contains(long id) {
    return incoming.contains(id) || outgoing.contains(id);
  }

  /** Returns the voters of both halves. */
  public IdSet voters() {
    return incoming.union(outgoing);
  }

  /** Returns the highest index on both majorities. See {@link MajorityConfig#committedIndex}. */
  public long committedIndex(LongUnaryOperator ackedIndex) {
    long in = new MajorityConfig(incoming).committedIndex(ackedIndex);
    long out = new MajorityConfig(outgoing).committedIndex(ackedIndex);
    return Long.compareUnsigned(in, out) < 0 ? in : out;
  }

  /** Returns the result of a vote: won if both halves are won, lost if either is lost. */
  public VoteResult voteResult(LongFunction<Vote> votes) {
    VoteResult in = new MajorityConfig(incoming).voteResult(votes);
    VoteResult out = new MajorityConfig(outgoing).voteResult(votes);
    if (in == out) {
      return in;
    }
    return in == VoteResult.LOST || out == VoteResult.LOST ? VoteResult.LOST : VoteResult.PENDING;
  }
}
