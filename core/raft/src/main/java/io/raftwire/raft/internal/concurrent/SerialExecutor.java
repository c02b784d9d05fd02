// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import io.raftwire.internal.Outlined;
import io.raftwire.internal.Wakeups;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs tasks in order, in bursts, so that the work they cause can be done once per burst. It waits
 * in its worker's queue at most once and bursts are bounded, so executors that share a worker take
 * turns.
 */
public final class SerialExecutor implements Executor {

  private static final int MAX_BURST = 1024;

  private final Executor worker;
  private final int maxBurst;
  private final Runnable afterBurst;
  private final Consumer<Throwable> onError;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Runnable drain = this::drain;
  private final Runnable start = this::start;
  // A wake-up is a flag, because tasks would accumulate while the thread hangs.
  private volatile boolean woken;

  public SerialExecutor(Executor worker, Runnable afterBurst, Consumer<Throwable> onError) {
    this(worker, MAX_BURST, afterBurst, onError);
  }

  public SerialExecutor(
      Executor worker, int maxBurst, Runnable afterBurst, Consumer<Throwable> onError) {
    this.maxBurst = maxBurst;
    this.worker = worker;
    this.afterBurst = afterBurst;
    this.onError = onError;
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    schedule();
  }

  /** Causes a burst, even if there is no task. */
  public void wake() {
    woken = true;
    schedule();
  }

  /** Makes sure that the queued tasks run, even if their threads have postponed the wake-up. */
  public void schedule() {
    // A pool postpones its own wake-up. Its executors would exceed the number that a batch holds.
    if (worker instanceof ElasticPool pool) {
      if (!start()) {
        pool.wake();
      }
    } else if (!scheduled.get()) {
      Outlined.call(Wakeups::wake, start);
    }
  }

  /** Queues a burst, and returns false if one is queued or running already. */
  private boolean start() {
    boolean starts = scheduled.compareAndSet(false, true);
    if (starts) {
      Outlined.call(Executor::execute, worker, drain);
    }
    return starts;
  }

  private void drain() {
    Runnable task;
    for (int i = 0; i < maxBurst && (task = tasks.poll()) != null; i++) {
      run(task);
    }
    woken = false;
    run(afterBurst);
    scheduled.set(false);
    if (woken || !tasks.isEmpty()) {
      schedule();
    }
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      onError.accept(e);
    } finally {
      Thread.interrupted(); // It would close the next file channel that the thread uses.
    }
  }
}
