// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import reactor.core.scheduler.NonBlocking;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads that transports use instead of Reactor's shared schedulers. An application may fill
 * {@code Schedulers.parallel()} and {@code boundedElastic()} with its own work, which must not
 * delay a timeout, an event or a snapshot. And a shared thread never terminates, so it would keep
 * the class loader of the application that has started it.
 *
 * <p>A thread starts with its first task and terminates after half a second without one. The
 * schedulers are therefore never disposed, and accept the last tasks of a transport that stops.
 */
public final class TransportThreads {
  private static final long KEEP_ALIVE_MILLIS = 500;
  private static final String CLIENT_TIMER_NAME = "raftwire-client-timer";

  /** Runs timers on one thread. A task must not block. */
  public static final Scheduler TIMER = timer("raftwire-timer");

  /** Runs the timers of all clients. These start attempts, which must not delay a transport. */
  public static final Scheduler CLIENT_TIMER = timer(CLIENT_TIMER_NAME);

  /**
   * Runs file I/O and the application's subscribers, and has no timers. A task gets a new thread if
   * none is idle, so one that blocks delays no other.
   */
  public static final Scheduler WORKERS =
      Schedulers.fromExecutor(
          new ThreadPoolExecutor(
              0,
              Integer.MAX_VALUE,
              KEEP_ALIVE_MILLIS,
              TimeUnit.MILLISECONDS,
              new SynchronousQueue<>(),
              task -> newThread(task, "raftwire-worker")),
          true);

  /**
   * Signals a client's subscriber at once, but on a worker instead of the {@link #CLIENT_TIMER}.
   * Otherwise, while one subscriber blocks, no request of any client would time out or fail over.
   * It also uses a worker if the calling thread's turn is over, so that a subscriber that is slow,
   * or spins in {@code repeat} or {@code retry}, leaves the event loop.
   */
  public static final Scheduler CLIENT_RESULTS =
      Schedulers.fromExecutor(
          task -> {
            if (Thread.currentThread().getName().equals(CLIENT_TIMER_NAME)) {
              WORKERS.schedule(task);
            } else {
              ReadTurn.signal(() -> Turns.TIMED.run(task));
            }
          });

  private TransportThreads() {}

  /** Returns a scheduler with one thread of its own. It need not be disposed of. */
  public static Scheduler timer(String name) {
    return Schedulers.fromExecutorService(singleThread(task -> newThread(task, name)), name);
  }

  /**
   * Like {@link #timer}, for the application's code. The thread has the context class loader of the
   * caller, and gets no context from those that schedule its tasks.
   */
  public static Scheduler contextFree(String name) {
    return onOneThread(task -> new Thread(null, task, name, 0, false));
  }

  /**
   * Like {@link #contextFree}, with a scheduler for each number. On their threads, {@code block()}
   * fails instead of deadlocking.
   */
  public static IntFunction<Scheduler> nonBlocking(String name) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    Map<String, Scheduler> schedulers = new ConcurrentHashMap<>();
    return number ->
        schedulers.computeIfAbsent(
            number == 0 ? name : name + "-" + number,
            own -> onOneThread(task -> new NonBlockingThread(task, own), loader));
  }

  /** Like {@link #contextFree}, for a thread that only writes a log; see {@link #isWriter}. */
  public static Scheduler writer(String name) {
    return onOneThread(task -> new WriterThread(task, name));
  }

  /** Returns whether the current thread exists to wait for the disk, and is never interrupted. */
  public static boolean isWriter() {
    return Thread.currentThread() instanceof WriterThread;
  }

  private static Scheduler onOneThread(ThreadFactory threads) {
    return onOneThread(threads, Thread.currentThread().getContextClassLoader());
  }

  private static Scheduler onOneThread(ThreadFactory threads, ClassLoader loader) {
    return new ContextFreeScheduler(singleThread(task -> daemon(threads.newThread(task), loader)));
  }

  private static ScheduledThreadPoolExecutor singleThread(ThreadFactory threads) {
    ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, threads);
    timer.setKeepAliveTime(KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS);
    timer.allowCoreThreadTimeOut(true);
    // A cancelled timer would otherwise keep the thread alive until it is due.
    timer.setRemoveOnCancelPolicy(true);
    return timer;
  }

  /**
   * Returns a daemon thread that has neither the inheritable thread-local values nor the context
   * class loader of the caller, which it may outlive.
   */
  public static Thread newThread(Runnable task, String name) {
    Thread thread = new Thread(null, task, name, 0, false);
    return daemon(thread, TransportThreads.class.getClassLoader());
  }

  private static Thread daemon(Thread thread, ClassLoader loader) {
    thread.setContextClassLoader(loader);
    thread.setDaemon(true);
    return thread;
  }

  private static final class NonBlockingThread extends Thread implements NonBlocking {
    NonBlockingThread(Runnable task, String name) {
      super(null, task, name, 0, false);
    }
  }

  private static final class WriterThread extends Thread {
    WriterThread(Runnable task, String name) {
      super(null, task, name, 0, false);
    }
  }
}
