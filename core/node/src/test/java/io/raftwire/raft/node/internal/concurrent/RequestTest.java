// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

class RequestTest {

  private static final int BYTES = 500;

  private final MemoryBudget.Share budget = new MemoryBudget(1000, 1000, () -> 1).share();
  private final Queue<Runnable> results = new ArrayDeque<>();
  private final List<Object> signals = new ArrayList<>();
  private final RuntimeException error = new IllegalStateException();
  private final Request.Receiver<String> receiver =
      (result, failure) -> signals.add(failure == null ? result : failure);

  @Test
  void theFirstOutcomeIsSignalledOnTheResultsThreadAndHoldsItsMemoryUntilThen() {
    Request<String> request = admit(receiver);
    assertThat(request.isDone()).isFalse();

    request.complete("first");
    request.fail(error);
    request.abandon();
    assertThat(request.isDone()).isTrue();
    assertThat(signals).isEmpty();
    assertThat(budget.held()).isEqualTo(BYTES);

    results.forEach(Runnable::run);
    assertThat(signals).containsExactly("first");
    assertThat(budget.held()).isZero();
  }

  @Test
  void anAbandonedRequestReturnsItsMemoryOnceAndNeitherRunsItsQueryNorSignals() {
    Request<String> request = admit(receiver).withQuery(() -> String.valueOf(signals.add("ran")));

    request.abandon();
    request.abandon();
    request.runQuery();

    assertThat(budget.held()).isZero();
    assertThat(results).isEmpty();
    assertThat(signals).isEmpty();
  }

  @Test
  void aDirectSinkGetsAResultAtOnceButAFailureOnTheResultsThread() {
    Mono<String> direct =
        Mono.create(
            sink ->
                admit(new Request.SinkReceiver<>(sink, true))
                    .withQuery(() -> signals.isEmpty() ? "result" : throwError())
                    .runQuery());

    direct.subscribe(signals::add, signals::add);
    direct.subscribe(signals::add, signals::add);
    assertThat(signals).containsExactly("result");

    results.forEach(Runnable::run);
    assertThat(signals).containsExactly("result", error);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailureSaysWhetherTheRequestMayTakeEffect(boolean indeterminate) {
    Request<String> request = admit(receiver);
    if (indeterminate) {
      request.markIndeterminate();
    }

    request.fail(Reason.TIMEOUT, "late", null);
    results.forEach(Runnable::run);

    assertThat(request.isIndeterminate()).isEqualTo(indeterminate);
    assertThat(signals)
        .singleElement()
        .isInstanceOfSatisfying(
            RequestException.class, e -> assertThat(e.isIndeterminate()).isEqualTo(indeterminate));
  }

  private Request<String> admit(Request.Receiver<String> to) {
    budget.add(BYTES);
    return new Request<>(to, results::add, budget, BYTES);
  }

  private String throwError() {
    throw error;
  }
}
