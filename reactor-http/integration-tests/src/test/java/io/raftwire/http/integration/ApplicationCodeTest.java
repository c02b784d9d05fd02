// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.http.integration.RandomOperators.compute;
import static io.raftwire.http.testkit.Member.WAIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.LinkException;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.Payloads;
import io.raftwire.Peer;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.TransportEvent;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Recording;
import io.raftwire.http.testkit.Sample;
import io.raftwire.http.testkit.TestHost;
import io.raftwire.http.testkit.TestRecorder;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.subscriber.TestSubscriber;

/**
 * Slow or absent code of the application, beside the HTTP transports of members and of hosts. What
 * holds for every transport is in {@link HttpTransportContractTest}.
 */
@Isolated
@Timeout(90)
class ApplicationCodeTest {

  // Longer than a turn.
  private static final long SLOW_MICROS = 3_000;

  private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftwire");
  private final Level level = logger.getLevel();
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
      };
  private final Disposable.Composite subscriptions = Disposables.composite();
  private final List<AutoCloseable> open = new ArrayList<>();
  private final Map<MemberId, Recording> recordings = new HashMap<>();
  private final AtomicInteger steps = new AtomicInteger();
  private final AtomicInteger stepsOnEventLoops = new AtomicInteger();

  @BeforeEach
  void captureTheLog() {
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.INFO);
  }

  @AfterEach
  void close() throws Exception {
    logger.setLevel(level);
    logger.detachAppender(appender);
    subscriptions.dispose();
    for (AutoCloseable closeable : open) {
      closeable.close();
    }
  }

  // ---- turns ------------------------------------------------------------------------------------

  @ParameterizedTest
  @ValueSource(strings = {"subscribe", "bind", "request"})
  void aSlowSubscriberBesideAFastPeerKeepsNeitherItsThreadNorAnEventLoop(String call) {
    RaftTransport one = member(1).transport();
    flood(join(one, member(2).transport()), 100);
    Await.until("messages wait", () -> recordings.get(one.id()).stalls() > 0);

    subscriptions.add(
        returns(
            () ->
                switch (call) {
                  case "subscribe" -> one.inbound().subscribe(this::slowStep);
                  case "bind" -> RaftBinding.bind(m -> Mono.fromRunnable(() -> slowStep(m)), one);
                  default -> requestAll(one.inbound().doOnNext(this::slowStep));
                }));

    assertFewStepsRunOnEventLoops();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "fused",
        "hidden",
        "repeated",
        "one by one",
        "in response",
        "prefetched",
        "at the start"
      })
  void aSlowPublisherKeepsNeitherItsThreadNorAnEventLoop(String source) {
    Member first = Member.create(1, config -> config.drainTimeout(Duration.ZERO));
    open.add(first);
    RaftTransport one = first.transport();
    Member two = member(2).takingAll();
    one.addPeer(two.id(), two.urls());
    Peer peer = one.peer(two.id());
    Mono<Message> single = Mono.fromSupplier(() -> bulk(two.id(), 100)).doOnNext(this::slowStep);
    Flux<Message> endless = endless(two.id(), 100).doOnNext(this::slowStep);
    Flux<?> sending =
        switch (source) {
          case "fused" -> peer.send(endless).flux();
          case "hidden" -> peer.send(endless.hide()).flux();
          case "repeated" -> peer.send(single).repeat();
          case "one by one" ->
              one.inbound().concatMap(m -> endless.concatMap(e -> peer.send(Mono.just(e))));
          case "in response" -> peer.send(one.inbound().concatMap(request -> endless)).flux();
          case "prefetched" -> peer.send(one.inbound().flatMap(request -> endless.hide())).flux();
          default ->
              one.start().then(RaftBinding.bind(m -> Mono.empty(), one).send(endless)).flux();
        };
    // The peer is not connected yet, so an event loop resumes the publisher.
    subscriptions.add(returns(() -> sending.subscribe()));
    two.addPeers(first.started());
    Await.until("the peer is active", () -> first.active(two) && two.active(first));
    two.transport().offer(Payloads.urgent(one.id(), ByteString.EMPTY));

    assertFewStepsRunOnEventLoops();
  }

  @Test
  void aSlowSourceBeforePublishOnLeavesTheSubscribingThread() {
    Peer peer = join(member(2).takingAll().transport(), member(1).transport());
    Flux<Message> source = endless(peer.id(), 100).hide().doOnNext(this::slowStep);

    subscriptions.add(
        returns(() -> peer.send(source.publishOn(Schedulers.boundedElastic(), 8)).subscribe()));

    assertFewStepsRunOnEventLoops();
  }

  @Test
  void theSameHoldsBetweenHosts() {
    TestHost one = host(1);
    TestHost two = host(2);
    HostPeer peer = one.add(two);
    GroupMessage append = TestHost.of(1, Sample.append(1, 2, 1, 100));
    subscriptions.add(
        returns(() -> peer.send(Mono.just(append).repeat().doOnNext(this::slowStep)).subscribe()));
    one.join(two);
    assertFewStepsRunOnEventLoops();

    subscriptions.add(peer.send(Mono.just(append).repeat()).subscribe());
    Set<String> threads = ConcurrentHashMap.newKeySet();
    Flux<?> frames =
        two.transport
            .inbound()
            .doOnNext(frame -> compute(SLOW_MICROS))
            .doOnNext(frame -> threads.add(Thread.currentThread().getName()));
    subscriptions.add(returns(() -> frames.subscribe()));
    Await.until("a worker takes over", () -> threads.contains("raftwire-worker"));
  }

  /** The subscriber responds to each message with a send of its own, also late in its turn. */
  @Test
  void successiveSendsOfOneMessageKeepTheirOrder() {
    Member one = member(1);
    Member two = member(2).takingAll();
    Peer back = join(two.transport(), one.transport());
    one.transport()
        .inbound()
        .doOnNext(this::slowStep)
        .subscribe(m -> back.send(Mono.just(Sample.append(1, 2, m.getIndex(), 1))).subscribe());

    two.transport()
        .peer(one.id())
        .send(Flux.range(0, 100).map(i -> Sample.append(2, 1, i, 1)))
        .block();

    Await.until("all responses", () -> two.inbound().size() == 100);
    assertThat(two.inbound()).map(Message::getIndex).isSorted();
  }

  // ---- urgent messages --------------------------------------------------------------------------

  /** The flood takes either stream. */
  @ParameterizedTest
  @ValueSource(strings = {"MsgBulkPayload", "MsgAppResp"})
  void aHeartbeatWaitsForNoBacklogOfAnotherPeer(MessageType flood) {
    RaftTransport one = member(1).transport();
    Peer fromTwo = join(one, member(2).transport());
    Peer fromThree = join(one, member(3).transport());
    TestSubscriber<Message> subscriber = TestSubscriber.builder().initialRequest(0).build();
    one.inbound().subscribe(subscriber);
    Message small = Message.newBuilder().setType(flood).build();
    subscriptions.add(fromTwo.send(Mono.just(small).repeat()).subscribe());
    Recording received = recordings.get(one.id());
    Await.until("a backlog", () -> received.received(MessageClass.of(flood)) >= 4_096);

    fromThree.send(Mono.just(Sample.message(MessageType.MsgHeartbeat, 3, 1, 0))).block();
    Await.until("the heartbeat is read", () -> received.received(MessageClass.HEARTBEAT) == 1);
    subscriber.request(2);

    Await.until("two messages", () -> subscriber.getReceivedOnNext().size() == 2);
    assertThat(subscriber.getReceivedOnNext()).map(Message::getFrom).containsExactly(2L, 3L);
    // The bound of 4,096 is exceeded by what one read of 64 KiB contains.
    assertThat(received.received(MessageClass.of(flood))).isLessThan(12_000);
  }

  // ---- locks ------------------------------------------------------------------------------------

  @Test
  void aSubscriberThatNeedsTheCallersLockDelaysNoRemoval() {
    RaftTransport one = member(1).transport();
    Peer toTwo = join(member(2).transport(), one);
    TestHost host = host(3);
    HostPeer toHost = host.join(host(4));
    Message snapshot = Sample.snapshot(1, 2, 1);
    GroupMessage ofGroup = TestHost.of(1, snapshot);
    Object lock = new Object();
    Set<Thread> signalling = ConcurrentHashMap.newKeySet();
    List<CompletableFuture<Throwable>> errors = new ArrayList<>();
    for (Mono<Void> pending :
        List.of(
            toTwo.send(Flux.never()),
            toHost.send(Flux.never()),
            one.sendSnapshot(snapshot, Flux.never()),
            host.transport.sendSnapshot(toHost.id(), ofGroup, Flux.never()))) {
      CompletableFuture<Throwable> error = new CompletableFuture<>();
      errors.add(error);
      pending.subscribe(
          null,
          cause -> {
            synchronized (lock) {
              signalling.add(Thread.currentThread());
              error.complete(cause);
            }
          });
    }

    synchronized (lock) {
      one.removePeer(toTwo.id());
      host.transport.removePeer(toHost.id());
      one.addPeer(MemberId.of(5), PeerUrls.of("http://127.0.0.1:1"));
    }

    assertThat(errors.stream().map(CompletableFuture::join))
        .hasExactlyElementsOfTypes(
            UnknownPeerException.class,
            UnknownPeerException.class,
            LinkException.class,
            LinkException.class);
    assertThat(signalling).map(Thread::getName).containsOnly("raftwire-worker");
  }

  @Test
  void thousandsOfPendingSendsTakeFewThreads() {
    RaftTransport one = member(1).transport();
    one.addPeer(MemberId.of(2), PeerUrls.of("http://127.0.0.1:1"));
    Peer peer = one.peer(MemberId.of(2));
    Object lock = new Object();
    AtomicInteger entered = new AtomicInteger();
    AtomicInteger failed = new AtomicInteger();
    for (int i = 0; i < 1_000; i++) {
      peer.send(Mono.just(bulk(peer.id(), 1)))
          .subscribe(
              null,
              cause -> {
                entered.incrementAndGet();
                synchronized (lock) {
                  failed.incrementAndGet();
                }
              });
    }

    synchronized (lock) {
      one.removePeer(peer.id());
      Await.until("the signals begin", () -> entered.get() >= 8);
      assertThat(entered).hasValue(8);
    }

    Await.until("all have failed", () -> failed.get() == 1_000);
  }

  // ---- stalls -----------------------------------------------------------------------------------

  @Test
  @Tag("long")
  void messagesWithoutASubscriberAreAStallWithOneWarning() {
    RaftTransport one = member(1).transport();
    one.inbound().timeout(Duration.ofMillis(1)).onErrorComplete().blockLast();
    flood(join(one, member(2).transport()), 1_000);

    Await.until("a warning", () -> !lines("WARN 1: received messages are waiting").isEmpty());
    Await.during("no other", Duration.ofMillis(1_500), () -> lines("WARN 1: received").size() == 1);
    assertThat(recordings.get(one.id()).stalls()).isOne();
  }

  /** Neither stream is read, so only the probes can show that the link is gone, and is back. */
  @Test
  @Tag("long")
  void aPeerThatVanishesDuringAStallBecomesInactive() {
    UnaryOperator<RaftHttpConfig.Builder> quick = c -> c.linkTimeout(Duration.ofSeconds(2));
    Member one = member(1, quick);
    Member two = member(2, quick);
    TcpProxy toOne = proxy(one);
    TcpProxy toTwo = proxy(two);
    one.transport().addPeer(two.id(), PeerUrls.of(toTwo.url()));
    two.transport().addPeer(one.id(), PeerUrls.of(toOne.url()));
    awaitStreams(one.transport(), two.transport());
    Peer fromTwo = two.transport().peer(one.id());
    flood(fromTwo, 10_000);
    Message response = Sample.message(MessageType.MsgAppResp, 2, 1, 0);
    subscriptions.add(fromTwo.send(Mono.just(response).repeat()).subscribe());
    Recording received = recordings.get(one.id());
    Await.until(
        "both streams are paused",
        () ->
            received.received(MessageClass.APPEND) >= 4_096
                && received.received(MessageClass.BULK) >= 105);

    List.of(toOne, toTwo).forEach(TcpProxy::stall);
    Await.until("the peer is inactive", () -> !one.active(two));
    Await.until("an event", () -> !one.events(TransportEvent.PeerInactive.class).isEmpty());

    List.of(toOne, toTwo).forEach(TcpProxy::flow);
    Await.until("the peer is active again", () -> one.active(two));
  }

  @Test
  @Tag("long")
  void aPeerThatStopsDuringAStallBecomesInactiveAndItsMessagesRemain() {
    Member one = member(1, config -> config.linkTimeout(Duration.ofSeconds(2)));
    Member two = member(2);
    flood(join(one.transport(), two.transport()), 10_000);
    Await.until("a pause", () -> recordings.get(one.id()).received(MessageClass.BULK) >= 105);

    two.close();

    Await.until("the peer is inactive", () -> !one.active(two));
    assertThat(one.transport().inbound().take(105).count().block(WAIT)).isEqualTo(105);
  }

  @Test
  void aStopThatDropsMessagesLogsOneLine() {
    Member one = member(1);
    Member two = member(2);
    Peer peer = join(two.transport(), one.transport());
    long queued = 0;
    while (one.transport().offer(bulk(peer.id(), 100_000)).queued()) {
      queued++;
    }
    Recording received = recordings.get(two.id());
    Await.until("a pause", () -> received.received(MessageClass.BULK) >= 11);
    lines.clear();

    one.close();
    two.close();

    long unsent = queued - recordings.get(one.id()).sent(PeerChannel.MSGAPP);
    assertThat(lines)
        .filteredOn(line -> line.contains("dropped"))
        .containsExactly(
            "WARN 1: stopped, and dropped %d unsent and 0 received message(s)".formatted(unsent),
            "INFO 2: stopped, and dropped 0 unsent and %d received message(s)"
                .formatted(received.received(MessageClass.BULK)));
  }

  @Test
  @Tag("long")
  void aHostThatVanishesDuringAStallIsDisconnectedAndItsStopLogsOneLine() {
    List<TcpProxy> proxies = List.of(new TcpProxy(), new TcpProxy());
    open.addAll(proxies);
    TestHost one = hostBehind(1, proxies.get(0));
    TestHost two = hostBehind(2, proxies.get(1));
    HostPeer toTwo = one.join(two);
    for (MessageType type : List.of(MessageType.MsgApp, MessageType.MsgAppResp)) {
      GroupMessage message = TestHost.of(1, Sample.message(type, 2, 1, 0));
      subscriptions.add(
          two.add(one).send(Mono.just(message).repeat()).onErrorComplete().subscribe());
    }
    TestRecorder.PeerRecords records = one.recorder.peer(two.id);
    Await.until(
        "both streams are paused",
        () ->
            records.received.get(PeerChannel.MSGAPP).get() > 1_000
                && records.received.get(PeerChannel.MESSAGE).get() > 1_000);

    proxies.forEach(TcpProxy::stall);
    Await.until("the host is disconnected", () -> !toTwo.isConnected());

    one.close();
    assertThat(lines).filteredOn(line -> line.contains("a1: stopped, and dropped")).hasSize(1);
  }

  // ---- helpers ----------------------------------------------------------------------------------

  private void slowStep(Object item) {
    compute(SLOW_MICROS);
    steps.incrementAndGet();
    stepsOnEventLoops.addAndGet(Schedulers.isInNonBlockingThread() ? 1 : 0);
  }

  // A publisher may use up the demand of 32 that it already has, and on a busy machine repeatedly.
  private void assertFewStepsRunOnEventLoops() {
    Await.until("the flux continues elsewhere", () -> steps.get() - stepsOnEventLoops.get() > 100);
    assertThat(stepsOnEventLoops).hasValueLessThan(200);
  }

  private static Disposable requestAll(Flux<Message> messages) {
    TestSubscriber<Message> subscriber = TestSubscriber.builder().initialRequest(0).build();
    messages.subscribe(subscriber);
    subscriber.request(Long.MAX_VALUE);
    return subscriber::cancel;
  }

  private static <T> T returns(Supplier<T> call) {
    return assertTimeoutPreemptively(WAIT, call::get, "the call has not returned");
  }

  private void flood(Peer peer, int bytes) {
    subscriptions.add(peer.send(endless(peer.id(), bytes)).onErrorComplete().subscribe());
  }

  private static Flux<Message> endless(MemberId to, int bytes) {
    return Flux.range(0, Integer.MAX_VALUE).map(any -> bulk(to, bytes));
  }

  private static Message bulk(MemberId to, int bytes) {
    return Payloads.bulk(to, ByteString.copyFrom(new byte[bytes]));
  }

  private List<String> lines(String start) {
    return lines.stream().filter(line -> line.startsWith(start)).toList();
  }

  /** Connects two members, and returns the sender's peer for the receiver. */
  private Peer join(RaftTransport receiver, RaftTransport sender) {
    receiver.addPeer(sender.id(), urls(sender));
    sender.addPeer(receiver.id(), urls(receiver));
    awaitStreams(receiver, sender);
    return sender.peer(receiver.id());
  }

  private void awaitStreams(RaftTransport one, RaftTransport other) {
    Await.until(
        "all streams are open",
        () ->
            recordings.get(one.id()).outgoingStreams(other.id()) >= 2
                && recordings.get(other.id()).outgoingStreams(one.id()) >= 2);
  }

  private static PeerUrls urls(RaftTransport transport) {
    return ((RaftHttpTransport) transport).advertisedUrls().orElseThrow();
  }

  private Member member(long id) {
    return member(id, config -> config.linkTimeout(Member.PATIENT_LINK_TIMEOUT));
  }

  private Member member(long id, UnaryOperator<RaftHttpConfig.Builder> change) {
    Recording recording = new Recording();
    recordings.put(MemberId.of(id), recording);
    Member member =
        Member.create(
            id,
            c ->
                change.apply(
                    c.recorder(recording)
                        .drainTimeout(Duration.ZERO)
                        .snapshotStore((snapshot, body) -> body.map(ByteBuf::release).count())));
    open.add(member);
    return member.started();
  }

  private TestHost host(long id) {
    TestHost host = new TestHost(id, config -> config.drainTimeout(Duration.ZERO));
    host.snapshots = (from, snapshot, body) -> body.map(ByteBuf::release).then();
    open.add(host);
    return host;
  }

  private TestHost hostBehind(long id, TcpProxy proxy) {
    int port = Ports.free();
    proxy.target(port);
    TestHost host =
        new TestHost(
            id,
            config ->
                config
                    .listenUrls(PeerUrls.of("http://127.0.0.1:" + port))
                    .advertisedUrls(PeerUrls.of(proxy.url()))
                    .linkTimeout(Duration.ofSeconds(2))
                    .drainTimeout(Duration.ZERO));
    open.add(host);
    return host;
  }

  private TcpProxy proxy(Member member) {
    TcpProxy proxy = new TcpProxy(member.port());
    open.add(proxy);
    return proxy;
  }
}
