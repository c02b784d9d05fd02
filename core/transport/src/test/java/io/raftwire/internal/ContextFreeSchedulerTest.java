// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

class ContextFreeSchedulerTest {

  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final Queue<Runnable> relay = new ArrayDeque<>();
  private final Scheduler relayed = new ContextFreeScheduler(timer, relay::add);
  private final List<String> calls = new ArrayList<>();

  @AfterEach
  void stopTimer() {
    timer.shutdownNow();
  }

  @Test
  void anErrorGoesToTheThreadsHandlerAndDoesNotEndAPeriodicTask() throws Exception {
    BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
    timer.execute(
        () -> Thread.currentThread().setUncaughtExceptionHandler((t, e) -> errors.add(e)));
    Error error = new StackOverflowError();
    Runnable failing =
        () -> {
          throw error;
        };

    new ContextFreeScheduler(timer).schedulePeriodically(failing, 0, 1, TimeUnit.MILLISECONDS);

    assertThat(errors.poll(10, TimeUnit.SECONDS)).isSameAs(error);
    assertThat(errors.poll(10, TimeUnit.SECONDS)).isSameAs(error);
  }

  @Test
  void withoutARelayATaskRunsOnTheTimersThread() throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();

    new ContextFreeScheduler(timer).schedule(() -> thread.complete(Thread.currentThread()));

    assertThat(thread.get(10, TimeUnit.SECONDS)).isNotSameAs(Thread.currentThread());
  }

  @Test
  void aTaskWithoutADelayBypassesTheTimerAndCanBeDisposedOfWhileItWaits() {
    timer.shutdown();

    relayed.schedule(() -> calls.add("disposed")).dispose();
    relayed.createWorker().schedule(() -> calls.add("kept"));
    assertThat(calls).isEmpty();
    relay.forEach(Runnable::run);

    assertThat(calls).containsExactly("kept");
  }

  @Test
  void aWorkersTasksLeaveTheTimerWhenTheyOrTheWorkerAreDisposedOf() {
    timer.setRemoveOnCancelPolicy(true);
    Scheduler.Worker worker = relayed.createWorker();
    Disposable once = worker.schedule(() -> {}, 1, TimeUnit.HOURS);
    worker.schedulePeriodically(() -> {}, 1, 1, TimeUnit.HOURS);
    assertThat(timer.getQueue()).hasSize(2);

    once.dispose();
    assertThat(timer.getQueue()).hasSize(1);
    assertThat(worker.isDisposed()).isFalse();

    worker.dispose();
    assertThat(timer.getQueue()).isEmpty();
    assertThat(worker.isDisposed()).isTrue();
    assertThatThrownBy(() -> worker.schedule(() -> {}))
        .isInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void aThreadIsADaemonWithTheClassLoaderOfTheFactorysCreator() throws Exception {
    ThreadFactory factory = ContextFreeScheduler.threads("name");
    Callable<Thread> withAnotherLoader =
        () -> {
          Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
          return factory.newThread(() -> {});
        };

    Thread thread = timer.submit(withAnotherLoader).get(10, TimeUnit.SECONDS);

    assertThat(thread.isDaemon()).isTrue();
    assertThat(thread.getContextClassLoader())
        .isSameAs(Thread.currentThread().getContextClassLoader());
  }
}
