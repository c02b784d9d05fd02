// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static io.raftwire.http.conformance.TestHost.BOUND;
import static io.raftwire.http.conformance.TestHost.awaitActive;
import static io.raftwire.http.conformance.TestHost.collect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.DropReason;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.SendOutcome;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.TransportStoppedException;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Several groups on the same two hosts. */
@Timeout(60)
class MultiplexTest {

  private static final ByteString PING = ByteString.copyFromUtf8("ping");

  private final TestHost a = new TestHost(1, config -> config.drainTimeout(BOUND));
  private TestHost b = new TestHost(2);

  @AfterEach
  void stop() {
    a.close();
    b.close();
  }

  private Message heartbeat(long commit) {
    return TestMessages.message(MessageType.MsgHeartbeat, a.member, b.member)
        .setTerm(1)
        .setCommit(commit)
        .build();
  }

  private Message append(int bytes) {
    return TestMessages.append(a.member, b.member, 1, 1, ByteString.copyFrom(new byte[bytes]));
  }

  private Message snapshot() {
    return TestMessages.message(MessageType.MsgSnap, a.member, b.member).build();
  }

  /** Starts another group, all of whose messages must arrive over the first connections. */
  private void anotherGroupIsUnaffected() {
    RaftTransport from = a.view(1000, b);
    RaftTransport to = b.view(1000, a);
    Collection<Message> received = collect(to.inbound());
    awaitActive(from, to);
    for (int i = 1; i <= 10; i++) {
      assertThat(from.send(heartbeat(i))).isEqualTo(SendOutcome.QUEUED);
      assertThat(from.send(append(1000))).isEqualTo(SendOutcome.QUEUED);
      int count = 2 * i;
      Await.until("both arrive", () -> received.size() == count);
    }
    assertThat(a.recorder.peer(b.id).closed).isEmpty();
    assertThat(b.recorder.peer(a.id).closed).isEmpty();
  }

  // ---- resources --------------------------------------------------------------------------------

  @Test
  @Tag("long")
  void threadsAndSocketsAreTheSameFor10And10000GroupsThatAllSendAtOnce() {
    List<RaftTransport> senders = new ArrayList<>();
    Map<Long, Long> terms = new ConcurrentHashMap<>();
    Set<String> pools = null;
    long descriptors = 0;
    for (int groups : new int[] {10, 10_000}) {
      for (long group = senders.size(); group < groups; group++) {
        long id = group;
        senders.add(a.view(id, b));
        b.view(id, SnapshotStore.refusing(), Mono::just, a)
            .inbound()
            .subscribe(message -> terms.put(id, message.getTerm()));
      }
      awaitActive(senders.toArray(RaftTransport[]::new));
      terms.clear();
      for (int group = 0; group < groups; group++) {
        Message.Builder vote = TestMessages.message(MessageType.MsgVote, a.member, b.member);
        assertThat(senders.get(group).send(vote.setTerm(group).build()).queued()).isTrue();
      }
      Await.until("every group has a vote request", () -> terms.size() == groups);
      assertThat(terms.keySet()).allMatch(group -> terms.get(group).equals(group));
      // Not flatMap, which would visit all pending requests for each response, on the event loop.
      List<CompletableFuture<ByteString>> responses =
          IntStream.range(0, groups).mapToObj(group -> request(group, b.url()).toFuture()).toList();
      assertThat(responses).map(CompletableFuture::join).containsOnly(PING);

      Await.until("two connections each way", () -> sockets(a) == 2 && sockets(b) == 2);
      pools = pools == null ? threadPools() : pools;
      assertThat(threadPools()).isNotEmpty().isEqualTo(pools);
      descriptors = descriptors == 0 ? descriptors() : descriptors;
      // The JVM opens some files by itself.
      assertThat(descriptors()).isLessThan(descriptors + 20);
    }
    TestRecorder.PeerRecords records = a.recorder.peer(b.id);
    Await.until(
        "all are recorded for the host",
        () -> records.sent.get(PeerChannel.MESSAGE).get() == 10_010);
    assertThat(records.opened.values().stream().mapToInt(AtomicInteger::get).sum()).isEqualTo(4);
  }

  private static long descriptors() {
    return Objects.requireNonNull(new File("/proc/self/fd").list()).length;
  }

  private static long sockets(TestHost host) {
    return Sockets.established(host.url().port());
  }

  // A pool starts its threads one by one, so each is compared with its limit instead of a count.
  private static Set<String> threadPools() {
    Map<String, Long> pools =
        Thread.getAllStackTraces().keySet().stream()
            .map(thread -> thread.getName().replaceAll("-\\d+$", ""))
            .filter(name -> name.startsWith("raftwire-a") || name.equals("parallel"))
            .collect(Collectors.groupingBy(name -> name, Collectors.counting()));
    assertThat(pools.values()).allMatch(size -> size <= Runtime.getRuntime().availableProcessors());
    return pools.keySet();
  }

  @Test
  @Tag("long")
  void anIdleViewWithTwoPeersTakesLessThanFourKibibytes() {
    try (TestHost c = new TestHost(3)) {
      awaitActive(a.view(0, b, c), b.view(0, a, c), c.view(0, a, b));
      List<RaftTransport> views = new ArrayList<>();
      long before = usedHeap();
      for (long group = 1; group <= 5000; group++) {
        views.addAll(List.of(a.view(group, b, c), b.view(group, a, c), c.view(group, a, b)));
      }
      awaitActive(views.toArray(RaftTransport[]::new));
      long bare = (usedHeap() - before) / views.size();
      views.forEach(view -> RaftBinding.bind(message -> Mono.empty(), view));
      long bound = (usedHeap() - before) / views.size();
      System.out.println("bytes per idle view: " + bare + ", with a RaftBinding: " + bound);
      assertThat(bare).isLessThan(4096);
    }
  }

  private static long usedHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  @Test
  void twoUrlsOfOneHostShareALinkWhichIsClosedAfterItsLastUse() {
    try (TestHost c = new TestHost(3, config -> config.linkTimeout(Duration.ofMillis(600)));
        TestHost d = new TestHost(4, config -> config.linkTimeout(Duration.ofMillis(600)));
        TcpProxy alias = new TcpProxy(d.url().port())) {
      d.view(1);
      d.view(2);
      RaftTransport first = c.view(1, d);
      RaftTransport second = c.view(2);
      second.addPeer(d.member, PeerUrls.of(alias.url()));
      awaitActive(first, second);
      Await.until("two connections each way", () -> sockets(c) == 2 && sockets(d) == 2);

      first.stop().block(BOUND);
      second.removePeer(d.member);
      Await.until("no connection", () -> sockets(c) + sockets(d) == 0);
    }
  }

  // ---- isolation --------------------------------------------------------------------------------

  @Test
  void aGroupWithoutDemandDropsAndCountsItsOverflow() {
    RaftTransport from = a.view(1, b);
    RaftTransport stuck = b.view(1, a);
    Collection<TransportEvent> events = collect(stuck.events());
    awaitActive(from);
    Collection<TransportEvent> senderEvents = collect(from.events());
    Message large = append(1 << 20);
    from.peer(b.member).send(Flux.range(0, 40).map(i -> large)).block(BOUND);
    TestRecorder.PeerRecords records = b.recorder.peer(a.id);
    Await.until("all are read", () -> records.received.get(PeerChannel.MSGAPP).get() == 40);

    anotherGroupIsUnaffected();

    // Just under half of the 64 MiB that all inboxes share.
    assertThat(records.dropped(DropReason.FULL)).isEqualTo(9);
    assertThat(collect(stuck.inbound())).hasSize(31);
    Await.until(
        "the sender is notified",
        () -> senderEvents.stream().anyMatch(TransportEvent.PeerUnreachable.class::isInstance));
    Await.until(
        "it is reported",
        () -> events.stream().anyMatch(TransportEvent.MessagesDropped.class::isInstance));
  }

  @Test
  void aFloodedGroupDoesNotHoldUpAnother() {
    RaftTransport from = a.view(1, b);
    AtomicLong arrived = new AtomicLong();
    b.view(1, a).inbound().subscribe(message -> arrived.incrementAndGet());
    Message bulk = TestMessages.bulk(a.member, b.member, 1, 8000);
    Disposable flood =
        Disposables.composite(
            from.peer(b.member).send(Mono.just(append(8000)).repeat()).subscribe(),
            from.peer(b.member).send(Mono.just(bulk).repeat()).subscribe());
    try {
      Await.until("the flood has begun", () -> arrived.get() > 5000);
      anotherGroupIsUnaffected();
    } finally {
      flood.dispose();
    }
  }

  @Test
  void aGroupThatThrowsAffectsNoOther() {
    RaftTransport first = a.view(1, b);
    RaftTransport second = a.view(2, b);
    RaftTransport badSubscriber = b.view(1, a);
    RaftTransport badPredicate = b.view(2, a);
    awaitActive(first, second);
    badSubscriber.inbound().subscribe(new ThrowingSubscriber());
    badPredicate.removedMembers(
        id -> {
          throw new IllegalStateException("expected by the test");
        });
    first.send(heartbeat(1));
    second.send(heartbeat(1));
    Await.until(
        "both are read", () -> b.recorder.peer(a.id).received.get(PeerChannel.MESSAGE).get() == 2);

    anotherGroupIsUnaffected();
  }

  private static final class ThrowingSubscriber implements CoreSubscriber<Message> {
    @Override
    public void onSubscribe(Subscription subscription) {
      subscription.request(1);
    }

    @Override
    public void onNext(Message message) {
      throw new IllegalStateException("expected by the test");
    }

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onComplete() {}
  }

  @Test
  void snapshotsAreLimitedPerHostAndHoldUpNoHeartbeat() {
    AtomicInteger saving = new AtomicInteger();
    SnapshotStore store =
        (snapshot, body) ->
            body.doOnSubscribe(subscription -> saving.incrementAndGet())
                .doOnNext(ByteBuf::release)
                .then(Mono.just(0L));
    Sinks.Empty<ByteBuf> end = Sinks.empty();
    List<CompletableFuture<Void>> transfers = new ArrayList<>();
    try (TestHost c = new TestHost(3)) {
      for (int group = 1; group <= 4; group++) {
        RaftTransport from = a.view(group, b);
        b.view(group, store, null, a).inbound().subscribe();
        awaitActive(from);
        transfers.add(from.sendSnapshot(snapshot(), end.asMono()).toFuture());
      }
      Await.until("four transfers", () -> saving.get() == 4);
      b.view(5, store, null, a, c).inbound().subscribe();
      RaftTransport fifth = a.view(5, b);
      RaftTransport other = c.view(5, b);
      awaitActive(fifth, other);
      Message fromOther = snapshot().toBuilder().setFrom(c.member.value()).build();

      Flux<ByteBuf> body = Flux.<ByteBuf>never().doOnSubscribe(read -> saving.incrementAndGet());
      assertBusy(fifth.sendSnapshot(snapshot(), body), "already sending 4");
      assertBusy(other.sendSnapshot(fromOther, body), "receiving other snapshots");
      assertThat(saving).hasValue(4);
      anotherGroupIsUnaffected();

      end.tryEmitEmpty();
      transfers.forEach(CompletableFuture::join);
      fifth.sendSnapshot(snapshot(), Flux.empty()).block(BOUND);
    }
  }

  private static void assertBusy(Mono<Void> transfer, String detail) {
    assertThatThrownBy(() -> transfer.block(BOUND))
        .hasMessageContaining(detail)
        .isInstanceOfSatisfying(
            LinkException.class,
            cause -> assertThat(cause.failure().reason()).isEqualTo(LinkFailure.Reason.BUSY));
  }

  @Test
  void stuckGroupsThatExhaustTheBudgetDoNotBlockOneWithDemand() {
    b.close();
    b = new TestHost(2, 8 << 20, config -> {});
    Message large = append(100_000);
    for (int group = 1; group <= 20; group++) {
      b.view(group, a);
      a.view(group, b).peer(b.member).send(Mono.just(large).repeat(19)).block(BOUND);
    }
    TestRecorder.PeerRecords records = b.recorder.peer(a.id);
    Await.until("all are read", () -> records.received.get(PeerChannel.MSGAPP).get() == 400);
    assertThat(400 - records.dropped(DropReason.FULL)).isBetween(30L, 41L);

    Collection<Message> received = collect(b.view(21, a).inbound());
    a.view(21, b).peer(b.member).send(Mono.just(large).repeat(19)).block(BOUND);

    Await.until("all arrive", () -> received.size() == 20);
  }

  @Test
  void publishersThatTogetherExceedTheBudgetAllComplete() {
    try (TestHost small = new TestHost(3, 4 << 20, config -> {})) {
      AtomicInteger arrived = new AtomicInteger();
      Message large = append(100_000).toBuilder().setFrom(small.member.value()).build();
      List<Mono<Void>> sending = new ArrayList<>();
      for (int group = 0; group < 50; group++) {
        b.view(group, small).inbound().subscribe(message -> arrived.incrementAndGet());
        sending.add(small.view(group, b).peer(b.member).send(Mono.just(large).repeat(3)));
      }

      Mono.when(sending).block(BOUND);

      Await.until("all arrive", () -> arrived.get() == 200);
    }
  }

  @Test
  void aHostCannotSpeakForAMemberThatIsActiveOnAnother() {
    RaftTransport to = b.view(1, a);
    Collection<Message> received = collect(to.inbound());
    awaitActive(a.view(1, b), to);
    try (TestHost c = new TestHost(3)) {
      RaftTransport clone = c.view(1, a.member, TransportRecorder.noop(), b);
      awaitActive(clone);

      clone.send(heartbeat(1));

      Await.until(
          "it is dropped", () -> b.recorder.peer(c.id).dropped(DropReason.WRONG_ADDRESS) == 1);
      assertThatThrownBy(() -> clone.sendSnapshot(snapshot()).block(BOUND))
          .hasMessageContaining("the sender is active on another host")
          .hasMessageContaining("(group 1)");
      clone.stop().block(BOUND);
    }
    assertThat(received).isEmpty();
    assertThat(TestHost.isActive(to)).isTrue();
  }

  @Test
  void eachViewRecordsItsOwnMessages() {
    TestRecorder sender = new TestRecorder();
    TestRecorder receiver = new TestRecorder();
    RaftTransport from = a.view(1, a.member, sender, b);
    Collection<Message> received = collect(b.view(1, b.member, receiver, a).inbound());
    awaitActive(from);
    anotherGroupIsUnaffected();

    from.send(append(10));

    Await.until("it arrives", () -> received.size() == 1);
    assertThat(sender.peer(b.member).sent.get(PeerChannel.MSGAPP)).hasValue(1);
    assertThat(receiver.peer(a.member).received.get(PeerChannel.MSGAPP)).hasValue(1);
  }

  @Test
  void aMessageForAnUnknownGroupIsDroppedAndCounted() {
    RaftTransport from = a.view(1, b);
    Collection<TransportEvent> events = collect(from.events());
    Await.until("it is sent", () -> from.send(heartbeat(1)).queued());
    Await.until(
        "it is counted", () -> b.recorder.peer(a.id).dropped(DropReason.UNKNOWN_GROUP) == 1);
    Await.until(
        "it is reported",
        () -> events.stream().anyMatch(TransportEvent.PeerUnreachable.class::isInstance));
    assertThat(TestHost.isActive(from)).isFalse();
    assertThatThrownBy(() -> from.sendSnapshot(snapshot()).block(BOUND))
        .hasMessageContaining("not running");

    anotherGroupIsUnaffected();
    assertThat(collect(b.view(1, a).inbound())).isEmpty();
  }

  // ---- life cycle -------------------------------------------------------------------------------

  @Test
  void aGroupIsRegisteredOnceAndMayBeRestarted() {
    RaftTransport from = a.view(1, b);
    RaftTransport first = b.view(1, a);
    assertThatIllegalStateException()
        .isThrownBy(() -> b.view(1, a))
        .withMessageContaining("group 1: running");
    awaitActive(from, first);

    first.stop().block(BOUND);
    Await.until("the peer is inactive", () -> !TestHost.isActive(from));
    CompletableFuture<Void> waiting = from.peer(b.member).send(Mono.just(heartbeat(1))).toFuture();
    Collection<Message> received = collect(b.view(1, a).inbound());

    waiting.join();
    Await.until("it arrives", () -> received.contains(heartbeat(1)));
    assertThat(a.recorder.peer(b.id).closed).isEmpty();
  }

  @Test
  void stoppingAHostSendsWhatIsQueuedAndStopsItsViews() {
    RaftTransport from = a.view(1, b);
    Collection<Message> received = collect(b.view(1, a).inbound());
    awaitActive(from);
    CompletableFuture<Void> endless = from.peer(b.member).send(Flux.never()).toFuture();
    IntStream.range(0, 100).forEach(i -> from.send(append(1000)));

    a.close();

    Await.until("all arrive", () -> received.size() == 100);
    assertThatThrownBy(endless::join).hasCauseInstanceOf(TransportStoppedException.class);
    assertThat(from.send(heartbeat(1))).isEqualTo(SendOutcome.STOPPED);
    assertThatThrownBy(() -> a.view(2)).isInstanceOf(TransportStoppedException.class);
  }

  @Test
  void allGroupsFindARestartedHost() {
    RaftTransport[] views =
        LongStream.range(0, 50).mapToObj(group -> a.view(group, b)).toArray(RaftTransport[]::new);
    LongStream.range(0, 50).forEach(group -> b.view(group, a));
    awaitActive(views);
    try (TcpProxy address = new TcpProxy(b.url().port())) {
      Stream.of(views).forEach(view -> view.updatePeer(b.member, PeerUrls.of(address.url())));
      b.close();
      Await.until("all are inactive", () -> Stream.of(views).noneMatch(TestHost::isActive));
      // The members' last notices arrive before the link is lost.
      Await.until("the link is down", () -> views[0].send(heartbeat(1)) == SendOutcome.FULL);

      b = new TestHost(2);
      address.target(b.url().port());
      Collection<Message> received =
          collect(Flux.range(0, 50).map(group -> b.view(group, a)).flatMap(RaftTransport::inbound));
      awaitActive(views);
      Stream.of(views).forEach(view -> view.send(heartbeat(1)));
      Await.until("all arrive", () -> received.size() == 50);
    }
  }

  @Test
  void aHostThatHasMovedReconnectsBeforeAnyGroupUpdatesItsUrls() {
    RaftTransport from = a.view(1, SnapshotStore.refusing(), Mono::just, b);
    awaitActive(from, b.view(1, a));
    TestHost moved = new TestHost(2);
    b.close();
    b = moved;

    assertThat(b.transport.group(1).request(a.url(), PING).retry(3).block(BOUND)).isEqualTo(PING);
    Collection<Message> received = collect(b.view(1, a).inbound());
    from.updatePeer(b.member, b.urls());
    Await.until("it arrives", () -> from.send(heartbeat(1)).queued() && !received.isEmpty());
  }

  @Test
  void aPublisherFindsALateMemberThatDoesNotKnowItsSender() {
    RaftTransport leader = a.view(1);
    Collection<TransportEvent> events = collect(leader.events());
    leader.addPeer(b.member, b.urls());
    CompletableFuture<Void> sent = leader.peer(b.member).send(Mono.just(heartbeat(1))).toFuture();
    Await.until("the member is reported as absent", () -> !events.isEmpty());

    Collection<Message> received = collect(b.view(1).inbound());

    Await.until("it arrives", () -> sent.isDone() && received.contains(heartbeat(1)));
  }

  @Test
  void stoppingAViewCancelsTheSnapshotThatItIsSaving() {
    AtomicInteger saving = new AtomicInteger();
    SnapshotStore store =
        (snapshot, body) ->
            body.doOnNext(ByteBuf::release)
                .then(Mono.just(0L))
                .doOnSubscribe(subscription -> saving.incrementAndGet())
                .doOnCancel(saving::decrementAndGet);
    RaftTransport to = b.view(1, store, null, a);
    CompletableFuture<Void> transfer =
        a.view(1, b).sendSnapshot(snapshot(), Flux.never()).toFuture();
    Await.until("it is being saved", () -> saving.get() == 1);

    to.stop().block(BOUND);

    Await.until("both ends stop", () -> saving.get() == 0 && transfer.isCompletedExceptionally());
    anotherGroupIsUnaffected();
  }

  @Test
  void aMemberRespondsToOneThatItDoesNotKnow() {
    RaftTransport leader = a.view(1, b);
    RaftTransport lagging = b.view(1);
    Message response = TestMessages.numbered(b.member, a.member, 1);
    lagging.inbound().subscribe(message -> lagging.send(response));
    Collection<Message> received = collect(leader.inbound());
    awaitActive(leader);

    leader.send(heartbeat(1));

    Await.until("the response arrives", () -> received.contains(response));
    assertThat(lagging.peers()).isEmpty();
  }

  @Test
  void aMemberIsNotifiedOfItsRemovalWithoutSending() {
    RaftTransport learner = a.view(1, b);
    RaftTransport leader = b.view(1, a);
    Collection<TransportEvent> events = collect(learner.events());
    awaitActive(learner, leader);

    leader.removedMembers(a.member::equals);
    leader.removePeer(a.member);

    Await.until(
        "it is notified",
        () -> events.stream().anyMatch(TransportEvent.MemberRemoved.class::isInstance));
    anotherGroupIsUnaffected();
  }

  @Test
  void controlRequestsFailOneByOne() {
    b.view(1, SnapshotStore.refusing(), request -> Mono.never());
    b.view(2, SnapshotStore.refusing(), request -> Mono.error(new IllegalStateException("busy")));
    b.view(3, SnapshotStore.refusing(), Mono::just);
    ByteString largest = ByteString.copyFrom(new byte[TransportFactory.MAX_CONTROL_BYTES]);
    List<CompletableFuture<ByteString>> stuck =
        IntStream.range(0, 64).mapToObj(i -> request(1, b.url()).toFuture()).toList();

    assertThatThrownBy(() -> request(1, b.url()).block(BOUND))
        .hasMessageEndingWith("handling too many requests");
    assertThatThrownBy(() -> request(2, b.url()).block(BOUND)).hasMessageEndingWith("failed: busy");
    assertThatThrownBy(() -> request(4, b.url()).block(BOUND)).hasMessageContaining("not running");
    assertThatThrownBy(() -> request(3, PeerUrl.parse(RaftwirePeer.NOWHERE)).block(BOUND))
        .isInstanceOf(RaftwireException.class);
    assertThat(a.transport.group(3).request(b.url(), largest).block(BOUND)).isEqualTo(largest);
    assertThatThrownBy(
            () -> a.transport.group(3).request(b.url(), largest.concat(PING)).block(BOUND))
        .isInstanceOf(IllegalArgumentException.class);

    b.close();
    Await.until(
        "all fail", () -> stuck.stream().allMatch(CompletableFuture::isCompletedExceptionally));
  }

  private Mono<ByteString> request(long group, PeerUrl url) {
    return a.transport.group(group).request(url, PING);
  }
}
