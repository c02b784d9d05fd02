// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import io.raftwire.internal.Wakeups;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Runs the application's codecs and authorizer on requests, off the event loops. One task of the
 * pool serves many requests. A request that is cancelled leaves the queue, so the queue holds only
 * what a port has charged to its budget. The requests' owners take turns, so a request waits for
 * only one of each other owner's. Thread-safe.
 */
public final class CodecQueue {

  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final LongSupplier clock;
  private final SerialExecutor executor;
  // Guarded by this. The owners are in the order of their turns, and each has a task.
  private final Map<Object, Set<Runnable>> waiting = new LinkedHashMap<>();

  /** Creates a queue, given a clock in nanoseconds and the handler of a subscriber's exception. */
  public CodecQueue(Executor pool, LongSupplier clock, Consumer<Throwable> onError) {
    this.clock = clock;
    this.executor = new SerialExecutor(pool, () -> Wakeups.batch(this::runSlice), onError);
  }

  /** Returns the result of some work, like {@link Blocking#call}. An owner's work runs in order. */
  public <T> Mono<T> call(Object owner, Callable<T> work) {
    return Mono.create(
        sink -> {
          Runnable task = () -> Blocking.run(work, sink);
          synchronized (this) {
            waiting.computeIfAbsent(owner, any -> new LinkedHashSet<>()).add(task);
          }
          sink.onCancel(() -> remove(owner, task));
          executor.wake();
        });
  }

  private synchronized void remove(Object owner, Runnable task) {
    Set<Runnable> tasks = waiting.get(owner);
    if (tasks != null && tasks.remove(task) && tasks.isEmpty()) {
      waiting.remove(owner);
    }
  }

  private synchronized @Nullable Runnable poll() {
    if (waiting.isEmpty()) {
      return null;
    }
    Object owner = waiting.keySet().iterator().next();
    Set<Runnable> tasks = Objects.requireNonNull(waiting.remove(owner));
    Runnable first = tasks.iterator().next();
    tasks.remove(first);
    if (!tasks.isEmpty()) {
      waiting.put(owner, tasks);
    }
    return first;
  }

  private void runSlice() {
    long end = clock.getAsLong() + SLICE_NANOS;
    boolean drained = false;
    try {
      while (!drained && clock.getAsLong() - end < 0) {
        Runnable next = poll();
        drained = next == null;
        if (next != null) {
          next.run();
        }
      }
    } finally {
      if (!drained) {
        executor.wake();
      }
    }
  }
}
