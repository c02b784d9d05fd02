// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** What {@code proposeAll} means at every level that has it: one call is one stream. */
abstract class ProposeAllContract extends ProposeContract {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Calls {@code proposeAll} once, via the first member. */
  abstract Flux<Long> proposeAll(Flux<Long> amounts);

  private AbstractThrowableAssert<?, ?> assertRefused(Flux<Long> results) {
    return assertThatThrownBy(machines.await(results.onErrorContinue((_, _) -> {}).then())::join)
        .cause()
        .hasMessageContaining("call proposeAll again")
        .isInstanceOfSatisfying(
            RequestException.class,
            refusal -> {
              assertThat(refusal.reason()).isEqualTo(RequestException.Reason.RESULT_UNAVAILABLE);
              assertThat(refusal.isIndeterminate()).isTrue();
            });
  }

  private static Mono<Long> atFirst(Mono<Long> first, long later) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    return Mono.defer(() -> isFirst.getAndSet(false) ? first : Mono.just(later));
  }

  @Test
  final void aTimeoutAndARetryRepeatNoCommandOfAStream() {
    startCluster();
    Flux<Long> deposits = Flux.just(1L, 10L).concatWith(atFirst(Mono.never(), 100));

    assertRefused(proposeAll(deposits).timeout(TIMEOUT, machines.timers).retry(2));
    assertApplied(1L, 10L);
  }

  @Test
  final void aRetryOfAFailedStreamReportsThatFailureAsItsCause() {
    startCluster();

    assertRefused(proposeAll(Flux.just(1L, -5L)).retry(2))
        .hasCauseInstanceOf(CommandRejectedException.class);
    assertApplied(1L);
  }

  @Test
  final void aRetryDoesNotSkipWhatAHotProducerHasEmitted() {
    startMembers();
    Sinks.Many<Long> producer = Sinks.many().multicast().onBackpressureBuffer(8, false);
    Flux<Long> results = proposeAll(producer.asFlux());
    producer.tryEmitNext(1L).orThrow();
    assertFailsDespiteContinue(results.then());

    machines.await(found()).join();
    producer.tryEmitNext(10L).orThrow();
    producer.tryEmitComplete().orThrow();
    assertRefused(results);
    assertApplied();
  }

  @Test
  final void aSecondSubscriberOfAStreamFailsAndDoesNotHarmTheFirst() {
    startCluster();
    Flux<Long> results = proposeAll(Flux.just(1L, 10L).delaySubscription(TIMEOUT, machines.timers));
    CompletableFuture<List<Long>> first = results.collectList().toFuture();

    assertRefused(results);
    assertRefused(results);
    assertApplied(1L, 10L);
    assertThat(first).isCompletedWithValue(List.of(1L, 11L));
  }

  @Test
  final void onlyAnotherCallRepeatsAStream() {
    startCluster();

    assertRefused(proposeAll(Flux.just(1L, 10L)).repeat(1));
    assertThat(machines.await(Flux.defer(() -> proposeAll(Flux.just(100L))).repeat(1).last()))
        .isCompletedWithValue(211L);
    assertApplied(1L, 10L, 100L, 100L);
  }

  @Test
  final void aStreamThatHasTakenNoCommandCanBeRetried() {
    startCluster();
    Flux<Long> failing = proposeAll(atFirst(Mono.error(new IllegalStateException()), 1).flux());
    Flux<Long> late = proposeAll(atFirst(Mono.never(), 10).flux());

    assertThat(machines.await(failing.retry(1).last())).isCompletedWithValue(1L);
    assertThat(machines.await(late.timeout(TIMEOUT, machines.timers).retry(1).last()))
        .isCompletedWithValue(11L);
    assertApplied(1L, 10L);
  }
}
