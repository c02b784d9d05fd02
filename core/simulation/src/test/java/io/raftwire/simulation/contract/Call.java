// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.driver.CommandFailedException;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** One call of {@code propose}, its random subscribers, and what the call has signalled to them. */
final class Call {

  final long amount;
  final Mono<Long> proposal;

  private final Machines machines;
  private final List<Optional<Long>> results = new ArrayList<>();
  private final AtomicInteger subscriptions = new AtomicInteger();
  private final AtomicInteger definiteFailures = new AtomicInteger();

  Call(Machines machines, long amount, Mono<Long> proposal) {
    this.machines = machines;
    this.amount = amount;
    this.proposal =
        proposal
            .doOnSubscribe(subscription -> subscriptions.incrementAndGet())
            .doOnSuccess(result -> results.add(Optional.ofNullable(result)))
            .doOnError(Call::isDefinite, failure -> definiteFailures.incrementAndGet());
  }

  static boolean isDefinite(Throwable failure) {
    return (failure instanceof RequestException request && !request.isIndeterminate())
        || (failure instanceof CommandFailedException command && !command.isIndeterminate());
  }

  /** Subscribes at a random time through random operators, and completes when those terminate. */
  Mono<Void> randomSubscriber() {
    Flux<Long> chain = proposal.flux();
    for (int left = machines.loop.random.nextInt(5); left > 0; left--) {
      chain = withRandomOperator(chain);
    }
    return Mono.delay(upTo(8_000), machines.timers).thenMany(chain).onErrorComplete().then();
  }

  private Flux<Long> withRandomOperator(Flux<Long> source) {
    SimulationLoop loop = machines.loop;
    Scheduler timers = machines.timers;
    int times = 1 + loop.random.nextInt(3);
    Duration time = upTo(2_000);
    return switch (loop.random.nextInt(12)) {
      case 0 -> source.timeout(time, timers);
      case 1 -> source.timeout(time, timers).retry(times);
      case 2 -> source.retry(times);
      case 3 -> source.retryWhen(Retry.fixedDelay(times, time).scheduler(timers));
      case 4 -> source.repeat(times);
      case 5 -> source.take(time, timers);
      case 6 -> source.onErrorContinue((error, value) -> {});
      case 7 -> Flux.range(0, times).flatMap(each -> source);
      case 8 -> Flux.firstWithSignal(source, source.delaySubscription(time, timers));
      case 9 -> source.onErrorResume(error -> source);
      case 10 -> source.concatWith(Mono.error(new IllegalStateException("a later step")));
      default -> source.publishOn(timers).take(1);
    };
  }

  private Duration upTo(long millis) {
    return Duration.ofNanos(1 + machines.loop.skewed(Duration.ofMillis(millis).toNanos()));
  }

  /** Asserts that the signals so far are true of a member that has applied the whole log. */
  void assertTrueOf(Account account) {
    int applied = Collections.frequency(account.amounts, amount);
    boolean mayBeApplied = amount > 0 && definiteFailures.get() < subscriptions.get();
    assertThat(applied)
        .as("how often %d is applied", amount)
        .isGreaterThanOrEqualTo(results.isEmpty() ? 0 : 1)
        .isLessThanOrEqualTo(mayBeApplied ? 1 : 0);
    long balance = account.balanceAfter(account.amounts.indexOf(amount) + 1);
    assertThat(results)
        .as("the results of %d", amount)
        .allSatisfy(result -> assertThat(result).contains(balance));
  }
}
