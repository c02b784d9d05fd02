// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.scheduler.Schedulers;

/**
 * Deletes compacted revisions in the background. It pauses between batches, so that entries are
 * applied meanwhile (etcd's mvcc/kvstore_compaction.go).
 */
final class Compactor {

  private static final long PAUSE_MILLIS = 1;

  private final CurrentStore current;
  private final StoreWriter writer;
  private final AtomicBoolean running = new AtomicBoolean();

  Compactor(CurrentStore current, StoreWriter writer) {
    this.current = current;
    this.writer = writer;
  }

  /** Schedules the next batch, if there is one and it is not scheduled yet. */
  void resume() {
    if (current.store().keys().isCompacting() && running.compareAndSet(false, true)) {
      Schedulers.boundedElastic().schedule(this::runBatch, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void runBatch() {
    boolean succeeded;
    try {
      succeeded = writer.tryWrite("compaction", () -> current.store().keys().compactSome());
    } finally {
      running.set(false);
    }
    if (succeeded) {
      resume(); // Otherwise the next applied entry does.
    }
  }
}
