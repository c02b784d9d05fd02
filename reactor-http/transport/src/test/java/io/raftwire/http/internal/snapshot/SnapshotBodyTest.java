// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.SnapshotStore;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Sample;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The body of a snapshot is the application's code: its threads, and its buffers after an abort.
 */
@Timeout(120)
class SnapshotBodyTest {

  private static final Duration WAIT = Duration.ofSeconds(30);
  // The transport cancels a body that emits nothing after a fifth of the link timeout.
  private static final Duration LONG_LINK_TIMEOUT = Duration.ofMinutes(5);
  private static final String WORKER = "raftwire-worker";
  private static final SnapshotStore DISCARDING =
      (snapshot, body) -> body.doOnNext(ByteBuf::release).count();

  private final Queue<ByteBuf> allocated = new ConcurrentLinkedQueue<>();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBodyIsSubscribedAndRequestedOnWorkers(boolean limited) {
    Set<String> threads = ConcurrentHashMap.newKeySet();
    Flux<ByteBuf> body =
        buffers(1000, 100)
            .doOnSubscribe(any -> threads.add(Thread.currentThread().getName()))
            .doOnRequest(any -> threads.add(Thread.currentThread().getName()));
    try (Member sender =
            Member.start(1, config -> limited ? config.snapshotBytesPerSecond(1L << 30) : config);
        Member receiver = Member.start(2, config -> config.snapshotStore(DISCARDING))) {
      sender.addPeers(receiver);

      send(sender, body).block(WAIT);

      assertThat(threads).containsExactly(WORKER);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancel", "removePeer", "stop"})
  void aSilentBodyIsCancelledOnAWorker(String how) throws Exception {
    CountDownLatch requested = new CountDownLatch(1);
    CompletableFuture<String> cancelledOn = new CompletableFuture<>();
    Flux<ByteBuf> body =
        Flux.<ByteBuf>never()
            .doOnRequest(any -> requested.countDown())
            .doOnCancel(() -> cancelledOn.complete(Thread.currentThread().getName()));
    try (Member sender = Member.start(1);
        Member receiver = Member.start(2, config -> config.snapshotStore(DISCARDING))) {
      sender.addPeers(receiver);
      Disposable transfer = send(sender, body).onErrorComplete().subscribe();
      requested.await();

      abort(how, transfer, sender, receiver);

      assertThat(cancelledOn.get()).isEqualTo(WORKER);
    }
  }

  // If publishOn is cancelled while its task waits for a thread, it never discards its queue.
  @ParameterizedTest
  @ValueSource(strings = {"cancel", "removePeer", "stop"})
  void anAbortReleasesWhatPublishOnHasQueuedWhileItsSchedulerIsBusy(String how) throws Exception {
    CompletableFuture<Void> otherWork = new CompletableFuture<>();
    Scheduler scheduler = Schedulers.newBoundedElastic(1, 1000, "body", 60, true);
    scheduler.schedule(otherWork::join);
    Flux<ByteBuf> body = buffers(1000, 100).publishOn(scheduler, 32);
    Semaphore saves = new Semaphore(0);
    SnapshotStore store =
        (snapshot, bytes) ->
            DISCARDING
                .save(snapshot, bytes)
                .doOnSubscribe(any -> saves.release())
                .doFinally(any -> saves.release());
    try (Member sender = Member.start(1, config -> config.linkTimeout(LONG_LINK_TIMEOUT));
        Member receiver = Member.start(2, config -> config.snapshotStore(store))) {
      sender.addPeers(receiver);
      Disposable transfer = send(sender, body).onErrorComplete().subscribe();
      await().atMost(WAIT).until(() -> allocated.size() == 32);
      saves.acquire();

      abort(how, transfer, sender, receiver);
      saves.acquire();
      otherWork.complete(null);

      awaitReleasedOnce();
    } finally {
      scheduler.dispose();
    }
  }

  @Test
  void aBufferThatIsGeneratedDuringAnAbortIsReleasedOnce() throws Exception {
    CompletableFuture<Disposable> transfer = new CompletableFuture<>();
    CountDownLatch cancelled = new CountDownLatch(1);
    Flux<ByteBuf> body =
        buffers(1000, 100)
            .doOnNext(
                any -> {
                  if (allocated.size() == 3) {
                    transfer.join().dispose();
                  }
                })
            .doOnCancel(cancelled::countDown);
    try (Member sender = Member.start(1);
        Member receiver = Member.start(2, config -> config.snapshotStore(DISCARDING))) {
      sender.addPeers(receiver);

      transfer.complete(send(sender, body).subscribe());
      cancelled.await();
    }
    awaitReleasedOnce();
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({
    "publishOn, 32, 1000, plain",
    "publishOn, 256, 1000, plain",
    "publishOn, 32, 100000, compressed",
    "publishOn, 32, 1000, limited",
    "subscribeOn, 0, 1000, plain",
    "create, 0, 1000, plain",
    "synchronous, 0, 100000, plain"
  })
  void timeoutsReleaseEachBufferOnce(String kind, int prefetch, int bytes, String link) {
    Scheduler scheduler = Schedulers.newSingle("body");
    Flux<ByteBuf> source = buffers(Integer.MAX_VALUE, bytes);
    Flux<ByteBuf> body =
        switch (kind) {
          case "publishOn" -> source.publishOn(scheduler, prefetch);
          case "subscribeOn" -> source.subscribeOn(scheduler);
          case "create" ->
              Flux.create(sink -> buffers(300, bytes).subscribe(sink::next, sink::error));
          default -> source;
        };
    try (Member sender =
            Member.start(
                1,
                config -> {
                  config.linkTimeout(LONG_LINK_TIMEOUT).compression(link.equals("compressed"));
                  return link.equals("limited") ? config.snapshotBytesPerSecond(1 << 20) : config;
                });
        Member receiver = Member.start(2, config -> config.snapshotStore(DISCARDING))) {
      sender.addPeers(receiver);
      receiver.addPeers(sender);

      for (int i = 0; i < 100; i++) {
        send(sender, body).timeout(Duration.ofMillis(1 + i % 10)).onErrorComplete().block(WAIT);
      }

      awaitReleasedOnce();
    } finally {
      scheduler.dispose();
    }
  }

  private static Mono<Void> send(Member sender, Flux<ByteBuf> body) {
    return sender.transport().sendSnapshot(Sample.snapshot(1, 2, 7), body);
  }

  private static void abort(String how, Disposable transfer, Member sender, Member receiver) {
    switch (how) {
      case "cancel" -> transfer.dispose();
      case "removePeer" -> sender.transport().removePeer(receiver.id());
      default -> sender.transport().stop().block(WAIT);
    }
  }

  // The test keeps a reference to each buffer, because Reactor Netty ignores a second release.
  private Flux<ByteBuf> buffers(int count, int bytes) {
    byte[] content = new byte[bytes];
    return Flux.range(0, count)
        .hide()
        .map(any -> Unpooled.wrappedBuffer(content).retain())
        .doOnNext(allocated::add);
  }

  private void awaitReleasedOnce() {
    await().atMost(WAIT).untilAsserted(() -> assertThat(withReferences(2)).as("leaked").isZero());
    assertThat(withReferences(0)).as("released twice").isZero();
  }

  private long withReferences(int count) {
    return allocated.stream().filter(buffer -> buffer.refCnt() == count).count();
  }
}
