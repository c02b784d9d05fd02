// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** Majorities against their definition, on random ones. */
class QuorumTest {

  private static final int ROUNDS = 5_000;
  private static final List<Vote> VOTES = List.of(Vote.GRANTED, Vote.REJECTED, Vote.MISSING);

  private final long seed = Long.getLong("raft.seed", new Random().nextInt());
  private final Random random = new Random(seed);

  // Ids on both sides of the sign bit.
  private IdSet voters(int maxSize) {
    return IdSet.of(random.longs(random.nextInt(maxSize + 1), -5, 5).toArray());
  }

  private static boolean holdsForMajority(IdSet voters, LongPredicate holds) {
    return voters.isEmpty()
        || voters.toList().stream().filter(holds::test).count() * 2 > voters.size();
  }

  @Test
  void anIndexIsCommittedIfBothMajoritiesHaveIt() {
    for (int round = 0; round < ROUNDS; round++) {
      JointConfig config = new JointConfig(voters(6), voters(6));
      Map<Long, Long> acked = new HashMap<>();
      config.voters().toList().forEach(id -> acked.put(id, (long) random.nextInt(8) - 4));

      long committed = config.committedIndex(acked::get);

      if (config.voters().isEmpty()) {
        assertThat(committed).isEqualTo(MajorityConfig.NO_LIMIT);
        continue;
      }
      for (long index = -4; index < 4; index++) {
        long candidate = index;
        LongPredicate has = id -> Long.compareUnsigned(acked.get(id), candidate) >= 0;
        boolean both =
            holdsForMajority(config.incoming(), has) && holdsForMajority(config.outgoing(), has);
        assertThat(Long.compareUnsigned(committed, candidate) >= 0)
            .as("raft.seed=%d: %s has %s, is %d committed?", seed, config, acked, candidate)
            .isEqualTo(both);
      }
    }
  }

  @Test
  void aVoteIsDecidedAsSoonAsTheMissingOnesDoNotMatter() {
    for (int round = 0; round < ROUNDS; round++) {
      JointConfig config = new JointConfig(voters(5), voters(5));
      Map<Long, Vote> votes = new HashMap<>();
      config.voters().toList().forEach(id -> votes.put(id, VOTES.get(random.nextInt(3))));

      VoteResult result = config.voteResult(votes::get);

      LongPredicate yes = id -> votes.get(id) == Vote.GRANTED;
      LongPredicate notNo = id -> votes.get(id) != Vote.REJECTED;
      boolean won =
          holdsForMajority(config.incoming(), yes) && holdsForMajority(config.outgoing(), yes);
      boolean open =
          holdsForMajority(config.incoming(), notNo) && holdsForMajority(config.outgoing(), notNo);
      assertThat(result)
          .as("raft.seed=%d: %s votes %s", seed, config, votes)
          .isEqualTo(won ? VoteResult.WON : open ? VoteResult.PENDING : VoteResult.LOST);
    }
  }

  @Test
  void idsAreOrderedAsUnsignedNumbers() {
    IdSet ids = IdSet.of(-1, 3, 1, 3, Long.MIN_VALUE);

    assertThat(ids.toList()).containsExactly(1L, 3L, Long.MIN_VALUE, -1L);
    assertThat(ids.without(3).with(2).toList()).containsExactly(1L, 2L, Long.MIN_VALUE, -1L);
    assertThat(ids.difference(IdSet.of(1, 2))).isEqualTo(4);
  }
}
