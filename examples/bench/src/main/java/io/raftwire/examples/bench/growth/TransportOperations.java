// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import static io.raftwire.examples.bench.growth.Transports.addPeer;

import com.google.protobuf.ByteString;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/** The operations of the transport. */
final class TransportOperations {

  static final List<Operation> ALL =
      List.of(
          new Operation("sends-arrive", "sends", 5_000, TransportOperations::sendsArrive),
          new Operation("sends-cancelled", "sends", 15_000, TransportOperations::sendsCancelled),
          new Operation("sends-fail", "sends", 8_000, TransportOperations::sendsFail),
          new Operation("sends-to-host", "groups", 1_100, TransportOperations::sendsToHost),
          new Operation("peers", "peers", 20, TransportOperations::peers),
          new Operation("peers-scrape", "peers", 40, TransportOperations::scrape),
          new Operation("event-subscribers", "subscribers", 3_000, TransportOperations::events),
          new Operation("snapshot-send", "MiB", 48, TransportOperations::snapshot));

  private static final int WAIT_SECONDS = 120;
  private static final int MIB = 1 << 20;

  // These have different lanes and sizes.
  private static final List<Message> MESSAGES =
      List.of(
          message(MessageType.MsgApp, 1024),
          message(MessageType.MsgProp, 64),
          message(MessageType.MsgApp, 64),
          message(MessageType.MsgReadIndex, 8));

  private TransportOperations() {}

  /** Sends wait for an inactive peer, which then connects. */
  private static void sendsArrive(int size, Trial trial) throws Exception {
    try (Transports transports = new Transports()) {
      RaftHttpTransport sender = transports.start();
      RaftHttpTransport receiver = transports.start();
      CountDownLatch arrived = new CountDownLatch(size);
      receiver.inbound().subscribe(message -> arrived.countDown());
      Peer peer = addPeer(sender, receiver);
      trial.time(() -> IntStream.range(0, size).forEach(n -> send(peer, n).subscribe()));
      trial.measureHeap();
      trial.time(
          () -> {
            addPeer(receiver, sender);
            await(arrived, "messages");
          });
    }
  }

  /** Sends wait for an inactive peer, and are cancelled in a random order. */
  private static void sendsCancelled(int size, Trial trial) throws Exception {
    try (Transports transports = new Transports()) {
      Peer peer = addPeer(transports.start(), transports.start());
      CountDownLatch discarded = new CountDownLatch(size);
      CountDownLatch emitted = new CountDownLatch(size);
      List<Disposable> sends =
          subscribe(
              size,
              trial,
              n ->
                  peer.send(nth(n).doOnNext(message -> emitted.countDown()))
                      .doOnDiscard(Message.class, message -> discarded.countDown())
                      .subscribe());
      trial.time(() -> await(emitted, "messages"));
      cancelInRandomOrder(sends, trial);
      trial.time(() -> await(discarded, "discarded messages"));
    }
  }

  /** Sends wait for an inactive peer, which is then removed. */
  private static void sendsFail(int size, Trial trial) throws Exception {
    try (Transports transports = new Transports()) {
      RaftHttpTransport sender = transports.start();
      Peer peer = addPeer(sender, transports.start());
      CountDownLatch failed = new CountDownLatch(size);
      subscribe(
          size,
          trial,
          n ->
              send(peer, n)
                  .doOnError(UnknownPeerException.class, cause -> failed.countDown())
                  .onErrorComplete()
                  .subscribe());
      trial.measureHeap();
      trial.time(
          () -> {
            sender.removePeer(peer.id());
            await(failed, "failures");
          });
    }
  }

  /** The groups of a host send more at once than its budget holds. */
  private static void sendsToHost(int size, Trial trial) throws Exception {
    MultiplexTransport sender = Transports.startHost(1);
    MultiplexTransport receiver = Transports.startHost(2);
    try {
      CountDownLatch arrived = new CountDownLatch(size);
      receiver.inbound().subscribe(frame -> frame.messages().forEach(one -> arrived.countDown()));
      HostPeer peer = sender.addPeer(MemberId.of(2), receiver.advertisedUrls().orElseThrow());
      receiver.addPeer(MemberId.of(1), sender.advertisedUrls().orElseThrow());
      Deployment.await("the link", peer::isConnected);
      Message large = message(MessageType.MsgApp, 64 << 10).toBuilder().setFrom(1).setTo(2).build();
      subscribe(size, trial, n -> peer.send(Mono.just(new GroupMessage(n, 1, large))).subscribe());
      trial.time(() -> await(arrived, "messages"));
      trial.measureHeap();
    } finally {
      Mono.when(sender.stop(), receiver.stop()).block();
    }
  }

  /** A member with meters adds its peers, sends a message to each, and removes them. */
  private static void peers(int size, Trial trial) throws Exception {
    LoopResources loops = LoopResources.create("peers");
    try (MicrometerRecorder recorder = MicrometerRecorder.builder(prometheus()).build();
        Transports transports = new Transports()) {
      RaftHttpTransport hub =
          transports.start(config -> config.recorder(recorder).maxConnections(1024 + 8 * size));
      List<RaftHttpTransport> others =
          Stream.generate(() -> transports.start(config -> config.loopResources(loops)))
              .limit(size)
              .toList();
      CountDownLatch arrived = new CountDownLatch(size);
      others.forEach(other -> other.inbound().subscribe(message -> arrived.countDown()));
      trial.time(
          () -> {
            for (RaftHttpTransport other : others) {
              send(addPeer(hub, other), 0).subscribe();
              addPeer(other, hub);
            }
            await(arrived, "messages");
          });
      trial.measureHeap();
      trial.time(
          () -> {
            for (RaftHttpTransport other : others) {
              other.removePeer(hub.id());
              hub.removePeer(other.id());
            }
          });
      check("remaining peers", hub.peers().size(), 0);
    } finally {
      loops.dispose();
    }
  }

  /** Prometheus scrapes a member with many peers. The member does not start, so it dials none. */
  private static void scrape(int size, Trial trial) throws Exception {
    PrometheusMeterRegistry registry = prometheus();
    try (MicrometerRecorder recorder = MicrometerRecorder.builder(registry).build();
        Transports transports = new Transports()) {
      RaftTransport member = transports.create(config -> config.recorder(recorder));
      for (int i = 0; i < size; i++) {
        member.addPeer(MemberId.of(i + 2), PeerUrls.of("http://127.0.0.1:2380"));
      }
      trial.measureHeap();
      List<String> scrapes = new ArrayList<>();
      trial.time(() -> scrapes.add(registry.scrape()));
      long scraped =
          member.peers().stream()
              .filter(peer -> scrapes.get(0).contains("peer=\"" + peer.id() + "\""))
              .count();
      check("scraped peers", scraped, size);
    }
  }

  /** Subscribers come, get the event of a peer that connects, and leave in a random order. */
  private static void events(int size, Trial trial) throws Exception {
    try (Transports transports = new Transports()) {
      RaftHttpTransport one = transports.start();
      RaftHttpTransport two = transports.start();
      CountDownLatch notified = new CountDownLatch(size);
      AtomicInteger left = new AtomicInteger();
      Flux<?> events =
          one.events()
              .distinct(event -> event.peer())
              .doOnNext(event -> notified.countDown())
              .doOnCancel(left::incrementAndGet);
      List<Disposable> subscribers = subscribe(size, trial, n -> events.subscribe());
      trial.time(
          () -> {
            addPeer(two, one);
            addPeer(one, two);
            await(notified, "events");
          });
      cancelInRandomOrder(subscribers, trial);
      check("cancelled subscribers", left.get(), size);
    }
  }

  /** A snapshot's body goes to the receiver's disk. */
  private static void snapshot(int size, Trial trial) throws Exception {
    DirectorySnapshotStore store = DirectorySnapshotStore.open(trial.directory());
    try (Transports transports = new Transports()) {
      RaftHttpTransport sender = transports.start();
      RaftHttpTransport receiver = transports.start(config -> config.snapshotStore(store));
      receiver.inbound().subscribe();
      addPeer(receiver, sender);
      send(addPeer(sender, receiver), 0).block();
      Message snapshot =
          Message.newBuilder()
              .setType(MessageType.MsgSnap)
              .setTo(receiver.id().value())
              .setSnapshot(
                  Snapshot.newBuilder().setMetadata(SnapshotMetadata.newBuilder().setIndex(1)))
              .build();
      byte[] piece = new byte[MIB];
      Flux<ByteBuf> body = Flux.range(0, size).map(n -> Unpooled.wrappedBuffer(piece));
      trial.time(() -> sender.sendSnapshot(snapshot, body).block());
      trial.measureHeap();
      check("received bytes", Files.size(store.file(snapshot)), (long) size * MIB);
    }
  }

  private static List<Disposable> subscribe(
      int size, Trial trial, IntFunction<Disposable> subscription) throws Exception {
    List<Disposable> all = new ArrayList<>();
    trial.time(() -> IntStream.range(0, size).mapToObj(subscription).forEach(all::add));
    return all;
  }

  private static void cancelInRandomOrder(List<Disposable> all, Trial trial) throws Exception {
    Collections.shuffle(all, new Random(1));
    trial.measureHeap();
    trial.time(() -> all.forEach(Disposable::dispose));
  }

  private static Mono<Void> send(Peer peer, int n) {
    return peer.send(nth(n));
  }

  private static Mono<Message> nth(int n) {
    return Mono.just(MESSAGES.get(n % MESSAGES.size()));
  }

  private static Message message(MessageType type, int bytes) {
    return Message.newBuilder()
        .setType(type)
        .addEntries(Entry.newBuilder().setData(ByteString.copyFrom(new byte[bytes])))
        .build();
  }

  private static PrometheusMeterRegistry prometheus() {
    return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  }

  private static void await(CountDownLatch latch, String what) throws InterruptedException {
    if (!latch.await(WAIT_SECONDS, TimeUnit.SECONDS)) {
      check("missing " + what, latch.getCount(), 0);
    }
  }

  private static void check(String name, long value, long expected) {
    if (value != expected) {
      throw new IllegalStateException(name + ": " + value + " (expected: " + expected + ")");
    }
  }
}
