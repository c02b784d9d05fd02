// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.internal.Wakeups;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import io.raftwire.raft.node.internal.NodeContexts;
import io.raftwire.raft.node.internal.TestReplica;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import reactor.core.Disposable;

/** The bursts, and when they wake other threads, which only a busy host's rate would show. */
class RaftWorkerTest implements ElasticPool.Threads {

  private static final int GROUPS = 100;
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final TestReplica replica = new TestReplica();
  private final HostConfig config = replica.node.settings();
  private final RaftWorker worker = new RaftWorker(config, new RunningClock(config), 0);
  private final Queue<Runnable> logThread = new ArrayDeque<>();
  private final Queue<Runnable> applyThread = new ArrayDeque<>();
  private final ElasticPool pool =
      new ElasticPool(this, "APPLY", new ElasticPool.Limits(1, 1, SECOND, SECOND), null);
  private final List<Throwable> errors = new ArrayList<>();

  @Test
  void theLogAndTheApplyThreadAreWokenOnceAllGroupsHaveDistributedTheirWork() {
    SerialExecutor log = new SerialExecutor(logThread::add, () -> {}, errors::add);
    List<Integer> written = new ArrayList<>();
    List<Integer> applied = new ArrayList<>();
    List<RaftWorker.GroupExecutor> groups = new ArrayList<>();
    for (int i = 0; i < GROUPS; i++) {
      int group = i;
      SerialExecutor applier = new SerialExecutor(pool, () -> {}, errors::add);
      Runnable afterBurst =
          () -> {
            applier.execute(() -> applied.add(group));
            log.execute(() -> written.add(group));
            assertThat(logThread).isEmpty();
            assertThat(applyThread).isEmpty();
          };
      groups.add(worker.new GroupExecutor(afterBurst, errors::add));
    }

    worker.execute(() -> groups.forEach(group -> group.runNow(() -> {})));
    logThread.remove().run();
    while (!applyThread.isEmpty()) {
      applyThread.remove().run();
    }

    assertThat(errors).isEmpty();
    assertThat(written).hasSize(GROUPS).isSorted();
    assertThat(applied).isEqualTo(written);
  }

  @Test
  void aThreadThatStallsInItsBatchDoesNotHoldBackTheApplierForOthers() {
    SerialExecutor applier = new SerialExecutor(pool, () -> {}, errors::add);

    Wakeups.batch(
        () -> {
          applier.wake();
          assertThat(applyThread).isEmpty();
          CompletableFuture.runAsync(applier::wake).join();
          assertThat(applyThread).hasSize(1);
        });
  }

  @Test
  void aThreadThatStallsInItsBatchDoesNotHoldBackTheWorkerForOthers() {
    List<String> calls = new ArrayList<>();

    Wakeups.batch(
        () -> {
          worker.execute(() -> calls.add("task"));
          assertThat(calls).isEmpty();
          CompletableFuture.runAsync(worker::schedule).join();
          assertThat(calls).containsExactly("task");
        });
  }

  @Test
  void aSingleNodeWakesOtherThreadsAtOnce() {
    HostConfig single = NodeContexts.withClock(() -> 0).settings();
    List<String> calls = new ArrayList<>();

    new RaftWorker(single, new RunningClock(single), 0)
        .execute(
            () -> {
              Wakeups.wake(() -> calls.add("wake"));
              calls.add("work");
            });

    assertThat(calls).containsExactly("wake", "work");
  }

  @Test
  void aGroupDistributesItsWorkOncePerBurstAndKeepsItsErrorsAndInterruptsToItself() {
    List<String> calls = new ArrayList<>();
    RaftWorker.GroupExecutor a = worker.new GroupExecutor(() -> calls.add("end a"), errors::add);
    RaftWorker.GroupExecutor b = worker.new GroupExecutor(() -> calls.add("end b"), e -> {});
    Error error = new StackOverflowError();

    worker.execute(
        () -> {
          a.runNow(
              () -> {
                Thread.currentThread().interrupt();
                throw error;
              });
          b.runNow(() -> calls.add("interrupted: " + Thread.interrupted()));
          a.execute(() -> calls.add("a"));
        });
    b.execute(() -> calls.add("b"));

    assertThat(calls).containsExactly("interrupted: false", "a", "end a", "end b", "b", "end b");
    assertThat(errors).containsExactly(error);
  }

  @Override
  public void start(int thread, Runnable turn) {
    applyThread.add(turn);
  }

  @Override
  public Disposable schedule(Runnable task, long nanos) {
    return replica.timers.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void log(Consumer<Logger> line) {}

  @Override
  public long nanoTime() {
    return replica.nanoTime();
  }

  @Override
  public int maxBurst() {
    return 64;
  }

  @Override
  public String owner() {
    return "host";
  }
}
