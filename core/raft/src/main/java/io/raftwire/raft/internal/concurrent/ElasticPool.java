// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import io.raftwire.RaftwireException;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.Wakeups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import reactor.core.Disposable;

/**
 * Runs application code, which may block. Tasks start in the order of their arrival, on the free
 * thread with the lowest number. A spare thread stands in for each blocked one, up to a cap, and
 * the blocked thread's stack is logged. At the cap, tasks wait. Thread-safe.
 *
 * <p>So <b>tasks may overlap</b>, even in a pool of size 1.
 */
public final class ElasticPool implements Executor {

  /** The limits of a pool that runs subscribers. */
  public static final Limits SUBSCRIBERS =
      new Limits(1, 256, Duration.ofSeconds(1), Duration.ofSeconds(1));

  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  // The tasks that have waited for a blocked one may block too, so they get only this long until
  // the queue is empty. Otherwise their delays would add up to minutes.
  private static final long BACKLOG_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int BLOCKED = -1;

  /**
   * The limits of a pool.
   *
   * @param size how many threads run tasks at a time, besides the blocked ones
   * @param maxThreads the cap on all threads, at least {@code size}
   * @param spareAfter how long a task runs until its thread counts as blocked
   * @param warnAfter how long it runs until its stack is logged, at least {@code spareAfter}
   */
  public record Limits(int size, int maxThreads, Duration spareAfter, Duration warnAfter) {}

  /** Where a pool gets its threads and its time. */
  public interface Threads {

    /** Runs a turn on the pool's thread with this number, which starts at 0. */
    void start(int thread, Runnable turn);

    /** Runs a task after some nanoseconds, on a thread that never blocks. */
    Disposable schedule(Runnable task, long nanos);

    /**
     * Logs on a thread that is neither the pool's nor the timer's. The logger may be what has
     * blocked a task.
     */
    void log(Consumer<Logger> line);

    long nanoTime();

    /** Returns the max number of tasks in the next turn. */
    int maxBurst();

    /** Returns the name with which log lines start. */
    String owner();
  }

  private final Threads environment;
  private final String name;
  private final @Nullable Consumer<Throwable> subscriberFailed;
  private final Limits limits;
  private final LogLimiter stacks;
  private final LogLimiter capWarnings;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final LongAdder completed = new LongAdder();
  private final Runnable dispatch = this::dispatch;
  // While no further thread may start, a task is queued without the lock.
  private volatile boolean full;

  // Guarded by this.
  private final List<Burst> bursts = new ArrayList<>();
  private final BitSet busyThreads = new BitSet();
  private int blocked;
  private int reported;
  private boolean backlog;
  private boolean inspecting;

  /**
   * Creates a pool without a running thread.
   *
   * @param subscriberFailed gets what a task throws, if the tasks run subscribers. Otherwise it is
   *     null, and the turn throws that.
   */
  public ElasticPool(
      Threads environment,
      String name,
      Limits limits,
      @Nullable Consumer<Throwable> subscriberFailed) {
    this.environment = environment;
    this.name = name;
    this.subscriberFailed = subscriberFailed;
    this.limits = limits;
    this.stacks = new LogLimiter(5, LogLimiter.INTERVAL, environment::nanoTime);
    this.capWarnings = new LogLimiter(1, LogLimiter.INTERVAL, environment::nanoTime);
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    wake();
  }

  /** Makes sure that the queued tasks run, even if their threads have postponed the wake-up. */
  void wake() {
    if (!full && !tasks.isEmpty()) {
      Wakeups.wake(dispatch);
    }
  }

  /** Returns a count that increases whenever a task returns. */
  public long completed() {
    return completed.sum();
  }

  private synchronized void dispatch() {
    while (true) {
      // This is written before the poll, or a task that is queued in between would be missed.
      full = bursts.size() >= Math.min(limits.maxThreads(), limits.size() + blocked);
      Runnable task = full ? null : tasks.poll();
      if (task == null) {
        break;
      }
      start(new Burst(busyThreads.nextClearBit(0), task));
    }
    backlog &= full;
    if (!inspecting && bursts.size() > reported) {
      inspectLater();
    }
  }

  private void start(Burst burst) {
    // This comes first, since a scheduler in virtual time runs the turn at once.
    busyThreads.set(burst.number);
    bursts.add(burst);
    try {
      environment.start(burst.number, burst);
    } catch (Error e) {
      bursts.remove(burst);
      busyThreads.clear(burst.number);
      // The owner terminates, and another thread may still be able to run the task.
      tasks.add(burst.first);
      throw e;
    }
  }

  private synchronized void finished(Burst burst) {
    bursts.remove(burst);
    busyThreads.clear(burst.number);
    blocked -= burst.step.get() == BLOCKED ? 1 : 0;
    reported -= burst.reported ? 1 : 0;
    dispatch();
  }

  private void inspectLater() {
    inspecting = true;
    long interval =
        Math.min(backlog ? BACKLOG_INTERVAL_NANOS : INTERVAL_NANOS, limits.spareAfter().toNanos());
    try {
      environment.schedule(() -> inspect(interval), interval);
    } catch (Error e) {
      // The environment terminates the owner, whose shutdown still needs this pool.
    }
  }

  // A subscriber that blocks would otherwise hold back the requests that were made before. They are
  // released without the lock, because a wake-up may take that of another pool.
  private void inspect(long interval) {
    replaceBlocked(interval).forEach(burst -> burst.wakeups.release());
  }

  /**
   * Replaces the threads that are blocked, and returns all running bursts. Intervals are added up
   * instead of reading a clock, so a pause of the process counts as one.
   */
  private synchronized List<Burst> replaceBlocked(long interval) {
    inspecting = false;
    boolean hurried = backlog;
    for (Burst burst : bursts) {
      int step = burst.step.get();
      boolean same = step == burst.inspectedStep || step == BLOCKED;
      burst.nanosInTask = same ? burst.nanosInTask + interval : 0;
      Thread thread = burst.thread;
      // A thread that is still starting gets the full time, or the next task could overtake it.
      boolean due =
          burst.nanosInTask >= limits.spareAfter().toNanos() || (same && hurried && thread != null);
      if (due && step != BLOCKED && burst.step.compareAndSet(step, BLOCKED)) {
        countBlocked();
      }
      if (!burst.reported
          && burst.step.get() == BLOCKED
          && burst.nanosInTask >= limits.warnAfter().toNanos()) {
        burst.reported = true;
        reported++;
        if (thread != null && stacks.tryAcquire()) {
          logStack(thread);
        }
      }
    }
    dispatch();
    bursts.forEach(burst -> burst.inspectedStep = burst.step.get());
    return List.copyOf(bursts);
  }

  private void countBlocked() {
    blocked++;
    backlog = true;
    if (limits.maxThreads() > limits.size() && limits.size() + blocked > limits.maxThreads()) {
      int count = blocked;
      environment.log(
          log ->
              capWarnings.warn(
                  log,
                  "{}: {} threads of the pool {} are blocked, and no spare one is left; its other tasks wait",
                  environment.owner(),
                  count,
                  name));
    }
  }

  private void logStack(Thread thread) {
    Throwable stack = new RaftwireException("the stack of " + thread.getName());
    stack.setStackTrace(thread.getStackTrace());
    environment.log(
        log ->
            log.warn(
                subscriberFailed != null
                    ? "{}: a subscriber has blocked {} for {} ms; add publishOn before code that blocks, or use a future's async methods"
                    : "{}: a task has blocked {} for {} ms",
                environment.owner(),
                thread.getName(),
                limits.warnAfter().toMillis(),
                stack));
  }

  /** One turn of a thread, in which it takes further tasks without the lock. */
  private final class Burst implements Runnable {
    final int number;
    final Runnable first;
    // The number of tasks that have returned, or BLOCKED once a spare thread stands in.
    final AtomicInteger step = new AtomicInteger();
    final Wakeups wakeups = new Wakeups();
    volatile @Nullable Thread thread;

    // Guarded by the pool.
    int inspectedStep = BLOCKED;
    long nanosInTask;
    boolean reported;

    Burst(int number, Runnable first) {
      this.number = number;
      this.first = first;
    }

    @Override
    public void run() {
      thread = Thread.currentThread();
      try {
        if (subscriberFailed != null) {
          // The requests that the subscribers make, as in flatMap, then share one round of Raft.
          wakeups.run(this::runTasks);
        } else {
          runTasks();
        }
      } finally {
        finished(this);
      }
    }

    private void runTasks() {
      int max = environment.maxBurst();
      Runnable task = first;
      for (int done = 1; task != null; done++) {
        runIsolated(task);
        task = step.compareAndSet(done - 1, done) && done < max ? tasks.poll() : null;
      }
    }

    private void runIsolated(Runnable task) {
      try {
        task.run();
      } catch (Throwable e) {
        if (subscriberFailed == null) {
          throw e;
        }
        subscriberFailed.accept(e);
      } finally {
        completed.increment();
        Thread.interrupted(); // It would close the next file channel that the thread uses.
      }
    }
  }
}
