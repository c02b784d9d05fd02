// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.Environment.Pool;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

class SupervisedEnvironmentTest implements Environment {

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final RandomGenerator random = new SplittableRandom(1);
  private final List<Object> forwarded = new ArrayList<>();
  private final Queue<Runnable> resultsTasks = new ArrayDeque<>();
  private final List<Integer> resultsWorkers = new ArrayList<>();
  private final List<Throwable> terminations = new ArrayList<>();
  private final RuntimeException bug = new IllegalStateException();
  private Scheduler threads = time;
  private SupervisedEnvironment environment;

  @BeforeEach
  void supervise() {
    environment = new SupervisedEnvironment(this, "member 1");
    environment.supervise(terminations::add);
  }

  @Test
  void whatATaskThrowsTerminatesTheOwnerHoweverItWasScheduled() {
    Scheduler scheduler = environment.scheduler(Pool.LOG);
    Scheduler.Worker worker = environment.scheduler(Pool.IO, 1).createWorker();
    List<Disposable> tasks =
        List.of(
            scheduler.schedule(this::fail),
            scheduler.schedule(this::fail, 1, SECONDS),
            scheduler.schedulePeriodically(this::fail, 1, 1, SECONDS),
            worker.schedule(this::fail),
            worker.schedule(this::fail, 1, SECONDS),
            worker.schedulePeriodically(this::fail, 1, 1, SECONDS));
    assertThat(terminations).hasSize(2);

    time.advanceTimeBy(Duration.ofSeconds(2));
    assertThat(terminations).hasSize(8).containsOnly(bug);

    tasks.forEach(Disposable::dispose);
    time.advanceTimeBy(Duration.ofSeconds(2));
    assertThat(terminations).hasSize(8);
    assertThat(scheduler.now(SECONDS)).isEqualTo(4);
  }

  @Test
  void anErrorInSchedulingTerminatesTheOwner() {
    Error noThread = new OutOfMemoryError("unable to create native thread");
    threads =
        new Scheduler() {
          @Override
          public Disposable schedule(Runnable task) {
            throw noThread;
          }

          @Override
          public Worker createWorker() {
            throw noThread;
          }
        };

    assertThatThrownBy(() -> environment.scheduler(Pool.IO).schedule(() -> {})).isSameAs(noThread);

    assertThat(terminations).containsExactly(noThread);
  }

  @Test
  void aDisposedWorkerRejectsTasksWithoutTerminatingTheOwner() {
    Scheduler.Worker worker = environment.scheduler(Pool.IO).createWorker();
    assertThat(worker.isDisposed()).isFalse();

    worker.dispose();

    assertThat(worker.isDisposed()).isTrue();
    assertThatThrownBy(() -> worker.schedule(this::fail))
        .isInstanceOf(RejectedExecutionException.class);
    assertThat(terminations).isEmpty();
  }

  @Test
  void aSubscribersErrorIsLoggedAndOnlyALackOfMemoryTerminatesTheOwner() {
    Scheduler results = environment.scheduler(Pool.RESULTS);
    try (LoggedLines lines = new LoggedLines(RaftNode.class)) {
      results.schedule(this::fail);
      runResults();

      assertThat(lines.take()).singleElement().asString().startsWith("WARN member 1");
      assertThat(terminations).isEmpty();
    }

    Error fullHeap = new OutOfMemoryError();
    environment.subscriberFailed(fullHeap);
    assertThat(terminations).containsExactly(fullHeap);
  }

  @Test
  void resultsRunAtOnceOrAfterTheirDelayUnlessThatIsCancelled() {
    Scheduler results = environment.scheduler(Pool.RESULTS);
    List<String> ran = new ArrayList<>();
    results.schedule(() -> ran.add("delayed"), 1, SECONDS);
    results.schedule(() -> ran.add("cancelled"), 1, SECONDS).dispose();
    results.schedule(() -> ran.add("direct")).dispose();
    results.createWorker().schedule(() -> ran.add("of a worker")).dispose();
    runResults();
    assertThat(ran).containsExactly("direct", "of a worker");

    time.advanceTimeBy(Duration.ofSeconds(1));
    runResults();

    assertThat(ran).containsExactly("direct", "of a worker", "delayed");
  }

  @Test
  void thereAreAtMost64ResultsQueues() {
    for (int worker : List.of(0, 1, 63, 64, 65)) {
      environment.scheduler(Pool.RESULTS, worker).schedule(() -> {});
      runResults();
    }

    assertThat(resultsWorkers).containsExactly(0, 1, 63, 0, 1);
  }

  @Test
  void aBlockedSubscriberIsReplacedByAThreadOfNoOtherQueue() {
    Scheduler results = environment.scheduler(Pool.RESULTS, 1);
    results.schedule(() -> {});
    results.schedule(() -> {});

    time.advanceTimeBy(Duration.ofSeconds(2));

    assertThat(resultsWorkers).containsExactly(1, 129);
  }

  @Test
  void allElseIsLeftToTheDelegate() {
    Executor eventLoop = Runnable::run;

    environment.offerEventLoop(eventLoop);
    environment.probe("rare", true);
    environment.release();

    assertThat(forwarded).containsExactly(eventLoop, "rare", "released");
    assertThat(environment.owner()).isEqualTo("member 1");
    assertThat(environment.nanoTime()).isEqualTo(nanoTime());
    assertThat(environment.currentTimeMillis()).isEqualTo(currentTimeMillis());
    assertThat(environment.random()).isSameAs(random);
    assertThat(environment.limit("batch", 10)).isEqualTo(limit("batch", 10));
  }

  private void runResults() {
    while (!resultsTasks.isEmpty()) {
      resultsTasks.remove().run();
    }
  }

  private void fail() {
    throw bug;
  }

  @Override
  public Scheduler scheduler(Pool pool) {
    return scheduler(pool, 0);
  }

  @Override
  public Scheduler scheduler(Pool pool, int worker) {
    // The timer of the results has a higher number than their threads.
    if (pool == Pool.RESULTS && worker < 1000) {
      resultsWorkers.add(worker);
      return Schedulers.fromExecutor(resultsTasks::add);
    }
    return threads;
  }

  @Override
  public void offerEventLoop(Executor eventLoop) {
    forwarded.add(eventLoop);
  }

  @Override
  public long nanoTime() {
    return 11;
  }

  @Override
  public long currentTimeMillis() {
    return 22;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public int limit(String name, int usual) {
    return Math.min(usual, 3);
  }

  @Override
  public void probe(String name, boolean reached) {
    forwarded.add(name);
  }

  @Override
  public void release() {
    forwarded.add("released");
  }
}
