// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.simulation.contract.Machines.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What {@code propose} means at every level: one call is one command, and a failure is an error
 * signal, whatever operators follow. {@code -Dpropose.seeds=1000} runs more random callers.
 */
abstract class ProposeContract {

  static final MemberId FIRST = MemberId.of(1);

  // Long enough to elect a leader, and for each member to catch up.
  private static final Duration SETTLING = Duration.ofSeconds(5);

  Machines machines = new Machines(1);

  /** Starts a member that applies its commands to the machine's account. */
  abstract Mono<Void> start(Machine machine);

  abstract Mono<Void> found();

  abstract boolean leads(MemberId member);

  /** Calls {@code propose} once. */
  abstract Mono<Long> propose(MemberId via, long amount);

  @AfterEach
  final void killMembers() {
    machines.close();
  }

  final void startMembers() {
    machines.all.forEach(machine -> machines.await(start(machine)).join());
    machines.pass(Duration.ofSeconds(1));
  }

  final void startCluster() {
    startMembers();
    machines.await(found()).join();
    machines.pass(SETTLING);
  }

  final void assertApplied(Long... amounts) {
    machines.pass(SETTLING);
    machines.all.forEach(machine -> assertThat(machine.account().amounts).containsExactly(amounts));
  }

  /** Asserts that a request fails, although an {@code onErrorContinue} follows it. */
  final void assertFailsDespiteContinue(Mono<?> request) {
    List<Throwable> skipped = new ArrayList<>();
    assertThat(machines.await(request.onErrorContinue((error, value) -> skipped.add(error))))
        .isCompletedExceptionally();
    assertThat(skipped).isEmpty();
  }

  private Machine leader() {
    return machines.all.stream()
        .filter(machine -> leads(machine.id()))
        .findFirst()
        .orElseGet(() -> machines.loop.pick(machines.all));
  }

  @Test
  final void aTimeoutAndARetryApplyTheCommandOnce() {
    startCluster();
    machines.applyTime = Duration.ofMillis(1_500);
    // The simulator delays a thread after a slow task, and not that task's result.
    Mono<Long> earlier = propose(FIRST, 0).then(Mono.empty());
    Mono<Long> five = propose(FIRST, 5).timeout(Duration.ofMillis(500), machines.timers).retry(9);

    assertThat(machines.await(earlier.switchIfEmpty(five))).isCompletedWithValue(5L);
    assertApplied(0L, 5L);
  }

  @Test
  final void allSubscribersOfACallGetItsResultAndAnotherCallRepeatsTheCommand() {
    startCluster();
    Mono<Long> five = propose(FIRST, 5);

    assertThat(machines.await(Flux.merge(five, five).repeat(1).collectList()))
        .isCompletedWithValue(List.of(5L, 5L, 5L, 5L));
    assertThat(machines.await(Mono.defer(() -> propose(FIRST, 1)).repeat(1).last()))
        .isCompletedWithValue(7L);
    assertApplied(5L, 1L, 1L);
  }

  @Test
  final void aCancellationDoesNotHarmAnotherSubscriber() {
    startCluster();
    Mono<Long> five = propose(FIRST, 5);
    Disposable first = five.subscribe();
    CompletableFuture<Long> second = five.toFuture();
    first.dispose();

    assertApplied(5L);
    assertThat(second).isCompletedWithValue(5L);
  }

  @Test
  final void aResultThatArrivesWithoutASubscriberIsKept() {
    startCluster();
    Mono<Long> five = propose(FIRST, 5);
    machines.applyTime = Duration.ofMillis(500);
    propose(FIRST, 0).subscribe();
    machines.pass(Duration.ofMillis(100));
    assertThat(machines.await(five.take(Duration.ofMillis(100), machines.timers)))
        .isCompletedWithValue(null);
    assertApplied(0L, 5L);

    assertThat(machines.await(five)).isCompletedWithValue(5L);
    assertApplied(0L, 5L);
  }

  @Test
  final void aSubscriptionAfterAnIndeterminateFailureGetsTheResult() {
    startCluster();
    Machine leader = leader();
    machines.await(propose(leader.id(), 0)).join();
    Mono<Long> five = propose(leader.id(), 5);
    machines.all.forEach(machine -> machines.isolate(machine, true));
    assertThat(machines.await(five.then(Mono.<Throwable>empty()).onErrorResume(Mono::just)).join())
        .matches(failure -> !Call.isDefinite(failure), "is indeterminate");

    machines.all.forEach(machine -> machines.isolate(machine, false));
    machines.pass(SETTLING);
    assertThat(machines.await(five)).isCompletedWithValue(5L);
    assertApplied(0L, 5L);
  }

  @Test
  final void aRejectedDebitIsNotFollowedByTheCredit() {
    startCluster();

    assertFailsDespiteContinue(propose(FIRST, -100).then(propose(FIRST, 100)));
    assertApplied();
  }

  @Test
  final void withoutAClusterNothingSucceedsAndALaterSubscriptionTriesAgain() {
    startMembers();
    Mono<Long> five = propose(FIRST, 5);
    assertFailsDespiteContinue(five);

    machines.await(found()).join();
    assertApplied();
    assertThat(machines.await(five)).isCompletedWithValue(5L);
    assertApplied(5L);
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Integer.getInteger("propose.seeds", 3));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  final void randomOperatorsNeitherRepeatACommandNorHideAFailure(long seed) {
    machines = new Machines(seed);
    startCluster();
    List<Call> calls = new ArrayList<>();
    List<Mono<?>> actors = new ArrayList<>(List.of(randomFault().repeat(2).then()));
    for (long number = 1; number <= 16; number++) {
      long amount = machines.loop.chance(0.2) ? -number : number;
      MemberId via = machines.loop.pick(machines.all).id();
      Call call = new Call(machines, amount, propose(via, amount));
      calls.add(call);
      for (int left = 1 + machines.loop.random.nextInt(3); left > 0; left--) {
        actors.add(call.randomSubscriber());
      }
    }
    machines.await(Mono.when(actors)).join();
    assertTrueOfEachMember(calls);

    // In a healthy cluster, each call finds its outcome.
    for (Call call : calls) {
      assertThat(machines.await(call.proposal.retry(2)).isCompletedExceptionally())
          .as("whether %d fails", call.amount)
          .isEqualTo(call.amount < 0);
    }
    assertTrueOfEachMember(calls);
  }

  /** Makes the commands slow and isolates the leader, for a random time. */
  private Mono<?> randomFault() {
    return Mono.using(
        () -> {
          machines.applyTime = Duration.ofMillis(machines.loop.skewed(1_000));
          Machine victim = machines.loop.chance(0.7) ? leader() : machines.loop.pick(machines.all);
          machines.isolate(victim, machines.loop.chance(0.8));
          return victim;
        },
        victim -> Mono.delay(Duration.ofMillis(machines.loop.between(1, 6_000)), machines.timers),
        victim -> {
          machines.applyTime = Duration.ZERO;
          machines.isolate(victim, false);
        });
  }

  private void assertTrueOfEachMember(List<Call> calls) {
    machines.pass(SETTLING.multipliedBy(2));
    for (Machine machine : machines.all) {
      calls.forEach(call -> call.assertTrueOf(machine.account()));
    }
  }
}
