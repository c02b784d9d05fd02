// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.group.GroupService;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.testkit.GroupRequests;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * A subscriber that computes or spins does not keep the client's event loop from other requests.
 */
@Timeout(120)
class SlowSubscriberTest {

  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final int BURST = 200;

  // The group 1 withholds its results until it has a burst of commands.
  private final CountDownLatch withheld = new CountDownLatch(BURST);
  private final Sinks.Empty<Void> released = Sinks.empty();
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean slow = new AtomicBoolean(true);
  private ClientPort.Listener port;
  private RaftClient<Long, Long, Long, Long> client;

  @BeforeEach
  void start() {
    GroupService service =
        request -> {
          Mono<GroupResponse> echo =
              Mono.just(
                  new GroupResponse(Status.OK, false, GroupRequests.body(request), 1, 0, null));
          if (request.group() != 1 || GroupRequests.body(request).isEmpty()) {
            return echo.flux();
          }
          withheld.countDown();
          return released.asMono().then(echo).flux();
        };
    ClientPort.Context context =
        new ClientPort.Context(
            MemberId.of(1),
            (principal, authorizer) -> service,
            TransportRecorder.noop(),
            ClientRecorder.NONE,
            1024);
    port = RaftHttpClientPort.builder("http://127.0.0.1:0").build().bind(context).block(WAIT);
    client =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls(port.url().toString())
            .connector(RaftHttpConnector.create())
            .requestTimeout(Duration.ofMinutes(5))
            .build();
  }

  @AfterEach
  void stop() {
    slow.set(false);
    client.closeGracefully().block(WAIT);
    port.close().block(WAIT);
  }

  @Test
  @Tag("long")
  void aBurstOfSlowSubscribersContinuesOnFewWorkersBesideOtherRequests() throws Exception {
    CountDownLatch signalled = new CountDownLatch(BURST);
    CompletableFuture<Void> onWorker = new CompletableFuture<>();
    for (long command = 0; command < BURST; command++) {
      client
          .group(1)
          .propose(command)
          .subscribe(
              result -> {
                // The first subscriber on a worker computes until the other requests have
                // completed.
                boolean worker = Thread.currentThread().getName().equals("raftwire-worker");
                compute(worker && onWorker.complete(null) ? Long.MAX_VALUE : 3);
                signalled.countDown();
              });
    }
    withheld.await();
    released.tryEmitEmpty();
    assertThat(onWorker).succeedsWithin(WAIT);
    // The responses that the event loop reads in one turn share a worker. It may write many
    // requests within that turn, but a single one only afterwards.
    assertThat(client.group(0).read(7L).block(WAIT)).isEqualTo(7);

    // A result that waits for its subscriber must not keep its place in the session's window.
    Flux<Long> others = Flux.range(0, Session.WINDOW).flatMap(any -> client.group(1).propose(7L));
    assertThat(others.count().block()).isEqualTo(Session.WINDOW);

    slow.set(false);
    signalled.await();
    assertThat(threads).hasSizeLessThan(BURST / 2);
  }

  @Test
  @Tag("long")
  void aCloseCompletesWhileASubscriberBlocksTheEventLoop() {
    RaftClient<Long, Long, Long, Long> closing =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls(port.url().toString())
            .connector(RaftHttpConnector.create())
            .build();
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    closing
        .group(1)
        .read(1L)
        .subscribe(
            result -> {
              blocked.complete(null);
              compute(Long.MAX_VALUE);
            });
    released.tryEmitEmpty();
    assertThat(blocked).succeedsWithin(WAIT);

    assertThat(closing.closeGracefully().toFuture()).succeedsWithin(WAIT);
  }

  @Test
  void aRequestCompletesWhileASubscriberRepeatsAnOutcome() throws InterruptedException {
    CountDownLatch repeated = new CountDownLatch(2);
    client.group(1).propose(1L).repeat(slow::get).subscribe(result -> repeated.countDown());
    released.tryEmitEmpty();
    repeated.await();

    assertThat(client.group(0).read(7L).block(WAIT)).isEqualTo(7);
  }

  @Test
  void aStreamKeepsItsOrderWhileItMovesBetweenThreads() {
    List<Long> commands = LongStream.range(0, 1000).boxed().toList();
    Flux<Long> producer =
        Flux.fromIterable(commands).doOnNext(command -> compute(command % 70 == 0 ? 3 : 0));

    Flux<Long> results =
        client.group(0).proposeAll(producer).doOnNext(result -> compute(result % 30 == 0 ? 3 : 0));

    assertThat(results.collectList().block(WAIT)).isEqualTo(commands);
  }

  private void compute(long millis) {
    threads.add(Thread.currentThread());
    long start = System.nanoTime();
    while (slow.get() && System.nanoTime() - start < TimeUnit.MILLISECONDS.toNanos(millis)) {
      // BlockHound would take onSpinWait for a blocking call.
    }
  }
}
