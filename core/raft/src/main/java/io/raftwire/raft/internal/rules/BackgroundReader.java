// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import io.raftwire.raftpb.Entry;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** Reads entries on another thread, since the algorithm's must not wait for the disk. */
@FunctionalInterface
public interface BackgroundReader {

  /**
   * Starts a read, whose failure terminates the member.
   *
   * @param work reads at most one batch
   * @param onRead is called on the algorithm's thread
   */
  Read submit(Callable<List<Entry>> work, Consumer<List<Entry>> onRead);

  /** A read's share of the resources that several groups use. The defaults suit a single group. */
  interface Read {

    /** Returns a count that grows while the reads before this one finish, and is 0 in its turn. */
    default long progress() {
      return 0;
    }

    /** Leaves the queue, or returns the memory of the entries. Idempotent. */
    default void release() {}
  }
}
