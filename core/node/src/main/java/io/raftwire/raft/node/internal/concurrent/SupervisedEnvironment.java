// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.Environment;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * An environment in which no error is lost. Executors and Reactor's schedulers swallow what a task
 * throws. Here, that error terminates the owner, which is a single node or a host. So does a
 * failure to schedule a task. Only the tasks that run subscribers may fail without that
 * consequence. Thread-safe.
 *
 * <p>A full heap is the JVM's failure. The shutdown needs memory too, so it may not complete.
 */
public final class SupervisedEnvironment implements Environment, IsolatedSubscriber.Listener {

  private static final int MAX_RESULTS_QUEUES = 64;

  // The tasks of one turn. With results, Raft starts on the requests of one turn during the next.
  private static final int MAX_BURST = 64;

  // A results task cannot be withdrawn. Reactor's operators ignore theirs after a cancellation.
  private static final Disposable QUEUED = Disposables.never();

  private final Environment delegate;
  private final String owner;
  private final Isolation subscribers;
  private final Map<Scheduler, Scheduler> schedulers = new ConcurrentHashMap<>();
  private final Map<Integer, Scheduler> results = new ConcurrentHashMap<>();
  private volatile Consumer<Throwable> terminate = cause -> {};

  /** Wraps an environment, given the name with which log lines start. */
  public SupervisedEnvironment(Environment delegate, String owner) {
    this.delegate = delegate;
    this.subscribers = new Isolation(owner, "a subscriber");
    this.owner = owner;
  }

  /** Returns the name with which log lines start. */
  public String owner() {
    return owner;
  }

  /** Sets the callback that starts the owner's shutdown. */
  public void supervise(Consumer<Throwable> terminate) {
    this.terminate = terminate;
  }

  /** Terminates the owner after an error that may have lost a task. Does not block. */
  public void escalate(Throwable cause) {
    terminate.accept(cause);
  }

  /**
   * Logs what a subscriber has thrown. A lack of memory may have hit the node's own code instead.
   */
  @Override
  public void subscriberFailed(Throwable cause) {
    if (cause instanceof OutOfMemoryError) {
      escalate(cause);
    } else {
      subscribers.log(cause);
    }
  }

  @Override
  public Scheduler scheduler(Pool pool) {
    return pool == Pool.RESULTS ? scheduler(pool, 0) : supervised(delegate.scheduler(pool));
  }

  @Override
  public Scheduler scheduler(Pool pool, int worker) {
    return pool == Pool.RESULTS
        ? results.computeIfAbsent(worker % MAX_RESULTS_QUEUES, ResultsQueue::new)
        : thread(pool, worker);
  }

  /**
   * Returns the scheduler of a worker's watches and feeds. It is like that of the results, which
   * therefore never wait for a slow subscriber of a stream.
   */
  public Scheduler subscriptions(int worker) {
    return results.computeIfAbsent(
        MAX_RESULTS_QUEUES + worker % MAX_RESULTS_QUEUES, ResultsQueue::new);
  }

  /**
   * Returns a pool whose threads are the workers of this kind. A task's error terminates the owner.
   */
  public ElasticPool newPool(Pool pool, ElasticPool.Limits limits) {
    return new ElasticPool(new PoolThreads(pool, thread -> thread), pool.name(), limits, null);
  }

  /** Returns a pool for subscribers, given the results worker for each of its thread numbers. */
  ElasticPool newSubscriberPool(IntUnaryOperator workerOfThread, ElasticPool.Limits limits) {
    PoolThreads threads = new PoolThreads(Pool.RESULTS, workerOfThread);
    return new ElasticPool(threads, Pool.RESULTS.name(), limits, this::subscriberFailed);
  }

  /** Returns a worker itself, without a queue in front of it. */
  public Scheduler thread(Pool pool, int worker) {
    return supervised(delegate.scheduler(pool, worker));
  }

  private Scheduler supervised(Scheduler scheduler) {
    Scheduler supervised = schedulers.get(scheduler);
    return supervised != null
        ? supervised
        : schedulers.computeIfAbsent(scheduler, SupervisedScheduler::new);
  }

  @Override
  public void offerEventLoop(Executor eventLoop) {
    delegate.offerEventLoop(eventLoop);
  }

  @Override
  public long nanoTime() {
    return delegate.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return delegate.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return delegate.random();
  }

  @Override
  public int limit(String name, int usual) {
    return delegate.limit(name, usual);
  }

  @Override
  public void probe(String name, boolean reached) {
    delegate.probe(name, reached);
  }

  @Override
  public void release() {
    delegate.release();
  }

  /**
   * Runs subscribers. Its tasks overlap if one blocks. So a task must signal only one subscriber,
   * and a publisher with several signals must not schedule a task until its previous one has
   * returned, as {@code publishOn} does.
   */
  private final class ResultsQueue implements Scheduler {
    private final ElasticPool threads;

    ResultsQueue(int queue) {
      threads =
          newSubscriberPool(
              thread -> thread * 2 * MAX_RESULTS_QUEUES + queue, ElasticPool.SUBSCRIBERS);
    }

    @Override
    public Disposable schedule(Runnable task) {
      threads.execute(task);
      return QUEUED;
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
      return thread(Pool.TIMER, 0).schedule(() -> threads.execute(task), delay, unit);
    }

    @Override
    public long now(TimeUnit unit) {
      return thread(Pool.TIMER, 0).now(unit);
    }

    @Override
    public Worker createWorker() {
      return new Worker() {
        @Override
        public Disposable schedule(Runnable task) {
          return ResultsQueue.this.schedule(task);
        }

        @Override
        public void dispose() {}
      };
    }
  }

  private final class PoolThreads implements ElasticPool.Threads {
    private final Pool pool;
    private final IntUnaryOperator workerOfThread;

    PoolThreads(Pool pool, IntUnaryOperator workerOfThread) {
      this.pool = pool;
      this.workerOfThread = workerOfThread;
    }

    @Override
    public void start(int thread, Runnable turn) {
      thread(pool, workerOfThread.applyAsInt(thread)).schedule(turn);
    }

    @Override
    public Disposable schedule(Runnable task, long nanos) {
      return thread(Pool.TIMER, 0).schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void log(Consumer<Logger> line) {
      thread(Pool.RAFT, 0).schedule(() -> line.accept(LoggerFactory.getLogger(RaftNode.class)));
    }

    @Override
    public long nanoTime() {
      return delegate.nanoTime();
    }

    @Override
    public int maxBurst() {
      return limit("pool burst", MAX_BURST);
    }

    @Override
    public String owner() {
      return owner;
    }
  }

  /** One of the {@code schedule} methods of a scheduler or worker. */
  private interface ScheduleMethod {
    Disposable submit(Runnable task);
  }

  private final class SupervisedScheduler implements Scheduler {
    private final Scheduler scheduler;

    SupervisedScheduler(Scheduler scheduler) {
      this.scheduler = scheduler;
    }

    private Disposable submit(Runnable task, ScheduleMethod method) {
      try {
        return method.submit(() -> run(task));
      } catch (Error e) {
        // An exception is no failure: a worker rejects tasks once its subscriber has cancelled.
        escalate(e);
        throw e;
      }
    }

    private void run(Runnable task) {
      try {
        task.run();
      } catch (Throwable e) {
        escalate(e);
      }
    }

    @Override
    public Disposable schedule(Runnable task) {
      return submit(task, scheduler::schedule);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
      return submit(task, safe -> scheduler.schedule(safe, delay, unit));
    }

    @Override
    public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
      return submit(task, safe -> scheduler.schedulePeriodically(safe, delay, period, unit));
    }

    @Override
    public long now(TimeUnit unit) {
      return scheduler.now(unit);
    }

    @Override
    public Worker createWorker() {
      Worker worker = scheduler.createWorker();
      return new Worker() {
        @Override
        public Disposable schedule(Runnable task) {
          return submit(task, worker::schedule);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
          return submit(task, safe -> worker.schedule(safe, delay, unit));
        }

        @Override
        public Disposable schedulePeriodically(
            Runnable task, long delay, long period, TimeUnit unit) {
          return submit(task, safe -> worker.schedulePeriodically(safe, delay, period, unit));
        }

        @Override
        public void dispose() {
          worker.dispose();
        }

        @Override
        public boolean isDisposed() {
          return worker.isDisposed();
        }
      };
    }
  }
}
