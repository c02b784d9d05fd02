// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex.internal;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory that the lanes of all hosts share. A queue may grow only while it is smaller than what is
 * left, so n flooded queues that drain settle at 1/(n+1) of the budget each and leave as much to
 * the others (Choudhury and Hahne's dynamic threshold). The same rule applies to a lane as a whole,
 * so that all queues to a host that does not read take no more than one would.
 *
 * <p>Thread-safe and lock-free. Each lane may exceed its threshold by one message.
 */
final class QueueBudget {

  // Roughly the heap that a queued message takes besides its payload.
  private static final int OVERHEAD_BYTES = 128;

  private final long total;
  private final AtomicLong used = new AtomicLong();
  private final Set<Runnable> waiters = ConcurrentHashMap.newKeySet();

  QueueBudget(long bytes) {
    this.total = bytes;
  }

  /** Returns what a record costs. It is capped, so that one larger than the budget can pass. */
  long charge(long size) {
    return Math.min(size, total / 8) + OVERHEAD_BYTES;
  }

  /** Returns whether a charge may be added to a queue and its lane, given their charges so far. */
  boolean fits(long charge, long ofQueue, long ofLane) {
    long free = total - used.get();
    // If the threshold counted the charge, smaller messages would always take the space first.
    // The second condition keeps a few large ones to hosts that do not read from taking all of it.
    return ofQueue + ofLane < free && charge <= free / 2;
  }

  void add(long charge) {
    used.addAndGet(charge);
  }

  /** Returns memory and calls the waiters. The caller holds no lock. */
  void release(long charge) {
    used.addAndGet(-charge);
    if (!waiters.isEmpty()) {
      for (Runnable waiter : List.copyOf(waiters)) {
        if (waiters.remove(waiter)) {
          waiter.run();
        }
      }
    }
  }

  /** Runs a brief callback once, when a lane next releases memory. */
  void await(Runnable waiter) {
    waiters.add(waiter);
  }
}
