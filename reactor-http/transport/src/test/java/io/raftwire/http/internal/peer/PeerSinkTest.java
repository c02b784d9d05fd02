// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.RawHttp;
import io.raftwire.http.testkit.RawRequest;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.Sample;
import io.raftwire.internal.Turns;
import io.raftwire.internal.flow.PeerSink;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.publisher.PublisherProbe;

/** {@link Peer#send(org.reactivestreams.Publisher)} with synchronous publishers. */
@Timeout(60)
class PeerSinkTest {

  // Heartbeats supersede each other, so they never fill a lane, however slow its consumer is.
  private static final Message HEARTBEAT = Sample.message(MessageType.MsgHeartbeat, 1, 2, 0);

  // Stands in for an infinite publisher, so that a failing test terminates.
  private static final int MANY = 5_000_000;

  private static final int LANE_BYTES = 1 << 20;

  private final RaftHttpTransport sender = start(1);
  private final RaftHttpTransport receiver = start(2);
  private final PeerSink<Message> sink =
      new PeerSink<>(MemberId.of(2), Turns.counted(Runnable::run), Message::getType);
  private final AtomicInteger produced = new AtomicInteger();
  private final Flux<Message> heartbeats =
      Flux.range(1, MANY).doOnNext(produced::set).map(n -> HEARTBEAT);

  @AfterEach
  void stop() {
    Mono.when(sender.stop(), receiver.stop()).block();
  }

  @Test
  void aFatalErrorOfAPublisherFailsItsSendAndNotTheThreadThatResumedIt() {
    AtomicReference<SendOutcome> outcome = new AtomicReference<>(SendOutcome.FULL);
    Flux<Message> failing =
        heartbeats.doOnNext(
            message -> {
              if (produced.get() == 100) {
                throw new NoClassDefFoundError("missing");
              }
            });
    CompletableFuture<Void> sent =
        sink.send(failing, message -> outcome.get(), message -> "lane").toFuture();
    outcome.set(SendOutcome.QUEUED);

    sink.signal();

    assertThatThrownBy(sent::join).hasCauseInstanceOf(NoClassDefFoundError.class);
    assertThat(produced).hasValue(100);
  }

  // An interval or a direct sink fails as soon as it lacks demand, however briefly.
  @Test
  void aPublisherThatEmitsByItselfNeverLacksDemandWhileTheLaneHasCapacity() {
    PeerSink<Message> timed = new PeerSink<>(MemberId.of(2), Turns.TIMED, Message::getType);
    Sinks.Many<Message> hot = Sinks.many().multicast().directBestEffort();
    Thread emitting = Thread.currentThread();
    AtomicBoolean direct = new AtomicBoolean();
    Function<Message, SendOutcome> enqueue =
        message -> {
          direct.set(Thread.currentThread().equals(emitting));
          return SendOutcome.QUEUED;
        };
    timed.send(hot.asFlux(), enqueue, message -> "lane").subscribe();
    // On a busy machine, the subscription may have moved to a worker.
    while (!hot.tryEmitNext(HEARTBEAT).isSuccess() || !direct.get()) {
      Thread.onSpinWait();
    }

    for (long start = System.nanoTime(); System.nanoTime() - start < 50_000_000; ) {
      assertThat(hot.tryEmitNext(HEARTBEAT)).isEqualTo(Sinks.EmitResult.OK);
    }
  }

  // A lane signals inside of an offer if its subscriber takes the message at once.
  @Test
  void twoThreadsThatSignalDuringTheirOffersDoNotWaitForEachOther() throws Exception {
    AtomicBoolean open = new AtomicBoolean();
    Phaser bothOffer = new Phaser(2);
    Function<Message, SendOutcome> enqueue =
        message -> {
          if (!open.get()) {
            return SendOutcome.FULL;
          }
          bothOffer.arriveAndAwaitAdvance();
          sink.signal();
          return SendOutcome.QUEUED;
        };
    CompletableFuture<Void> sent =
        Flux.just("one lane", "another")
            .flatMap(lane -> sink.send(Mono.just(HEARTBEAT), enqueue, message -> lane))
            .then()
            .toFuture();
    open.set(true);

    for (int i = 0; i < 2; i++) {
      Thread thread = new Thread(sink::signal);
      thread.setDaemon(true);
      thread.start();
    }

    sent.get(30, TimeUnit.SECONDS);
  }

  @Test
  void aSignalDuringAnOfferThatFailsIsNotLost() {
    AtomicInteger offers = new AtomicInteger();
    Function<Message, SendOutcome> enqueue =
        message -> {
          if (offers.incrementAndGet() == 2) {
            sink.signal();
          }
          return offers.get() <= 2 ? SendOutcome.FULL : SendOutcome.QUEUED;
        };

    assertThat(sink.send(Mono.just(HEARTBEAT), enqueue, message -> "lane").toFuture())
        .isCompleted();
  }

  @Test
  void aPublisherThatNeverFillsTheLaneReleasesTheThreadThatResumedIt() {
    Peer peer = addPeer();
    Thread[] first = new Thread[1];
    Flux<Message> untilAnotherThread =
        heartbeats.takeWhile(
            message -> {
              // The first messages are prefetched by the subscribing thread.
              if (produced.get() == 100) {
                first[0] = Thread.currentThread();
              }
              return first[0] == null || first[0] == Thread.currentThread();
            });
    receiver.inbound().subscribe();
    Mono<Void> connect =
        Mono.fromRunnable(
            () -> receiver.addPeer(sender.id(), sender.advertisedUrls().orElseThrow()));
    Mono.when(peer.send(untilAnotherThread), connect).block();
    assertThat(produced).hasValueLessThan(MANY);
  }

  @Test
  void aMessageWithoutARecipientGoesToThePeer() {
    Peer peer = addPeer();
    receiver.addPeer(sender.id(), sender.advertisedUrls().orElseThrow());
    CompletableFuture<Message> received = receiver.inbound().next().toFuture();
    peer.send(Mono.just(HEARTBEAT.toBuilder().clearTo().clearFrom().build())).block();
    assertThat(received.join()).isEqualTo(HEARTBEAT);
  }

  @Test
  void aRemovedPeerFailsWithoutSubscribing() {
    Peer peer = addPeer();
    sender.removePeer(peer.id());
    PublisherProbe<Message> messages = PublisherProbe.empty();
    assertThatThrownBy(peer.send(messages.flux())::block).isInstanceOf(UnknownPeerException.class);
    messages.assertWasNotSubscribed();
  }

  @Test
  void aPublisherThatWaitsForThePipelineContinuesOnANewStream() throws Exception {
    RawServer.Script stream =
        (connection, head) -> connection.timeout(0).send(RawServer.accepted()).rest();
    RawServer.Script noResponse = (connection, head) -> connection.timeout(0).rest();
    try (RawServer server =
        new RawServer(head -> head.path().startsWith("/raft/stream/") ? stream : noResponse)) {
      MemberId id = MemberId.of(2);
      sender.addPeer(id, PeerUrls.of(server.url()));
      Await.until("active", () -> sender.peer(id).activeSince().isPresent());
      CompletableFuture<Void> sent =
          sender.peer(id).send(Flux.range(0, 200).map(n -> Sample.append(1, 2, n, 1))).toFuture();
      assertThat(sent).isNotDone();
      int port = sender.advertisedUrls().orElseThrow().urls().get(0).port();
      try (RawHttp http = RawHttp.connect(port)) {
        http.send(RawRequest.stream("message", id, sender.id()).toString()).head();
        assertThat(sent).succeedsWithin(Duration.ofSeconds(20));
      }
    }
  }

  @Test
  void smallMessagesDoNotStarveAPublisherOfLargeOnes() {
    MemberId id = MemberId.of(2);
    sender.addPeer(id, PeerUrls.of("http://127.0.0.1:1"));
    Peer peer = sender.peer(id);
    Message small = Sample.append(1, 2, 0, LANE_BYTES / 64);
    Message large = Sample.append(1, 2, 0, LANE_BYTES / 2);
    int port = sender.advertisedUrls().orElseThrow().urls().get(0).port();
    try (RawHttp http = RawHttp.connect(port, 4096)) {
      http.send(RawRequest.stream("message", id, sender.id()).toString()).head();
      Await.until("active", () -> peer.activeSince().isPresent());
      // Returns when the lane is full, because the stream is not read yet.
      peer.send(Flux.range(0, MANY).map(n -> small)).onErrorComplete().subscribe();
      CompletableFuture<Void> sent = peer.send(Flux.just(large, large, large)).toFuture();
      for (long read = 0; !sent.isDone() && read < 64L * LANE_BYTES; ) {
        read += Objects.requireNonNull(http.chunk()).length;
      }
      assertThat(sent).isCompleted();
    }
  }

  /** The peer stays inactive until the receiver adds the sender. */
  private Peer addPeer() {
    sender.addPeer(receiver.id(), receiver.advertisedUrls().orElseThrow());
    return sender.peer(receiver.id());
  }

  private static RaftHttpTransport start(int id) {
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(id), RaftwirePeer.CLUSTER)
                .listenUrls(PeerUrls.of("http://127.0.0.1:0"))
                .linkTimeout(Duration.ofDays(1))
                .laneBytes(LANE_BYTES)
                .drainTimeout(Duration.ZERO)
                .build());
    transport.start().block();
    return transport;
  }
}
