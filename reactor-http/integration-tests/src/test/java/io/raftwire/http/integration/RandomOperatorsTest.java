// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.Peer;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SnapshotStore;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.TestRecorder;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Composes {@link RandomOperators} around {@code inbound()} and {@code send}, while peers come and
 * go, links break and members stop. Each call must return, no signal may arrive under a lock of the
 * transport, no message may vanish or arrive twice, and no buffer may leak.
 *
 * <p>{@code -Doperators.seeds=2000} runs more seeds, and {@code -Doperators.seed=N} starts with
 * that one. A seed fixes the operators and the actions, but not how the threads interleave.
 */
class RandomOperatorsTest {

  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final int MEMBERS = 3;

  private static final SnapshotStore STORE = (snapshot, body) -> body.map(ByteBuf::release).count();

  private final Queue<String> actions = new ConcurrentLinkedQueue<>();
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final List<Node> nodes = new ArrayList<>();
  private final Disposable.Composite subscriptions = Disposables.composite();
  private final Object lock = new Object();
  private final AtomicLong inspections = new AtomicLong();
  // The thread that is in removePeer or stop.
  private volatile @Nullable Thread closing;

  // Each message has its own index, and at most one fate.
  private final AtomicLong emitted = new AtomicLong();
  private final Map<Long, String> fates = new ConcurrentHashMap<>();
  private final AtomicLong unsent = new AtomicLong();
  private final Queue<ByteBuf> buffers = new ConcurrentLinkedQueue<>();
  private boolean http;

  static LongStream seeds() {
    long first = Long.getLong("operators.seed", new Random().nextInt(1 << 30));
    return LongStream.range(first, first + Integer.getInteger("operators.seeds", 8));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void theApplicationHarmsOnlyItself(long seed) {
    System.out.println("RandomOperatorsTest: seed " + seed);
    try {
      // Neighbouring seeds would give a Random nearly the same first values.
      assertTimeoutPreemptively(WAIT, () -> run(new Random(seed * 0x9e3779b97f4a7c15L)));
      await()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(10))
          .atMost(Member.WAIT)
          .untilAsserted(this::verify);
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("seed " + seed + ", after\n" + String.join("\n", actions), e);
    } finally {
      subscriptions.dispose();
      nodes.forEach(node -> node.proxy.close());
    }
  }

  private void run(Random random) {
    http = random.nextInt(4) > 0;
    MemoryNetwork network = new MemoryNetwork();
    for (int id = 1; id <= MEMBERS; id++) {
      nodes.add(new Node(MemberId.of(id), network, random.nextInt(4) == 0));
    }
    actions.add(http ? "over HTTP" : "in memory");
    nodes.forEach(Node::start);
    nodes.forEach(node -> nodes.forEach(node::add));
    if (random.nextInt(4) > 0) {
      await()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(2))
          .atMost(WAIT)
          .until(this::isConnected);
    }
    for (int steps = 10 + random.nextInt(15); steps > 0; steps--) {
      int index = random.nextInt(MEMBERS);
      act(nodes.get(index), nodes.get((index + 1 + random.nextInt(MEMBERS - 1)) % MEMBERS), random);
      LockSupport.parkNanos(random.nextInt(8_000_000));
    }
    Flux.fromIterable(nodes).flatMap(node -> node.transport.stop()).blockLast();
    subscriptions.dispose();
  }

  private boolean isConnected() {
    return nodes.stream()
        .flatMap(node -> node.transport.peers().stream())
        .allMatch(peer -> peer.activeSince().isPresent());
  }

  private void act(Node node, Node other, Random random) {
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4, 5, 6 -> node.send(other, new Random(random.nextLong()));
      case 7, 8, 9, 10, 11 -> node.receive(new Random(random.nextLong()));
      case 12, 13 -> node.sendSnapshot(other, new Random(random.nextLong()));
      case 14, 15 -> node.close("removes " + other, () -> node.transport.removePeer(other.id));
      case 16 -> node.add(other);
      case 17, 18 -> {
        actions.add(node + " loses its accepted connections");
        node.proxy.closeConnections();
      }
      default -> node.close("stops", () -> node.transport.stop().subscribe());
    }
  }

  private void verify() {
    // What still waits goes to the discard hook of a subscriber.
    nodes.forEach(node -> node.inbound().retry().blockLast());
    assertThat(violations).isEmpty();
    assertThat(buffers.stream().filter(buffer -> buffer.refCnt() > 0).count())
        .as("leaked buffers")
        .isZero();
    if (!http) {
      assertThat(fates.size()).as("received or discarded").isEqualTo(emitted.get());
      return;
    }
    long sent = sum(RandomOperatorsTest::sent);
    assertThat(unsent.get() + sent + sum(records -> records.dropped.get()))
        .as("discarded, sent and dropped")
        .isEqualTo(emitted.get());
    // A POST counts as sent once it has been emitted. One that is withdrawn counts as dropped.
    long arrived =
        sum(records -> records.received.get(PeerChannel.MESSAGE).get())
            + sum(records -> records.received.get(PeerChannel.MSGAPP).get())
            + sum(records -> records.sent.get(PeerChannel.PIPELINE).get());
    assertThat(fates.size() - unsent.get())
        .as("emitted or discarded")
        .isGreaterThanOrEqualTo(arrived);
  }

  private static long sent(TestRecorder.PeerRecords records) {
    return records.sent.entrySet().stream()
        .filter(channel -> channel.getKey() != PeerChannel.SNAPSHOT)
        .mapToLong(channel -> channel.getValue().get())
        .sum();
  }

  private long sum(ToLongFunction<TestRecorder.PeerRecords> count) {
    return nodes.stream()
        .flatMap(node -> nodes.stream().map(peer -> node.recorder.peer(peer.id)))
        .mapToLong(count)
        .sum();
  }

  private void record(Message message, String fate) {
    String earlier =
        message.getType() == MessageType.MsgSnap ? null : fates.put(message.getIndex(), fate);
    if (earlier != null) {
      violations.add("message " + message.getIndex() + " was " + earlier + " and " + fate);
    }
  }

  // A transport in memory counts its turns instead of timing them, so slow steps make them long.
  private <T> RandomOperators<T> operators(Random random) {
    return RandomOperators.of(random, http, this::cleanUp);
  }

  /** What the application does in {@code doFinally}. */
  private void cleanUp() {
    Thread thread = Thread.currentThread();
    if (thread.equals(closing)) {
      violations.add("a signal within removePeer or stop");
    }
    synchronized (lock) {
      long[] id = {thread.threadId()};
      // The look at the stack stops all threads, which a spinning retry would do all the time.
      if (inspections.incrementAndGet() <= 20) {
        for (MonitorInfo held :
            ManagementFactory.getThreadMXBean()
                .getThreadInfo(id, true, false)[0]
                .getLockedMonitors()) {
          if (held.getClassName().startsWith("io.raftwire")) {
            violations.add("a signal under the lock of " + held.getClassName());
          }
        }
      }
    }
  }

  /** A member, which the others reach through a proxy. */
  private final class Node {
    final MemberId id;
    final TcpProxy proxy = new TcpProxy();
    final PeerUrls urls = PeerUrls.of(proxy.url());
    final TestRecorder recorder = new TestRecorder();
    final RaftTransport transport;
    private final int port = Ports.free();
    private final Disposable.Swap receiving = Disposables.swap();

    Node(MemberId id, MemoryNetwork network, boolean decorated) {
      this.id = id;
      RaftTransport plain =
          http
              ? RaftHttpTransport.create(
                  RaftHttpConfig.builder(id, Member.CLUSTER)
                      .listenUrls(PeerUrls.of("http://127.0.0.1:" + port))
                      .advertisedUrls(urls)
                      .drainTimeout(Duration.ofMillis(20))
                      .snapshotStore(STORE)
                      .recorder(recorder)
                      .build())
              : network.transport(id, urls, STORE);
      this.transport = decorated ? FaultyTransport.over(plain) : plain;
      subscriptions.add(receiving);
    }

    void start() {
      transport.start().block();
      proxy.target(port);
    }

    void add(Node other) {
      if (other != this) {
        synchronized (lock) {
          transport.addPeer(other.id, other.urls);
        }
      }
    }

    void close(String action, Runnable call) {
      actions.add(this + " " + action);
      synchronized (lock) {
        closing = Thread.currentThread();
        call.run();
        closing = null;
      }
    }

    Flux<Message> inbound() {
      return transport
          .inbound()
          .doOnDiscard(Message.class, message -> record(message, "discarded at the receiver"))
          .hide()
          .doOnNext(message -> record(message, "received"));
    }

    void receive(Random random) {
      RandomOperators<Message> operators = operators(random);
      // Otherwise the new subscriber is the second one, and fails.
      boolean replaces = random.nextInt(4) > 0;
      actions.add(
          this + (replaces ? " replaces its subscriber by" : " adds") + " inbound()" + operators);
      if (replaces) {
        receiving.update(Disposables.disposed());
      }
      Disposable subscription = operators.apply(inbound()).onErrorComplete().subscribe();
      subscriptions.add(subscription);
      if (replaces) {
        receiving.update(subscription);
      }
    }

    void send(Node other, Random random) {
      Peer peer = transport.findPeer(other.id).orElse(null);
      if (peer == null) {
        return;
      }
      int count = new int[] {1, 20, 5_000, Integer.MAX_VALUE}[random.nextInt(4)];
      boolean fails = random.nextInt(4) == 0;
      MessageType type =
          List.of(MessageType.MsgApp, MessageType.MsgAppResp, MessageType.MsgBulkPayload)
              .get(random.nextInt(3));
      ByteString padding = ByteString.copyFrom(new byte[1 << random.nextInt(14)]);
      RandomOperators<Integer> before = operators(random);
      RandomOperators<Void> after = operators(random);
      actions.add(
          "%s sends %d %s of %d bytes%s to %s: send(source%s)%s"
              .formatted(
                  this,
                  count,
                  type,
                  padding.size(),
                  fails ? " and an error" : "",
                  other,
                  before,
                  after));
      Flux<Message> messages =
          before
              // With fusion, an operator that is cancelled would discard all of an endless range.
              .apply(Flux.range(0, count).hide())
              .concatWith(fails ? Mono.error(new ArithmeticException()) : Mono.empty())
              .map(
                  any ->
                      Message.newBuilder()
                          .setType(type)
                          .setIndex(emitted.incrementAndGet())
                          .setContext(padding)
                          .build());
      Mono<Void> sent =
          peer.send(messages)
              .doOnDiscard(
                  Message.class,
                  message -> {
                    record(message, "discarded at the sender");
                    unsent.incrementAndGet();
                  });
      subscriptions.add(after.apply(sent.flux()).onErrorComplete().subscribe());
    }

    void sendSnapshot(Node other, Random random) {
      int parts = 1 + random.nextInt(300);
      // In memory, the cancellation reaches publishOn at once, which can then leak its queue.
      boolean hops = random.nextBoolean() && http;
      Duration timeout = Duration.ofMillis(1 + random.nextInt(30));
      actions.add(
          "%s sends a snapshot of %d parts%s to %s within %s"
              .formatted(this, parts, hops ? " with publishOn" : "", other, timeout));
      Flux<ByteBuf> body =
          Flux.range(0, parts)
              .hide()
              .map(any -> Unpooled.buffer(1024).writeZero(1024))
              .doOnNext(buffers::add)
              .doFinally(signal -> cleanUp());
      transport
          .sendSnapshot(
              Payloads.snapshot(other.id, 1, ByteString.EMPTY),
              hops ? body.publishOn(Schedulers.boundedElastic(), 32) : body)
          .timeout(timeout)
          .doFinally(signal -> cleanUp())
          .onErrorComplete()
          .subscribe();
    }

    @Override
    public String toString() {
      return "member " + id;
    }
  }
}
