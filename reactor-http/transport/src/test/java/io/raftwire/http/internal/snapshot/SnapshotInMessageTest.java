// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import static io.raftwire.PeerChannel.PIPELINE;
import static io.raftwire.PeerChannel.SNAPSHOT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrls;
import io.raftwire.TransportRecorder;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.ApplicationServer;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Certificates;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawHttp;
import io.raftwire.http.testkit.RawRequest;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.Sample;
import io.raftwire.http.testkit.SilentPeer;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A snapshot whose data is in its message goes to {@code /raft}, but is a snapshot transfer. */
@Timeout(60)
class SnapshotInMessageTest {

  private static final int MIB = 1 << 20;
  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final String REMEDY =
      "raise maxMessageBytes on all members, or send the snapshot as a file";

  @TempDir Path directory;

  private final Meters sent = new Meters();
  private final Meters received = new Meters();

  @ParameterizedTest
  @ValueSource(strings = {"http", "https", "mounted"})
  void bothSidesCountItOnceAsASnapshot(String server) throws Exception {
    TestPeer.Tls files = new Certificates(directory).issue(true);
    PeerTls tls = PeerTls.fromPem(files.certificate(), files.key()).trustedCa(files.ca()).build();
    boolean secure = server.equals("https");
    Message snapshot = snapshot(MIB);
    long size = snapshot.getSerializedSize();
    try (Member sender = Member.start(1, config -> sent.record(secure ? config.tls(tls) : config));
        Member receiver =
            Member.create(
                    2,
                    secure ? "https" : "http",
                    config -> received.record(secure ? config.tls(tls) : config))
                .takingAll()
                .started();
        ApplicationServer mounted = new ApplicationServer(receiver.transport())) {
      String url = server.equals("mounted") ? "http://127.0.0.1:" + mounted.port() : receiver.url();
      sender.transport().addRemote(TWO, PeerUrls.of(url));

      sender.transport().sendSnapshot(snapshot).block();

      Await.until("delivered", () -> !receiver.inbound().isEmpty());
      assertThat(receiver.inbound()).containsExactly(snapshot);
      for (Meters meters : List.of(sent, received)) {
        assertThat(meters.outcomes).containsExactly("success");
        assertThat(meters.inFlight).hasValue(0);
        assertThat(meters.progress).hasValue(size);
        assertThat(meters.messageBytes).isEqualTo(Map.of(SNAPSHOT, size));
        // The receiver attributes a connection's bytes only once it has read the first of them.
        Await.until("counted", () -> meters.wire(SNAPSHOT) > size - size / 20);
        assertThat(meters.wire(SNAPSHOT) + meters.wire(PIPELINE)).isLessThan(size + size / 20);
      }
    }
  }

  @Test
  void itHasTheFormOfAPostedMessageEvenWithCompression() throws Exception {
    Message snapshot = snapshot(200_000);
    try (RawServer peer =
            RawServer.start(RawServer.posts((request, reply) -> reply.send(204, "", "")));
        Member sender = Member.start(1, config -> sent.record(config).compression(true));
        Member receiver = Member.start(2, received::record)) {
      connect(sender, receiver);
      sender.transport().updatePeer(TWO, PeerUrls.of(peer.url()));

      sender.transport().sendSnapshot(snapshot).block();

      RawServer.Request request = peer.requests("/raft").get(0);
      assertThat(request.headers())
          .containsEntry("content-type", "application/protobuf")
          .containsEntry("content-length", Integer.toString(snapshot.getSerializedSize()))
          .doesNotContainKeys("x-raft-to", "transfer-encoding", "x-raftwire-encoding");
      assertThat(request.body()).isEqualTo(snapshot.toByteString());
    }
  }

  /** The request has only the headers that Go sends, and its first chunk may have one byte. */
  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void theReceiverCountsItFromAnySender(int firstChunk) {
    byte[] body = snapshot(1000).toByteArray();
    try (Member receiver = Member.start(2, received::record);
        RawHttp client = RawHttp.connect(receiver.port())) {
      RawRequest head =
          RawRequest.post(ONE, 0)
              .header("X-Etcd-Cluster-ID", Member.CLUSTER.toString())
              .header("Content-Length", null)
              .header("Transfer-Encoding", "chunked");
      client
          .send(head.toString())
          .sendChunk(Arrays.copyOf(body, firstChunk))
          .sendChunk(Arrays.copyOfRange(body, firstChunk, body.length))
          .sendChunk(new byte[0]);

      assertThat(client.head().status()).isEqualTo(204);
      assertThat(received.outcomes).containsExactly("success");
      assertThat(received.progress).hasValue(body.length);
    }
  }

  @Test
  void everyFailureIsCountedButOnlyTheFirstIsAWarning() {
    Logger logger = (Logger) LoggerFactory.getLogger(SnapshotSender.class);
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.addAppender(logged);
    try (RawServer peer = RawServer.start((request, reply) -> reply.send(500, "", "no\n"));
        Member sender = Member.start(1, sent::record)) {
      sender.transport().addRemote(TWO, PeerUrls.of(peer.url()));
      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(sender.transport().sendSnapshot(snapshot(10))::block)
            .isInstanceOf(LinkException.class);
      }
    } finally {
      logger.detachAppender(logged);
    }
    assertThat(sent.outcomes).containsExactly("refused", "refused", "refused");
    assertThat(logged.list).filteredOn(line -> line.getLevel() == Level.WARN).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aboveAKnownLimitNothingIsSent(boolean ownLimit) {
    Message snapshot = snapshot(2 * MIB);
    try (Member sender =
            Member.start(1, c -> sent.record(c).maxMessageBytes(ownLimit ? MIB : 4 * MIB));
        Member receiver =
            Member.start(2, c -> received.record(c).maxMessageBytes(ownLimit ? 4 * MIB : MIB))) {
      connect(sender, receiver);

      assertThatThrownBy(sender.transport().sendSnapshot(snapshot)::block)
          .isInstanceOf(LinkException.class)
          .hasMessageContainingAll(snapshot.getSerializedSize() + " bytes", "" + MIB, REMEDY);

      assertThat(sent.outcomes).containsExactly("local");
      assertThat(sent.inFlight).hasValue(0);
      assertThat(sent.wire(SNAPSHOT)).isZero();
      assertThat(sender.active(receiver)).isTrue();
    }
  }

  @Test
  void aboveAnUnknownLimitTheRefusalAbortsTheTransfer() {
    Message snapshot = snapshot(2 * MIB);
    // At this rate, the whole message would outlast the test.
    try (Member sender = Member.start(1, c -> sent.record(c).snapshotBytesPerSecond(8000));
        Member receiver = Member.start(2, c -> received.record(c).maxMessageBytes(MIB))) {
      sender.transport().addRemote(TWO, receiver.urls());

      assertThatThrownBy(sender.transport().sendSnapshot(snapshot)::block)
          .isInstanceOf(LinkException.class)
          .hasMessageContainingAll(snapshot.getSerializedSize() + " bytes", "" + MIB, REMEDY);

      assertThat(sent.outcomes).containsExactly("refused");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancel", "removePeer", "stop", "stopReceiver"})
  void anAbortedTransferFailsOnceOnBothSides(String abort) {
    try (Member sender = Member.start(1, c -> sent.record(c).snapshotBytesPerSecond(8000));
        Member receiver = Member.start(2, received::record)) {
      sender.transport().addRemote(TWO, receiver.urls());
      CompletableFuture<Void> transfer = sender.transport().sendSnapshot(snapshot(MIB)).toFuture();
      Await.until("in flight", () -> received.progress.get() > 0);

      switch (abort) {
        case "cancel" -> transfer.cancel(true);
        case "removePeer" -> sender.transport().removePeer(TWO);
        case "stop" -> sender.transport().stop().block();
        default -> receiver.transport().stop().block();
      }

      assertThat(transfer).failsWithin(Member.WAIT);
      for (Meters meters : List.of(sent, received)) {
        Await.until("ended", () -> meters.inFlight.get() == 0);
        assertThat(meters.outcomes).singleElement().isNotEqualTo("success");
      }
      assertThat(receiver.inbound()).isEmpty();
    }
  }

  @Test
  void transfersDoNotDelayThePipeline() {
    try (Member sender = Member.start(1, c -> sent.record(c).snapshotBytesPerSecond(8000));
        Member receiver = Member.start(2, received::record)) {
      sender.transport().addRemote(TWO, receiver.urls());
      for (int i = 0; i < 8; i++) {
        sender.transport().sendSnapshot(snapshot(MIB)).onErrorComplete().subscribe();
      }
      Await.until("in flight", () -> received.inFlight.get() == 8);
      Message vote = Sample.message(MessageType.MsgVote, 1, 2, 1);

      sender.transport().offer(vote);

      Await.until("delivered", () -> !receiver.inbound().isEmpty());
      assertThat(receiver.inbound()).containsExactly(vote);
      assertThat(received.messageBytes).containsOnlyKeys(PIPELINE);
    }
  }

  /** The transfer takes longer than either side waits for progress, which is two link timeouts. */
  @Test
  @Tag("long")
  void theBandwidthLimitAppliesAndTriggersNoTimeout() {
    Duration linkTimeout = Member.MAX_DELAY.dividedBy(2);
    try (Member sender =
            Member.start(1, c -> c.linkTimeout(linkTimeout).snapshotBytesPerSecond(MIB / 8));
        Member receiver = Member.start(2, c -> c.linkTimeout(linkTimeout))) {
      sender.transport().addRemote(TWO, receiver.urls());
      long start = System.nanoTime();

      sender.transport().sendSnapshot(snapshot(MIB)).block();

      // Eight seconds, less the last slice and the credit.
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(7));
    }
  }

  /** A Unix socket buffers little, so the sender sees the progress until shortly before the end. */
  @Test
  @Tag("long")
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Unix sockets")
  void aThinLinkTriggersNoTimeout() throws Exception {
    Path file = directory.resolve("s");
    int pieceBytes = 64 * 1024;
    try (ServerSocketChannel peer = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        Member sender = Member.start(1, c -> c.linkTimeout(Member.MAX_DELAY.dividedBy(2)))) {
      peer.bind(UnixDomainSocketAddress.of(file));
      sender.transport().addRemote(TWO, PeerUrls.of("unix://" + file));
      CompletableFuture<Void> transfer =
          sender.transport().sendSnapshot(snapshot(180 * pieceBytes)).toFuture();

      try (SocketChannel link = peer.accept()) {
        // Nine seconds, while the sender waits for progress for six.
        for (int i = 0; i < 180; i++) {
          Channels.newInputStream(link).readNBytes(pieceBytes);
          Thread.sleep(50);
        }
        assertThat(transfer).isNotDone();
        String accepted =
            "HTTP/1.1 204 No Content\r\nX-Etcd-Cluster-ID: " + Member.CLUSTER + "\r\n\r\n";
        link.write(ByteBuffer.wrap(accepted.getBytes(US_ASCII)));
        assertThat(transfer).succeedsWithin(Member.WAIT);
      }
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Unix sockets")
  void aReceiverThatStallsFailsTheTransfer() throws Exception {
    try (SilentPeer peer = new SilentPeer(directory);
        Member sender = Member.start(1, c -> sent.record(c).linkTimeout(Duration.ofMillis(200)))) {
      sender.transport().addRemote(TWO, peer.urls());

      assertThatThrownBy(sender.transport().sendSnapshot(snapshot(MIB))::block)
          .hasMessageContaining("no progress");

      assertThat(sent.outcomes).containsExactly("write-stalled");
    }
  }

  private void connect(Member sender, Member receiver) {
    sender.addPeers(receiver);
    receiver.addPeers(sender);
    Await.until("the receiver has opened a stream", () -> sent.outgoingStreams.get() > 0);
    Await.until("active", () -> sender.active(receiver));
  }

  private static Message snapshot(int bytes) {
    Message.Builder message = Sample.snapshot(1, 2, 7).toBuilder();
    message.getSnapshotBuilder().setData(TestMessages.random(new Random(1), bytes));
    return message.build();
  }

  /** What one member records, for all peers and both directions. */
  private static final class Meters implements TransportRecorder {

    final List<String> outcomes = new CopyOnWriteArrayList<>();
    final AtomicInteger inFlight = new AtomicInteger();
    final AtomicInteger outgoingStreams = new AtomicInteger();
    final AtomicLong progress = new AtomicLong();
    final Map<PeerChannel, Long> messageBytes = new ConcurrentHashMap<>();
    private final Map<PeerChannel, Long> wireBytes = new ConcurrentHashMap<>();

    RaftHttpConfig.Builder record(RaftHttpConfig.Builder config) {
      return config.linkTimeout(Member.PATIENT_LINK_TIMEOUT).recorder(this);
    }

    long wire(PeerChannel channel) {
      return wireBytes.getOrDefault(channel, 0L);
    }

    @Override
    public PeerRecorder peer(MemberId local, MemberId peer) {
      return unknownPeers(local);
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return new PeerRecorder() {
        @Override
        public void sent(
            PeerChannel channel, MessageClass messageClass, long messages, long bytes) {
          messageBytes.merge(channel, bytes, Long::sum);
        }

        @Override
        public void received(
            PeerChannel channel, MessageClass messageClass, long messages, long bytes) {
          messageBytes.merge(channel, bytes, Long::sum);
        }

        @Override
        public void transferred(PeerChannel channel, Direction direction, long bytes) {
          wireBytes.merge(channel, bytes, Long::sum);
        }

        @Override
        public void streamOpened(PeerChannel channel, Direction direction) {
          outgoingStreams.addAndGet(direction == Direction.SEND ? 1 : 0);
        }

        @Override
        public void snapshotStarted(Direction direction, long size) {
          inFlight.incrementAndGet();
        }

        @Override
        public void snapshotProgress(Direction direction, long bytes) {
          progress.addAndGet(bytes);
        }

        @Override
        public void snapshotEnded(
            Direction direction, long bytes, Duration took, @Nullable Reason failure) {
          outcomes.add(failure == null ? "success" : failure.label());
          inFlight.decrementAndGet();
        }
      };
    }
  }
}
