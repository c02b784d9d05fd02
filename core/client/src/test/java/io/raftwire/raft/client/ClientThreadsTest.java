// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** The threads on which a client signals its own failures. */
class ClientThreadsTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @ParameterizedTest
  @ValueSource(strings = {"propose", "read", "watch"})
  void aSubscriberThatBlocksAfterATimeoutDelaysNoOtherTimeout(String method) throws Exception {
    try (RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls("http://a:1")
            .connector((url, request) -> Flux.never())
            .requestTimeout(Duration.ofMillis(50))
            .build()) {
      RaftGroup<Long, Long, Long, Long> group = client.group(0);
      Publisher<Long> first =
          switch (method) {
            case "propose" -> group.propose(1L);
            case "read" -> group.read(1L);
            default -> group.watch(1L);
          };

      CompletableFuture<Void> second =
          Flux.from(first)
              .doOnError(timeout -> group.read(1L).onErrorComplete().block(PATIENCE))
              .then()
              .toFuture();

      assertThat(second.handle((none, error) -> error).get(1, TimeUnit.MINUTES))
          .isInstanceOf(RequestException.class);
    }
  }

  // Otherwise retry() would spin on an event loop, which then could not drain the queue.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusalIsNotSignalledOnTheSubscribingThread(boolean closed) {
    GroupResponse full = GroupResponse.failure(GroupResponse.Status.OVERLOADED, false, "full");
    RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls("http://a:1")
            .connector(
                (url, request) ->
                    Flux.just(
                        request.kind() == GroupRequest.Kind.PING ? GroupResponse.ok(null) : full))
            .build();
    try (client) {
      if (closed) {
        client.close();
      }
      RaftGroup<Long, Long, Long, Long> group = client.group(0);
      // A stream waits for an overloaded group.
      Publisher<Long> stream = closed ? group.proposeAll(Flux.just(1L)) : group.propose(1L);

      for (Publisher<Long> request :
          List.of(group.propose(1L), group.read(1L), group.watch(1L), stream)) {
        Flux<Thread> threads =
            Flux.from(request).materialize().map(signal -> Thread.currentThread());
        assertThat(threads.blockLast(PATIENCE)).isNotSameAs(Thread.currentThread());
      }
    }
  }
}
