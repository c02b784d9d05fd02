// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftwire.internal.Wakeups;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * A thread counts as blocked after one second, and its stack is logged after two. The test runs the
 * threads' turns itself, and a task blocks by advancing the clock.
 */
class ElasticPoolTest implements ElasticPool.Threads {

  private enum Pool {
    APPLY,
    RESULTS
  }

  private static final int MAX_BURST = 4;

  private final VirtualTimeScheduler timers = VirtualTimeScheduler.create();
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final List<Integer> workers = new ArrayList<>();
  private final List<String> calls = new ArrayList<>();
  private final List<Throwable> subscriberErrors = new ArrayList<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(ElasticPool.class);
  private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

  @BeforeEach
  void captureWarnings() {
    warnings.start();
    logger.addAppender(warnings);
    logger.setAdditive(false);
    logger.setLevel(Level.WARN);
  }

  @AfterEach
  void restoreLogger() {
    logger.setLevel(null);
    logger.setAdditive(true);
    logger.detachAppender(warnings);
  }

  @Test
  void tasksStartInOrderOnTheFreeThreadWithTheLowestNumber() {
    ElasticPool pool = pool(Pool.APPLY, 2, 4);

    execute(pool, "a", "b", "c");
    runTurn();
    execute(pool, "d");
    runTurn();
    runTurn();

    assertThat(workers).containsExactly(0, 1, 0);
    assertThat(calls).containsExactly("a", "c", "b", "d");
    assertThat(pool.completed()).isEqualTo(4);
    assertIsNotInspected();
  }

  @Test
  void aTurnIsBoundedAndShortTasksDoNotAddUpToABlockedThread() {
    ElasticPool pool = pool(Pool.APPLY, 1, 4);
    for (int i = 0; i < 5; i++) {
      pool.execute(() -> advance(900));
    }

    runTurn();

    assertThat(pool.completed()).isEqualTo(MAX_BURST);
    assertThat(workers).containsExactly(0, 0);
  }

  @Test
  void aSpareThreadStandsInForABlockedOneUntilItsTaskReturns() {
    ElasticPool pool = pool(Pool.APPLY, 1, 4);
    pool.execute(() -> assertThat(millisUntilSpare()).isBetween(1000, 1100));
    execute(pool, "a", "b");

    runTurn();
    assertThat(calls).isEmpty();
    assertThat(workers).containsExactly(0, 1);
    runTurn();
    assertThat(calls).containsExactly("a", "b");
  }

  @Test
  void theTasksThatHaveWaitedForABlockedOneGetLessTimeOnceTheirThreadsHaveStarted() {
    ElasticPool pool = pool(Pool.APPLY, 1, 4);
    pool.execute(
        () -> {
          millisUntilSpare();
          runTurn();
        });
    pool.execute(
        () -> {
          assertThat(millisUntilSpare()).isEqualTo(20);
          assertThat(millisUntilSpare()).isEqualTo(1000);
        });
    execute(pool, "never started", "overtakes");

    runTurn();

    assertThat(workers).containsExactly(0, 1, 2, 3);
  }

  @Test
  void aTaskThatHasNotWaitedGetsTheFullTime() {
    ElasticPool pool = pool(Pool.APPLY, 1, 4);
    pool.execute(
        () -> {
          advance(1500);
          pool.execute(() -> assertThat(millisUntilSpare()).isBetween(1000, 1100));
          execute(pool, "a");
          runTurn();
        });

    runTurn();
  }

  @ParameterizedTest
  @CsvSource({"1, 0", "2, 1", "3, 1"})
  void tasksWaitAtTheCapWithAWarningIfThePoolHasSpareThreads(int maxThreads, int expectedWarnings) {
    execute(pool(Pool.APPLY, 1, maxThreads), "a", "b", "c", "d");

    advance(10_000);

    assertThat(workers).hasSize(maxThreads);
    assertThat(warnings.list)
        .hasSize(expectedWarnings)
        .allMatch(line -> line.getFormattedMessage().contains(maxThreads + " threads"));
  }

  @ParameterizedTest
  @CsvSource({"APPLY, a task", "RESULTS, a subscriber"})
  void theStackOfEachBlockedTaskIsLoggedOnce(Pool kind, String culprit) throws Exception {
    ElasticPool pool = pool(kind, 1, 4);
    for (int task = 0; task < 2; task++) {
      warnings.list.clear();
      Phaser phaser = new Phaser(2);
      pool.execute(() -> block(phaser));
      Thread thread = new Thread(turns.remove());
      thread.start();
      try {
        phaser.awaitAdvanceInterruptibly(phaser.arrive(), 10, TimeUnit.SECONDS);
        assertThat(millisUntil(() -> !warnings.list.isEmpty())).isBetween(2000, 2100);
        assertIsNotInspected();
      } finally {
        phaser.forceTermination();
        thread.join();
      }

      assertThat(warnings.list).hasSize(1);
      assertThat(warnings.list.get(0).getMessage()).contains(culprit);
      assertThat(warnings.list.get(0).getThrowableProxy().getStackTraceElementProxyArray())
          .anyMatch(frame -> frame.getStackTraceElement().getMethodName().equals("block"));
    }
  }

  @Test
  void aSubscribersWakeUpsWaitForTheEndOfTheTurnUnlessItBlocks() {
    ElasticPool pool = pool(Pool.RESULTS, 1, 4);
    pool.execute(() -> Wakeups.wake(() -> calls.add("wake")));
    execute(pool, "a");
    pool.execute(() -> advance(100));
    execute(pool, "b");

    runTurn();

    assertThat(calls).containsExactly("a", "wake", "b");
  }

  @Test
  void onlyASubscribersErrorIsIsolatedAndNoInterruptIsLeft() {
    Error error = new StackOverflowError();
    Runnable failing =
        () -> {
          Thread.currentThread().interrupt();
          throw error;
        };
    pool(Pool.RESULTS, 1, 1).execute(failing);
    pool(Pool.APPLY, 1, 1).execute(failing);

    runTurn();
    assertThatThrownBy(this::runTurn).isSameAs(error);

    assertThat(Thread.interrupted()).isFalse();
    assertThat(subscriberErrors).containsExactly(error);
  }

  private ElasticPool pool(Pool kind, int size, int maxThreads) {
    ElasticPool.Limits limits =
        new ElasticPool.Limits(size, maxThreads, Duration.ofSeconds(1), Duration.ofSeconds(2));
    return new ElasticPool(
        this, kind.name(), limits, kind == Pool.RESULTS ? subscriberErrors::add : null);
  }

  private void execute(ElasticPool pool, String... names) {
    for (String name : names) {
      pool.execute(() -> calls.add(name));
    }
  }

  private void runTurn() {
    turns.remove().run();
  }

  private static void block(Phaser phaser) {
    phaser.arriveAndAwaitAdvance();
    phaser.arriveAndAwaitAdvance();
  }

  private void advance(long millis) {
    timers.advanceTimeBy(Duration.ofMillis(millis));
  }

  private int millisUntilSpare() {
    int before = workers.size();
    return millisUntil(() -> workers.size() > before);
  }

  private int millisUntil(BooleanSupplier condition) {
    int millis = 0;
    for (; millis < 5000 && !condition.getAsBoolean(); millis += 10) {
      advance(10);
    }
    return millis;
  }

  private void assertIsNotInspected() {
    long scheduled = timers.getScheduledTaskCount();
    advance(1000);
    assertThat(timers.getScheduledTaskCount()).isEqualTo(scheduled);
  }

  @Override
  public void start(int thread, Runnable turn) {
    workers.add(thread);
    turns.add(turn);
  }

  @Override
  public Disposable schedule(Runnable task, long nanos) {
    return timers.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void log(Consumer<org.slf4j.Logger> line) {
    line.accept(logger);
  }

  @Override
  public long nanoTime() {
    return timers.now(TimeUnit.NANOSECONDS);
  }

  @Override
  public int maxBurst() {
    return MAX_BURST;
  }

  @Override
  public String owner() {
    return "host";
  }
}
