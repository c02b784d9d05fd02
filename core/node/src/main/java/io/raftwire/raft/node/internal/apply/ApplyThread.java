// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.internal.Wakeups;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Shares one apply thread at a time between a group's jobs, reads and watches. The jobs run in
 * order, and the others run between them. Methods may be called from any thread, unless noted.
 */
final class ApplyThread implements Executor {

  /** Once a batch has run for this long, its results so far are published and reads run. */
  static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** Ordered work, which returns false if it must be called again. */
  interface Job {
    boolean run() throws Exception;
  }

  final Watches watches;
  private final NodeContext node;
  private final ElasticPool pool;
  private final StateCheck check;
  private final Consumer<Throwable> onFailure;
  private final SerialExecutor executor;
  private final Queue<Job> jobs = new ConcurrentLinkedQueue<>();
  private final QueryQueue reads;
  private final AtomicLong progress = new AtomicLong();
  private volatile Wakeups wakeups = new Wakeups();
  private volatile boolean reading;
  private volatile boolean working;
  private volatile boolean halted;

  ApplyThread(
      NodeContext node,
      ElasticPool pool,
      FeedPages pages,
      StateCheck check,
      Consumer<Throwable> onFailure) {
    this.node = node;
    this.pool = pool;
    this.check = check;
    this.onFailure = onFailure;
    this.reads = new QueryQueue(node);
    this.executor = new SerialExecutor(pool, this::turn, this::fail);
    this.watches = new Watches(node, executor, pages::fail);
  }

  /** Runs a task ahead of the jobs, also after a halt. */
  @Override
  public void execute(Runnable task) {
    executor.execute(task);
  }

  void submit(Job job) {
    jobs.add(job);
    executor.wake();
  }

  void read(List<Request<?>> requests) {
    reads.addAll(requests);
    executor.wake();
  }

  /** Returns a count that changes with each unit of work, or -1 if there is no work. */
  long progress() {
    if (jobs.isEmpty() && !reading) {
      return -1;
    }
    // Waiting for a thread is no stall, as long as the groups ahead of this one get theirs.
    return progress.get() + (working ? 0 : pool.completed());
  }

  /** Counts a unit of work within a job. */
  void progressed() {
    progress.incrementAndGet();
  }

  /**
   * Drops the reads that have timed out, and signals the results that a hanging call holds back.
   */
  void release() {
    reads.purge();
    wakeups.release();
  }

  /** Runs no further job, read or watch. */
  void halt() {
    halted = true;
  }

  boolean isHalted() {
    return halted;
  }

  /** Drops the work that is queued. */
  void clear() {
    jobs.clear();
    reads.clear();
  }

  /** Runs work that completes requests, and wakes their threads once. On the apply thread. */
  void completeTogether(Runnable work) {
    wakeups = new Wakeups();
    wakeups.run(work);
  }

  private void turn() {
    working = true;
    try {
      runReads();
      runJobs();
      if (!halted) {
        reading = true;
        watches.run();
        reading = false;
        progressed();
      }
    } finally {
      working = false;
    }
  }

  private void runReads() {
    if (!reads.isEmpty()) {
      reading = true;
      completeTogether(() -> reads.runSlice(SLICE_NANOS, this::beforeRead));
      reading = false;
      if (!reads.isEmpty() && !halted) {
        executor.wake();
      }
    }
  }

  private boolean beforeRead() {
    progressed();
    RequestException refusal = check.refusal(false);
    if (refusal != null) {
      reads.fail(refusal);
    }
    return !halted && refusal == null;
  }

  private void runJobs() {
    long deadline = node.now() + SLICE_NANOS;
    Job job;
    while (!halted && (job = jobs.peek()) != null) {
      try {
        boolean done = job.run();
        Isolation.clearInterrupt();
        if (done) {
          jobs.remove();
          progressed();
        }
      } catch (Exception e) {
        fail(e);
      }
      if (node.now() - deadline >= 0) {
        executor.wake();
        return;
      }
    }
  }

  private void fail(Throwable cause) {
    halted = true;
    onFailure.accept(cause);
  }
}
