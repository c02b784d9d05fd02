// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

/**
 * Distinguishes slow work from hung work, by how long its previous step took. For example, the last
 * fsync took one election timeout. The next one is on time for two of them, and hangs after six.
 */
public enum Pace {
  /** Nothing is pending, or the wait is within the {@link #allowance}. */
  ON_TIME,
  /** The wait exceeds the allowance. */
  OVERDUE,
  /** The wait exceeds the allowance by more than two election timeouts. */
  STALLED,
  /** The wait exceeds the allowance by more than four election timeouts. */
  HUNG;

  // In election timeouts.
  private static final int MAX_OVERDUE = 2;
  private static final int MAX_STALL = 4;
  private static final int MAX_ALLOWANCE = 8;

  /**
   * Returns the pace of pending work.
   *
   * @param waited the time in which no step has completed
   * @param previous the duration of the previous step
   */
  public static Pace of(long waited, long previous, long electionTimeout) {
    long overdue = waited - allowance(previous, electionTimeout);
    if (overdue > MAX_OVERDUE * electionTimeout) {
      return overdue > MAX_STALL * electionTimeout ? HUNG : STALLED;
    }
    return overdue > 0 ? OVERDUE : ON_TIME;
  }

  /**
   * Returns how long to wait for a step, given the duration of the previous one. The step may be
   * queued after another. The limit keeps one long stall from hiding the next.
   */
  public static long allowance(long previous, long electionTimeout) {
    return Math.min(2 * previous, MAX_ALLOWANCE * electionTimeout);
  }

  /**
   * Returns the duration that the next step is compared with. One quick step only halves it, or the
   * next step on a slow disk would count as a stall, and no leader would last until its commit.
   */
  public static long remember(long took, long previous, long electionTimeout) {
    return Math.max(took, allowance(previous, electionTimeout) / 4);
  }

  public boolean isStalled() {
    return this == STALLED || this == HUNG;
  }
}
