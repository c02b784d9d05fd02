// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.Delivery;
import io.raftwire.DropReason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.TransportEvent;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.TcpProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;
import reactor.test.subscriber.TestSubscriber;

/** End-to-end back-pressure, from the receiving Raft node to the sender. */
@Timeout(60)
class BackPressureTest {

  private static final UnaryOperator<RaftHttpConfig.Builder> SHORT_TIMEOUTS =
      config -> config.linkTimeout(Duration.ofSeconds(1));

  private final List<AutoCloseable> closeables = new ArrayList<>();
  private RaftwirePeer sender;
  private RaftwirePeer receiver;

  @BeforeEach
  void join() {
    sender = create(1, c -> c);
    receiver = create(2, c -> c);
    RaftwirePeer.join(sender, receiver);
  }

  private RaftwirePeer create(long id, UnaryOperator<RaftHttpConfig.Builder> change) {
    RaftwirePeer peer = new RaftwirePeer(id, change);
    closeables.add(peer);
    return peer;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable closeable : closeables) {
      closeable.close();
    }
  }

  private Message bulk(long number, int bytes) {
    return TestMessages.bulk(sender.id(), receiver.id(), number, bytes);
  }

  private static List<Long> numbers(RaftwirePeer peer) {
    return peer.received().stream().map(Message::getIndex).toList();
  }

  // ---- inbound --------------------------------------------------------------------------------

  @Test
  @Tag("long")
  @Timeout(120)
  void aSubscriberPausedLongerThanAllTimeoutsLosesNothing() {
    // The receiver's link heartbeats show that it is alive, and may be two thirds of this late.
    Duration timeout = Member.MAX_DELAY.multipliedBy(3).dividedBy(2);
    sender = create(3, config -> config.linkTimeout(timeout));
    receiver = create(4, config -> config.linkTimeout(timeout));
    RaftwirePeer.join(sender, receiver);
    receiver.pauseReading();
    AtomicLong sent = new AtomicLong();
    long end = System.nanoTime() + timeout.toNanos() * 9 / 4;
    Await.until(
        "the sender has run long enough",
        Duration.ofMinutes(1),
        () -> {
          while (sender.send(bulk(sent.get(), 5_000))) {
            sent.incrementAndGet();
          }
          return System.nanoTime() > end;
        });
    assertThat(receiver.received()).isEmpty();
    receiver.resumeReading();
    Await.until("all arrive", () -> receiver.receivedCount() == sent.get());
    assertThat(numbers(receiver)).isEqualTo(LongStream.range(0, sent.get()).boxed().toList());
    assertThat(sender.records(receiver.id()).closed).isEmpty();
    assertThat(receiver.records(sender.id()).closed).isEmpty();
    assertThat(receiver.recorder().stalls.get()).isPositive();
  }

  @Test
  void messagesComeAsTheyAreRequested() {
    receiver.pauseReading();
    for (int i = 0; i < 1_000; i++) {
      assertThat(sender.send(bulk(i, 10))).isTrue();
    }
    long taken = 0;
    for (int n : new int[] {1, 2, 7, 100, 1}) {
      receiver.take(n);
      taken += n;
      long expected = taken;
      Await.until("so many came", () -> receiver.receivedCount() == expected);
    }
    Await.during("and no more", Duration.ofMillis(50), () -> receiver.receivedCount() == 111);
    receiver.resumeReading();
    Await.until("the rest", () -> receiver.receivedCount() == 1_000);
    assertThat(numbers(receiver)).isEqualTo(LongStream.range(0, 1_000).boxed().toList());
  }

  @Test
  void unconsumedProposalsBlockNothingAndAreBounded() {
    long size = proposal(1_000).getSerializedSize();
    RaftwirePeer leaderless = create(3, config -> config.laneBytes(100 * size)).withoutProposals();
    TestSubscriber<Delivery> held = TestSubscriber.builder().initialRequest(0).build();
    leaderless.transport().deliveries(Selection.PROPOSALS).subscribe(held);
    RaftwirePeer follower = create(4, c -> c);
    RaftwirePeer.join(follower, leaderless);
    for (int i = 0; i < 300; i++) {
      assertThat(follower.send(proposal(1_000 + i))).isTrue();
    }
    assertThat(follower.send(TestMessages.numbered(follower.id(), leaderless.id(), 1))).isTrue();
    Await.until("another message passes", () -> leaderless.receivedCount() == 1);
    Await.until(
        "those over the bound are dropped",
        () -> leaderless.records(follower.id()).dropped(DropReason.FULL) == 200);
    Await.until("and reported", () -> leaderless.reportedDrops() == 200);
    Supplier<List<Long>> proposals =
        () -> held.getReceivedOnNext().stream().map(d -> d.message().getIndex()).toList();
    held.request(Long.MAX_VALUE);
    Await.until("the queued ones arrive", () -> proposals.get().size() >= 100);
    assertThat(proposals.get()).isEqualTo(LongStream.range(1_000, 1_100).boxed().toList());
    // There is capacity again.
    assertThat(follower.send(proposal(7_777))).isTrue();
    Await.until("it arrives", () -> proposals.get().contains(7_777L));
  }

  /** Of the same size for each number from 128 to 16,383. */
  private static Message proposal(long number) {
    return TestMessages.message(MessageType.MsgProp, MemberId.of(4), MemberId.of(3))
        .setIndex(number)
        .build();
  }

  @Test
  void thereIsOneSubscriberAtATime() {
    StepVerifier.create(receiver.transport().inbound())
        .verifyErrorSatisfies(
            e ->
                assertThat(e)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("one at a time"));
    StepVerifier.create(receiver.transport().deliveries(Selection.ALL))
        .verifyError(IllegalStateException.class);
    // Proposals are a separate flux with its own subscriber.
    StepVerifier.create(receiver.transport().deliveries(Selection.PROPOSALS))
        .verifyError(IllegalStateException.class);
    assertThat(sender.send(bulk(1, 10))).isTrue();
    Await.until("the first is not disturbed", () -> receiver.receivedCount() == 1);
  }

  @Test
  void afterACancelAnotherSubscriberGetsTheQueuedMessages() {
    receiver.pauseReading();
    for (int i = 0; i < 100; i++) {
      assertThat(sender.send(bulk(i, 10))).isTrue();
    }
    receiver.take(30);
    Await.until("thirty", () -> receiver.receivedCount() == 30);
    receiver.pauseReading();
    receiver.take(30);
    Await.until("thirty more", () -> receiver.receivedCount() == 60);
    receiver.pauseReading();
    receiver.resumeReading();
    Await.until("the rest", () -> receiver.receivedCount() == 100);
    assertThat(numbers(receiver)).isEqualTo(LongStream.range(0, 100).boxed().toList());
  }

  @Test
  void oneSlowPeerDoesNotDelayAnother() {
    RaftwirePeer other = create(3, c -> c);
    other.start();
    other.addPeer(sender.id(), sender.url());
    sender.addPeer(other.id(), other.url());
    Await.until("connected", () -> sender.connected(other.id()) && other.connected(sender.id()));
    receiver.pauseReading();
    AtomicBoolean full = new AtomicBoolean();
    for (int i = 0; i < 100_000 && !full.get(); i++) {
      full.set(!sender.send(bulk(i, 10_000)));
    }
    assertThat(full).isTrue();
    for (int i = 0; i < 500; i++) {
      assertThat(sender.send(TestMessages.numbered(sender.id(), other.id(), i))).isTrue();
      sender.send(bulk(i, 10_000));
    }
    Await.until("all arrive at the other", () -> other.receivedCount() == 500);
    receiver.resumeReading();
  }

  // ---- send(Publisher) ------------------------------------------------------------------------

  private Mono<Void> send(Flux<Message> messages) {
    return sender.transport().peer(receiver.id()).send(messages);
  }

  private Flux<Message> source(int count, int bytes, AtomicLong produced) {
    return Flux.range(0, count)
        .map(i -> bulk(i, bytes))
        .doOnNext(message -> produced.incrementAndGet())
        .hide();
  }

  @Test
  void onlyWhatFitsIsRequestedAndNothingIsLost() {
    receiver.pauseReading();
    AtomicLong produced = new AtomicLong();
    AtomicBoolean done = new AtomicBoolean();
    int count = 30_000;
    Disposable sending =
        send(source(count, 1_000, produced)).doOnSuccess(v -> done.set(true)).subscribe();
    AtomicLong last = new AtomicLong(-1);
    AtomicLong still = new AtomicLong();
    Await.until(
        "nothing is requested any more",
        () ->
            last.getAndSet(produced.get()) == produced.get()
                ? still.incrementAndGet() > 60
                : still.getAndSet(0) < 0);
    assertThat(produced.get()).isPositive().isLessThan(count);
    assertThat(sender.records(receiver.id()).lanes.get(PeerChannel.MESSAGE).messages())
        .isBetween(1L, 4_096L);
    assertThat(done).isFalse();
    receiver.resumeReading();
    Await.until("all arrive", () -> receiver.receivedCount() == count);
    Await.until("it completes", done::get);
    Await.until("it is disposed", sending::isDisposed);
    assertThat(numbers(receiver)).isEqualTo(LongStream.range(0, count).boxed().toList());
    assertThat(sender.events(TransportEvent.PeerUnreachable.class)).isEmpty();
    assertThat(sender.records(receiver.id()).dropped.get()).isZero();
  }

  /** Waiting for byte capacity is not a rejection and must not be reported to Raft. */
  @Test
  void aLaneThatIsFullInBytesIsWaitedForSilently() {
    RaftwirePeer small = create(3, config -> config.laneBytes(20_000));
    RaftwirePeer reader = create(4, c -> c);
    RaftwirePeer.join(small, reader);
    reader.pauseReading();
    AtomicBoolean done = new AtomicBoolean();
    int count = 2_000;
    Disposable sending =
        small
            .transport()
            .peer(reader.id())
            .send(
                Flux.range(0, count).map(i -> TestMessages.bulk(small.id(), reader.id(), i, 9_000)))
            .doOnSuccess(v -> done.set(true))
            .subscribe();
    Await.during("it waits", Duration.ofMillis(300), () -> !done.get());
    reader.resumeReading();
    Await.until("all arrive", () -> reader.receivedCount() == count);
    Await.until("it completes", sending::isDisposed);
    assertThat(numbers(reader)).isEqualTo(LongStream.range(0, count).boxed().toList());
    assertThat(small.events(TransportEvent.PeerUnreachable.class)).isEmpty();
    assertThat(small.records(reader.id()).dropped.get()).isZero();
  }

  @Test
  void aPeerWhoseLinksAllStallWithoutBeingClosedIsInactiveSoon() {
    RaftwirePeer one = create(3, SHORT_TIMEOUTS);
    RaftwirePeer other = create(4, SHORT_TIMEOUTS);
    one.start();
    other.start();
    TcpProxy toOne = new TcpProxy(one.port());
    TcpProxy toOther = new TcpProxy(other.port());
    closeables.add(toOne);
    closeables.add(toOther);
    one.addPeer(other.id(), toOther.url());
    other.addPeer(one.id(), toOne.url());
    Await.until("connected", () -> one.connected(other.id()) && other.connected(one.id()));
    toOne.stall();
    toOther.stall();
    Await.until("both see it", () -> one.activePeers() == 0 && other.activePeers() == 0);
    toOne.flow();
    toOther.flow();
    Await.until("connected again", () -> one.connected(other.id()) && other.connected(one.id()));
    Await.until("active again", () -> one.activePeers() == 1);
  }

  @Test
  void sendingContinuesAfterReconnects() {
    RaftwirePeer source = create(3, c -> c);
    RaftwirePeer target = create(4, c -> c);
    source.start();
    target.start();
    TcpProxy proxy = new TcpProxy(source.port());
    closeables.add(proxy);
    // The target dials the source through the proxy: on these streams the messages travel.
    source.addPeer(target.id(), target.url());
    target.addPeer(source.id(), proxy.url());
    Await.until("connected", () -> source.connected(target.id()));
    int count = 40_000;
    AtomicBoolean done = new AtomicBoolean();
    Disposable sending =
        source
            .transport()
            .peer(target.id())
            .send(
                Flux.range(0, count).map(i -> TestMessages.bulk(source.id(), target.id(), i, 500)))
            .doOnSuccess(v -> done.set(true))
            .subscribe();
    for (int i = 1; i <= 3; i++) {
      long enough = i * 5_000L;
      Await.until("some arrive", () -> target.receivedCount() >= enough);
      proxy.closeConnections();
    }
    Await.until("it completes", done::get);
    Await.until("it is disposed", sending::isDisposed);
    // The last ones may have been lost at the final disconnect, so send more to detect the end.
    Await.until(
        "later ones arrive",
        () -> {
          source.transport().offer(TestMessages.bulk(source.id(), target.id(), count, 500));
          return numbers(target).contains((long) count);
        });
    assertThat(numbers(target).stream().filter(number -> number < count)).doesNotHaveDuplicates();
    assertThat(source.events(TransportEvent.PeerUnreachable.class)).isNotEmpty();
    // Lost messages were in flight at a disconnect, so the kernel's buffers bound their number.
    assertThat(receivedShare(target, count)).isGreaterThan(0.3);
  }

  private static double receivedShare(RaftwirePeer peer, int count) {
    return (double) peer.receivedCount() / count;
  }

  @Test
  void cancellingCancelsThePublisher() {
    TestPublisher<Message> publisher = TestPublisher.create();
    Disposable sending = send(publisher.flux()).subscribe();
    publisher.assertMinRequested(1);
    publisher.next(bulk(1, 10));
    Await.until("it arrives", () -> receiver.receivedCount() == 1);
    sending.dispose();
    publisher.assertCancelled();
    Await.during("all is well", Duration.ofMillis(20), () -> true);
    assertThat(sender.send(bulk(2, 10))).isTrue();
    Await.until("it arrives", () -> receiver.receivedCount() == 2);
  }

  @Test
  void thePublishersErrorIsTheResult() {
    StepVerifier.create(
            send(
                Flux.just(bulk(1, 10)).concatWith(Flux.error(new ArithmeticException("upstream")))))
        .verifyErrorMessage("upstream");
    Await.until("what came before it is sent", () -> receiver.receivedCount() == 1);
  }

  @Test
  void anUnsendableMessageFailsTheSendAndCancelsThePublisher() {
    List<Message> wrong =
        List.of(
            TestMessages.numbered(sender.id(), MemberId.of(99), 1),
            TestMessages.message(MessageType.MsgHup, sender.id(), receiver.id()).build());
    for (Message message : wrong) {
      TestPublisher<Message> publisher = TestPublisher.create();
      AtomicReference<Throwable> error = new AtomicReference<>();
      send(publisher.flux()).doOnError(error::set).onErrorComplete().subscribe();
      publisher.next(message);
      assertThat(error.get()).isInstanceOf(IllegalArgumentException.class);
      publisher.assertCancelled();
    }
  }

  @Test
  void removingThePeerFailsTheSend() {
    TestPublisher<Message> publisher = TestPublisher.create();
    AtomicReference<Throwable> error = new AtomicReference<>();
    send(publisher.flux()).doOnError(error::set).onErrorComplete().subscribe();
    sender.transport().removePeer(receiver.id());
    Await.until("it fails", () -> error.get() != null);
    assertThat(error.get()).isInstanceOf(UnknownPeerException.class);
    publisher.assertCancelled();
  }

  /** Concurrent publishers share the lanes without losing or reordering their messages. */
  @Test
  void severalPublishersAtOnce() {
    int each = 5_000;
    AtomicInteger completed = new AtomicInteger();
    for (int p = 0; p < 4; p++) {
      long base = p * 1_000_000L;
      send(Flux.range(0, each).map(i -> bulk(base + i, 100)))
          .doOnSuccess(v -> completed.incrementAndGet())
          .subscribeOn(reactor.core.scheduler.Schedulers.parallel())
          .subscribe();
    }
    Await.until("all arrive", () -> receiver.receivedCount() == 4L * each);
    Await.until("all complete", () -> completed.get() == 4);
    for (int p = 0; p < 4; p++) {
      long base = p * 1_000_000L;
      assertThat(numbers(receiver).stream().filter(n -> n >= base && n < base + 1_000_000).toList())
          .isEqualTo(LongStream.range(base, base + each).boxed().toList());
    }
  }
}
