// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class SharedOutcomeTest {

  private final SharedOutcome<String> outcome = new SharedOutcome<>();

  @Test
  void signalsThoseThatHaveNotCancelledInTheirOrderAndThenLaterOnes() {
    List<String> received = new ArrayList<>();
    List<Disposable> subscribers =
        IntStream.range(0, 4)
            .mapToObj(i -> outcome.mono().subscribe(value -> received.add(value + i)))
            .toList();
    subscribers.get(1).dispose();

    outcome.close(Mono.just("a"));
    outcome.mono().subscribe(received::add);

    assertThat(received).containsExactly("a0", "a2", "a3", "a");
  }

  @Test
  void aValueWaitsForDemand() {
    StepVerifier.create(outcome.mono(), 0)
        .then(() -> outcome.close(Mono.just("a")))
        .thenRequest(1)
        .expectNext("a")
        .verifyComplete();
  }

  @Test
  void aCompletionNeedsNoDemand() {
    StepVerifier.create(outcome.mono(), 0)
        .then(() -> outcome.close(Mono.empty()))
        .expectComplete()
        .verify(Duration.ofSeconds(30));
  }

  @Test
  void anErrorReachesPresentAndLaterSubscribers() {
    StepVerifier.create(outcome.mono())
        .then(() -> outcome.close(Mono.error(new IllegalStateException("broken"))))
        .verifyErrorMessage("broken");
    StepVerifier.create(outcome.mono()).verifyErrorMessage("broken");
  }

  @Test
  void noSubscriberMissesAConcurrentClose() {
    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(() -> outcome.close(Mono.just("a")));
    List<CompletableFuture<String>> results =
        Stream.generate(() -> outcome.mono().toFuture()).limit(10_000).toList();
    closed.join();

    assertThat(results).allSatisfy(result -> assertThat(result).isCompletedWithValue("a"));
  }
}
