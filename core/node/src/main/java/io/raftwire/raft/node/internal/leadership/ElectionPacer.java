// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.Message;

/**
 * Keeps the time that votes spend in fsyncs out of the election timeout. An election takes two
 * fsyncs in a row, the candidate's and a voter's. If they outlast the timeout, each campaign is
 * replaced by the next before it can succeed.
 *
 * <p>So the election timer stands still while this member's vote is written, and then for as long
 * as the others may need for theirs. That is estimated from this member's own write, and from votes
 * that came too late. With fast disks both are close to zero. Only timing changes, on which safety
 * does not depend. Accessed on the Raft thread.
 */
public final class ElectionPacer {

  private final NodeContext node;
  private final RaftState state;
  private int unwrittenVotes;
  private long votedInTerm;
  private long votedAt;
  private long pauseNanos;
  private long lateVoteNanos;

  public ElectionPacer(NodeContext node, RaftState state) {
    this.node = node;
    this.state = state;
    this.votedAt = node.now();
  }

  /** Notes that this member's vote is being written, and returns what to run once it is durable. */
  public Runnable writingVote(long term) {
    long start = node.now();
    unwrittenVotes++;
    return () -> {
      unwrittenVotes--;
      votedInTerm = term;
      votedAt = node.now();
      long allowance = node.settings().diskAllowanceNanos(Math.max(votedAt - start, lateVoteNanos));
      // Campaigns that start within one fsync of each other split the vote. So the random part of
      // the timeout must grow with the fsync, too.
      pauseNanos = allowance + node.random().nextLong(2 * allowance + 1);
    };
  }

  /** Lengthens the next campaign if a response took so long that this one may have timed out. */
  public void voteReceived(Message response) {
    long took = node.now() - votedAt;
    if (state.leader == 0 && response.getTerm() == votedInTerm && took > node.electionNanos() / 2) {
      lateVoteNanos = Math.max(lateVoteNanos, took);
    }
  }

  /** Returns to the ordinary timeout, since the election is over. */
  public void leaderElected() {
    pauseNanos = 0;
    lateVoteNanos = 0;
  }

  /** Returns whether the algorithm should skip the current tick. */
  public boolean isPaused() {
    return state.leader == 0 && (unwrittenVotes > 0 || node.now() - votedAt < pauseNanos);
  }
}
