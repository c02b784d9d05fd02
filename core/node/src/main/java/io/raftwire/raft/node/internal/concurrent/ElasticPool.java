// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import io.raftwire.RaftwireException;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment.Pool;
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
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Scheduler;

/**
 * Runs application code, which may block. Tasks start in the order of their arrival, on the free
 * thread with the lowest number. A spare thread stands in for each blocked one, up to a cap, and
 * the blocked thread's stack is logged. At the cap, tasks wait. Thread-safe.
 *
 * <p>So <b>tasks may overlap</b>, even in a pool of size 1.
 */
public final class ElasticPool implements Executor {

  private static final Logger log = LoggerFactory.getLogger(RaftNode.class);

  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  // The tasks that have waited for a blocked one may block too, so they get only this long until
  // the queue is empty. Otherwise their delays would add up to minutes.
  private static final long BACKLOG_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  // The tasks of one turn. With results, Raft starts on the requests of one turn during the next.
  private static final int MAX_BURST = 64;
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

  /** Where a pool gets its threads, and reports errors. */
  public interface Threads {

    /** Returns a worker itself, without a queue in front of it. */
    Scheduler thread(Pool pool, int worker);

    long nanoTime();

    /** See {@code Environment.limit}. */
    int limit(String name, int usual);

    /** Returns the name with which log lines start. */
    String owner();

    void subscriberFailed(Throwable cause);
  }

  private final Threads environment;
  private final Pool pool;
  private final IntUnaryOperator workerOfThread;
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

  /** Creates a pool, given the environment's worker for each of its thread numbers. */
  public ElasticPool(
      Threads environment, Pool pool, IntUnaryOperator workerOfThread, Limits limits) {
    this.environment = environment;
    this.pool = pool;
    this.workerOfThread = workerOfThread;
    this.limits = limits;
    this.stacks = new LogLimiter(5, LogLimiter.INTERVAL, environment::nanoTime);
    this.capWarnings = new LogLimiter(1, LogLimiter.INTERVAL, environment::nanoTime);
  }

  /** Runs a task. What it throws terminates the owner, unless it is a subscriber's error. */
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
    try {
      environment.thread(pool, workerOfThread.applyAsInt(burst.number)).schedule(burst);
    } catch (Error e) {
      // The owner terminates, and another thread may still be able to run the task.
      tasks.add(burst.first);
      throw e;
    }
    busyThreads.set(burst.number);
    bursts.add(burst);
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
      environment
          .thread(Pool.TIMER, 0)
          .schedule(() -> inspect(interval), interval, TimeUnit.NANOSECONDS);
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
      logLater(
          () ->
              capWarnings.warn(
                  log,
                  "{}: {} threads of the pool {} are blocked, and no spare one is left; its other tasks wait",
                  environment.owner(),
                  count,
                  pool));
    }
  }

  private void logStack(Thread thread) {
    Throwable stack = new RaftwireException("the stack of " + thread.getName());
    stack.setStackTrace(thread.getStackTrace());
    logLater(
        () ->
            log.warn(
                pool == Pool.RESULTS
                    ? "{}: a subscriber has blocked {} for {} ms; add publishOn before code that blocks, or use a future's async methods"
                    : "{}: a task has blocked {} for {} ms",
                environment.owner(),
                thread.getName(),
                limits.warnAfter().toMillis(),
                stack));
  }

  // The logger may be what has blocked the task. It would then also block the timer and this pool.
  private void logLater(Runnable line) {
    environment.thread(Pool.RAFT, 0).schedule(line);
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
        if (pool == Pool.RESULTS) {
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
      int max = environment.limit("pool burst", MAX_BURST);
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
        if (pool != Pool.RESULTS) {
          throw e;
        }
        environment.subscriberFailed(e);
      } finally {
        completed.increment();
        Isolation.clearInterrupt();
      }
    }
  }
}
