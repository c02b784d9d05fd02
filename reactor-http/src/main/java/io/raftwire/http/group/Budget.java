// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Memory that the queues of many groups share. A queue may grow only while it is smaller than what
 * is left of the budget, so n flooded queues settle at 1/(n+1) of it each and leave as much to the
 * others (Choudhury and Hahne's dynamic threshold). Thread-safe.
 */
final class Budget {

  // Per queue, as in a lane of a single group.
  private static final int MAX_MESSAGES = 4096;

  // Roughly the heap that a queued message takes besides its payload.
  private static final int OVERHEAD_BYTES = 128;

  // What a full queue still accepts of votes, heartbeats and their responses.
  private static final int URGENT_MESSAGES = 16;
  private static final int MAX_URGENT_BYTES = 1024;

  private final AtomicLong free;

  Budget(long bytes) {
    this.free = new AtomicLong(bytes);
  }

  /** The account of one queue. */
  final class Share {

    private int messages;
    private long bytes;
    private int overdraft;
    private boolean closed;

    /** Charges a message if it fits. An empty queue accepts any, so that no group is starved. */
    synchronized boolean tryAdd(long size, boolean urgent) {
      long charge = size + OVERHEAD_BYTES;
      if (closed) {
        return false;
      }
      if (messages > 0 && (messages >= MAX_MESSAGES || bytes + charge > free.get())) {
        if (!urgent || size > MAX_URGENT_BYTES || overdraft == URGENT_MESSAGES) {
          return false;
        }
        overdraft++;
      }
      messages++;
      bytes += charge;
      free.addAndGet(-charge);
      return true;
    }

    synchronized void remove(long size) {
      if (!closed) {
        messages--;
        overdraft = Math.max(0, overdraft - 1);
        bytes -= size + OVERHEAD_BYTES;
        free.addAndGet(size + OVERHEAD_BYTES);
      }
    }

    /** Returns everything to the budget, and accepts nothing more. */
    synchronized void close() {
      closed = true;
      free.addAndGet(bytes);
      bytes = 0;
    }
  }
}
