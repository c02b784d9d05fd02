// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.raft.RawNode;
import io.raftwire.raft.ReadState;
import io.raftwire.raft.internal.rules.ReadAttempts;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The reads that wait for their index, and then for it to be applied. */
final class PendingReads {

  private record Read(LongConsumer action, Consumer<Throwable> onError) {}

  /** The reads that arrived before the same attempt, which share a round of heartbeats. */
  private static final class Batch {
    final long attempt;
    final Set<Read> reads = new LinkedHashSet<>();
    @Nullable Long index;

    Batch(long attempt) {
      this.attempt = attempt;
    }

    boolean isApplied(long applied) {
      return index != null && Long.compareUnsigned(index, applied) <= 0;
    }
  }

  private final ReadAttempts attempts = new ReadAttempts(ThreadLocalRandom.current().nextLong());
  private final Deque<Batch> batches = new ArrayDeque<>();

  /**
   * Adds a read, and returns what removes it after a cancellation.
   *
   * @param action gets the read index once that is applied
   */
  Runnable add(LongConsumer action, Consumer<Throwable> onError) {
    if (batches.isEmpty() || batches.getLast().attempt != attempts.next()) {
      batches.add(new Batch(attempts.next()));
    }
    Set<Read> reads = batches.getLast().reads;
    Read read = new Read(action, onError);
    reads.add(read);
    return () -> reads.remove(read);
  }

  /** Requests the index for the reads that have none, unless a recent request is in flight. */
  void send(RawNode node) {
    if (!attempts.isInFlight() && !batches.isEmpty() && batches.getLast().index == null) {
      node.readIndex(attempts.start());
    }
  }

  /** Allows another request, since the one in flight may be lost. */
  void retry() {
    attempts.retry();
  }

  void confirm(ReadState state) {
    long attempt = attempts.confirm(state);
    for (Batch batch : batches) {
      if (batch.index == null && batch.attempt <= attempt) {
        batch.index = state.index();
      }
    }
  }

  /** Returns whether {@link #complete} would complete a read. */
  boolean isAnyApplied(long applied) {
    return batches.stream().anyMatch(batch -> batch.isApplied(applied));
  }

  /** Completes the reads whose index is applied. */
  void complete(long applied) {
    for (Batch batch : batches) {
      if (batch.isApplied(applied)) {
        long index = requireNonNull(batch.index);
        batch.reads.forEach(read -> read.action().accept(index));
        batch.reads.clear();
      }
    }
    batches.removeIf(batch -> batch.reads.isEmpty());
  }

  void fail(Throwable cause) {
    batches.forEach(batch -> batch.reads.forEach(read -> read.onError().accept(cause)));
    batches.clear();
  }
}
