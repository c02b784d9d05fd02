// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.LogWrite;
import io.raftwire.raft.Ready;
import io.raftwire.raft.internal.driver.Stage.Job;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Merges the writes that arrive while the save stage is busy, so that they share one fsync. */
final class SaveQueue {

  private static final double LARGE_WRITE_BYTES = 8 << 20;

  private final List<Runnable> afterSave = new ArrayList<>();
  private final List<Entry> entries = new ArrayList<>();
  private @Nullable HardState hardState;
  private @Nullable Snapshot snapshot;
  private boolean mustSync;

  /** Sets the hard state of the next write. */
  void set(HardState state) {
    hardState = state;
  }

  /** Adds a snapshot and entries, and an action for when they and all earlier writes are saved. */
  void add(Ready ready, Runnable action) {
    if (ready.snapshot() != null) {
      snapshot = ready.snapshot();
      entries.clear();
    }
    if (!entries.isEmpty() && !ready.entries().isEmpty()) {
      // A new leader's entries replace those from their first index on.
      long kept = ready.entries().get(0).getIndex() - entries.get(0).getIndex();
      entries.subList((int) Math.max(0, kept), entries.size()).clear();
    }
    entries.addAll(ready.entries());
    mustSync |= ready.mustSync() || ready.snapshot() != null;
    afterSave.add(action);
  }

  /** Adds an action for when all writes so far are durable, including their commit index. */
  void sync(Runnable action) {
    mustSync = true;
    afterSave.add(action);
  }

  boolean isEmpty() {
    return afterSave.isEmpty();
  }

  /** Returns whether the actions need a write. A mere commit index waits for the next one. */
  boolean mustSync() {
    return mustSync;
  }

  /** Removes all writes, and returns them as one. */
  Job<LogWrite> take() {
    LogWrite merged = new LogWrite(snapshot, List.copyOf(entries), hardState);
    long bytes = LogSize.ENTRY_OVERHEAD;
    for (Entry entry : entries) {
      bytes += entry.getData().size();
    }
    entries.clear();
    hardState = null;
    snapshot = null;
    mustSync = false;
    return new Job<>(merged, bytes / LARGE_WRITE_BYTES, takeActions());
  }

  /** Removes the actions, and returns them as one. */
  Runnable takeActions() {
    List<Runnable> actions = List.copyOf(afterSave);
    afterSave.clear();
    return () -> actions.forEach(Runnable::run);
  }
}
