// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.concurrent.Termination;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/** Bounds the memory and the duration of pending requests, and fails them when the node stops. */
final class Requests {

  private final NodeContext node;
  private final Executor results;
  private final MemoryBudget.Share bytes;

  // Accessed on the Raft thread. All have the same timeout, so the first one expires first.
  private final ArrayDeque<Request<?>> timed = new ArrayDeque<>(0);
  private final ArrayDeque<Request<?>> untimed = new ArrayDeque<>(0);

  Requests(NodeContext node, MemoryBudget budget, Executor results) {
    this.node = node;
    this.results = results;
    this.bytes = budget.share();
  }

  /** Returns a request, or null after failing the receiver for lack of memory. From any thread. */
  <T> @Nullable Request<T> admit(Request.Receiver<T> receiver, int commandBytes) {
    long cost = Request.OVERHEAD_BYTES + (long) commandBytes;
    if (!bytes.tryAdd(cost)) {
      refuse(
          receiver,
          new RequestException(
              RequestException.Reason.OVERLOADED,
              false,
              "pending requests use "
                  + bytes.held()
                  + " of "
                  + bytes.limit()
                  + " bytes, and this one needs "
                  + cost
                  + "; retry later, send fewer at a time, or raise memoryBytes",
              null));
      return null;
    }
    return new Request<>(receiver, results, bytes, cost);
  }

  /**
   * Fails a caller at once, except on the results thread. There, {@code retry} would subscribe
   * again in a loop, and the queued results that free the memory would never be signalled.
   */
  void refuse(Request.Receiver<?> receiver, Throwable cause) {
    if (Isolation.isOnResultsThread()) {
      results.execute(() -> receiver.done(null, cause));
    } else {
      receiver.done(null, cause);
    }
  }

  /**
   * Returns a request of the node itself, which callers can neither crowd out nor hold up. It
   * signals on the thread that completes it. From any thread.
   */
  <T> Request<T> internal(MonoSink<T> sink) {
    return new Request<>(Request.Receiver.of(sink), Runnable::run, null, 0);
  }

  /** Returns a caller's request outside of the budget. From any thread. */
  <T> Request<T> unbounded(Request.Receiver<T> receiver) {
    return new Request<>(receiver, results, null, 0);
  }

  void track(List<Request<?>> batch, boolean withTimeout) {
    if (!withTimeout) {
      untimed.addAll(batch);
      return;
    }
    while (!timed.isEmpty() && timed.element().isDone()) {
      timed.remove();
    }
    long deadline = node.now() + node.settings().requestTimeout().toNanos();
    for (int i = 0; i < batch.size(); i++) {
      batch.get(i).setDeadline(deadline);
      timed.add(batch.get(i));
    }
  }

  /** Fails overdue requests; {@code unapplied} is the number of committed entries that wait. */
  void expire(boolean hasLeader, long unapplied) {
    timed.removeIf(Request::isDone);
    untimed.removeIf(Request::isDone);
    long now = node.now();
    while (!timed.isEmpty() && now - timed.element().deadline() >= 0) {
      Request<?> request = timed.remove();
      String within = " within " + node.settings().requestTimeout().toMillis() + " ms";
      if (hasLeader || request.isIndeterminate()) {
        String lag =
            unapplied > 0 ? "; committed entries not applied on this member yet: " + unapplied : "";
        request.fail(
            RequestException.Reason.TIMEOUT, "the request did not complete" + within + lag, null);
      } else {
        request.fail(RequestException.Reason.NO_LEADER, "no leader was available" + within, null);
      }
    }
  }

  long maxBytes() {
    return bytes.limit();
  }

  boolean hasTimed() {
    return !timed.stream().allMatch(Request::isDone);
  }

  void failAll(Termination termination) {
    timed.forEach(termination::fail);
    untimed.forEach(termination::fail);
    timed.clear();
    untimed.clear();
  }
}
