// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raftpb.Entry;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The batches of committed entries that the applier has received, until Raft learns that they are
 * applied. The applier wakes the Raft thread only if something waits for it there. Otherwise the
 * group's next message or tick finds the finished batches, which saves a burst for each of them.
 * Accessed on the Raft thread, unless noted.
 */
final class ApplyBatches {

  /** The entries of one Ready, with their charge to the memory budget. */
  final class Batch {
    final List<Entry> entries;
    final long heapBytes;
    final boolean hasChange;
    private volatile boolean finished;

    private Batch(List<Entry> entries, long heapBytes, boolean hasChange) {
      this.entries = entries;
      this.heapBytes = heapBytes;
      this.hasChange = hasChange;
    }

    /** Notes that a slice is applied, and whether it was the last one. On the apply thread. */
    void progressed(boolean last) {
      finished = last;
      // Raft refuses a further change of the members, and a campaign, until it knows of this one.
      if (awaited || hasChange) {
        wake.run();
      }
    }
  }

  private final Runnable wake;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>(1);
  private volatile boolean awaited = true;

  /** Creates an empty queue, given an action that causes a burst of the group from any thread. */
  ApplyBatches(Runnable wake) {
    this.wake = wake;
  }

  Batch add(List<Entry> entries, long heapBytes, boolean hasChange) {
    Batch batch = new Batch(entries, heapBytes, hasChange);
    batches.add(batch);
    return batch;
  }

  boolean isEmpty() {
    return batches.isEmpty();
  }

  /** Removes and returns the oldest batch, or returns null unless that is finished. */
  @Nullable Batch pollFinished() {
    return hasFinished() ? batches.remove() : null;
  }

  /** Sets whether something on the Raft thread waits for the applier's progress. */
  void setAwaited(boolean now) {
    if (awaited != now) {
      awaited = now;
      // The applier may have finished a batch before it could see the flag.
      if (now && hasFinished()) {
        wake.run();
      }
    }
  }

  private boolean hasFinished() {
    return !batches.isEmpty() && batches.element().finished;
  }
}
