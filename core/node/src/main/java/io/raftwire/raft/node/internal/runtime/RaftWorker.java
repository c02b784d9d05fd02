// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.internal.Outlined;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.spi.Environment;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import reactor.core.scheduler.Scheduler;

/**
 * One Raft thread and the loop that it runs for all of its groups. The messages, requests, ticks
 * and completions of all groups wait in one queue. An iteration runs a burst of them, and then lets
 * each group that was touched distribute its work once. On a host, the log, the streams and the
 * apply threads are {@linkplain Wakeups woken at the end}, so they receive the work of many groups
 * together.
 */
public final class RaftWorker implements Executor {

  // Under a backlog, a burst must contain several proposals of each group to batch them.
  private static final int MAX_BURST = 16_384;

  /** Accessed on this worker. */
  public final Ticker ticker;

  private final SerialExecutor executor;
  private final Queue<GroupExecutor> touched = new ArrayDeque<>();

  private volatile boolean progressed;
  private volatile boolean stalled;
  // The consecutive samples that contradict the field above. Accessed by the detector.
  private int contrarySamples;

  public RaftWorker(HostConfig config, RunningClock clock, int number) {
    Scheduler thread = config.environment().scheduler(Environment.Pool.RAFT, number);
    // A single node has no other groups to wait for, so a later wake-up would only add latency.
    boolean isShared = config.addressing() == Addressing.BY_HOST;
    executor =
        new SerialExecutor(
            burst -> thread.schedule(isShared ? () -> Wakeups.batch(burst) : burst),
            config.environment().limit("burst", MAX_BURST),
            this::afterBurst,
            config.environment()::escalate);
    // A tick queues behind the messages that have arrived, so a busy worker causes no election.
    ticker = new Ticker(config, clock, number, executor);
  }

  /** Runs a task that concerns several groups. An error from it stops the host. From any thread. */
  @Override
  public void execute(Runnable task) {
    executor.execute(task);
  }

  /** Makes sure that the queued tasks run. From any thread. */
  public void schedule() {
    executor.schedule();
  }

  /** Returns whether the {@link StallDetector} has found this thread stalled. From any thread. */
  public boolean isStalled() {
    return stalled;
  }

  /**
   * Notes whether a task has returned since the last call, and returns whether that has changed
   * {@link #isStalled}. A recovery also takes several samples, because a former leader would
   * otherwise resume its job before it has learned of its successor.
   */
  boolean sample(int samplesToChange) {
    boolean standsStill = !progressed;
    progressed = false;
    // An idle worker needs a task with which to show that it runs.
    executor.wake();
    contrarySamples = standsStill == stalled ? 0 : contrarySamples + 1;
    if (contrarySamples < samplesToChange) {
      return false;
    }
    contrarySamples = 0;
    stalled = standsStill;
    return true;
  }

  // Each task counts, so that a long burst is not taken for a stall.
  private void noteProgress() {
    if (!progressed) {
      progressed = true;
    }
  }

  private void afterBurst() {
    noteProgress();
    for (GroupExecutor group; (group = touched.poll()) != null; ) {
      group.isTouched = false;
      group.attempt(group.afterBurst);
    }
  }

  /** Runs the tasks of one group, in order. */
  public final class GroupExecutor implements Executor {
    private final Runnable afterBurst;
    private final Consumer<Throwable> onError;
    private boolean isTouched;

    /**
     * Creates the executor of a group.
     *
     * @param afterBurst runs after each burst that had a task of this group
     * @param onError receives what a task throws; the other groups continue
     */
    public GroupExecutor(Runnable afterBurst, Consumer<Throwable> onError) {
      this.afterBurst = afterBurst;
      this.onError = onError;
    }

    /** From any thread. */
    @Override
    public void execute(Runnable task) {
      executor.execute(() -> runNow(task));
    }

    /** Runs a task as part of the current burst. Only from a task of this worker. */
    public void runNow(Runnable task) {
      if (!isTouched) {
        touched.add(this);
        isTouched = true;
      }
      attempt(task);
    }

    /** Like {@link #runNow}, for a task that leaves nothing to do after the burst. */
    public void attempt(Runnable task) {
      try {
        Outlined.call(Runnable::run, task);
      } catch (Throwable e) {
        onError.accept(e);
      } finally {
        noteProgress();
        Isolation.clearInterrupt();
      }
    }
  }
}
