// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

/**
 * Converts between the positions of commands and the indexes of log entries. Thread-safe.
 *
 * <p>Concurrent commands share an entry, so an index does not identify a command. For example, if
 * the entry at index 7 has three commands, their positions are 6,998, 6,999 and 7,000. The last or
 * only command of an entry, and a deadline, always have the position {@link #of of(index)}.
 *
 * <p>A restored or forced cluster skips billions of indexes, so that it uses no position of the
 * former cluster.
 *
 * <p>A state machine only needs {@link StateMachine.Context#position}. This class is for code that
 * also uses an index, as in {@code node.awaitApplied(Positions.entryIndex(position))}.
 */
public final class Positions {

  /** The max number of commands in one entry. It is part of the stored formats. */
  public static final int PER_ENTRY = 1000;

  private static final long MAX_INDEX = Long.MAX_VALUE / PER_ENTRY;

  private Positions() {}

  /**
   * Returns the highest position that the entries up to an index can have.
   *
   * @throws IllegalArgumentException unless the index is from 0 to {@code Long.MAX_VALUE / 1000}
   */
  public static long of(long index) {
    if (index < 0 || index > MAX_INDEX) {
      throw new IllegalArgumentException(
          "index: " + Long.toUnsignedString(index) + " (expected: at most " + MAX_INDEX + ")");
    }
    return index * PER_ENTRY;
  }

  /** Returns the index of the entry that has a position, or 0 for position 0. */
  public static long entryIndex(long position) {
    return Math.floorDiv(position - 1, PER_ENTRY) + 1;
  }
}
