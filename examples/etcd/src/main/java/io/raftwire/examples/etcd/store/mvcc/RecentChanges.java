// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of the most recent transactions' events. Synced watches share it, so none needs its
 * own queue. Reads of recently changed or recently read keys bypass the backend. Supports one
 * writer and any number of readers.
 */
final class RecentChanges {

  private static final int TRANSACTIONS = 1024;
  static final long BYTES = 16 << 20;

  private final AtomicReferenceArray<@Nullable Transaction> transactions =
      new AtomicReferenceArray<>(TRANSACTIONS);

  private final AtomicReferenceArray<@Nullable Read> reads =
      new AtomicReferenceArray<>(TRANSACTIONS);

  /** The first revision that has not been evicted; 0 before the first transaction. */
  private long oldest;

  private long bytes;

  private record Read(Revision change, KeyValue record) {}

  private record Transaction(long revision, List<Event> changes, long bytes) {}

  /**
   * Adds the next transaction, evicting the oldest ones if the buffer is full.
   *
   * @param changes null if they exceed {@link #BYTES}
   */
  void add(long revision, @Nullable List<Event> changes) {
    if (oldest == 0) {
      oldest = revision;
    }
    if (revision - oldest >= TRANSACTIONS) {
      evictOldest();
    }
    if (changes == null) {
      return;
    }
    long size = 0;
    for (Event change : changes) {
      size += Footprint.of(change);
    }
    transactions.set(slot(revision), new Transaction(revision, changes, size));
    bytes += size;
    while (bytes > BYTES) {
      evictOldest();
    }
  }

  private void evictOldest() {
    Transaction evicted = transactions.getAndSet(slot(oldest), null);
    bytes -= evicted == null ? 0 : evicted.bytes();
    oldest++;
  }

  /** Returns a transaction's events, or null if it was evicted or does not exist yet. */
  @Nullable List<Event> get(long revision) {
    Transaction transaction = transactions.get(slot(revision));
    return transaction == null || transaction.revision() != revision ? null : transaction.changes();
  }

  /** Returns the record of a change, or null if it is not here. */
  @Nullable KeyValue get(Revision change) {
    List<Event> events = get(change.main());
    if (events != null) {
      return events.get((int) change.sub()).getKv();
    }
    Read read = reads.get(slot(change.main() + change.sub()));
    return read != null && read.change().equals(change) ? read.record() : null;
  }

  /** Keeps a small record that was read from the backend, and returns it. From any thread. */
  KeyValue remember(Revision change, KeyValue record) {
    if (record.getSerializedSize() <= BYTES / 4 / TRANSACTIONS) {
      reads.set(slot(change.main() + change.sub()), new Read(change, record));
    }
    return record;
  }

  private static int slot(long revision) {
    return (int) (revision % TRANSACTIONS);
  }
}
