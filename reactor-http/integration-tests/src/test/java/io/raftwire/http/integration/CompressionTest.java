// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.util.internal.ThreadExecutorMap;
import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.Payloads;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrls;
import io.raftwire.TransportRecorder;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.codec.Compressor;
import io.raftwire.http.internal.stream.StreamLoops;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Frames;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.TestHost;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.raftpb.Message;
import io.raftwire.testkit.TcpProxy;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A proxy between the members counts the bytes, independently of their meters. */
class CompressionTest {

  private static final Duration BOUND = Duration.ofSeconds(30);
  private static final ByteString JSON =
      ByteString.copyFromUtf8("{\"account\":\"alice\",\"amount\":100},".repeat(300));
  private static final List<Message> APPENDS =
      IntStream.range(0, 100)
          .mapToObj(n -> TestMessages.append(MemberId.of(1), MemberId.of(2), 1, n, JSON))
          .toList();
  private static final long RAW_BYTES = 100L * JSON.size();

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true"})
  void theSendersSettingDecides(boolean sender, boolean receiver) {
    try (RaftwirePeer a = new RaftwirePeer(1, config -> config.compression(sender));
        RaftwirePeer b = new RaftwirePeer(2, config -> config.compression(receiver));
        TcpProxy proxy = proxyOf(a)) {
      b.start();
      a.addPeer(b.id(), b.url());
      b.addPeer(a.id(), proxy.url());
      Await.until("they are connected", () -> a.connected(b.id()) && b.connected(a.id()));
      a.transport().peer(b.id()).send(Flux.fromIterable(APPENDS)).block(BOUND);

      Await.until("all have arrived", () -> b.receivedCount() == APPENDS.size());
      assertThat(b.received()).containsExactlyElementsOf(APPENDS);
      assertCompressed(sender, proxy);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void hostsCompressTheirAppends(boolean compression) {
    try (TestHost a = new TestHost(1, config -> config.compression(compression));
        TestHost b = new TestHost(2);
        TcpProxy proxy = new TcpProxy(a.url().port())) {
      Collection<GroupMessage> received = b.receive();
      // If a dialled first, b would learn the direct URL from that request, and bypass the proxy.
      HostPeer throughProxy = b.transport.addPeer(a.id, PeerUrls.of(proxy.url()));
      HostPeer peer = a.add(b);
      TestHost.awaitConnected(peer, throughProxy);
      APPENDS.forEach(append -> peer.offer(TestHost.of(7, append)));

      Await.until("all have arrived", () -> received.size() == APPENDS.size());
      assertThat(received).map(GroupMessage::message).containsExactlyElementsOf(APPENDS);
      assertCompressed(compression, proxy);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void snapshotsAreCompressed(boolean compression) {
    ByteString.Output stored = ByteString.newOutput();
    try (RaftwirePeer a = new RaftwirePeer(1, config -> config.compression(compression));
        RaftwirePeer b =
            new RaftwirePeer(
                2,
                config ->
                    config.snapshotStore(
                        (snapshot, body) ->
                            body.doOnNext(
                                    piece ->
                                        stored.write(
                                            ByteBufUtil.getBytes(piece), 0, piece.readableBytes()))
                                .doOnNext(ByteBuf::release)
                                .count()));
        TcpProxy proxy = proxyOf(b)) {
      a.start();
      a.addPeer(b.id(), proxy.url());
      b.addPeer(a.id(), a.url());
      Await.until("they are connected", () -> a.connected(b.id()) && b.connected(a.id()));
      Flux<ByteBuf> body = Flux.range(0, 100).map(n -> Unpooled.wrappedBuffer(JSON.toByteArray()));
      a.transport().sendSnapshot(Payloads.snapshot(b.id(), 7, ByteString.EMPTY), body).block(BOUND);

      assertThat(stored.toByteString().toStringUtf8()).isEqualTo(JSON.toStringUtf8().repeat(100));
      assertCompressed(compression, proxy);
    }
  }

  @Test
  void randomDataOfAnySizeSurvives() {
    long seed = new Random().nextLong();
    Random random = new Random(seed);
    try (RaftwirePeer a = new RaftwirePeer(1, config -> config.compression(true));
        RaftwirePeer b = RaftwirePeer.create(2)) {
      RaftwirePeer.join(a, b);
      List<ByteString> payloads =
          IntStream.range(0, 60)
              .mapToObj(n -> TestMessages.random(random, random.nextInt(1 << (n % 21))))
              .toList();
      a.transport()
          .peer(b.id())
          .send(Flux.fromIterable(payloads).map(payload -> Payloads.bulk(b.id(), payload)))
          .block(BOUND);

      Await.until("all have arrived, seed " + seed, () -> b.receivedCount() == payloads.size());
      assertThat(b.received().stream().map(Payloads::payloadOf).toList().equals(payloads))
          .as("seed %s", seed)
          .isTrue();
    }
  }

  /** 200 MiB of zeros are about 1 MB on the wire, which the sockets' buffers can hold. */
  @Test
  @Tag("long")
  void aReceiverWithoutDemandDoesNotExpandWhatItHasRead() {
    try (RaftwirePeer a = new RaftwirePeer(1, c -> c.compression(true).linkTimeout(BOUND));
        RaftwirePeer b = new RaftwirePeer(2, c -> c.linkTimeout(BOUND))) {
      RaftwirePeer.join(a, b);
      b.pauseReading();
      Message zeros = Payloads.bulk(b.id(), ByteString.copyFrom(new byte[1 << 20]));
      a.transport().peer(b.id()).send(Flux.just(zeros).repeat(199)).subscribe();
      Await.until(
          "some were written", BOUND, () -> a.records(2).sent.get(PeerChannel.MSGAPP).get() >= 50);

      assertThat(b.records(1).received.get(PeerChannel.MSGAPP).get()).isLessThan(25);
      for (int batch = 0; batch < 20; batch++) {
        b.take(10);
        Await.until("ten more have arrived", BOUND, () -> b.receivedCount() == 10);
        b.forgetReceived();
      }
    }
  }

  @Test
  void aSlowReceiverGetsWhatASenderHasWrittenBeforeItStopped() {
    try (RaftwirePeer a = new RaftwirePeer(1, c -> c.compression(true).linkTimeout(BOUND));
        RaftwirePeer b = new RaftwirePeer(2, c -> c.linkTimeout(BOUND))) {
      RaftwirePeer.join(a, b);
      b.pauseReading();
      // The first ones suspend the reading, so that the others are still compressed.
      Message large = Payloads.bulk(b.id(), JSON);
      a.transport().peer(b.id()).send(Flux.just(large).repeat(1499)).block(BOUND);
      Await.until(
          "they are written", () -> a.records(2).sent.get(PeerChannel.MSGAPP).get() == 1500);
      a.stop();
      Await.until("the end is noticed", () -> !b.records(1).closed.isEmpty());

      b.resumeReading();
      Await.until("all have arrived", () -> b.receivedCount() == 1500);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHostileStreamIsClosed(boolean bomb) {
    // A frame of type MsgApp that announces 8 GiB, and the first 16 MiB of it.
    ByteBuf frame = Unpooled.buffer().writeByte(2).writeLong(8L << 30).writeZero(16 << 20);
    ByteBuf compressed = Unpooled.buffer();
    try (Compressor compressor = new Compressor()) {
      compressor.compress(frame, compressed);
    }
    byte[] chunk = bomb ? ByteBufUtil.getBytes(compressed) : new byte[] {-1, -1, -1, -1};
    try (RaftwirePeer member = RaftwirePeer.create(1);
        RawServer server = compressedStream(chunk, new CountDownLatch(1))) {
      member.addPeer(MemberId.of(2), server.url());
      member.start();

      Await.until(
          "the stream is closed",
          () ->
              member
                  .records(2)
                  .closedFor(PeerChannel.MSGAPP, Direction.RECEIVE)
                  .contains(LinkFailure.Reason.PROTOCOL));
      assertThat(member.received()).isEmpty();
    }
  }

  /** The stream's first few reads expand to messages of 1 MiB, which may outlast the connection. */
  @ParameterizedTest
  @CsvSource({"64, false", "15, true"})
  void aStreamThatExpandsLetsItsEventLoopRunOtherTasks(int messages, boolean closes) {
    ByteString zeros = ByteString.copyFrom(new byte[1 << 20]);
    byte[] frame = Frames.whole(TestMessages.append(MemberId.of(2), MemberId.of(1), 1, 1, zeros));
    ByteBuf compressed = Unpooled.buffer();
    try (Compressor compressor = new Compressor()) {
      for (int i = 0; i < messages; i++) {
        compressor.compress(Unpooled.wrappedBuffer(frame), compressed);
      }
    }
    AtomicInteger received = new AtomicInteger();
    Queue<Integer> overtakers = new ConcurrentLinkedQueue<>();
    CountDownLatch close = new CountDownLatch(1);
    // Unlike the subscriber, which may move to a worker, the recorder runs on the event loop.
    PeerRecorder reads =
        new PeerRecorder() {
          @Override
          public void received(PeerChannel channel, MessageClass type, long count, long bytes) {
            int before = received.addAndGet((int) count);
            // A stream that closes before its reading has started may drop its messages.
            if (closes) {
              close.countDown();
            }
            StreamLoops.runAfterIo(
                (EventLoop) ThreadExecutorMap.currentExecutor(),
                () -> overtakers.add(received.get() - before));
          }
        };
    TransportRecorder recorder =
        new TransportRecorder() {
          @Override
          public PeerRecorder peer(MemberId local, MemberId peer) {
            return reads;
          }

          @Override
          public PeerRecorder unknownPeers(MemberId local) {
            return reads;
          }
        };
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(1), RaftwirePeer.CLUSTER)
                .linkTimeout(BOUND)
                .recorder(recorder)
                .build());
    try (RawServer server = compressedStream(ByteBufUtil.getBytes(compressed), close)) {
      transport.inbound().subscribe();
      transport.start().block(BOUND);
      transport.addPeer(MemberId.of(2), PeerUrls.of(server.url()));

      Await.until("all tasks have run", BOUND, () -> overtakers.size() == messages);
      assertThat(Collections.max(overtakers)).isLessThan(8);
    } finally {
      transport.stop().block(BOUND);
    }
  }

  /** Serves one stream, which closes once a latch is open. */
  private static RawServer compressedStream(byte[] chunk, CountDownLatch close) {
    AtomicBoolean served = new AtomicBoolean();
    return RawServer.streams(
        "msgapp",
        (connection, request) -> {
          // The reader dials again, and would then count the same messages twice.
          if (!served.getAndSet(true)) {
            connection.send(
                RawServer.accepted()
                    .replace("\r\n\r\n", "\r\nX-Raftwire-Encoding: deflate\r\n\r\n"));
            connection.sendChunk(chunk);
            close.await(BOUND.toSeconds(), TimeUnit.SECONDS);
          }
        });
  }

  private static TcpProxy proxyOf(RaftwirePeer member) {
    member.start();
    return new TcpProxy(URI.create(member.url()).getPort());
  }

  private static void assertCompressed(boolean compressed, TcpProxy proxy) {
    if (compressed) {
      assertThat(proxy.forwarded()).isLessThan(RAW_BYTES / 10);
    } else {
      Await.until("the proxy has counted all", () -> proxy.forwarded() > RAW_BYTES);
    }
  }
}
