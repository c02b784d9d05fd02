// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Runs tasks in order and one at a time, in bursts on a scheduler. Accepts them from any thread.
 */
final class TaskQueue implements Executor {

  private final Scheduler scheduler;
  private final Runnable afterBurst;
  private final Consumer<Throwable> onError;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger taskCount = new AtomicInteger();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private volatile @Nullable Thread runner;

  /**
   * Creates an empty queue.
   *
   * @param onError gets the error of a task, or the scheduler's rejection. After a rejection, the
   *     tasks run on the caller's thread, so that no caller waits for ever.
   */
  TaskQueue(Scheduler scheduler, Runnable afterBurst, Consumer<Throwable> onError) {
    this.scheduler = scheduler;
    this.afterBurst = afterBurst;
    this.onError = onError;
  }

  @Override
  public void execute(Runnable task) {
    executeLater(task);
    start();
  }

  /** Holds back all tasks until {@link #resume}. Call it before the first one. */
  void pause() {
    scheduled.set(true);
  }

  void resume() {
    scheduled.set(false);
    start();
  }

  /** Starts a burst if a task waits. */
  void start() {
    if (taskCount.get() > 0 && !scheduled.getAndSet(true)) {
      schedule();
    }
  }

  /** Returns whether the current thread is inside one of the tasks. */
  boolean isInTask() {
    return Thread.currentThread().equals(runner);
  }

  /** Adds a task to the next burst, without starting one. */
  void executeLater(Runnable task) {
    tasks.add(task);
    taskCount.incrementAndGet();
  }

  private void schedule() {
    try {
      scheduler.schedule(
          () -> {
            // A new task for each burst keeps a busy queue from starving the scheduler's timers.
            if (runBurst()) {
              schedule();
            }
          });
    } catch (RejectedExecutionException e) {
      onError.accept(e);
      while (runBurst()) {}
    }
  }

  /** Runs the queued tasks, and returns whether more of them wait. */
  private boolean runBurst() {
    int count = taskCount.getAndSet(0);
    runner = Thread.currentThread();
    for (int i = 0; i < count; i++) {
      run(tasks.remove());
    }
    runner = null;
    run(afterBurst);
    scheduled.set(false);
    return taskCount.get() > 0 && !scheduled.getAndSet(true);
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      onError.accept(e);
    }
  }
}
