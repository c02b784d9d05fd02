// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.raftwire.internal.TransportThreads;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.internal.concurrent.EventLoopOffer;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/** The threads of one driver, or the scheduler that replaces them all. Thread-safe. */
final class DriverThreads {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  // The requests that the subscribers of one turn make share an entry.
  private static final int MAX_RESULTS_IN_TURN = 4096;

  private static final ElasticPool.Limits RESULTS =
      new ElasticPool.Limits(1, 256, Duration.ofMillis(200), Duration.ofSeconds(1));

  /** Runs the algorithm, in bursts. */
  final Executor tasks;

  /** Runs the subscribers of requests. Its tasks overlap if one blocks. */
  final Executor results;

  /** Terminates the stages, in order unless a subscriber blocks. Those may wait for the stop. */
  final Executor terminalSignals;

  /** Runs each task on a thread of its own, for what must not wait for any subscriber. */
  final Executor workers;

  /** Takes the tasks once a transport is bound. */
  final EventLoopOffer eventLoop = new EventLoopOffer();

  final Scheduler algorithm;
  final Scheduler saver;
  final Scheduler applier;

  private final DriverSettings settings;
  private final Scheduler timer;

  /**
   * Creates the executors, whose threads start with their first task.
   *
   * @param afterBurst runs after each burst of the tasks
   * @param terminate gets the error of one of the tasks, or their scheduler's rejection
   */
  DriverThreads(DriverSettings settings, Runnable afterBurst, Consumer<Throwable> terminate) {
    this.settings = settings;
    algorithm = orCustom(TransportThreads.contextFree(name("raft")));
    saver = orCustom(TransportThreads.writer(name("save")));
    applier = orCustom(TransportThreads.contextFree(name("apply")));
    timer = orCustom(TransportThreads.TIMER);
    Scheduler termination = TransportThreads.contextFree(name("termination"));
    Executor own = burst -> run(algorithm, burst, terminate);
    tasks = new SerialExecutor(burst -> eventLoop.execute(burst, own), afterBurst, terminate);
    results = pool("RESULTS", RESULTS, TransportThreads.nonBlocking(name("results")));
    terminalSignals =
        pool(
            "TERMINATION",
            ElasticPool.SUBSCRIBERS,
            thread -> thread == 0 ? termination : TransportThreads.WORKERS);
    workers = task -> run(orCustom(TransportThreads.WORKERS), task);
  }

  private Executor pool(String name, ElasticPool.Limits limits, IntFunction<Scheduler> threads) {
    return new ElasticPool(
        new PoolThreads(threads),
        name,
        limits,
        cause -> log.error("{}: a subscriber could not be signalled", settings.id(), cause));
  }

  private String name(String job) {
    return "raftwire-" + job + "-" + settings.id();
  }

  private Scheduler orCustom(Scheduler own) {
    return requireNonNullElse(settings.scheduler(), own);
  }

  private static void run(Scheduler scheduler, Runnable task) {
    run(scheduler, task, rejection -> {});
  }

  // After a rejection, the task runs on the caller's thread, so that no caller waits for ever.
  private static void run(Scheduler scheduler, Runnable task, Consumer<Throwable> onRejection) {
    try {
      scheduler.schedule(task);
    } catch (RejectedExecutionException e) {
      onRejection.accept(e);
      task.run();
    }
  }

  /** Runs a task that does not block after some nanoseconds, beside the algorithm's thread. */
  Disposable schedule(Runnable task, long nanos) {
    try {
      return timer.schedule(task, nanos, NANOSECONDS);
    } catch (RejectedExecutionException e) {
      return Disposables.disposed(); // The next of the tasks terminates the driver.
    }
  }

  private final class PoolThreads implements ElasticPool.Threads {
    private final IntFunction<Scheduler> threads;

    PoolThreads(IntFunction<Scheduler> threads) {
      this.threads = threads;
    }

    @Override
    public void start(int thread, Runnable turn) {
      run(orCustom(threads.apply(thread)), turn);
    }

    @Override
    public Disposable schedule(Runnable task, long nanos) {
      return DriverThreads.this.schedule(task, nanos);
    }

    @Override
    public void log(Consumer<Logger> line) {
      workers.execute(() -> line.accept(log));
    }

    @Override
    public long nanoTime() {
      return timer.now(NANOSECONDS);
    }

    @Override
    public int maxBurst() {
      return MAX_RESULTS_IN_TURN;
    }

    @Override
    public String owner() {
      return settings.id().toString();
    }
  }
}
