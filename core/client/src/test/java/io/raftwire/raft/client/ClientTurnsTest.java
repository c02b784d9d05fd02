// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A client keeps neither its connector's thread nor its caller's for the application's code. */
@Timeout(60)
class ClientTurnsTest {

  private static final String WORKER = "raftwire-worker";
  private static final GroupResponse LOCATED =
      new GroupResponse(Status.OK, false, null, 1, 0, null);
  private static final List<Long> COMMANDS = LongStream.range(0, 10).boxed().toList();

  private final Set<String> threads = ConcurrentHashMap.newKeySet();

  // The outcome is final, so each further subscription gets it within subscribe.
  @ParameterizedTest
  @EnumSource(names = {"OK", "COMMAND_REJECTED"})
  void aSubscriberThatSpinsOnAnOutcomeLeavesTheConnectorsThread(Status status) {
    Sinks.One<GroupResponse> response = Sinks.one();
    Thread connector = Thread.currentThread();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(5);
    AtomicBoolean left = new AtomicBoolean();
    try (var client = builder(request -> response.asMono().flux()).build()) {
      CompletableFuture<Void> spinning =
          client
              .group(0)
              .propose(1L)
              .onErrorComplete()
              .doOnTerminate(() -> left.set(!Thread.currentThread().equals(connector)))
              .repeat(() -> !left.get() && System.nanoTime() - deadline < 0)
              .then()
              .toFuture();

      response.tryEmitValue(new GroupResponse(status, false, null, 2, 0, null));

      spinning.join();
      assertThat(left).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"producer", "subscriber"})
  void aSlowStreamContinuesOnAWorkerInOrder(String slow) {
    try (var client = builder(ClientTurnsTest::echo).build()) {
      Flux<Long> commands = Flux.fromIterable(COMMANDS);
      Flux<Long> results =
          slow.equals("producer")
              ? client.group(0).proposeAll(commands.map(this::compute))
              : client.group(0).proposeAll(commands).map(this::compute);

      assertThat(results.collectList().block()).isEqualTo(COMMANDS);
      assertThat(threads).contains(WORKER);
    }
  }

  @Test
  void aSlowProducerLeavesTheSubscribingThreadBeforeAnyResult() {
    try (var client = builder(request -> Flux.never()).build()) {
      CompletableFuture<Void> produced = new CompletableFuture<>();
      Flux<Long> commands =
          Flux.fromIterable(COMMANDS)
              .map(this::compute)
              .doOnComplete(() -> produced.complete(null));

      client.group(0).proposeAll(commands).onErrorComplete().subscribe();

      produced.join();
      assertThat(threads).contains(WORKER);
    }
  }

  @Test
  void aSimulatedClientUsesNoWorker() {
    try (var client =
        builder(ClientTurnsTest::echo)
            .environment(VirtualTimeScheduler.create(), new Random(1))
            .build()) {
      Flux<Long> commands = Flux.fromIterable(COMMANDS).map(this::compute);

      assertThat(client.group(0).proposeAll(commands).map(this::compute).collectList().toFuture())
          .isCompletedWithValue(COMMANDS);
      assertThat(threads).containsExactly(Thread.currentThread().getName());
    }
  }

  // The caller of close may hold a lock that the application's callback needs.
  @ParameterizedTest
  @ValueSource(strings = {"propose", "read", "watch", "results", "producer"})
  void closeCallsTheApplicationOnAWorker(String callback) {
    CompletableFuture<String> thread = new CompletableFuture<>();
    Runnable note = () -> thread.complete(Thread.currentThread().getName());
    try (var client =
        builder(
                request ->
                    request.kind() == Kind.WATCH
                        ? echo(request).concatWith(Mono.never())
                        : Flux.never())
            .build()) {
      RaftGroup<Long, Long, Long, Long> group = client.group(0);
      CompletableFuture<Void> started = new CompletableFuture<>();
      Flux<Long> commands =
          Flux.just(1L).concatWith(Flux.<Long>never().doOnRequest(any -> started.complete(null)));
      Flux<Long> pending =
          switch (callback) {
            case "propose" -> group.propose(1L).doOnTerminate(note).flux();
            case "read" -> group.read(1L).doOnTerminate(note).flux();
            case "watch" -> group.watch(1L).doOnTerminate(note);
            case "results" -> group.proposeAll(commands).doOnTerminate(note);
            default -> group.proposeAll(commands.doOnCancel(note));
          };
      pending.onErrorComplete().subscribe(value -> started.complete(null));
      if (!callback.equals("propose") && !callback.equals("read")) {
        started.join();
      }
    }

    assertThat(thread.join()).isEqualTo(WORKER);
  }

  /** Returns a builder whose connector responds to pings and lookups within subscribe. */
  private static RaftClient.Builder<Long, Long, Long, Long> builder(
      Function<GroupRequest, Flux<GroupResponse>> service) {
    return RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
        .urls("http://a:1")
        .requestTimeout(Duration.ofHours(1))
        .connector(
            (url, request) ->
                switch (request.kind()) {
                  case PING, LOCATE, CLOSE -> Flux.just(LOCATED);
                  default -> service.apply(request);
                });
  }

  private static Flux<GroupResponse> echo(GroupRequest request) {
    return Flux.just(GroupResponse.ok(((GroupRequest.Encoded) request).body()));
  }

  /** Takes longer than a turn. */
  private long compute(long value) {
    threads.add(Thread.currentThread().getName());
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(3);
    while (System.nanoTime() - end < 0) {
      // BlockHound would take onSpinWait for a blocking call.
    }
    return value;
  }
}
