// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for the link to one URL, in order. Without it, a thin link would carry
 * each request so late that its sender has timed out, although the group applies it.
 *
 * <p>A request that has waited too long is refused instead of sent. That also shows what the link
 * carries, so further excess is refused at once, until the queue is empty. A fixed limit in bytes
 * would refuse a burst on a fast link. Thread-safe; it runs no callback under its lock.
 */
final class SendQueue {

  private static final GroupResponse OVERLOADED =
      GroupResponse.failure(
          Status.OVERLOADED,
          false,
          "the link cannot carry the pending requests in time; retry later");
  private static final GroupResponse NOT_SENT =
      GroupResponse.failure(Status.NOT_RUNNING, false, "the connection has failed");

  private final long windowBytes;
  private final LongSupplier nanoTime;

  // Guarded by this.
  private final Set<Entry> waiting = new LinkedHashSet<>();
  private long waitingBytes;
  private long maxWaitingBytes;
  private long sendingBytes;
  private long sentBytes;
  private boolean draining;

  /** Creates a queue that sends a request while fewer bytes than the window are being sent. */
  SendQueue(long windowBytes, LongSupplier nanoTime) {
    this.windowBytes = windowBytes;
    this.nanoTime = nanoTime;
  }

  /**
   * Sends a request now or later, or refuses it.
   *
   * @param send gets the returned task, to run it once the link has carried the request
   * @return removes the request from the queue and from the window; idempotent
   */
  Runnable add(
      int bytes, long maxWaitNanos, Consumer<Runnable> send, Consumer<GroupResponse> refuse) {
    Entry entry = new Entry(bytes, nanoTime.getAsLong() + maxWaitNanos, send, refuse);
    if (offer(entry)) {
      drain();
    } else {
      refuse.accept(OVERLOADED);
    }
    return entry;
  }

  private synchronized boolean offer(Entry entry) {
    maxWaitingBytes = waiting.isEmpty() ? Long.MAX_VALUE : maxWaitingBytes;
    if (waitingBytes + entry.bytes > maxWaitingBytes) {
      return false;
    }
    entry.sentBefore = sentBytes;
    waitingBytes += entry.bytes;
    return waiting.add(entry);
  }

  /** Fails the waiting requests, so that they go to another process instead of expiring here. */
  void abort() {
    List<Entry> all;
    synchronized (this) {
      all = List.copyOf(waiting);
      waiting.clear();
      waitingBytes = 0;
    }
    all.forEach(entry -> entry.refuse.accept(NOT_SENT));
  }

  // One thread at a time, or the commands of a stream would overtake each other.
  private void drain() {
    for (Runnable step = poll(false); step != null; step = poll(true)) {
      step.run();
    }
  }

  private synchronized @Nullable Runnable poll(boolean owner) {
    if (draining && !owner) {
      return null;
    }
    draining = !waiting.isEmpty() && sendingBytes < windowBytes;
    if (!draining) {
      return null;
    }
    Entry first = waiting.iterator().next();
    waiting.remove(first);
    waitingBytes -= first.bytes;
    long carried = sentBytes - first.sentBefore;
    // A request with nothing ahead of it is late only because this process has paused.
    if (carried > 0 && nanoTime.getAsLong() - first.deadline > 0) {
      maxWaitingBytes = carried / 2;
      return () -> first.refuse.accept(OVERLOADED);
    }
    first.sending = true;
    sendingBytes += first.bytes;
    return () -> first.send.accept(first);
  }

  private final class Entry implements Runnable {
    final int bytes;
    final long deadline;
    final Consumer<Runnable> send;
    final Consumer<GroupResponse> refuse;
    long sentBefore;
    boolean sending;

    Entry(int bytes, long deadline, Consumer<Runnable> send, Consumer<GroupResponse> refuse) {
      this.bytes = bytes;
      this.deadline = deadline;
      this.send = send;
      this.refuse = refuse;
    }

    @Override
    public void run() {
      synchronized (SendQueue.this) {
        if (!sending) {
          waitingBytes -= waiting.remove(this) ? bytes : 0;
          return;
        }
        sending = false;
        sendingBytes -= bytes;
        sentBytes += bytes;
      }
      drain();
    }
  }
}
