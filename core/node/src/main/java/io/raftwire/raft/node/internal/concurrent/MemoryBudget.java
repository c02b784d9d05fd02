// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * The bytes that a host's groups may hold for one purpose; nothing is allocated. Each group has a
 * right to an equal part of one half, so groups that are stuck cannot crowd it out. Beyond that, it
 * may hold as much as is still free of the other half (the dynamic threshold of Choudhury and
 * Hahne), until three quarters of the whole are in use. Thread-safe; concurrent callers may exceed
 * a limit by one item each.
 */
public final class MemoryBudget {

  // In a tiny budget, even an ordinary request exceeds its group's part.
  private static final int SMALL_ITEM_BYTES = 4096;

  private final long maxBytes;
  private final long groupBytes;
  private final IntSupplier groups;
  private final AtomicLong used = new AtomicLong();
  // What the groups hold beyond their parts.
  private final AtomicLong borrowed = new AtomicLong();

  /** Creates a budget. If one group may take all of it, no other limit applies. */
  public MemoryBudget(long maxBytes, long groupBytes, IntSupplier groups) {
    this.groups = groups;
    this.maxBytes = maxBytes;
    this.groupBytes = groupBytes;
  }

  public long maxBytes() {
    return maxBytes;
  }

  public long usedBytes() {
    return used.get();
  }

  public Share share() {
    return new Share();
  }

  private long part() {
    return groupBytes >= maxBytes
        ? Long.MAX_VALUE
        : Math.max(1, maxBytes / 2 / Math.max(1, groups.getAsInt()));
  }

  /** What one group holds. */
  public final class Share {

    // Guarded by this.
    private long held;
    private long beyondPart;
    private boolean closed;

    /** Returns how much this group may hold at present. */
    public long limit() {
      if (groupBytes >= maxBytes) {
        return maxBytes;
      }
      long total = used.get();
      // Without the last quarter, a group that starts later would use up the budget for all.
      long free = Math.min(maxBytes / 2 - borrowed.get(), maxBytes - maxBytes / 4 - total);
      return total >= maxBytes ? 0 : Math.min(groupBytes, part() + Math.max(0, free));
    }

    /**
     * Like {@link #limit}, for what a group keeps while it is idle. Such a group does not shrink to
     * its part when further groups start, so all that the groups hold counts as borrowed.
     */
    public long lastingLimit() {
      return Math.min(limit(), Math.max(part(), maxBytes / 2 - used.get()));
    }

    public synchronized long held() {
      return held;
    }

    public synchronized boolean isFull() {
      return held > limit();
    }

    /** Adds an item within the limit. A group's only item may be larger if there is capacity. */
    public synchronized boolean tryAdd(long bytes) {
      boolean fits = held + bytes <= limit() || (held == 0 && mayExceed(bytes));
      if (fits) {
        add(bytes);
      }
      return fits;
    }

    private boolean mayExceed(long bytes) {
      if (bytes <= SMALL_ITEM_BYTES || groupBytes >= maxBytes) {
        return limit() > 0;
      }
      // One large command in each of a few groups would otherwise get all other groups refused.
      // An item counts for at most half, so that one of any size fits into an unused budget.
      return used.get() + Math.min(bytes, maxBytes / 2) <= maxBytes - maxBytes / 4;
    }

    public synchronized void add(long bytes) {
      if (!closed) {
        held += bytes;
        used.addAndGet(bytes);
        long excess = Math.max(0, held - part());
        if (excess != beyondPart) {
          borrowed.addAndGet(excess - beyondPart);
          beyondPart = excess;
        }
      }
    }

    /** Replaces what this group holds, regardless of the limit. */
    public synchronized void set(long bytes) {
      if (bytes != held) {
        add(bytes - held);
      }
    }

    public void release(long bytes) {
      add(-bytes);
    }

    /** Returns everything to the host, since a stopped group abandons its work. */
    public synchronized void close() {
      release(held);
      closed = true;
    }
  }
}
