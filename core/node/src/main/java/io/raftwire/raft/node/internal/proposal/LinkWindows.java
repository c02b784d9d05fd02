// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import io.raftwire.MemberId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The windows that a host's groups share, one for the link to each other host. Without them, the
 * minimum windows of many groups would add up to more than a link carries in time. A window admits
 * half of what its groups have committed in the {@link Throttle}'s period; the other half is the
 * margin for appends that wait on the same link although a quorum already has them.
 *
 * <p>While a window is full, the groups take turns by self-clocked fair queueing (Golestani). So
 * they send equal bytes, and a small command overtakes the large batches that wait. Each sample
 * also has a small reserve for the commands of quiet groups. A group takes no lock to send while
 * the window is open. Thread-safe; concurrent groups may exceed a window by one batch each.
 */
public final class LinkWindows {

  private static final int SAMPLES_PER_PERIOD = 32;

  // No window limits a link whose commands are committed within this part of the period.
  private static final int FAST_COMMITS_PER_PERIOD = 8;

  private final Map<MemberId, Window> windows = new ConcurrentHashMap<>();
  private final long queueBytes;

  /** Creates the windows, given the bytes that the transport can queue for sending. */
  public LinkWindows(long sendBytes) {
    // A leader queues a command for two followers, and the transport keeps as much free as for one.
    this.queueBytes = sendBytes / 3;
  }

  /**
   * Returns a group's share, which has no link yet.
   *
   * @param wake called on any thread when it is the group's turn; must not block
   */
  public Share share(Runnable wake) {
    return new Share(wake);
  }

  /** What one group holds of the window of its link. Accessed on the group's Raft thread. */
  public final class Share {
    private final Runnable wake;
    private @Nullable Window window;
    private @Nullable Turn turn;
    private long held;
    private long committed;

    private Share(Runnable wake) {
      this.wake = wake;
    }

    /** Moves to the link to a host, and updates its window, which has a minimum size. */
    void use(MemberId host, long now, long period, int minBytes) {
      Window next = windows.computeIfAbsent(host, any -> new Window());
      if (!next.equals(window)) {
        leave();
        window = next;
      }
      // The size is still 0 while another thread inserts the first window.
      if (next.sample(now, period, minBytes, queueBytes / Math.max(1, windows.size()))) {
        // The window of a host that was replaced would reduce the others' part of the queues.
        windows.values().removeIf(other -> other.isUnusedSince(now - period));
      }
    }

    /** Gives up the bytes and the turn, until the next {@link #use}. */
    void leave() {
      if (window != null) {
        if (turn != null) {
          window.end(turn);
          turn = null;
        }
        hold(0);
        window = null;
      }
    }

    /** Notes committed bytes, which widen the window with the next {@link #hold}. */
    void committed(int bytes) {
      committed += bytes;
    }

    /** Sets the group's bytes in flight, and lets waiting groups use what that frees. */
    void hold(long bytes) {
      if (window != null && (bytes != 0 || held != 0 || committed != 0)) {
        // Otherwise one group that is stuck with a large command would close the window.
        long counted = Math.min(bytes, window.size() / 2);
        window.update(counted - held, committed);
        held = counted;
        committed = 0;
      }
    }

    /** Returns the maximum size of the next batch, or 0 while the group waits for its turn. */
    long allowance() {
      return turn == null ? Long.MAX_VALUE : turn.granted ? turn.bytes : 0;
    }

    /** Returns whether a batch may be sent. If not, the group is woken when it is its turn. */
    boolean tryAcquire(long bytes) {
      if (window != null
          && turn == null
          && (window.hasWaiting || !window.isOpen())
          && !(held == 0 && window.tryReserve(bytes))) {
        turn = window.enqueue(bytes, wake);
      }
      return turn == null || turn.granted;
    }

    /** Ends the group's turn, used or not. A group that still waits keeps its place. */
    void pass() {
      if (window != null && turn != null && turn.granted) {
        window.end(turn);
        turn = null;
      }
    }

    /** Returns whether the group holds no bytes, which only its ticks might release. */
    boolean isEmpty() {
      return held == 0;
    }
  }

  /** A group's place in the queue. Once it is granted, its bytes are reserved. */
  private static final class Turn {
    final long bytes;
    final long finish;
    final long number;
    final Runnable wake;
    volatile boolean granted;

    Turn(long bytes, long finish, long number, Runnable wake) {
      this.bytes = bytes;
      this.finish = finish;
      this.number = number;
      this.wake = wake;
    }
  }

  private record Sample(long time, long committed) {}

  private static final class Window {
    private final AtomicLong used = new AtomicLong();
    private final AtomicLong committed = new AtomicLong();
    private volatile long committedBeforePeriod;
    private volatile int minBytes;
    private volatile long queueBytes;
    private volatile boolean hasWaiting;

    // Guarded by this.
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private final PriorityQueue<Turn> waiting =
        new PriorityQueue<>(
            Comparator.<Turn>comparingLong(turn -> turn.finish)
                .thenComparingLong(turn -> turn.number));
    private long virtualTime;
    private long turns;
    private long reserve;

    long size() {
      long recent = committed.get() - committedBeforePeriod;
      // A slow link would overflow the transport's queues, and what is dropped would time out. On a
      // fast link, the bytes in flight are not in those queues, and may exceed them.
      long max = Math.max(queueBytes, recent / FAST_COMMITS_PER_PERIOD);
      return Math.max(minBytes, Math.min(recent / 2, max));
    }

    boolean isOpen() {
      return used.get() < size();
    }

    synchronized boolean isUnusedSince(long time) {
      return !samples.isEmpty() && samples.getLast().time() - time < 0;
    }

    /** Takes a sample if one is due, and returns whether it has. */
    synchronized boolean sample(long now, long period, int minBytes, long queueBytes) {
      boolean due =
          samples.isEmpty() || now - samples.getLast().time() > period / SAMPLES_PER_PERIOD;
      if (due) {
        samples.add(new Sample(now, committed.get()));
        while (now - samples.element().time() > period) {
          samples.remove();
        }
        committedBeforePeriod = samples.element().committed();
        reserve = minBytes / (2 * SAMPLES_PER_PERIOD);
        this.minBytes = minBytes;
        this.queueBytes = queueBytes;
      }
      return due;
    }

    void update(long usedBytes, long committedBytes) {
      if (usedBytes != 0 || committedBytes != 0) {
        used.addAndGet(usedBytes);
        committed.addAndGet(committedBytes);
        if (hasWaiting) {
          grant();
        }
      }
    }

    // A window that shrinks stays closed for long, and a quiet group would count as overloaded.
    synchronized boolean tryReserve(long bytes) {
      boolean fits = bytes <= reserve;
      reserve -= fits ? bytes : 0;
      return fits;
    }

    synchronized Turn enqueue(long bytes, Runnable wake) {
      Turn turn = new Turn(bytes, virtualTime + bytes, turns++, wake);
      waiting.add(turn);
      // The window may have opened before the other threads could see this flag.
      hasWaiting = true;
      grant();
      return turn;
    }

    synchronized void end(Turn turn) {
      if (turn.granted) {
        used.addAndGet(-turn.bytes);
      } else {
        waiting.remove(turn);
      }
      grant();
    }

    private synchronized void grant() {
      while (!waiting.isEmpty() && isOpen()) {
        Turn turn = waiting.remove();
        virtualTime = turn.finish;
        used.addAndGet(turn.bytes);
        turn.granted = true;
        turn.wake.run();
      }
      hasWaiting = !waiting.isEmpty();
    }
  }
}
