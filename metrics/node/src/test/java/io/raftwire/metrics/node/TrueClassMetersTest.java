// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.metrics.Readings.WAIT;
import static io.raftwire.metrics.Readings.eventually;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.ClusterId;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrls;
import io.raftwire.TransportRecorder;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.MeterNames;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.Readings;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sends known messages of each class over loopback, and compares them with the meters on both ends.
 */
class TrueClassMetersTest {

  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final int BODY_BYTES = 1 << 20;

  /** The expected class and stream of a type, stated independently of the library. */
  private record Kind(MessageType type, String label, String stream) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind(MessageType.MsgApp, "append", "msgapp"),
          new Kind(MessageType.MsgAppResp, "append", "message"),
          new Kind(MessageType.MsgProp, "proposal", "msgapp"),
          new Kind(MessageType.MsgHeartbeat, "heartbeat", "message"),
          new Kind(MessageType.MsgHeartbeatResp, "heartbeat", "message"),
          new Kind(MessageType.MsgVote, "vote", "message"),
          new Kind(MessageType.MsgPreVoteResp, "vote", "message"),
          new Kind(MessageType.MsgReadIndex, "read-index", "message"),
          new Kind(MessageType.MsgTransferLeader, "other", "message"),
          new Kind(MessageType.MsgUrgentPayload, "urgent", "message"),
          new Kind(MessageType.MsgBulkPayload, "bulk", "msgapp"));

  private final List<String> urls = MeteredHost.freeUrls();
  private final End one = new End();
  private final End two = new End();
  private final List<Mono<Void>> stops = new ArrayList<>();

  // What the test has sent, by channel and class.
  private final Map<String, Double> messages = new TreeMap<>();
  private final Map<String, Double> bytes = new TreeMap<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    Mono.when(stops).block(WAIT);
  }

  @ParameterizedTest(name = "compressed: {0}")
  @ValueSource(booleans = {false, true})
  void streams(boolean compressed) throws IOException {
    RaftHttpTransport sender = connect(compressed);
    assertMeters();

    // The classes without messages have no series after the first round.
    for (boolean votes : List.of(true, false)) {
      for (Kind kind : shuffled(kind -> kind.label.equals("vote") == votes)) {
        send(sender, next(kind, kind.stream));
      }
      assertMeters();
    }
  }

  @Test
  void thePipeline() throws IOException {
    RaftHttpTransport sender = member(ONE, one, false);
    member(TWO, two, false).addRemote(ONE, url(ONE));
    sender.addRemote(TWO, url(TWO));

    for (Kind kind : shuffled(kind -> true)) {
      send(sender, next(kind, "pipeline"));
      // The pipeline's lane holds 64 messages, and would drop a longer burst.
      if (sum(messages) % 32 == 0) {
        assertMeters();
      }
    }
    assertMeters();
  }

  @Test
  void hosts() {
    MultiplexTransport sender = host(ONE, one);
    HostPeer back = host(TWO, two).addPeer(ONE, url(ONE));
    HostPeer peer = sender.addPeer(TWO, url(TWO));
    eventually(() -> assertThat(List.of(peer, back)).allMatch(HostPeer::isConnected));
    assertMeters();

    for (Kind kind : shuffled(kind -> true)) {
      Message message = next(kind, kind.stream);
      assertThat(peer.offer(new GroupMessage(1 + message.getIndex() % 3, 1, message)).queued())
          .isTrue();
    }
    assertMeters();

    sender.sendSnapshot(TWO, new GroupMessage(1, 1, snapshot().build()), body()).block(WAIT);
    assertSnapshot(snapshot().build().getSerializedSize(), BODY_BYTES, -1, -1);
  }

  @Test
  void aHostThatDialsHasSeriesOnlyOnceItIsAdded() {
    MultiplexTransport callee = host(TWO, two);
    List<Meter> before = two.meters.registry.getMeters();
    host(ONE, one).addPeer(TWO, url(TWO));
    eventually(() -> two.meters.of("raftwire.opened.streams", "peer", "unknown").isEqualTo(4));
    // etcd's scheme registers the unknown senders on first use.
    assertThat(two.meters.registry.getMeters())
        .filteredOn(meter -> meter.getId().getName().startsWith("raftwire."))
        .hasSameElementsAs(before);

    callee.addPeer(ONE, url(ONE));
    eventually(() -> two.meters.of("raftwire.peer.active", "peer", "1").isOne());
    two.meters.of("raftwire.sent.wire.bytes", "peer", "1", "channel", "forward").isZero();
    callee.stop().block(WAIT);
    two.meters.of("raftwire.peer.active", "peer", "1").isZero();
  }

  @ParameterizedTest(name = "compressed: {0}")
  @ValueSource(booleans = {false, true})
  void aSnapshotInAFile(boolean compressed) throws IOException {
    Path file = Files.write(directory.resolve("body"), new byte[BODY_BYTES]);
    // This message takes the receiver several reads.
    Message head = snapshot().setContext(data(200_000)).build();

    connect(compressed).sendSnapshot(head, file).block(WAIT);

    // A compressed request has no Content-Length.
    assertSnapshot(head.getSerializedSize(), BODY_BYTES, BODY_BYTES, compressed ? -1 : BODY_BYTES);
  }

  @Test
  void aSnapshotFromAPublisher() throws IOException {
    connect(false).sendSnapshot(snapshot().build(), body()).block(WAIT);

    assertSnapshot(snapshot().build().getSerializedSize(), BODY_BYTES, -1, -1);
  }

  @Test
  void aSnapshotInItsMessage() throws IOException {
    Message.Builder snapshot = snapshot();
    snapshot.getSnapshotBuilder().setData(data(BODY_BYTES));
    int size = snapshot.build().getSerializedSize();

    connect(false).sendSnapshot(snapshot.build()).block(WAIT);

    assertSnapshot(0, size, size, size);
  }

  @Test
  void aSnapshotThatFailsWithinItsMessageStartsAndEnds() throws IOException {
    member(TWO, two, false);
    String request =
        String.join(
            "\r\n",
            "POST /raft/snapshot HTTP/1.1",
            "Host: two",
            "X-Etcd-Cluster-ID: 1",
            "X-Server-Version: 3.4.0",
            "X-Min-Cluster-Version: 3.0.0",
            "Content-Length: 3",
            "",
            "\0\0\0");
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), url(TWO).urls().get(0).port())) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      eventually(() -> two.meters.of("raftwire.snapshot.failures").isOne());
    }
    two.meters.of("raftwire.snapshot.inflight").isZero();
    assertThat(two.sizes).containsExactly(-1L);
    assertMeters();
  }

  private void send(RaftHttpTransport sender, Message message) {
    assertThat(sender.offer(message).queued()).isTrue();
    // The next heartbeat would supersede one that is still queued.
    if (message.getType() == MessageType.MsgHeartbeat) {
      assertMeters();
    }
  }

  private void assertSnapshot(int headBytes, long progress, long senderSize, long receiverSize) {
    expect("snapshot", "snapshot", headBytes + progress);
    assertMeters();
    assertThat(one.sizes).containsExactly(senderSize);
    assertThat(two.sizes).containsExactly(receiverSize);
    for (End end : List.of(one, two)) {
      assertThat(end.progress.stream().mapToLong(Long::longValue).sum()).isEqualTo(progress);
      assertThat(end.progress).as("gradual progress").allMatch(step -> step <= progress / 4);
    }
  }

  /** Compares whole maps, so a count in an unused class fails too. */
  private void assertMeters() {
    eventually(
        () -> {
          assertThat(one.series("raftwire.sent.messages")).isEqualTo(byClass(messages));
          assertThat(one.series("raftwire.sent.bytes")).isEqualTo(byClass(bytes));
          assertThat(two.series("raftwire.received.messages")).isEqualTo(byClass(messages));
          assertThat(two.series("raftwire.received.bytes")).isEqualTo(byClass(bytes));
        });
    if (!bytes.isEmpty()) {
      one.meters.of("etcd_network_peer_sent_bytes_total", "To", "2").isEqualTo(sum(bytes));
      two.meters.of("etcd_network_peer_received_bytes_total", "From", "1").isEqualTo(sum(bytes));
    }
    assertThat(one.series("raftwire.received.bytes")).isEmpty();
    assertThat(two.series("raftwire.sent.bytes")).isEmpty();
  }

  private static Map<String, Double> byClass(Map<String, Double> byChannelAndClass) {
    return byChannelAndClass.entrySet().stream()
        .collect(toMap(one -> one.getKey().split(" ", 2)[1], Map.Entry::getValue, Double::sum));
  }

  private static double sum(Map<String, Double> series) {
    return series.values().stream().mapToDouble(Double::doubleValue).sum();
  }

  /** Returns each kind a different number of times, interleaved so that batches mix classes. */
  private static List<Kind> shuffled(Predicate<Kind> wanted) {
    List<Kind> kinds = new ArrayList<>();
    for (int i = 0; i < KINDS.size(); i++) {
      kinds.addAll(Collections.nCopies(wanted.test(KINDS.get(i)) ? 3 + 2 * i : 0, KINDS.get(i)));
    }
    Collections.shuffle(kinds, new Random(1));
    return kinds;
  }

  /** Returns a message with a size of its own, and expects it in the meters. */
  private Message next(Kind kind, String channel) {
    int number = (int) sum(messages);
    Message.Builder message = message(kind.type).setIndex(number);
    if (kind.type == MessageType.MsgApp || kind.type == MessageType.MsgProp) {
      // The first one is larger than a batch, and is written in pieces.
      int size = messages.containsKey(channel + " " + kind.label) ? 64 + number : 300_000;
      message.addEntries(Entry.newBuilder().setTerm(1).setIndex(number + 1L).setData(data(size)));
    } else {
      // On a host, a heartbeat without a context could be superseded by the next one.
      message.setContext(data(1 + number));
    }
    expect(channel, kind.label, message.build().getSerializedSize());
    return message.build();
  }

  private void expect(String channel, String label, long size) {
    messages.merge(channel + " " + label, 1.0, Double::sum);
    bytes.merge(channel + " " + label, (double) size, Double::sum);
  }

  private static Message.Builder snapshot() {
    SnapshotMetadata.Builder metadata = SnapshotMetadata.newBuilder().setIndex(1).setTerm(1);
    return message(MessageType.MsgSnap).setSnapshot(Snapshot.newBuilder().setMetadata(metadata));
  }

  private static Message.Builder message(MessageType type) {
    return Message.newBuilder().setType(type).setFrom(1).setTo(2).setTerm(1);
  }

  private static ByteString data(int size) {
    return ByteString.copyFrom(new byte[size]);
  }

  private static Mono<ByteBuf> body() {
    return Mono.fromSupplier(() -> Unpooled.wrappedBuffer(new byte[BODY_BYTES]));
  }

  private PeerUrls url(MemberId id) {
    return PeerUrls.of(urls.get((int) id.value() - 1));
  }

  /** Starts both members, and returns the sender once it writes to its streams. */
  private RaftHttpTransport connect(boolean compressed) throws IOException {
    RaftHttpTransport sender = member(ONE, one, compressed);
    RaftHttpTransport receiver = member(TWO, two, compressed);
    sender.addPeer(TWO, url(TWO));
    receiver.addPeer(ONE, url(ONE));
    eventually(() -> one.meters.of("raftwire.opened.streams").isEqualTo(4));
    return sender;
  }

  private RaftHttpTransport member(MemberId id, End end, boolean compressed) throws IOException {
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(id, ClusterId.of(1))
                .listenUrls(url(id))
                .snapshotStore(DirectorySnapshotStore.open(directory.resolve("snapshots-" + id)))
                .compression(compressed)
                .linkTimeout(WAIT)
                .recorder(end)
                .build());
    stops.add(transport.stop());
    transport.inbound().subscribe();
    transport.start().block(WAIT);
    return transport;
  }

  private MultiplexTransport host(MemberId id, End end) {
    MultiplexTransport transport =
        HttpMultiplexTransport.factory(ClusterId.of(1), config -> config.linkTimeout(WAIT))
            .create(
                new MultiplexTransport.Context(
                    id,
                    url(id),
                    end,
                    BODY_BYTES,
                    64 << 20,
                    1,
                    null,
                    Flux::just,
                    (host, snapshot, body) -> body.doOnNext(ByteBuf::release).then(),
                    ""));
    stops.add(transport.stop());
    transport.inbound().subscribe();
    transport.start().block(WAIT);
    return transport;
  }

  /** The meters of one end, and what its transport reports of snapshots besides them. */
  private static final class End implements TransportRecorder {

    final Readings meters = new Readings();
    final List<Long> sizes = new CopyOnWriteArrayList<>();
    final List<Long> progress = new CopyOnWriteArrayList<>();
    private final MicrometerRecorder recorder =
        MicrometerRecorder.builder(meters.registry)
            .names(MeterNames.RAFTWIRE, MeterNames.ETCD)
            .build();

    Map<String, Double> series(String name) {
      return meters.registry.find(name).counters().stream()
          .filter(counter -> counter.count() > 0)
          .collect(toMap(counter -> counter.getId().getTag("class"), Counter::count));
    }

    @Override
    public PeerRecorder peer(MemberId local, MemberId peer) {
      return observed(recorder.peer(local, peer));
    }

    @Override
    public PeerRecorder caller(MemberId local, MemberId peer) {
      return observed(recorder.caller(local, peer));
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return observed(recorder.unknownPeers(local));
    }

    private PeerRecorder observed(PeerRecorder real) {
      return (PeerRecorder)
          Proxy.newProxyInstance(
              PeerRecorder.class.getClassLoader(),
              new Class<?>[] {PeerRecorder.class},
              (self, method, arguments) -> {
                switch (method.getName()) {
                  case "snapshotStarted" -> sizes.add((Long) arguments[1]);
                  case "snapshotProgress" -> progress.add((Long) arguments[1]);
                  default -> {}
                }
                return method.invoke(real, arguments);
              });
    }
  }
}
