// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.kernel;

import io.raftwire.raft.node.spi.Environment.Pool;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/** A thread of a process: runs one task at a time, each after a random latency. */
public final class SimulatedScheduler implements Scheduler {

  private static final int MAX_QUEUED_TASKS = 10_000;

  private final SimulatedProcess process;
  private final Pool pool;
  private final RunSettings settings;
  private final Queue<Task> ready = new ArrayDeque<>();
  private final Runnable runNext = this::runNext;
  private boolean awake;
  private int hangs;
  private long resumedAt = Long.MIN_VALUE;
  private long slowdown;
  private long busyUntil;

  SimulatedScheduler(SimulatedProcess process, Pool pool, RunSettings settings) {
    this.process = process;
    this.pool = pool;
    this.settings = settings;
  }

  /** Stops running tasks, as if the next one blocked, until a matching {@link #resume}. */
  public void hang() {
    hangs++;
  }

  /** Makes each task take this many nanoseconds longer, and up to a quarter more. */
  public void slowDown(long nanos) {
    slowdown = nanos;
  }

  boolean isSlow() {
    return slowdown > 0;
  }

  boolean hangs() {
    return hangs > 0;
  }

  /** Returns the time at which the last hang of this thread was over, or the minimum. */
  public long resumedAt() {
    return resumedAt;
  }

  public void resume() {
    resumedAt = hangs() ? process.loop.now() : resumedAt;
    hangs = Math.max(0, hangs - 1);
    wake();
  }

  void heal() {
    resumedAt = hangs() ? process.loop.now() : resumedAt;
    hangs = 0;
    slowdown = 0;
    wake();
  }

  @Override
  public Disposable schedule(Runnable task) {
    return submit(task, 0, 0, null);
  }

  @Override
  public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
    return submit(task, unit.toNanos(delay), 0, null);
  }

  @Override
  public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
    return submit(task, unit.toNanos(delay), Math.max(1, unit.toNanos(period)), null);
  }

  @Override
  public long now(TimeUnit unit) {
    return unit.convert(process.nanoTime(), TimeUnit.NANOSECONDS);
  }

  @Override
  public Worker createWorker() {
    return new SerialWorker();
  }

  private Task submit(Runnable action, long delay, long period, @Nullable Worker worker) {
    Task task = new Task(action, period, worker);
    task.enqueueAfter(delay <= 0 ? 0 : process.toSimulated(delay));
    return task;
  }

  private void wake() {
    if (!awake && hangs == 0 && !ready.isEmpty() && process.alive()) {
      awake = true;
      long extra = isSlow() ? slowdown + process.loop.skewed(slowdown / 4) : 0;
      extra += Math.max(0, busyUntil - process.loop.now());
      process.loop.after(process.loop.skewed(settings.latency(pool)) + extra, runNext);
    }
  }

  /** Runs a task of a killed process, and returns whether there was one. */
  boolean drainOne() {
    Task task = ready.poll();
    if (task != null) {
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        // The process no longer exists, so neither do its errors.
      }
    }
    return task != null;
  }

  private void runNext() {
    if (!process.alive()) {
      return;
    }
    long pause = process.pausedUntil() - process.loop.now();
    if (pause > 0) {
      process.loop.after(pause, runNext);
      return;
    }
    if (hangs == 0) {
      process.running = pool;
      process.run(ready.remove());
      process.running = null;
      busyUntil = process.loop.now() + process.taskNanos;
      process.taskNanos = 0;
    }
    awake = false;
    wake();
  }

  private final class Task implements Runnable, Disposable {
    private final Runnable action;
    private final long period;
    private final @Nullable Worker worker;
    private long due;
    private boolean disposed;

    Task(Runnable action, long period, @Nullable Worker worker) {
      this.action = action;
      this.period = period;
      this.worker = worker;
    }

    void enqueueAfter(long delay) {
      due = process.loop.now() + delay;
      if (delay <= 0) {
        enqueue();
      } else {
        process.loop.after(delay, this::enqueue);
      }
    }

    private void enqueue() {
      if (!isDisposed()) {
        ready.add(this);
        if (ready.size() > MAX_QUEUED_TASKS) {
          process.violation("memory is not bounded: " + ready.size() + " tasks wait for " + pool);
        }
        wake();
      }
    }

    @Override
    public void run() {
      if (isDisposed()) {
        return;
      }
      action.run();
      if (period == 0) {
        disposed = true;
      } else {
        // At a fixed rate, like Reactor's schedulers: missed periods follow in a burst.
        enqueueAfter(due + process.toSimulated(period) - process.loop.now());
      }
    }

    @Override
    public void dispose() {
      disposed = true;
    }

    @Override
    public boolean isDisposed() {
      return disposed || (worker != null && worker.isDisposed());
    }
  }

  private final class SerialWorker implements Worker {
    private boolean disposed;

    @Override
    public Disposable schedule(Runnable task) {
      return submit(task, 0, 0, this);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
      return submit(task, unit.toNanos(delay), 0, this);
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
      return submit(task, unit.toNanos(delay), Math.max(1, unit.toNanos(period)), this);
    }

    @Override
    public void dispose() {
      disposed = true;
    }

    @Override
    public boolean isDisposed() {
      return disposed;
    }
  }
}
