// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import io.raftwire.group.FeedEvent;
import io.raftwire.group.PageMemory;
import io.raftwire.http.internal.server.Quota;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The part of a port's memory that the pages of feeds may take, which is half of it. A feed holds a
 * page from before it is read until it is written. Feeds wait for that memory in turn, and a
 * connection that holds pages without reading them gives way, since its feeds can resume.
 * Thread-safe.
 */
public final class FeedShare {

  /** For how long a connection may leave a page unread while another feed needs memory. */
  static final long PATIENCE_NANOS = 2_000_000_000;

  // The limit of watches covers smaller pages. So a subscriber that keeps up seldom waits.
  private static final int FREE_BYTES = 4 << 10;

  private final Quota port;

  // Guarded by this.
  private final SequencedSet<Holder> waiting = new LinkedHashSet<>();
  private long used;

  /** Creates a share of a port's bytes. */
  public FeedShare(Quota port) {
    this.port = port;
  }

  /** Returns whether a feed lacks memory. Call it regularly, since other requests free some too. */
  boolean isShort() {
    grant();
    synchronized (this) {
      return !waiting.isEmpty();
    }
  }

  private void grant() {
    List<Holder> granted = new ArrayList<>(0);
    synchronized (this) {
      while (!waiting.isEmpty() && waiting.getFirst().set(waiting.getFirst().wanted)) {
        waiting.getFirst().wanted = 0;
        granted.add(waiting.removeFirst());
      }
    }
    granted.forEach(Holder::resume);
  }

  /** The memory of one feed. */
  final class Holder implements PageMemory {
    private final AtomicLong ofConnection;
    private final Executor loop;

    // Changed under the share's lock.
    private volatile long held;
    private volatile Runnable onReserved = () -> {};
    // Above 0 during a wait.
    private volatile long wanted;
    private boolean closed;

    /** Creates a holder, given the sum of what its connection holds, and that one's event loop. */
    Holder(AtomicLong ofConnection, Executor loop) {
      this.ofConnection = ofConnection;
      this.loop = loop;
    }

    @Override
    public boolean reserve(long bytes, Runnable onReserved) {
      // No wait would help a page that exceeds all of the memory, so its feed fails.
      if (bytes <= Math.max(held, FREE_BYTES) || bytes > port.limit()) {
        return true;
      }
      synchronized (FeedShare.this) {
        if (closed) {
          return false;
        } else if (wanted == 0 && (held > 0 || waiting.isEmpty()) && set(bytes)) {
          return true;
        }
        set(0);
        // The page may grow during the wait.
        wanted = Math.min(port.limit(), Math.max(bytes, FeedEvent.PAGE_BYTES));
        this.onReserved = onReserved;
        waiting.add(this);
      }
      grant();
      return false;
    }

    /** Holds exactly the memory of a page that has arrived, and returns false if there is none. */
    boolean keep(long pageBytes) {
      long bytes = pageBytes > FREE_BYTES ? pageBytes : 0;
      if (bytes == held && wanted == 0) {
        return true;
      }
      boolean fits;
      boolean waited;
      synchronized (FeedShare.this) {
        waited = waiting.remove(this);
        wanted = 0;
        fits = !closed && set(bytes);
      }
      // That source was replaced, or is a page ahead of its demand, and then reserves again.
      if (waited) {
        resume();
      }
      grant();
      return fits;
    }

    @Override
    public void release() {
      keep(0);
    }

    void close() {
      synchronized (FeedShare.this) {
        closed = true;
        waiting.remove(this);
        set(0);
      }
      grant();
    }

    // One page may exceed the share, or the largest commands could never pass.
    private boolean set(long bytes) {
      long more = bytes - held;
      if (more <= 0) {
        port.add(FeedShare.this, more);
      } else if ((used > held && used + more > port.limit() / 2)
          || !port.tryAdd(FeedShare.this, more)) {
        return false;
      }
      used += more;
      held = bytes;
      ofConnection.addAndGet(more);
      return true;
    }

    // On the calling thread, each feed would resume the next one, until the stack overflows.
    private void resume() {
      try {
        loop.execute(onReserved);
      } catch (RejectedExecutionException e) {
        // The event loop has shut down, which closed the connection.
      }
    }
  }
}
