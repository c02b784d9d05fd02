// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.raftwire.raft.node.spi.Environment.Pool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

@Timeout(120)
class SystemEnvironmentTest {

  private final SystemEnvironment environment = new SystemEnvironment("1");
  private final Scheduler raft = environment.scheduler(Pool.RAFT);

  @AfterEach
  void release() {
    environment.release();
  }

  @Test
  void onlyRaftRunsOnAnOfferedEventLoopAndOnlyUntilThatStops() throws Exception {
    ExecutorService loop = newLoop();
    environment.offerEventLoop(loop);

    assertThat(threadOf(raft, 0)).isEqualTo("loop");
    assertThat(threadOf(raft, 1)).isEqualTo("loop");
    for (Pool pool : Pool.values()) {
      assertThat(threadOf(environment.scheduler(pool), 0).equals("loop"))
          .isEqualTo(pool == Pool.RAFT);
    }

    loop.shutdown();
    loop.awaitTermination(1, TimeUnit.MINUTES);
    assertThat(threadOf(raft, 0)).isEqualTo("raftwire-raft-1");
  }

  @Test
  void tasksKeepTheirOrderWhileEventLoopsComeAndGo() throws Exception {
    List<Integer> order = new ArrayList<>();
    Scheduler.Worker worker = raft.createWorker();
    ExecutorService loop = newLoop();
    for (int i = 0; i < 50_000; i++) {
      int number = i;
      if (i % 2 == 0) {
        raft.schedule(() -> order.add(number));
      } else {
        worker.schedule(() -> order.add(number));
      }
      if (i % 1000 == 0) {
        loop = newLoop();
        environment.offerEventLoop(loop);
      } else if (i % 1000 == 500) {
        loop.shutdown();
      }
    }
    threadOf(raft, 0);

    assertThat(order).isEqualTo(IntStream.range(0, 50_000).boxed().toList());
  }

  @Test
  void aTimerThatIsDueCanStillBeCancelledUntilItRuns() throws Exception {
    BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    environment.offerEventLoop(loop::add);
    CompletableFuture<Void> ran = new CompletableFuture<>();
    Disposable timer = raft.schedule(() -> ran.complete(null), 1, TimeUnit.MILLISECONDS);
    Runnable turn = loop.take();

    timer.dispose();
    turn.run();

    assertThat(ran).isNotDone();
  }

  @Test
  void eachWorkerHasAThreadThatIsNamedAfterIt() throws Exception {
    assertThat(threadOf(environment.scheduler(Pool.IO), 0)).isEqualTo("raftwire-io-1");
    assertThat(threadOf(environment.scheduler(Pool.IO, 1), 0)).isEqualTo("raftwire-io-1-1");
  }

  @Test
  void idleThreadsExitAfterTheirKeepAliveExceptThatOfTheFirstStateMachine() throws Exception {
    SystemEnvironment brief = new SystemEnvironment("2", Duration.ofMillis(100));
    try {
      Thread patient = start(environment.scheduler(Pool.IO));
      Thread apply = start(brief.scheduler(Pool.APPLY));

      assertExit(start(brief.scheduler(Pool.APPLY, 1)), start(brief.scheduler(Pool.IO)));
      assertExit(start(brief.scheduler(Pool.IO)));

      assertThat(start(environment.scheduler(Pool.IO))).isSameAs(patient);
      assertThat(start(brief.scheduler(Pool.APPLY))).isSameAs(apply);
    } finally {
      brief.release();
    }
  }

  @Test
  void afterTheReleaseAllThreadsExitEvenIfATimerWasCancelledOrATaskIsLate() throws Exception {
    Thread apply = start(environment.scheduler(Pool.APPLY));
    Thread io = start(environment.scheduler(Pool.IO));
    environment.scheduler(Pool.IO).schedule(() -> {}, 1, TimeUnit.DAYS).dispose();

    environment.release();

    assertExit(apply, io, start(environment.scheduler(Pool.LOG)));
  }

  @Test
  void theClocksAreThoseOfTheSystem() {
    long before = System.nanoTime();
    long read = environment.nanoTime();

    assertThat(read - before).isBetween(0L, System.nanoTime() - before);
    assertThat(environment.currentTimeMillis())
        .isCloseTo(System.currentTimeMillis(), within(600_000L));
  }

  private static Thread start(Scheduler scheduler) throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    scheduler.schedule(() -> thread.complete(Thread.currentThread()));
    return thread.get();
  }

  private static void assertExit(Thread... threads) throws InterruptedException {
    for (Thread thread : threads) {
      thread.join(30_000);
      assertThat(thread.isAlive()).as(thread.getName()).isFalse();
    }
  }

  private static ExecutorService newLoop() {
    return Executors.newSingleThreadExecutor(task -> new Thread(task, "loop"));
  }

  private static String threadOf(Scheduler scheduler, long delayMillis) throws Exception {
    CompletableFuture<String> name = new CompletableFuture<>();
    Runnable task = () -> name.complete(Thread.currentThread().getName());
    if (delayMillis == 0) {
      scheduler.schedule(task);
    } else {
      scheduler.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }
    return name.get();
  }
}
