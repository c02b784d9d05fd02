// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.StringValue;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Routes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;

@Timeout(60)
class InProcessServerTest {

  private static final StringValue HELLO = StringValue.of("hello");

  private final InProcessServer server = new InProcessServer(Schedulers.immediate());
  private final List<StringValue> received = new ArrayList<>();

  private void start(Method.Handler<StringValue, StringValue> handler) {
    server.start(new Routes(100, List.of(Method.streaming("Test/Call", HELLO, handler)), Map.of()));
  }

  private void startEcho() {
    start((call, requests) -> requests.doOnNext(received::add));
  }

  private Flux<StringValue> call(Flux<StringValue> requests) {
    return server.channel().call("Test/Call", HELLO, requests);
  }

  @Test
  void servesOnlyBetweenStartAndClose() {
    Flux<StringValue> call = call(Flux.just(HELLO));
    StepVerifier.create(call).verifyErrorMessage("14 the member has not been started");
    startEcho();
    StepVerifier.create(call).expectNext(HELLO).verifyComplete();
    server.close();
    StepVerifier.create(call).verifyErrorMessage("14 etcdserver: server stopped");
    assertThat(received).hasSize(1);
  }

  @Test
  void unknownMethodsAndLargeRequestsAreRefused() {
    startEcho();
    StepVerifier.create(server.channel().call("Test/Other", HELLO, Flux.just(HELLO)))
        .verifyErrorMessage("12 unknown method /Test/Other");
    StepVerifier.create(call(Flux.just(StringValue.of("x".repeat(99)))))
        .verifyErrorMessage("8 grpc: received message larger than max (101 vs. 100)");
  }

  @Test
  void aCallerGetsItsOwnErrorBack() {
    startEcho();
    StepVerifier.create(call(Flux.error(new ArithmeticException())))
        .verifyError(ArithmeticException.class);
  }

  @Test
  void aSlowCallerAppliesBackpressure() {
    startEcho();
    StepVerifier.create(call(Flux.just(HELLO).repeat(1000)), 1)
        .expectNext(HELLO)
        .thenCancel()
        .verify();
    assertThat(received).hasSizeLessThan(5);
  }

  @Test
  void aPauseDelaysRequests() {
    startEcho();
    server.pause();
    CompletableFuture<StringValue> response = call(Flux.just(HELLO)).single().toFuture();
    assertThat(received).isEmpty();
    server.resume();
    assertThat(response).isCompletedWithValue(HELLO);
  }

  @Test
  void aPauseDelaysErrors() {
    TestPublisher<StringValue> responses = TestPublisher.create();
    start((call, requests) -> responses.flux());
    CompletableFuture<StringValue> response = call(Flux.just(HELLO)).single().toFuture();
    server.pause();
    responses.error(new ArithmeticException());
    assertThat(response).isNotDone();
    server.resume();
    assertThat(response).isCompletedExceptionally();
  }

  @Test
  void aDeadlineExpiresWhilePaused() {
    startEcho();
    server.pause();
    StepVerifier.create(
            server.channel().with("grpc-timeout", "1m").call("Test/Call", HELLO, Flux.just(HELLO)))
        .verifyErrorMessage("4 etcdserver: context deadline exceeded");
  }

  @Test
  void drainingWaitsForAUnaryCallAndRejectsNewOnes() throws Exception {
    TestPublisher<StringValue> result = TestPublisher.create();
    server.start(
        new Routes(
            100,
            List.of(Method.unary("Test/Call", HELLO, (call, one) -> result.mono())),
            Map.of()));
    CompletableFuture<StringValue> response = call(Flux.just(HELLO)).single().toFuture();
    CompletableFuture<Void> drained = server.drain(Duration.ofHours(1)).toFuture();
    StepVerifier.create(call(Flux.just(HELLO))).verifyErrorMessage("14 etcdserver: server stopped");
    assertThat(drained).isNotDone();
    result.emit(HELLO);
    drained.get();
    assertThat(response).isCompletedWithValue(HELLO);
  }

  @Test
  void closingCancelsTheHandler() {
    TestPublisher<StringValue> responses = TestPublisher.create();
    start((call, requests) -> responses.flux());
    StepVerifier.create(call(Flux.just(HELLO)))
        .then(server::pause)
        .then(server::close)
        .verifyError(RefusedException.class);
    responses.assertCancelled();
  }
}
