// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex;

import static io.raftwire.http.testkit.TestHost.BOUND;
import static io.raftwire.http.testkit.TestHost.awaitConnected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Sockets;
import io.raftwire.http.testkit.TestHost;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestRecorder;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** Several groups on the same two hosts. */
@Timeout(60)
class MultiplexTest {

  private static final ByteString PING = ByteString.copyFromUtf8("ping");

  private final TestHost a = new TestHost(1, config -> config.drainTimeout(BOUND));
  private TestHost b = new TestHost(2);

  @AfterEach
  void stop() {
    b.close();
    a.close();
  }

  private GroupMessage message(long group, MessageType type) {
    return TestHost.of(group, TestMessages.message(type, a.member, b.member).setTerm(1).build());
  }

  private GroupMessage append(long group, long index, ByteString data) {
    return TestHost.of(group, TestMessages.append(a.member, b.member, 1, index, data));
  }

  private static ByteString bytes(int length) {
    return ByteString.copyFrom(new byte[length]);
  }

  private void assertNoStreamWasClosed() {
    assertThat(a.recorder.peer(b.id).closed).isEmpty();
    assertThat(b.recorder.peer(a.id).closed).isEmpty();
  }

  // ---- back-pressure ----------------------------------------------------------------------------

  @Test
  @Tag("long")
  @Timeout(120)
  void subscribersWithoutDemandPauseThePublishersOnOtherHostsAndLoseNothing() {
    int count = 1000;
    Duration linkTimeout = Member.MAX_DELAY;
    ByteString data = bytes(64 << 10);
    try (TestHost c = new TestHost(3, 2 << 20, config -> config.linkTimeout(linkTimeout));
        TestHost d = new TestHost(4, 2 << 20, config -> config.linkTimeout(linkTimeout))) {
      // Both streams are paused in both directions, so that neither host hears from the other.
      Flux<GroupMessage> appends = Flux.range(0, count).map(i -> append(1, i, data));
      Flux<GroupMessage> others =
          Flux.range(0, count)
              .map(i -> TestHost.of(2, TestMessages.bulk(a.member, b.member, i, 8000)));
      AtomicInteger published = new AtomicInteger();
      List<CompletableFuture<Void>> sent = new ArrayList<>();
      for (HostPeer peer : List.of(c.join(d), d.add(c))) {
        for (Flux<GroupMessage> messages : List.of(appends, others)) {
          sent.add(peer.send(messages.doOnNext(next -> published.incrementAndGet())).toFuture());
        }
      }

      Await.until("the publishers have begun", () -> published.get() > 100);
      Await.during(
          "they wait",
          linkTimeout.multipliedBy(3),
          () -> sent.stream().noneMatch(CompletableFuture::isDone));
      assertThat(published).hasValueLessThan(2 * count);

      List<Mono<Void>> checks = new ArrayList<>();
      for (TestHost host : List.of(c, d)) {
        checks.add(
            host.transport
                .inbound()
                .concatMapIterable(Frame::messages, 1)
                .take(2L * count)
                .groupBy(GroupMessage::group)
                .flatMap(
                    group ->
                        group.zipWith(
                            group.key() == 1 ? appends : others,
                            (actual, expected) -> assertThat(actual.equals(expected)).isTrue()))
                .then());
      }
      Mono.when(checks).block(BOUND);
      sent.forEach(CompletableFuture::join);
      assertThat(c.recorder.peer(d.id).closed).isEmpty();
      assertThat(d.recorder.peer(c.id).closed).isEmpty();
    }
  }

  @Test
  void framesAreEmittedOnlyOnDemandAndNameTheirHost() {
    HostPeer peer = a.join(b);
    GroupMessage vote = message(1, MessageType.MsgVote);
    GroupMessage append = append(-1, 1, PING);
    TestRecorder.PeerRecords records = b.recorder.peer(a.id);
    peer.offer(vote);
    Await.until(
        "it is read",
        () ->
            records.received.containsKey(PeerChannel.MESSAGE)
                && records.received.get(PeerChannel.MESSAGE).get() == 1);

    StepVerifier.create(b.transport.inbound(), 0)
        .expectSubscription()
        .expectNoEvent(Duration.ofMillis(20))
        .thenRequest(1)
        .expectNext(new Frame(a.id, List.of(vote)))
        .then(() -> peer.offer(append))
        .thenRequest(1)
        .expectNext(new Frame(a.id, List.of(append)))
        .then(b::close)
        .expectComplete()
        .verify(BOUND);
  }

  @Test
  void publishersThatTogetherExceedTheBudgetAllComplete() {
    try (TestHost small = new TestHost(3, 2 << 20, config -> {})) {
      Collection<GroupMessage> received = b.receive();
      HostPeer peer = small.add(b);
      ByteString data = bytes(100_000);

      Flux.range(0, 50)
          .flatMap(group -> peer.send(Mono.just(append(group, 1, data)).repeat(3)))
          .blockLast(BOUND);

      Await.until("all arrive", () -> received.size() == 200);
    }
  }

  @Test
  void aMessageThatMayNotBeSentIsRefused() {
    HostPeer peer = a.join(b);

    assertThat(peer.offer(message(1, MessageType.MsgHup))).isEqualTo(SendOutcome.LOCAL_TYPE);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> peer.send(Mono.just(message(1, MessageType.MsgSnap))).block(BOUND))
        .withMessageContaining("MsgSnap is SNAPSHOT");
  }

  // ---- many groups ------------------------------------------------------------------------------

  @Test
  void tenThousandGroupsThatAllSendAtOnceShareFourConnections() {
    HostPeer peer = a.join(b);
    Collection<GroupMessage> received = b.receive();
    List<GroupMessage> votes =
        LongStream.range(0, 10_000).mapToObj(group -> message(group, MessageType.MsgVote)).toList();

    assertThat(votes.stream().map(peer::offer).distinct().toList())
        .containsExactly(SendOutcome.QUEUED);

    Await.until("all arrive", () -> received.size() == votes.size());
    assertThat(List.copyOf(received)).isEqualTo(votes);
    Await.until("two connections each way", () -> sockets(a) == 2 && sockets(b) == 2);
    assertNoStreamWasClosed();
  }

  private static long sockets(TestHost host) {
    return Sockets.established(host.url().port());
  }

  @Test
  void aFloodedGroupDoesNotHoldUpAnother() {
    HostPeer peer = a.join(b);
    AtomicLongArray arrived = new AtomicLongArray(2);
    b.transport
        .inbound()
        .subscribe(
            frame -> frame.messages().forEach(each -> arrived.incrementAndGet((int) each.group())));
    GroupMessage bulk = TestHost.of(0, TestMessages.bulk(a.member, b.member, 1, 8000));
    Disposable flood =
        Disposables.composite(
            peer.send(Mono.just(append(0, 1, bytes(8000))).repeat()).subscribe(),
            peer.send(Mono.just(bulk).repeat()).subscribe());
    try {
      Await.until("the flood has begun", () -> arrived.get(0) > 5000);
      for (int i = 1; i <= 10; i++) {
        assertThat(peer.offer(message(1, MessageType.MsgHeartbeat))).isEqualTo(SendOutcome.QUEUED);
        assertThat(peer.offer(append(1, i, bytes(1000)))).isEqualTo(SendOutcome.QUEUED);
        int count = 2 * i;
        Await.until("both arrive", () -> arrived.get(1) == count);
      }
      assertNoStreamWasClosed();
    } finally {
      flood.dispose();
    }
  }

  // ---- snapshots --------------------------------------------------------------------------------

  @Test
  void aSnapshotReachesTheReceiver() {
    GroupMessage snapshot = message(-7, MessageType.MsgSnap);
    List<Object> received = new CopyOnWriteArrayList<>();
    b.snapshots =
        (host, head, body) ->
            body.map(MultiplexTest::consume)
                .reduce(0, Integer::sum)
                .doOnNext(length -> received.addAll(List.of(host, head, length)))
                .then();
    Flux<ByteBuf> body = Flux.range(0, 10).map(i -> Unpooled.wrappedBuffer(new byte[50_000]));

    assertThatThrownBy(() -> a.transport.sendSnapshot(b.id, snapshot, body).block(BOUND))
        .isInstanceOf(UnknownPeerException.class);
    a.add(b);
    a.transport.sendSnapshot(b.id, snapshot, body).block(BOUND);

    assertThat(received).containsExactly(a.id, snapshot, 500_000);
  }

  private static int consume(ByteBuf bytes) {
    int length = bytes.readableBytes();
    bytes.release();
    return length;
  }

  private Mono<Void> sendSnapshot(long group, Publisher<ByteBuf> body) {
    return a.transport.sendSnapshot(b.id, message(group, MessageType.MsgSnap), body);
  }

  private static Flux<ByteBuf> endless() {
    return Flux.generate(sink -> sink.next(Unpooled.wrappedBuffer(new byte[65_536])));
  }

  private static void assertFails(Mono<Void> transfer, Reason reason, String detail) {
    assertThatThrownBy(() -> transfer.block(BOUND))
        .hasMessageContaining(detail)
        .isInstanceOfSatisfying(
            LinkException.class, cause -> assertThat(cause.failure().reason()).isEqualTo(reason));
  }

  @Test
  void aRefusedSnapshotFailsWithTheReceiversTextAndLeavesTheLinkAlone() {
    a.join(b);

    assertFails(sendSnapshot(1, endless()), Reason.REFUSED, "no snapshots here");

    assertNoStreamWasClosed();
    assertThat(a.hasEvent(TransportEvent.PeerUnreachable.class, b.id)).isFalse();
  }

  @Test
  void aHostAtItsLimitOfSnapshotsIsBusy() {
    a.join(b);
    AtomicInteger saving = new AtomicInteger();
    Sinks.Empty<Void> saved = Sinks.empty();
    // A transfer whose body has arrived keeps its permit, however slow the machine is.
    b.snapshots =
        (host, head, body) ->
            body.map(MultiplexTest::consume)
                .doOnComplete(saving::incrementAndGet)
                .then(saved.asMono());
    List<CompletableFuture<Void>> transfers =
        LongStream.range(0, 4)
            .mapToObj(group -> sendSnapshot(group, Flux.empty()).toFuture())
            .toList();
    Await.until("four transfers", () -> saving.get() == 4);

    assertFails(sendSnapshot(5, endless()), Reason.BUSY, "already receiving 4");

    saved.tryEmitEmpty();
    transfers.forEach(CompletableFuture::join);
    sendSnapshot(5, Flux.empty()).block(BOUND);
    assertNoStreamWasClosed();
  }

  // ---- peers ------------------------------------------------------------------------------------

  @Test
  void theUrlsAreTriedUntilTheHostWithTheIdResponds() {
    try (TestHost c = new TestHost(3)) {
      awaitConnected(
          a.transport.addPeer(b.id, PeerUrls.of(c.url().toString(), b.url().toString())));

      assertThat(c.transport.findPeer(a.id)).isEmpty();
    }
  }

  @Test
  void aSnapshotLeavesAUrlOnlyIfAnotherHostHasRefusedIt() {
    a.join(b);
    try (TestHost c = new TestHost(3)) {
      // The streams stay open, so only snapshots try the first URL.
      a.transport.addPeer(b.id, PeerUrls.of(c.url().toString(), b.url().toString()));

      assertFails(sendSnapshot(1, endless()), Reason.REFUSED, "host at this URL: a3");
      assertFails(sendSnapshot(1, endless()), Reason.REFUSED, "no snapshots here");
      assertFails(sendSnapshot(1, endless()), Reason.REFUSED, "no snapshots here");
    }
  }

  @Test
  void anotherHostAtTheUrlIsReportedUntilTheUrlsAreReplaced() {
    try (TestHost c = new TestHost(3)) {
      HostPeer peer = a.transport.addPeer(b.id, c.urls());
      Await.until(
          "it is reported",
          () ->
              a.events.stream()
                  .anyMatch(
                      event ->
                          event instanceof TransportEvent.PeerInactive inactive
                              && inactive
                                  .cause()
                                  .detail()
                                  .contains("host at this URL: a3 (expected: a2)")));
      assertThat(peer.offer(message(1, MessageType.MsgVote))).isEqualTo(SendOutcome.FULL);
      assertThat(peer.hasCapacity(1, 1)).isFalse();

      assertThat(a.add(b)).isSameAs(peer);
      awaitConnected(peer);
      assertThat(peer.hasCapacity(1, 1)).isTrue();
      assertThatIllegalArgumentException().isThrownBy(() -> a.add(a));
    }
  }

  @Test
  void aHostRespondsToOneThatItHasNotAdded() {
    GroupMessage vote = message(1, MessageType.MsgVote);
    b.transport
        .inbound()
        .concatMap(
            frame ->
                b.transport
                    .findPeer(frame.host())
                    .orElseThrow()
                    .send(Flux.fromIterable(frame.messages())))
        .subscribe();
    Collection<GroupMessage> received = a.receive();

    a.add(b).send(Mono.just(vote)).block(BOUND);

    Await.until("the response arrives", () -> received.contains(vote));
  }

  @Test
  @Tag("long")
  void aRemovedPeerFailsItsPublishersAndItsLinkIsClosedLater() {
    try (TestHost c = new TestHost(3, config -> config.linkTimeout(Duration.ofSeconds(1)));
        TestHost d = new TestHost(4, config -> config.linkTimeout(Duration.ofSeconds(1)))) {
      Collection<GroupMessage> received = d.receive();
      HostPeer peer = c.add(d);
      GroupMessage vote = message(1, MessageType.MsgVote);
      CompletableFuture<Void> endless = peer.send(Flux.never()).toFuture();
      peer.send(Mono.just(vote)).block(BOUND);

      c.transport.removePeer(d.id);

      assertThatThrownBy(endless::join).hasCauseInstanceOf(UnknownPeerException.class);
      assertThatThrownBy(peer.send(Mono.just(vote))::block)
          .isInstanceOf(UnknownPeerException.class);
      assertThat(peer.offer(vote)).isEqualTo(SendOutcome.UNKNOWN_PEER);
      assertThat(c.transport.findPeer(d.id)).isEmpty();
      Await.until("the queued message arrives", () -> received.contains(vote));
      Await.until(
          "no connection",
          () -> d.transport.findPeer(c.id).isEmpty() && sockets(c) + sockets(d) == 0);
      awaitConnected(c.add(d));
    }
  }

  @Test
  void stoppingSendsWhatIsQueued() {
    HostPeer peer = a.join(b);
    Collection<GroupMessage> received = b.receive();
    CompletableFuture<Void> endless = peer.send(Flux.never()).toFuture();
    ByteString data = bytes(100_000);
    IntStream.range(0, 100)
        .forEach(i -> assertThat(peer.offer(append(1, i, data)).queued()).isTrue());

    a.close();

    Await.until("all arrive", () -> received.size() == 100);
    assertThatThrownBy(endless::join).hasCauseInstanceOf(TransportStoppedException.class);
    assertThat(peer.offer(append(1, 1, PING))).isEqualTo(SendOutcome.STOPPED);
    assertThatThrownBy(() -> a.add(b).send(Flux.never()).block(BOUND))
        .isInstanceOf(TransportStoppedException.class);
  }

  @Test
  void aHostThatRestartsAtAnotherUrlIsReportedAndFoundAgain() {
    HostPeer peer = a.join(b);
    Await.until("it is active", () -> a.hasEvent(TransportEvent.PeerActive.class, b.id));
    TestHost moved = new TestHost(2);

    b.close();
    Await.until(
        "it is lost",
        () ->
            a.hasEvent(TransportEvent.PeerUnreachable.class, b.id)
                && a.hasEvent(TransportEvent.PeerInactive.class, b.id));
    a.events.clear();
    GroupMessage vote = message(1, MessageType.MsgVote);
    CompletableFuture<Void> waiting = peer.send(Mono.just(vote)).toFuture();
    b = moved;
    Collection<GroupMessage> received = b.receive();
    b.add(a);

    Await.until("it arrives", () -> waiting.isDone() && received.contains(vote));
    Await.until("it is active again", () -> a.hasEvent(TransportEvent.PeerActive.class, b.id));
  }

  @Test
  void aControlRequestNeedsNoPeer() {
    assertThat(a.transport.request(b.url(), PING).single().block(BOUND)).isEqualTo(PING);
    assertThat(b.transport.findPeer(a.id)).isEmpty();
  }
}
