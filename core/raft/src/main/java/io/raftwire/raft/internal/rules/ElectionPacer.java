// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the time that votes spend in fsyncs out of the election timeout. An election takes two
 * fsyncs in a row, the candidate's and a voter's. If they outlast the timeout, each campaign is
 * replaced by the next before it can succeed.
 *
 * <p>So the election timer stands still while this member's vote is written, and then for as long
 * as the others may need for theirs. That is estimated from this member's own write, and from votes
 * that came too late. With fast disks both are close to zero. Only timing changes, on which safety
 * does not depend.
 */
public final class ElectionPacer {

  private final LongSupplier clock;
  private final long electionTimeout;
  private final LongUnaryOperator random;
  private final BooleanSupplier hasLeader;
  private int unwrittenVotes;
  // The term of the last vote that was passed to the disk, and of the last one that is durable.
  private long votingInTerm;
  private long votedInTerm;
  private long votedAt;
  private long pause;
  private long lateVote;

  /**
   * Creates a pacer that does not pause.
   *
   * @param stored the hard state at the start
   * @param random returns a number from 0 to below its argument
   */
  public ElectionPacer(
      HardState stored,
      LongSupplier clock,
      long electionTimeout,
      LongUnaryOperator random,
      BooleanSupplier hasLeader) {
    this.clock = clock;
    this.electionTimeout = electionTimeout;
    this.random = random;
    this.hasLeader = hasLeader;
    this.votingInTerm = stored.getVote() == 0 ? 0 : stored.getTerm();
    this.votedAt = clock.getAsLong();
  }

  /** Notes a write, which may have a new vote, and returns what to run once it is durable. */
  public Runnable writing(@Nullable HardState state) {
    if (state == null || state.getVote() == 0 || state.getTerm() == votingInTerm) {
      return () -> {};
    }
    long start = clock.getAsLong();
    votingInTerm = state.getTerm();
    unwrittenVotes++;
    return () -> {
      unwrittenVotes--;
      votedInTerm = state.getTerm();
      votedAt = clock.getAsLong();
      long allowance = Pace.allowance(Math.max(votedAt - start, lateVote), electionTimeout);
      // Campaigns that start within one fsync of each other split the vote. So the random part of
      // the timeout must grow with the fsync, too.
      pause = allowance + random.applyAsLong(2 * allowance + 1);
    };
  }

  /** Lengthens the next campaign if a response took so long that this one may have timed out. */
  public void voteReceived(Message response) {
    long took = clock.getAsLong() - votedAt;
    if (!hasLeader.getAsBoolean()
        && response.getTerm() == votedInTerm
        && took > electionTimeout / 2) {
      lateVote = Math.max(lateVote, took);
    }
  }

  /** Returns to the ordinary timeout, since the election is over. */
  public void leaderElected() {
    pause = 0;
    lateVote = 0;
  }

  /** Returns whether the algorithm should skip the current tick. */
  public boolean isPaused() {
    return !hasLeader.getAsBoolean() && (unwrittenVotes > 0 || clock.getAsLong() - votedAt < pause);
  }
}
