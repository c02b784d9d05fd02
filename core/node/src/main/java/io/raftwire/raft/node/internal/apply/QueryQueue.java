// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queries that wait for the apply thread. They run in slices of limited time, so that they
 * cannot starve the commands. Those that could not run within half of the request timeout are
 * refused, as soon as a few slices have shown the rate.
 */
final class QueryQueue {

  // The fastest of these slices gives the rate, so that one slow query or pause refuses nothing.
  private static final int MEASURED_SLICES = 4;

  private final NodeContext node;

  // Guarded by this.
  private final Deque<Request<?>> queue = new ArrayDeque<>(0);

  // Accessed on the apply thread. They cover the latest slices that have left queries waiting.
  private int slices;
  private long minNanosPerQuery;

  QueryQueue(NodeContext node) {
    this.node = node;
  }

  /** Queues queries. From any thread. */
  synchronized void addAll(List<Request<?>> queries) {
    queue.addAll(queries);
  }

  /** Discards the queries that have timed out or were cancelled. From any thread. */
  synchronized void purge() {
    queue.removeIf(Request::isDone);
  }

  synchronized void clear() {
    queue.clear();
  }

  /** Fails the queries that are waiting. */
  void fail(Throwable cause) {
    for (Request<?> next; (next = poll()) != null; ) {
      next.fail(cause);
    }
  }

  boolean isEmpty() {
    return size() == 0;
  }

  private synchronized int size() {
    return queue.size();
  }

  private synchronized @Nullable Request<?> poll() {
    return queue.poll();
  }

  private synchronized @Nullable Request<?> pollLast() {
    return queue.pollLast();
  }

  /**
   * Runs queries until a time has passed, or until those that were waiting have run.
   *
   * @param proceeds is called before each query; the query stays queued if it returns false
   */
  void runSlice(long nanos, BooleanSupplier proceeds) {
    long start = node.now();
    long elapsed = 0;
    int count = 0;
    Request<?> next;
    for (int left = size(); left > 0 && elapsed < nanos; left--) {
      if (proceeds.getAsBoolean() && (next = poll()) != null && !next.isDone()) {
        next.runQuery();
        // The flag would close the next file that the state machine writes.
        Isolation.clearInterrupt();
        count++;
        elapsed = node.now() - start;
      }
    }
    if (elapsed < nanos || isEmpty()) {
      slices = 0;
      return;
    }
    minNanosPerQuery = Math.min(slices == 0 ? Long.MAX_VALUE : minNanosPerQuery, elapsed / count);
    if (++slices == MEASURED_SLICES) {
      slices = 0;
      refuseBeyond(node.settings().requestTimeout().toNanos() / 2 / Math.max(1, minNanosPerQuery));
    }
  }

  private void refuseBeyond(long capacity) {
    Request<?> last;
    for (long excess = size() - capacity; excess > 0 && (last = pollLast()) != null; excess--) {
      last.fail(
          new RequestException(
              RequestException.Reason.OVERLOADED,
              false,
              "queries arrive faster than the state machine runs them; limit their concurrency",
              null));
    }
  }
}
