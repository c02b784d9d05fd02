// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

import java.util.Arrays;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * Voters that decide by majority (etcd: {@code quorum.MajorityConfig}). One without voters agrees
 * to everything, so that in a joint configuration the other half decides.
 */
public record MajorityConfig(IdSet voters) {

  /** The result of {@link #committedIndex} without voters: the maximum unsigned value. */
  public static final long NO_LIMIT = -1L;

  /**
   * Returns the highest index replicated on a majority (Raft paper, section 5.3).
   *
   * @param ackedIndex returns the unsigned index that a voter has acknowledged, 0 for none
   */
  public long committedIndex(LongUnaryOperator ackedIndex) {
    int size = voters.size();
    if (size == 0) {
      return NO_LIMIT;
    }
    long[] acked = new long[size];
    for (int i = 0; i < size; i++) {
      // With the sign bit flipped, a signed sort orders unsigned numbers.
      acked[i] = ackedIndex.applyAsLong(voters.get(i)) ^ Long.MIN_VALUE;
    }
    Arrays.sort(acked);
    return acked[size - majority()] ^ Long.MIN_VALUE;
  }

  /** Returns the result of a vote (Raft paper, section 5.2). */
  public VoteResult voteResult(LongFunction<Vote> votes) {
    int granted = 0;
    int missing = 0;
    for (int i = 0; i < voters.size(); i++) {
      switch (votes.apply(voters.get(i))) {
        case GRANTED -> granted++;
        case MISSING -> missing++;
        case REJECTED -> {}
      }
    }
    if (voters.isEmpty() || granted >= majority()) {
      return VoteResult.WON;
    }
    return granted + missing >= majority() ? VoteResult.PENDING : VoteResult.LOST;
  }

  private int majority() {
    return voters.size() / 2 + 1;
  }
}
