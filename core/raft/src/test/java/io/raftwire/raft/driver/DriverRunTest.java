// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.MemoryTransport;
import io.raftwire.RaftTransport;
import io.raftwire.raft.MemoryStorage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.publisher.PublisherProbe;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The pipeline of {@code run} has further work, which does not terminate with the driver. */
class DriverRunTest {

  private static final MemberId ID = MemberId.of(1);

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final MemoryStorage storage = new MemoryStorage();
  private final PublisherProbe<Void> transportStop = PublisherProbe.empty();
  private final RaftTransport transport = stoppedBy(transportStop.mono());
  private final RaftDriver raft = RaftDriver.builder(ID, storage).scheduler(time).build();
  private final Mono<Void> save = raft.saveWith(storage::save);
  private final Mono<Void> apply = raft.applyBlocking(_ -> {});
  private final PublisherProbe<Void> further = PublisherProbe.of(Mono.never());
  private final RuntimeException failure = new IllegalStateException("injected");

  private static RaftTransport stoppedBy(Mono<Void> stop) {
    RaftTransport memory = new MemoryTransport();
    return (RaftTransport)
        Proxy.newProxyInstance(
            RaftTransport.class.getClassLoader(),
            new Class<?>[] {RaftTransport.class},
            (_, method, arguments) ->
                method.getName().equals("stop") ? stop : method.invoke(memory, arguments));
  }

  private CompletableFuture<?> run(Mono<Void> pipeline) {
    CompletableFuture<?> running = raft.run(transport, pipeline).toFuture();
    raft.bootstrap(List.of(ID)).onErrorComplete().subscribe();
    time.advanceTimeBy(Duration.ofSeconds(3));
    return running;
  }

  private void assertClosed() {
    further.assertWasCancelled();
    transportStop.assertWasSubscribed();
    assertThat(raft.close().toFuture()).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStopOrACloseCancelsIt(boolean closes) {
    CompletableFuture<?> running = run(Mono.when(save, apply, further.mono()));
    further.assertWasNotCancelled();

    assertThat((closes ? raft.close() : raft.stop()).toFuture()).isCompleted();
    assertThat(running).isCompleted();
    assertClosed();
  }

  @Test
  void aCloseCancelsWhatFollowsTheStages() {
    CompletableFuture<?> running = run(Mono.when(save, apply).then(further.mono()));

    assertThat(raft.close().toFuture()).isCompleted();
    assertThat(running).isCompleted();
    assertClosed();
  }

  @Test
  void aCloseCancelsItBeforeTheRunHasStarted() {
    assertThat(raft.close().toFuture()).isCompleted();

    assertThat(run(Mono.when(save, apply, further.mono()))).isCompleted();
    assertClosed();
  }

  @Test
  void aCloseCancelsItAfterAStageWasCancelled() {
    run(Mono.when(save, apply.take(Duration.ofSeconds(1), time), further.mono()));

    assertThat(raft.close().toFuture()).isCompleted();
    assertClosed();
  }

  @Test
  void aCloseStillWaitsForTheSnapshotInProgress() {
    Sinks.Empty<Void> written = Sinks.empty();
    run(
        Mono.when(
            save, apply, raft.snapshotWith(_ -> true, _ -> written.asMono()), further.mono()));

    CompletableFuture<?> closed = raft.close().toFuture();
    time.advanceTimeBy(Duration.ofSeconds(30));
    assertThat(closed).isNotDone();
    written.tryEmitEmpty().orThrow();
    assertThat(closed).isCompleted();
    assertClosed();
  }

  @Test
  void aFailureOfTheDriverCancelsItAndFailsTheRun() {
    Mono<Void> failing = raft.applyWith(_ -> Mono.error(failure));
    CompletableFuture<?> running = run(Mono.whenDelayError(save, failing, further.mono()));

    assertThatThrownBy(() -> running.getNow(null)).cause().isSameAs(failure);
    assertClosed();
  }

  @Test
  void itsOwnFailureFailsTheRun() {
    Mono<Void> failing = Mono.delay(Duration.ofSeconds(1), time).then(Mono.error(failure));
    CompletableFuture<?> running = run(Mono.when(save, apply, further.mono(), failing));

    assertThatThrownBy(() -> running.getNow(null)).cause().isSameAs(failure);
    assertClosed();
  }
}
