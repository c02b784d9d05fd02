// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.read;

import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.internal.concurrent.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the reads that arrive until the Raft thread takes them. They then share one task, one
 * read index and one hand-off to the apply thread. Thread-safe.
 */
public final class ReadBatcher {

  private final Executor raft;
  private final Runnable wake;
  private final BiConsumer<List<Request<?>>, ReadConsistency> start;

  // Guarded by this. It is null unless further reads of its consistency may join it.
  private @Nullable List<Request<?>> open;
  private ReadConsistency openFor = ReadConsistency.LINEARIZABLE;

  /**
   * Creates a batcher.
   *
   * @param wake makes sure that the queued tasks of the Raft thread run
   * @param start receives each batch on the Raft thread, and may modify it
   */
  public ReadBatcher(
      Executor raft, Runnable wake, BiConsumer<List<Request<?>>, ReadConsistency> start) {
    this.raft = raft;
    this.wake = wake;
    this.start = start;
  }

  public void add(Request<?> read, ReadConsistency consistency) {
    List<Request<?>> batch = joinOrOpen(read, consistency);
    if (batch == null) {
      // The subscriber that has opened the batch may block before its own wake-up runs.
      wake.run();
      return;
    }
    raft.execute(
        () -> {
          // A read that joined later would get a read index that may predate it.
          close(batch);
          start.accept(batch, consistency);
        });
  }

  /** Returns the batch if it is a new one. */
  private synchronized @Nullable List<Request<?>> joinOrOpen(
      Request<?> read, ReadConsistency consistency) {
    if (open != null && openFor == consistency) {
      open.add(read);
      return null;
    }
    open = new ArrayList<>(List.of(read));
    openFor = consistency;
    return open;
  }

  @SuppressWarnings("ReferenceEquality") // A later batch may be the open one.
  private synchronized void close(List<Request<?>> batch) {
    if (open == batch) {
      open = null;
    }
  }
}
