// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;

/**
 * A scheduler for the library's own threads, to which no caller's context is passed. Reactor's
 * schedulers apply {@code Schedulers.onScheduleHook}. With automatic context propagation, a task
 * that serves many callers would then run with the thread-local values of the one that woke it.
 *
 * <p>Disposing a task never interrupts it. An error of a task goes to the thread's uncaught
 * exception handler, and does not end a periodic task.
 */
public final class ContextFreeScheduler implements Scheduler {

  private final ScheduledExecutorService timer;
  private final @Nullable Executor relay;

  /** Creates a scheduler on an executor with one thread, which the caller shuts down. */
  public ContextFreeScheduler(ScheduledExecutorService executor) {
    this.timer = executor;
    this.relay = null;
  }

  /** Creates a scheduler whose tasks run on an executor, one at a time, once they are due. */
  public ContextFreeScheduler(ScheduledExecutorService timer, Executor relay) {
    this.timer = timer;
    this.relay = relay;
  }

  /**
   * Returns a factory of daemon threads that inherit nothing from the thread that starts them. They
   * have the context class loader of the thread that calls this method.
   */
  public static ThreadFactory threads(String name) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return task -> {
      Thread thread = new Thread(null, task, name, 0, /* inheritThreadLocals= */ false);
      thread.setContextClassLoader(loader);
      thread.setDaemon(true);
      return thread;
    };
  }

  @Override
  public Disposable schedule(Runnable task) {
    return schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
    Task timed = new Task(task);
    if (relay != null && delay <= 0) {
      timed.due();
    } else {
      timed.future = timer.schedule(timed::due, delay, unit);
    }
    return timed;
  }

  @Override
  public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
    Task timed = new Task(task);
    timed.future = timer.scheduleAtFixedRate(timed::due, delay, period, unit);
    return timed;
  }

  /** A task that can still be disposed of while it waits for the relay. */
  private final class Task implements Runnable, Disposable {
    private final Runnable action;
    private volatile @Nullable Future<?> future;
    private volatile boolean disposed;

    Task(Runnable action) {
      this.action = action;
    }

    void due() {
      if (relay == null) {
        run();
      } else {
        relay.execute(this);
      }
    }

    @Override
    public void run() {
      if (!disposed) {
        ContextFreeScheduler.run(action);
      }
    }

    @Override
    public void dispose() {
      disposed = true;
      Future<?> timed = future;
      if (timed != null) {
        timed.cancel(false);
      }
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      Thread.currentThread()
          .getUncaughtExceptionHandler()
          .uncaughtException(Thread.currentThread(), e);
    }
  }

  @Override
  public Worker createWorker() {
    return new TaskGroup();
  }

  /** Tasks that are disposed together. */
  private final class TaskGroup implements Worker {
    private final Disposable.Composite tasks = Disposables.composite();

    @Override
    public Disposable schedule(Runnable task) {
      return schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
      Disposable.Swap slot = add();
      Runnable once =
          () -> {
            tasks.remove(slot);
            task.run();
          };
      return fill(slot, ContextFreeScheduler.this.schedule(once, delay, unit));
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
      return fill(add(), ContextFreeScheduler.this.schedulePeriodically(task, delay, period, unit));
    }

    private Disposable.Swap add() {
      Disposable.Swap slot = Disposables.swap();
      if (!tasks.add(slot)) {
        throw Exceptions.failWithRejected();
      }
      return slot;
    }

    private Disposable fill(Disposable.Swap slot, Disposable scheduled) {
      slot.update(scheduled);
      return () -> {
        tasks.remove(slot);
        slot.dispose();
      };
    }

    @Override
    public void dispose() {
      tasks.dispose();
    }

    @Override
    public boolean isDisposed() {
      return tasks.isDisposed();
    }
  }
}
