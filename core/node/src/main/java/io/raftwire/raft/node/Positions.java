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
 * <p>Each new cluster skips billions of indexes, so that it uses no position of a former one. That
 * holds whether it was founded, restored or forced. A cluster with a founder of release 0.2.0
 * begins at index 1, and so may a group that is created while such a host runs.
 *
 * <p>A state machine only needs {@link StateMachine.Context#position}. This class is for code that
 * also uses an index, as in {@code node.awaitApplied(Positions.entryIndex(position))}.
 *
 * <p>A state machine, a feed and the admin tool's {@code skip-command} use positions. The status,
 * snapshots, {@code awaitApplied} and the meters use indexes.
 *
 * <h2>After a restore or a force</h2>
 *
 * <p>The new cluster skips at least 2^32 indexes, and a random number below 2^37 in addition. So
 * its positions are greater than all those of the former cluster, including those of lost commands.
 * That holds if the former cluster has added fewer than 2^32 entries since the surviving data. It
 * also holds for a host's group, but not for a foreign cluster.
 *
 * <ul>
 *   <li>The surviving commands keep their positions in the state. The new log starts after them, so
 *       a feed fails with a {@code CompactedException} for each former position.
 *   <li>Two clusters that are founded empty or from the same data start at random indexes, and
 *       either may be ahead. If each has a million entries, the chance that their positions overlap
 *       is about one in 70,000.
 *   <li>Positions stay below 2^53, and so are exact in JavaScript, for at least 60 successive
 *       restores or forces.
 *   <li>The first start of a forced member applies its whole log and takes a snapshot, which needs
 *       time and disk space. If the state machine or the snapshot fails, that start fails, and the
 *       next one continues the force. An operator can skip a failed command in between.
 * </ul>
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
