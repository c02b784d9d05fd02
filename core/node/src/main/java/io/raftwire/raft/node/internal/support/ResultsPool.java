// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.support;

import io.raftwire.RaftwireException;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * The queues of the tasks that run subscribers. One thread drains each queue. If a task does not
 * return for a second, or tasks take more than 10 ms each for that long while others wait, the
 * stack is logged, and a spare thread takes the queue over.
 *
 * <p>So tasks start in order, but <b>they may overlap</b>. A task must signal only one subscriber,
 * and a publisher with several signals must not schedule a task until its previous one has
 * returned, as {@code publishOn} does. Thread-safe.
 */
final class ResultsPool {

  private static final Logger log = LoggerFactory.getLogger(RaftNode.class);

  // The pool uses up to 256 threads. Those after the queues' first ones are spares. The owner
  // terminates while some are left, because they have to signal that termination.
  private static final int MAX_QUEUES = 64;
  private static final int MAX_BLOCKED = 128;

  // It only queues the delayed tasks, so stop() times out even if the Raft thread hangs.
  private static final int TIMER_THREAD = 255;

  // Inspections are counted instead of time, so that a pause of the process counts as only one.
  private static final int MAX_INSPECTIONS = 10;
  private static final long INTERVAL_MILLIS = 100;
  private static final int MIN_TASKS_PER_INTERVAL = 10;
  // The tasks that have waited for a blocked one may block too, and must not take a second each.
  private static final long BACKLOG_INTERVAL_MILLIS = 2;

  private static final int MAX_BURST = 1024;

  // A task cannot be withdrawn. Reactor's operators ignore theirs after a cancellation.
  private static final Disposable QUEUED = Disposables.never();

  private final BiFunction<Environment.Pool, Integer, Scheduler> threads;
  private final Consumer<Throwable> onSubscriberError;
  private final Consumer<Throwable> terminate;
  private final String owner;
  private final LogLimiter warnings;
  private final Map<Integer, Scheduler> queues = new ConcurrentHashMap<>();

  // Guarded by this.
  private final BitSet usedThreads = new BitSet();
  private int blocked;

  /** Creates a pool without threads, given the workers of each pool by their number. */
  ResultsPool(
      String owner,
      LongSupplier nanoTime,
      BiFunction<Environment.Pool, Integer, Scheduler> threads,
      Consumer<Throwable> onSubscriberError,
      Consumer<Throwable> terminate) {
    this.threads = threads;
    this.onSubscriberError = onSubscriberError;
    this.terminate = terminate;
    this.owner = owner;
    this.warnings = new LogLimiter(5, LogLimiter.INTERVAL, nanoTime);
  }

  Scheduler queue(int worker) {
    return queues.computeIfAbsent(worker % MAX_QUEUES, TaskQueue::new);
  }

  private synchronized boolean hasSpare() {
    return usedThreads.nextClearBit(MAX_QUEUES) < TIMER_THREAD;
  }

  private synchronized int takeSpare() {
    int spare = usedThreads.nextClearBit(MAX_QUEUES);
    usedThreads.set(spare);
    blocked++;
    return spare;
  }

  private synchronized void unblocked(int thread) {
    usedThreads.clear(thread);
    blocked--;
  }

  private synchronized boolean isHalfExhausted() {
    return blocked >= MAX_BLOCKED / 2;
  }

  private synchronized boolean isExhausted() {
    return blocked == MAX_BLOCKED;
  }

  private final class TaskQueue implements Scheduler {
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicBoolean inspecting = new AtomicBoolean();
    private final Runnable drain = this::drain;
    // It is odd during a task. The thread that makes it even again decides who drains the queue.
    private final AtomicLong step = new AtomicLong();
    private volatile int threadNumber;
    private volatile @Nullable Supplier<Throwable> threadStack;
    private volatile boolean hasBacklog;

    // Accessed on the first Raft thread.
    private long inspectedStep;
    private int inspections;
    private int sameTask;
    // Whether the backlog began with tasks that were slow, and not with one that hung.
    private boolean crawled;

    TaskQueue(int threadNumber) {
      this.threadNumber = threadNumber;
    }

    @Override
    public Disposable schedule(Runnable task) {
      tasks.add(task);
      wake();
      return QUEUED;
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
      return threads
          .apply(Environment.Pool.RESULTS, TIMER_THREAD)
          .schedule(() -> schedule(task), delay, unit);
    }

    @Override
    public Worker createWorker() {
      return new Worker() {
        @Override
        public Disposable schedule(Runnable task) {
          return TaskQueue.this.schedule(task);
        }

        @Override
        public void dispose() {}
      };
    }

    private void wake() {
      if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
        try {
          threads.apply(Environment.Pool.RESULTS, threadNumber).schedule(drain);
        } catch (Error e) {
          // The owner terminates, and the next task may still be able to signal that.
          scheduled.set(false);
          throw e;
        }
      }
    }

    private void drain() {
      int own = threadNumber;
      threadStack = Isolation.stackOfThisThread();
      Runnable task;
      for (int i = 0; i < MAX_BURST && (task = tasks.poll()) != null; i++) {
        long started = step.incrementAndGet();
        run(task);
        if (!step.compareAndSet(started, started + 1)) {
          unblocked(own);
          return;
        }
      }
      hasBacklog = hasBacklog && !tasks.isEmpty();
      scheduled.set(false);
      if (!tasks.isEmpty()) {
        wake();
      }
    }

    private void run(Runnable task) {
      try {
        inspectLater();
      } catch (Error e) {
        // The environment terminates the owner, whose subscribers still need their signals.
      }
      try {
        task.run();
      } catch (Throwable e) {
        onSubscriberError.accept(e);
      } finally {
        Isolation.clearInterrupt();
      }
    }

    private void inspectLater() {
      if (!inspecting.get() && inspecting.compareAndSet(false, true)) {
        long interval = hasBacklog ? BACKLOG_INTERVAL_MILLIS : INTERVAL_MILLIS;
        threads
            .apply(Environment.Pool.RAFT, 0)
            .schedule(this::inspect, interval, TimeUnit.MILLISECONDS);
      }
    }

    private void inspect() {
      inspecting.set(false);
      long now = step.get();
      // Subscribers that each block only briefly hold up the others as much as one that hangs.
      boolean crawls =
          !hasBacklog && !tasks.isEmpty() && now - inspectedStep < 2 * MIN_TASKS_PER_INTERVAL;
      inspections = now % 2 == 1 && (now == inspectedStep || crawls) ? inspections + 1 : 0;
      sameTask = now == inspectedStep ? sameTask + 1 : 0;
      inspectedStep = now;
      if (now % 2 == 0) {
        return;
      }
      if (inspections < MAX_INSPECTIONS || !hasSpare()) {
        inspectLater();
        return;
      }
      Throwable stack = Objects.requireNonNull(threadStack).get();
      if (step.compareAndSet(now, now + 1)) {
        takeOver(stack);
      }
    }

    private void takeOver(Throwable stack) {
      warnings.warn(
          log,
          "{}: a subscriber blocks its results thread, so another thread signals the others; add"
              + " publishOn before code that blocks, or use a future's async methods",
          owner,
          stack);
      threadNumber = takeSpare();
      if (isExhausted()) {
        terminate.accept(
            new RaftwireException(
                MAX_BLOCKED + " subscribers block their results threads; add publishOn", stack));
      }
      crawled = hasBacklog ? crawled : sameTask < MAX_INSPECTIONS - 1;
      // Subscribers that block only briefly must not use up the threads and terminate the owner.
      hasBacklog = !crawled || !isHalfExhausted();
      scheduled.set(false);
      wake();
    }
  }
}
