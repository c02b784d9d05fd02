// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrl;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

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

  @Test
  void aSubscriberOfTheCloseThatBlocksDelaysNoOtherOne() {
    RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls("http://a:1")
            .connector(
                new GroupConnector() {
                  @Override
                  public Flux<GroupResponse> exchange(PeerUrl url, GroupRequest request) {
                    return Flux.never();
                  }

                  @Override
                  public Mono<Void> close() {
                    // Like an event loop, another thread than the client's timer completes it.
                    return Mono.delay(Duration.ofMillis(100)).then();
                  }
                })
            .build();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    try {
      client.closeGracefully().subscribe(null, null, gate::join);

      assertThat(client.closeGracefully().toFuture()).succeedsWithin(PATIENCE);
    } finally {
      gate.complete(null);
    }
  }

  // The producer, the connector and the subscriber have a thread each.
  @Test
  @Tag("long")
  void aStreamHasEachResultOnceWhileOtherThreadsRequestMore() {
    Scheduler threads = Schedulers.newParallel("stream", 4);
    GroupResponse located = new GroupResponse(GroupResponse.Status.OK, false, null, 1, 0, null);
    List<Long> commands = LongStream.range(0, 2000).boxed().toList();
    try (RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls("http://a:1")
            .connector(
                (url, request) ->
                    request instanceof GroupRequest.Command command
                        ? Flux.just(GroupResponse.ok(command.body())).subscribeOn(threads)
                        : Flux.just(located))
            .requestTimeout(PATIENCE)
            .build()) {
      for (int stream = 0; stream < Integer.getInteger("streams", 50); stream++) {
        Flux<Long> results =
            client.group(0).proposeAll(Flux.fromIterable(commands).subscribeOn(threads));

        assertThat(results.publishOn(threads, 2).collectList().block(PATIENCE)).isEqualTo(commands);
      }
    } finally {
      threads.dispose();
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

  @Test
  void aRetryOfAUsedStreamDoesNotKeepTheSubscribingThread() {
    try (RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls("http://a:1")
            .connector((url, request) -> Flux.never())
            .build()) {
      Flux<Long> stream = client.group(0).proposeAll(Flux.just(1L));
      stream.onErrorComplete().subscribe();

      Flux<Thread> threads = stream.materialize().map(signal -> Thread.currentThread());
      assertThat(threads.blockLast(PATIENCE)).isNotSameAs(Thread.currentThread());
    }
  }

  // All clients share the timer's thread, so it would limit their throughput.
  @ParameterizedTest
  @CsvSource({"OK, 0", "COMMAND_REJECTED, 0", "OVERLOADED, 1", "FORBIDDEN, 1"})
  void onlyARefusalPassesThroughTheTimer(GroupResponse.Status status, long tasks) {
    VirtualTimeScheduler timer = VirtualTimeScheduler.create();
    GroupResponse response = new GroupResponse(status, false, null, 0, 0, null);
    try (RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls("http://a:1")
            .environment(timer, new Random(1))
            .connector(
                (url, request) ->
                    Flux.just(
                        request.kind() == GroupRequest.Kind.PING
                            ? GroupResponse.ok(null)
                            : response))
            .build()) {
      long before = timer.getScheduledTaskCount();

      assertThat(client.group(0).read(1L).toFuture()).isDone();
      assertThat(timer.getScheduledTaskCount() - before).isEqualTo(tasks);
    }
  }
}
