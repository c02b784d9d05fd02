// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.raftwire.Delivery;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.SendOutcome;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Tests what an application relies on in a {@link RaftTransport}, such as a decorator of your own.
 * Extend it in a project that has JUnit Jupiter 5 or later. Each test has the members 1 and 2, and
 * fails if a call or a signal takes more than 30 s.
 */
@SuppressWarnings({
  "exports", // A transitive requirement would force JUnit on the module's users.
  "NullAway.Init"
})
public abstract class RaftTransportContract {

  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final MemberId THREE = MemberId.of(3);
  private static final Message HEARTBEAT = message(MessageType.MsgHeartbeat, 0);

  private final Disposable.Composite subscriptions = Disposables.composite();
  private final AtomicInteger emitted = new AtomicInteger();
  private final Queue<Message> discarded = new ConcurrentLinkedQueue<>();
  private RaftTransport one;
  private RaftTransport two;

  /** JUnit creates an instance for each test. */
  protected RaftTransportContract() {}

  /** Returns a transport that is not started, and that the others reach at its {@link #urls}. */
  protected abstract RaftTransport create(MemberId id);

  /** Returns the URLs of a member, which stay the same during a test. */
  protected abstract PeerUrls urls(MemberId id);

  /**
   * Returns whether messages to a peer keep their order now. By default they do while it is active.
   */
  protected boolean isConnected(RaftTransport sender, MemberId peer) {
    return sender.peer(peer).activeSince().isPresent();
  }

  /** Creates the two members, each with the other as its peer. */
  @BeforeEach
  public final void createTransports() {
    one = create(ONE);
    two = create(TWO);
    one.addPeer(TWO, urls(TWO));
    two.addPeer(ONE, urls(ONE));
  }

  /** Stops the two members. */
  @AfterEach
  public final void stopTransports() {
    subscriptions.dispose();
    complete(Mono.when(one.stop(), two.stop()));
  }

  // ---- lifecycle and membership -----------------------------------------------------------------

  /** Only the first start and the first stop have an effect. */
  @Test
  public void startsAndStopsOnce() {
    complete(one.start().then(one.start()));
    CompletableFuture<Void> events = one.events().then().toFuture();
    complete(one.stop().then(one.stop()).then(two.stop()));

    join(events);
    assertFails(TransportStoppedException.class, two.start());
    assertEquals(SendOutcome.STOPPED, one.offer(HEARTBEAT));
    assertFalse(one.addPeer(THREE, urls(THREE)));
    assertEquals(List.of(), List.copyOf(one.peers()));
  }

  /** Each change of the peers returns whether it had an effect. */
  @Test
  public void changesItsPeers() {
    assertThrows(IllegalArgumentException.class, () -> one.addPeer(ONE, urls(ONE)));
    assertThrows(IllegalArgumentException.class, () -> one.addRemote(MemberId.of(0), urls(ONE)));
    assertFalse(one.addPeer(TWO, urls(THREE)));
    assertFalse(one.addRemote(TWO, urls(THREE)));
    Peer peer = one.peer(TWO);
    assertTrue(one.updatePeer(TWO, urls(THREE)));
    assertEquals(urls(THREE), peer.urls());

    assertTrue(one.addRemote(THREE, urls(THREE)));
    assertThrows(UnknownPeerException.class, () -> one.peer(THREE));
    assertFalse(one.updatePeer(THREE, urls(TWO)));
    assertTrue(one.removePeer(THREE));
    assertFalse(one.removePeer(THREE));
  }

  /** An offer that is refused returns the reason. */
  @Test
  public void refusesOffers() {
    assertEquals(SendOutcome.STOPPED, one.offer(HEARTBEAT));
    connect();
    assertEquals(SendOutcome.UNKNOWN_PEER, one.offer(HEARTBEAT.toBuilder().setTo(3).build()));
    assertEquals(SendOutcome.WRONG_SENDER, one.offer(HEARTBEAT.toBuilder().setFrom(3).build()));
    assertEquals(SendOutcome.LOCAL_TYPE, one.offer(message(MessageType.MsgHup, 0)));
    assertEquals(SendOutcome.SNAPSHOT, one.offer(message(MessageType.MsgSnap, 0)));
  }

  /** A snapshot arrives, or fails with one of the documented errors. */
  @Test
  public void sendsSnapshots() {
    Message snapshot = message(MessageType.MsgSnap, 7);
    assertFails(TransportStoppedException.class, one.sendSnapshot(snapshot));
    connect();
    assertFails(IllegalArgumentException.class, one.sendSnapshot(HEARTBEAT));
    assertFails(
        UnknownPeerException.class, one.sendSnapshot(snapshot.toBuilder().setTo(3).build()));
    CompletableFuture<List<Long>> received = indexes(two.inbound(), 1);
    complete(one.sendSnapshot(snapshot));
    assertEquals(List.of(7L), join(received));
  }

  // ---- sending ----------------------------------------------------------------------------------

  /** Messages arrive in order, with their sender and their recipient filled in. */
  @Test
  public void sendsInOrder() {
    connect();
    CompletableFuture<List<Long>> received =
        indexes(two.inbound().filter(m -> m.getFrom() == 1 && m.getTo() == 2), 10_000);
    complete(one.peer(TWO).send(appends(10_000).map(m -> m.toBuilder().clearTo().build())));
    assertEquals(range(10_000), join(received));
  }

  /** The messages before a publisher's error are sent, even if they had to wait for the peer. */
  @Test
  public void sendsWhatPrecedesAnError() {
    Flux<Message> failing = appends(20).concatWith(Mono.error(new ArithmeticException()));
    CompletableFuture<Void> sent = one.peer(TWO).send(failing).toFuture();
    CompletableFuture<List<Long>> received = indexes(two.inbound(), 20);
    connect();

    assertEquals(range(20), join(received).stream().sorted().toList());
    assertFails(ArithmeticException.class, Mono.fromFuture(sent));
  }

  /** A publisher pauses while the receiver has no subscriber, and then continues. */
  @Test
  public void backPressuresAPublisher() {
    connect();
    ByteString padding = ByteString.copyFrom(new byte[1 << 16]);
    Flux<Message> large = appends(2_000).map(m -> m.toBuilder().setContext(padding).build());
    CompletableFuture<Void> sent = returns(() -> one.peer(TWO).send(large).toFuture());
    await(() -> emitted.get() > 64);
    assertTrue(emitted.get() < 1_500, () -> emitted + " messages of 64 KiB were requested");

    assertEquals(range(2_000), join(indexes(two.inbound(), 2_000)));
    join(sent);
  }

  /** A publisher that emits during the subscription, without waiting for demand, has some. */
  @Test
  public void requestsOnSubscription() {
    connect();
    CompletableFuture<List<Long>> received = indexes(two.inbound(), 1);
    Flux<Message> eager =
        Flux.create(sink -> sink.next(HEARTBEAT).complete(), FluxSink.OverflowStrategy.ERROR);
    complete(one.peer(TWO).send(eager));
    join(received);
  }

  /** A cancellation passes the messages that are not queued to the discard hook. */
  @Test
  public void discardsOnCancellation() {
    Disposable sending = sendToInactivePeer().subscribe();
    await(() -> emitted.get() == 20);
    sending.dispose();
    await(() -> discarded.size() == 20);
  }

  /** A message that may not be sent fails its publisher, and goes to the discard hook. */
  @Test
  public void refusesAnInvalidMessage() {
    connect();
    for (Message invalid :
        List.of(message(MessageType.MsgHup, 0), HEARTBEAT.toBuilder().setFrom(3).build())) {
      Mono<Void> sent = one.peer(TWO).send(Flux.concat(Mono.just(invalid), Flux.never()));
      assertFails(IllegalArgumentException.class, sent.doOnDiscard(Message.class, discarded::add));
      assertEquals(invalid, discarded.poll());
    }
  }

  /** The removal of a peer fails its present and future publishers. */
  @Test
  public void failsPublishersOnRemoval() {
    assertFailsPublishers(UnknownPeerException.class, () -> one.removePeer(TWO));
  }

  /** The stop fails the present and future publishers. */
  @Test
  public void failsPublishersOnStop() {
    assertFailsPublishers(TransportStoppedException.class, () -> one.stop().block(WAIT));
  }

  /** The caller holds a lock that the application takes on both sides of {@code send}. */
  private void assertFailsPublishers(Class<? extends Throwable> error, Runnable action) {
    complete(one.start());
    Peer peer = one.peer(TWO);
    Object lock = new Object();
    Queue<Thread> signalling = new ConcurrentLinkedQueue<>();
    Runnable locking =
        () -> {
          synchronized (lock) {
            signalling.add(Thread.currentThread());
          }
        };
    CompletableFuture<Void> waiting = sendToInactivePeer().toFuture();
    peer.send(Flux.<Message>never().doOnSubscribe(any -> emitted.addAndGet(1)).doOnCancel(locking))
        .doOnError(cause -> locking.run())
        .onErrorComplete()
        .subscribe();
    await(() -> emitted.get() == 21);

    Thread caller =
        returns(
            () -> {
              synchronized (lock) {
                action.run();
              }
              return Thread.currentThread();
            });

    assertFails(error, Mono.fromFuture(waiting));
    assertEquals(20, discarded.size());
    await(() -> signalling.size() == 2);
    signalling.forEach(thread -> assertNotSame(caller, thread));
    assertFails(error, peer.send(appends(1)));
    assertEquals(21, emitted.get());
  }

  // ---- receiving --------------------------------------------------------------------------------

  /** There is one subscriber at a time, and the next one continues with the next message. */
  @Test
  public void hasOneSubscriberAtATime() {
    connect();
    Disposable first = two.inbound().subscribe();
    assertFails(IllegalStateException.class, two.deliveries(Selection.ALL).then());
    first.dispose();

    complete(one.peer(TWO).send(appends(100)));
    assertEquals(range(100), join(indexes(two.inbound().take(3).repeat(), 100)));
  }

  /** Proposals go to their own subscriber while there is one. */
  @Test
  public void divertsProposals() {
    connect();
    CompletableFuture<List<Long>> proposals =
        indexes(two.deliveries(Selection.PROPOSALS).map(Delivery::message), 1);
    CompletableFuture<List<Long>> others = indexes(two.inbound(), 2);
    one.offer(message(MessageType.MsgProp, 1));
    one.offer(message(MessageType.MsgApp, 2));
    assertEquals(List.of(1L), join(proposals));
    one.offer(message(MessageType.MsgProp, 3));
    assertEquals(List.of(2L, 3L), join(others));
  }

  /** A heartbeat overtakes the appends that wait for the subscriber. */
  @Test
  public void emitsAHeartbeatAheadOfAppends() {
    connect();
    complete(one.peer(TWO).send(appends(4_000)));
    one.offer(HEARTBEAT);
    // All appends would take 40 s.
    Flux<Message> slow = two.inbound().delayElements(Duration.ofMillis(10));
    long before = join(slow.takeUntil(m -> m.getType() != MessageType.MsgApp).count().toFuture());
    assertTrue(before < 2_000, () -> "the heartbeat has waited for " + before + " appends");
  }

  /** The stop completes the flux on another thread, and discards the messages that wait. */
  @Test
  public void completesOnStop() {
    connect();
    complete(one.peer(TWO).send(appends(3)));
    CompletableFuture<Thread> completing = new CompletableFuture<>();
    CompletableFuture<Message> first = new CompletableFuture<>();
    two.inbound()
        .doOnDiscard(Message.class, discarded::add)
        .doOnNext(first::complete)
        .doOnComplete(() -> completing.complete(Thread.currentThread()))
        .subscribe(
            new BaseSubscriber<Message>() {
              @Override
              protected void hookOnSubscribe(Subscription subscription) {
                request(1);
              }
            });
    join(first);

    two.stop().block(WAIT);

    assertNotSame(Thread.currentThread(), join(completing));
    assertEquals(range(3).subList(1, 1 + discarded.size()), indexes(discarded));
    complete(two.inbound().then());
  }

  // ---- the application's loops ------------------------------------------------------------------

  /** Neither an endless publisher nor an endless repetition keeps the subscribing thread. */
  @Test
  public void returnsFromAnEndlessSend() {
    connect();
    subscriptions.add(two.inbound().subscribe());
    // A heartbeat replaces a queued one, so these never fill a lane.
    Mono<Message> heartbeat = Mono.just(HEARTBEAT);
    returns(() -> one.peer(TWO).send(heartbeat.repeat()).subscribe()).dispose();
    returns(() -> one.peer(TWO).send(heartbeat).repeat().subscribe()).dispose();
  }

  /** A subscriber that arrives after an endless sender does not lose its thread. */
  @Test
  public void returnsFromASubscriptionBesideAnEndlessSender() {
    connect();
    subscriptions.add(returns(() -> one.peer(TWO).send(appends(Integer.MAX_VALUE)).subscribe()));
    returns(() -> two.inbound().subscribe()).dispose();
    returns(() -> two.inbound().take(1).repeat().subscribe()).dispose();
  }

  /** A subscriber that spins at a terminal signal keeps no thread of the application. */
  @Test
  public void stopsBesideEndlessRetries() {
    connect();
    Mono<Void> retrying = one.peer(TWO).send(Flux.never()).retry();
    Flux<Message> repeating = one.inbound().repeat();
    subscriptions.addAll(List.of(retrying.subscribe(), repeating.subscribe()));
    CompletableFuture<Void> bystander = one.peer(TWO).send(Flux.never()).toFuture();

    complete(one.stop());

    assertFails(TransportStoppedException.class, Mono.fromFuture(bystander));
    subscriptions.add(returns(retrying::subscribe));
    subscriptions.add(returns(() -> one.inbound().repeat().retry().subscribe()));
  }

  /** Two members that respond from their subscribers do not wait for each other. */
  @Test
  public void signalsUnderNoLock() {
    connect();
    AtomicInteger responses = new AtomicInteger();
    List<Mono<Void>> senders = new ArrayList<>();
    for (RaftTransport member : List.of(one, two)) {
      Peer peer = member.peers().iterator().next();
      Flux<Message> toRequests =
          member
              .inbound()
              .doOnNext(m -> responses.addAndGet(m.getType() == MessageType.MsgApp ? 0 : 1))
              .filter(m -> m.getType() == MessageType.MsgApp)
              .map(m -> Message.newBuilder().setType(MessageType.MsgAppResp).build());
      subscriptions.add(peer.send(toRequests).subscribe());
      Flux<Message> requests = appends(3_000).map(m -> m.toBuilder().clearTo().build());
      senders.add(peer.send(requests).subscribeOn(Schedulers.boundedElastic()));
    }
    complete(Mono.when(senders));
    await(() -> responses.get() == 6_000);
  }

  // ---- helpers ----------------------------------------------------------------------------------

  private void connect() {
    complete(Mono.when(one.start(), two.start()));
    await(() -> isConnected(one, TWO) && isConnected(two, ONE));
  }

  private Mono<Void> sendToInactivePeer() {
    return one.peer(TWO).send(appends(20)).doOnDiscard(Message.class, discarded::add);
  }

  private Flux<Message> appends(int count) {
    return Flux.range(0, count)
        .map(index -> message(MessageType.MsgApp, index))
        .doOnNext(message -> emitted.incrementAndGet());
  }

  private static Message message(MessageType type, long index) {
    return Message.newBuilder().setType(type).setTo(2).setTerm(1).setIndex(index).build();
  }

  private static List<Long> range(int count) {
    return LongStream.range(0, count).boxed().toList();
  }

  private static List<Long> indexes(Queue<Message> messages) {
    return messages.stream().map(Message::getIndex).toList();
  }

  private static CompletableFuture<List<Long>> indexes(Flux<Message> messages, int count) {
    return messages.map(Message::getIndex).take(count).collectList().toFuture();
  }

  private static <T> T returns(Supplier<T> call) {
    return assertTimeoutPreemptively(WAIT, call::get, "the call has not returned");
  }

  private static void complete(Mono<Void> work) {
    join(returns(work::toFuture));
  }

  private static <T> T join(CompletableFuture<T> result) {
    return returns(result::join);
  }

  private static void await(BooleanSupplier condition) {
    Mono.fromSupplier(condition::getAsBoolean)
        .filter(holds -> holds)
        .repeatWhenEmpty(attempts -> attempts.delayElements(Duration.ofMillis(5)))
        .block(WAIT);
  }

  private static void assertFails(Class<? extends Throwable> error, Mono<Void> work) {
    CompletableFuture<Void> result = work.toFuture();
    ExecutionException failure =
        assertThrows(
            ExecutionException.class, () -> result.get(WAIT.toSeconds(), TimeUnit.SECONDS));
    assertInstanceOf(error, failure.getCause());
  }
}
