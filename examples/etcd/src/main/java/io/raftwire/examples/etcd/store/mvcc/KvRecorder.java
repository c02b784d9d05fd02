// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

/**
 * Receives the measurements of a {@link KvStore} (etcd's mvcc/metrics.go). Called on any thread;
 * must not block.
 */
public interface KvRecorder {

  /** Records that a read transaction was opened (1) or closed (-1). */
  default void openReads(int change) {}

  /**
   * Records the operations of a finished read or write transaction.
   *
   * @param putBytes the total size of the keys and values that were put
   */
  default void transaction(int ranges, int puts, int deletes, long putBytes) {}

  /** Records the duration of hashing the history, in nanoseconds. */
  default void hashedHistory(long nanos) {}

  /** Records the number of records that a compaction batch deleted. */
  default void compacted(int records) {}
}
