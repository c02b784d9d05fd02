// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The bytes that a host's groups may hold for one purpose. Nothing is reserved. Instead a group may
 * hold only as much as is still free (the dynamic threshold of Choudhury and Hahne), so groups that
 * are stuck always leave some to the others. Thread-safe; concurrent callers may exceed a limit by
 * one item each.
 */
final class Budget {

  private final long maxBytes;
  private final long groupBytes;
  private final AtomicLong used = new AtomicLong();

  /** Creates a budget. If one group may take all of it, the dynamic threshold does not apply. */
  Budget(long maxBytes, long groupBytes) {
    this.maxBytes = maxBytes;
    this.groupBytes = groupBytes;
  }

  long maxBytes() {
    return maxBytes;
  }

  long usedBytes() {
    return used.get();
  }

  Share share() {
    return new Share();
  }

  /** What one group holds. */
  final class Share {

    // Guarded by this.
    private long held;
    private boolean closed;

    /** Returns how much this group may hold at present. */
    long limit() {
      return groupBytes >= maxBytes ? maxBytes : Math.min(groupBytes, maxBytes - used.get());
    }

    synchronized long held() {
      return held;
    }

    synchronized boolean isFull() {
      return held > limit();
    }

    /** Adds an item within the limit. A group's only item may be larger. */
    synchronized boolean tryAdd(long bytes) {
      boolean fits = held == 0 ? limit() > 0 : held + bytes <= limit();
      if (fits) {
        add(bytes);
      }
      return fits;
    }

    synchronized void add(long bytes) {
      if (!closed) {
        held += bytes;
        used.addAndGet(bytes);
      }
    }

    void release(long bytes) {
      add(-bytes);
    }

    /** Returns everything to the host, since a stopped group abandons its work. */
    synchronized void close() {
      release(held);
      closed = true;
    }
  }
}
