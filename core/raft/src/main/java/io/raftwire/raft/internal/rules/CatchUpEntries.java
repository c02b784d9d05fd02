// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

/**
 * The entries before a snapshot that a compaction keeps, so that a member that was briefly away
 * needs no snapshot (etcd: {@code SnapshotCatchUpEntries}). A follower keeps them too, since it may
 * be the next leader.
 */
public final class CatchUpEntries {

  /** As in etcd. */
  public static final long DEFAULT = 5_000;

  private CatchUpEntries() {}

  /**
   * Returns how many entries to keep.
   *
   * @param covered the number of entries in the log that the snapshot covers
   * @param tooLarge whether the log has outgrown its limit in bytes
   */
  public static long count(long wanted, long covered, boolean tooLarge) {
    // Some entries remain, or a member that lags by one write would need a snapshot.
    return tooLarge ? Math.min(wanted, Math.max(0, covered) / 4) : wanted;
  }
}
