// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.MemoryTransport;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.MemoryStorage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** The driver on its own threads. */
@Timeout(120)
class DriverThreadsTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final MemoryStorage storage = new MemoryStorage();
  private final RaftDriver.Builder builder = RaftDriver.builder(MemberId.of(1), storage);

  private static void awaitLeader(RaftDriver raft) {
    raft.bootstrap(List.of(MemberId.of(1))).then(raft.readIndex()).block();
  }

  @Test
  void concurrentCallersOnManyThreadsLoseNothing() {
    RaftDriver raft = builder.build();
    AtomicInteger count = new AtomicInteger();
    var running =
        Mono.when(
                raft.saveWith(storage::save),
                raft.applyWith(
                    work -> Mono.fromRunnable(() -> count.addAndGet(work.commands().size()))))
            .toFuture();
    awaitLeader(raft);
    Flux.range(0, 10_000)
        .flatMap(i -> raft.propose(DATA).subscribeOn(Schedulers.boundedElastic()), 16)
        .blockLast();
    await().atMost(PATIENCE).until(() -> count.get() == 10_000);
    raft.stop().then(Mono.fromFuture(running)).block();
  }

  @Test
  void theTicksGoOnWhileAResultAndReactorsThreadsAreBlocked() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    Runnable block =
        () -> {
          while (released.getCount() > 0) {
            // BlockHound would end a wait, a yield or a spin hint with an error.
          }
        };
    // With a second voter that never responds, the ticks show as repeated pre-votes.
    RaftDriver raft = builder.tickInterval(Duration.ofMillis(5)).build();

    var running =
        Mono.when(raft.saveWith(storage::save), raft.applyWith(work -> Mono.empty())).toFuture();
    raft.bootstrap(List.of(MemberId.of(1), MemberId.of(2))).block();
    try {
      for (int i = 0; i < Schedulers.DEFAULT_POOL_SIZE; i++) {
        Schedulers.parallel().schedule(block);
      }
      raft.status().subscribe(status -> block.run());
      assertThat(raft.messages().take(3).count().toFuture().get()).isEqualTo(3);
    } finally {
      released.countDown();
    }
    raft.stop().then(Mono.fromFuture(running)).block();
  }

  @Test
  void aStageMayBlockItsThread() {
    RaftDriver raft = builder.build();
    CountDownLatch entered = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    var running =
        Mono.when(
                raft.saveWith(storage::save),
                raft.applyWith(
                    work ->
                        Mono.fromCallable(
                            () -> {
                              if (!work.commands().isEmpty()) {
                                entered.countDown();
                                released.await();
                              }
                              return null;
                            })))
            .toFuture();
    awaitLeader(raft);
    raft.propose(DATA).block();
    await().atMost(PATIENCE).until(() -> entered.getCount() == 0);
    assertThat(raft.status().block().applied()).isEqualTo(3);
    raft.stop().block();
    released.countDown();
    running.join();
  }

  /** {@code System.exit} in a handler waits for a shutdown hook, which waits for the stop. */
  @ParameterizedTest
  @ValueSource(strings = {"save", "apply", "messages", "binding"})
  void theSubscriberOfAStageMayWaitForTheStopWhenItTerminates(String stage) throws Exception {
    RaftDriver raft = builder.build();
    Publisher<?> running =
        switch (stage) {
          case "save" -> raft.saveWith(storage::save);
          case "apply" -> raft.applyWith(work -> Mono.empty());
          case "messages" -> raft.messages();
          default -> raft.bind(new MemoryTransport()).send(raft.messages());
        };
    var handled =
        Flux.from(running)
            .onErrorComplete()
            .then(Mono.fromRunnable(() -> raft.transferLeadership().then(raft.stop()).block()))
            .toFuture();
    raft.reportError(new MemberRemovedException(MemberId.of(1)));
    handled.get();
  }

  /** That subscriber may be in {@code System.exit}, whose shutdown hook waits for the snapshot. */
  @Test
  void aSnapshotDoesNotWaitForTheSubscriberOfAResult() {
    RaftDriver raft = builder.build();
    Sinks.One<Checkpoint> due = Sinks.one();
    var running =
        Mono.when(
                raft.saveWith(storage::save),
                raft.applyWith(work -> Mono.empty()),
                raft.snapshotWith(
                    count -> true, at -> Mono.fromRunnable(() -> due.tryEmitValue(at))))
            .toFuture();
    awaitLeader(raft);
    raft.propose(DATA).block();
    Checkpoint at = due.asMono().block();
    AtomicBoolean written = new AtomicBoolean();
    raft.status()
        .subscribe(
            status -> {
              while (!written.get()) {
                // BlockHound would end a wait, a yield or a spin hint with an error.
              }
            });
    try {
      at.compactable(0).block(PATIENCE);
    } finally {
      written.set(true);
    }
    raft.stop().then(Mono.fromFuture(running)).block();
  }

  @Test
  void theStopDoesNotWaitForTheSubscriberOfAnotherResult() {
    RaftDriver raft = builder.build();
    AtomicBoolean stopped = new AtomicBoolean();
    raft.members()
        .subscribe(
            null,
            error -> {
              while (!stopped.get()) {
                // BlockHound would end a wait, a yield or a spin hint with an error.
              }
            });
    raft.status().block();
    raft.reportError(new MemberRemovedException(MemberId.of(1)));
    try {
      raft.transferLeadership().then(raft.stop()).block(PATIENCE);
    } finally {
      stopped.set(true);
    }
  }

  @Test
  void theCloseWaitsForACallThatBlocksAfterItsCancellation() throws Exception {
    RaftDriver raft = builder.config(config -> config.electionTicks(100_000)).build();
    CountDownLatch entered = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    Mono<Boolean> call =
        Mono.fromCallable(
            () -> {
              entered.countDown();
              return released.await(1, TimeUnit.HOURS);
            });
    var running =
        Mono.when(raft.saveWith(storage::save), raft.applyWith(work -> call.then())).subscribe();
    raft.bootstrap(List.of(MemberId.of(1))).block();
    entered.await();
    running.dispose();
    var closed = raft.close().thenReturn(released).map(CountDownLatch::getCount).toFuture();
    raft.stop().repeat(10).blockLast();
    released.countDown();
    assertThat(closed.get()).isZero();
  }

  @Test
  void aSecondSubscriberOfRunDoesNotStopTheMember() {
    RaftDriver raft = builder.build();
    Mono<Void> run =
        raft.run(
            new MemoryTransport(),
            Mono.when(raft.saveWith(storage::save), raft.applyWith(work -> Mono.empty())));
    var running = run.toFuture();
    StepVerifier.create(run).verifyErrorMessage("run allows only one subscriber");
    awaitLeader(raft);
    raft.close().block();
    running.join();
  }

  @Test
  void aResultThatWaitsForAnotherOneFailsInsteadOfDeadlocking() {
    RaftDriver raft = builder.build();
    StepVerifier.create(raft.status().map(status -> raft.status().block()))
        .verifyError(IllegalStateException.class);
  }
}
