// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;

/**
 * The queries of {@code watch}, which run again after the state has changed. They take turns in
 * short slices, and rest nine times as long as they have run. So with many watches, the values come
 * later, and the commands do not. A query runs only while its subscriber has demand, so a watch
 * that is stalled holds no value.
 */
public final class Watches {

  private static final long SLICE_NANOS = TimeUnit.MICROSECONDS.toNanos(250);
  private static final int REST_PER_RUN = 9;

  private final class Watch<T> {
    final FluxSink<T> sink;
    final Supplier<? extends T> query;
    @Nullable T last;
    // The version of the state that the query has seen.
    volatile long seen = -1;

    Watch(FluxSink<T> sink, Supplier<? extends T> query) {
      this.sink = sink;
      this.query = query;
    }

    void run() {
      if (sink.isCancelled() || seen == version || sink.requestedFromDownstream() == 0) {
        return;
      }
      seen = version;
      try {
        T value =
            Objects.requireNonNull(
                query.get(), "the query returned null (expected: a value, such as an Optional)");
        if (!value.equals(last)) {
          last = value;
          sink.next(value);
        }
      } catch (Throwable e) {
        sink.error(e);
      } finally {
        Isolation.clearInterrupt();
      }
    }
  }

  private final NodeContext node;
  private final SerialExecutor applyThread;
  private final Consumer<RequestException> failFeeds;
  // Guarded by this. The order is fixed, so that a simulation can be repeated.
  private final Set<Watch<?>> watches = new LinkedHashSet<>();
  private @Nullable RequestException closed;
  private volatile boolean resting;
  // Counts the changes of the state. Written on the apply thread.
  private volatile long version;
  // Whether a query may be due that the present pass does not run.
  private volatile boolean due;

  // Accessed on the apply thread.
  private Iterator<Watch<?>> pass = Collections.emptyIterator();

  // Accessed on the Raft thread.
  private long staleNanos;

  /**
   * Creates the watches, given the executor that calls {@link #run} after each burst.
   *
   * @param failFeeds is called whenever all watches fail, since the feeds are then stale too
   */
  Watches(NodeContext node, SerialExecutor applyThread, Consumer<RequestException> failFeeds) {
    this.failFeeds = failFeeds;
    this.node = node;
    this.applyThread = applyThread;
  }

  /**
   * Emits the value of a query now, and its changes until the sink is disposed of. Called within a
   * query, so that new watches share the slices and the limit of the {@link QueryQueue}.
   */
  public <T> void add(FluxSink<T> sink, Supplier<? extends T> query) {
    Watch<T> watch = new Watch<>(sink, query);
    RequestException refusal;
    synchronized (this) {
      refusal = closed;
      watches.add(watch);
    }
    sink.onDispose(() -> remove(watch));
    if (sink.isCancelled()) {
      // A concurrent cancellation may have missed the callback.
      remove(watch);
    } else if (refusal == null) {
      watch.run();
      sink.onRequest(count -> resume(watch));
    } else {
      sink.error(refusal);
    }
  }

  private void resume(Watch<?> watch) {
    if (watch.seen != version) {
      due = true;
      applyThread.wake();
    }
  }

  private synchronized void remove(Watch<?> watch) {
    watches.remove(watch);
  }

  synchronized boolean isEmpty() {
    return watches.isEmpty();
  }

  private synchronized List<Watch<?>> all() {
    return watches.isEmpty() ? List.of() : List.copyOf(watches);
  }

  /** Notes that the state may have changed. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the apply thread writes it.
  void changed() {
    version++;
    due = true;
  }

  /** Runs a slice of the queries, if any are due. Called between two commands. */
  void run() {
    if (!resting && due && !pass.hasNext()) {
      due = false;
      pass = all().iterator();
    }
    if (resting || !pass.hasNext()) {
      return;
    }
    long start = node.now();
    do {
      pass.next().run();
    } while (pass.hasNext() && node.now() - start <= SLICE_NANOS);
    if (!pass.hasNext()) {
      // The iterator would retain the watches that are cancelled later.
      pass = Collections.emptyIterator();
    }
    // A pause of the process must not be multiplied.
    rest(
        Math.min(
            REST_PER_RUN * (node.now() - start), node.settings().heartbeatInterval().toNanos()));
  }

  private void rest(long nanos) {
    resting = true;
    Runnable resume =
        () -> {
          resting = false;
          applyThread.wake();
        };
    node.scheduler(Environment.Pool.RAFT).schedule(resume, nanos, TimeUnit.NANOSECONDS);
  }

  /** Fails the watches once this member has not kept up for the request timeout. On a tick. */
  public void tick(boolean hasLeader, boolean caughtUp) {
    staleNanos = caughtUp ? 0 : staleNanos + node.settings().heartbeatInterval().toNanos();
    if (staleNanos > node.settings().requestTimeout().toNanos()) {
      staleNanos = 0;
      node.probe("WATCH_STALE", !isEmpty());
      String message =
          "the watch or feed is stale: this member has %s for %d ms; subscribe again, on any member"
              .formatted(
                  hasLeader ? "lagged" : "had no leader",
                  node.settings().requestTimeout().toMillis());
      RequestException.Reason reason =
          hasLeader ? RequestException.Reason.TIMEOUT : RequestException.Reason.NO_LEADER;
      fail(new RequestException(reason, false, message, null));
    }
  }

  /** Fails the present watches, and all later ones. From any thread. */
  public void close(RequestException cause) {
    synchronized (this) {
      closed = cause;
    }
    fail(cause);
  }

  /** Fails the present watches and feeds. From any thread. */
  public void fail(RequestException cause) {
    all().forEach(watch -> watch.sink.error(cause));
    failFeeds.accept(cause);
  }
}
