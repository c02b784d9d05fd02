// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.blockhound.BlockingOperationError;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

class RaftwireBlockHoundIntegrationTest {

  private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);
  private final Scheduler nonBlocking = Schedulers.newSingle("non-blocking");
  private final AtomicReference<Thread> caller = new AtomicReference<>();

  @AfterEach
  void stop() {
    timers.shutdownNow();
    nonBlocking.dispose();
  }

  @Test
  void aNonBlockingThreadMayCancelATimerWhileAnotherThreadHoldsTheLockOfTheTimers() {
    timers.setRemoveOnCancelPolicy(true);
    Disposable timer = new ContextFreeScheduler(timers).schedule(() -> {}, 1, TimeUnit.DAYS);
    AtomicReference<CompletableFuture<Void>> cancelled = new AtomicReference<>();

    whileLocked(
        () -> {
          cancelled.set(onNonBlockingThread(timer::dispose));
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> cancelled.get().isDone() || isWaiting(caller.get()));
        });

    cancelled.get().join();
    assertThat(timers.getQueue()).isEmpty();
  }

  @Test
  void otherBlockingCallsAreStillDetected() {
    Runnable blocking = () -> LockSupport.parkNanos(1);

    assertThatThrownBy(onNonBlockingThread(blocking)::join)
        .hasCauseInstanceOf(BlockingOperationError.class);
  }

  private static boolean isWaiting(@Nullable Thread thread) {
    return thread != null && thread.getState() == Thread.State.WAITING;
  }

  private CompletableFuture<Void> onNonBlockingThread(Runnable task) {
    return CompletableFuture.runAsync(
        () -> {
          caller.set(Thread.currentThread());
          task.run();
        },
        nonBlocking::schedule);
  }

  // The queue holds its lock while it compares its tasks with an object that it is asked to find.
  private void whileLocked(Runnable work) {
    Object probe =
        new Object() {
          @Override
          public boolean equals(@Nullable Object task) {
            work.run();
            return true;
          }

          @Override
          public int hashCode() {
            return 0;
          }
        };
    assertThat(timers.getQueue().contains(probe)).isTrue();
  }
}
