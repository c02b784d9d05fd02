// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import io.raftwire.MemberId;
import io.raftwire.raft.RawNode;
import java.util.List;

/**
 * The leadership transfers that a leader has started without success (Raft thesis, section 3.10).
 * The best successor may be unable to lead for a reason that the leader does not know, so each
 * attempt goes to the next one.
 *
 * @param startedAt the time of the last attempt
 */
public record TransferAttempts(int count, long startedAt) {

  /** The state before the first attempt. */
  public static final TransferAttempts NONE = new TransferAttempts(0, 0);

  /**
   * Returns whether to start the next attempt.
   *
   * @param backoff the time between the first two attempts
   * @param maxShift how often that time doubles
   */
  public boolean isDue(long now, long backoff, int maxShift) {
    return count == 0 || now - startedAt >= backoff << Math.min(count - 1, maxShift);
  }

  /** Returns the target of the next attempt, given at least one successor, the best one first. */
  public <T> T choose(List<T> successors) {
    return successors.get(count % successors.size());
  }

  /** Returns the state after a further attempt. */
  public TransferAttempts started(long now) {
    return new TransferAttempts(count + 1, now);
  }

  /** Has the algorithm start an attempt. */
  public static void transfer(RawNode raft, MemberId leader, MemberId to) {
    // A transfer to itself aborts the previous one, so that the same member is asked again.
    raft.transferLeadership(leader.value());
    raft.transferLeadership(to.value());
  }
}
