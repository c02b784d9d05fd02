// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.SendOutcome;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.ApplicationServer;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.FrameReader;
import io.raftwire.http.testkit.Frames;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.RawHttp;
import io.raftwire.http.testkit.RawRequest;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.netty.resources.LoopResources;

/** The limits on capacity, connections and time. */
@Timeout(60)
class BoundsTest {

  private static final MemberId ME = MemberId.of(1);
  private static final MemberId PEER = MemberId.of(2);

  private static final int LANE_MESSAGES = 4096;
  private static final int URGENT_MESSAGES = 256;
  private static final long LANE_BYTES = 1_000_000;

  private static final Duration SHORT = Duration.ofMillis(300);
  private static final Duration LONG = Duration.ofHours(1);

  private final LoopResources oneLoop = LoopResources.create("test-loop", 1, true);
  private final CountDownLatch over = new CountDownLatch(1);
  private final List<AutoCloseable> closeables = new ArrayList<>();
  private RaftwirePeer member;

  @AfterEach
  void close() throws Exception {
    over.countDown();
    for (AutoCloseable closeable : closeables) {
      closeable.close();
    }
    oneLoop.dispose();
  }

  private void start(UnaryOperator<RaftHttpConfig.Builder> change) {
    start(RaftwirePeer.NOWHERE, change);
  }

  private void start(String peerUrl, UnaryOperator<RaftHttpConfig.Builder> change) {
    member = new RaftwirePeer(ME.value(), change);
    closeables.add(member);
    member.addPeer(PEER, peerUrl);
    member.start();
  }

  private RawHttp connect() {
    RawHttp http = RawHttp.connect(member.port());
    closeables.add(0, http);
    return http;
  }

  /** A stream that is never read. */
  private RawHttp openUnread(String type, PeerChannel channel) {
    return openUnread(member.port(), type, channel);
  }

  private RawHttp openUnread(int port, String type, PeerChannel channel) {
    RawHttp http = RawHttp.connect(port, 4096);
    closeables.add(0, http);
    http.send(RawRequest.stream(type, PEER, ME).toString());
    assertThat(http.head().status()).isEqualTo(200);
    Await.until("attached", () -> member.records(PEER).open(channel, Direction.SEND) == 1);
    return http;
  }

  // ---- lanes ----------------------------------------------------------------------------------

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullLaneRejectsMessagesButAcceptsVotesAndHeartbeats(boolean byMessages) {
    start(
        config ->
            config
                .loopResources(oneLoop)
                .linkTimeout(LONG)
                .laneBytes(byMessages ? Long.MAX_VALUE : LANE_BYTES));
    openUnread("message", PeerChannel.MESSAGE);
    // Large messages fill the buffers after the lane; the lane is full when nothing moves.
    int size = byMessages ? 5_000 : 100_000;
    fill(size);
    long held = member.records(PEER).lanes.get(PeerChannel.MESSAGE).messages();
    long bytes = member.records(PEER).lanes.get(PeerChannel.MESSAGE).bytes();
    assertThat(held).isEqualTo(byMessages ? LANE_MESSAGES : LANE_BYTES / (size + 10));
    assertThat(bytes).isBetween(held * size, held * (size + 20));
    assertThat(member.records(PEER).dropped(DropReason.FULL)).isPositive();

    int taken = 0;
    MessageType[] urgent = {
      MessageType.MsgVote, MessageType.MsgVoteResp, MessageType.MsgPreVote,
      MessageType.MsgPreVoteResp, MessageType.MsgTimeoutNow, MessageType.MsgHeartbeatResp
    };
    while (member.send(TestMessages.message(urgent[taken % urgent.length], ME, PEER).build())) {
      taken++;
    }
    // When bytes are the limit, there is still capacity up to the message count limit.
    assertThat(taken).isEqualTo(LANE_MESSAGES + URGENT_MESSAGES - held);
    assertThat(member.offer(TestMessages.message(MessageType.MsgHeartbeat, ME, PEER).build()))
        .isEqualTo(SendOutcome.FULL);
  }

  /** Until the lane stays full for many turns of the event loop, which time alone does not show. */
  private void fill(int bytes) {
    int[] fullTurns = {0};
    Await.until(
        "the lane stays full",
        () -> {
          while (member.send(TestMessages.bulk(ME, PEER, 1, bytes))) {
            fullTurns[0] = 0;
          }
          oneLoop.onServer(true).submit(() -> {}).get();
          return ++fullTurns[0] > 40;
        });
  }

  @Test
  void aNewerHeartbeatReplacesAnUnsentOne() {
    start(config -> config.loopResources(oneLoop).linkTimeout(LONG).laneBytes(LANE_BYTES));
    RawHttp http = openUnread("message", PeerChannel.MESSAGE);
    fill(50_000);
    long before = member.records(PEER).lanes.get(PeerChannel.MESSAGE).messages();
    for (int i = 1; i <= 1_000; i++) {
      Message heartbeat =
          TestMessages.message(MessageType.MsgHeartbeat, ME, PEER).setTerm(1).setCommit(i).build();
      assertThat(member.offer(heartbeat)).isEqualTo(SendOutcome.QUEUED);
    }
    assertThat(member.records(PEER).lanes.get(PeerChannel.MESSAGE).messages())
        .isEqualTo(before + 1);
    assertThat(member.records(PEER).dropped(DropReason.SUPERSEDED)).isEqualTo(999);
    List<Message> heartbeats = new ArrayList<>();
    FrameReader frames = new FrameReader(http);
    while (heartbeats.isEmpty()) {
      Message message = frames.next();
      if (message.getType() == MessageType.MsgHeartbeat && message.getTo() != 0) {
        heartbeats.add(message);
      }
    }
    assertThat(heartbeats.get(0).getCommit()).isEqualTo(1_000);
  }

  @Test
  void aMessageOverTheLimitIsRejected() {
    start(config -> config.maxMessageBytes(10_000));
    openUnread("message", PeerChannel.MESSAGE);
    assertThat(member.offer(TestMessages.bulk(ME, PEER, 1, 10_000)))
        .isEqualTo(SendOutcome.TOO_LARGE);
    assertThat(member.offer(TestMessages.bulk(ME, PEER, 1, 9_900))).isEqualTo(SendOutcome.QUEUED);
  }

  /** The size overflows protobuf's size computation. */
  @Test
  void aMessageOfThreeGibibytesIsRejected() {
    start(config -> config);
    openUnread("message", PeerChannel.MESSAGE);
    Entry entry = Entry.newBuilder().setData(ByteString.copyFrom(new byte[1 << 20])).build();
    Message message =
        TestMessages.message(MessageType.MsgApp, ME, PEER)
            .addAllEntries(Collections.nCopies(3 << 10, entry))
            .build();
    assertThat(member.offer(message)).isEqualTo(SendOutcome.TOO_LARGE);
  }

  // ---- connections ----------------------------------------------------------------------------

  @Test
  void aRequestsHeadOverTheLimitIsRefused() {
    start(config -> config);
    RawHttp http = connect();
    http.send(
        RawRequest.stream("message", PEER, ME).header("X-Filler", "x".repeat(10_000)).toString());
    assertThat(http.head().status()).isEqualTo(431);
    assertThat(http.closedWithin(8_000)).isTrue();
    assertThat(connect().send(RawRequest.stream("message", PEER, ME).toString()).head().status())
        .isEqualTo(200);
  }

  @Test
  void aConnectionWithoutARequestIsClosed() {
    start(config -> config.linkTimeout(SHORT));
    RawHttp silent = connect();
    RawHttp slow = connect();
    slow.send("GET /raft/stream/message/2 HTTP/1.1\r\nX-Slow:");
    assertThat(slow.closedWithin(10_000)).isTrue();
    assertThat(silent.closedWithin(10_000)).isTrue();
  }

  // ---- silence --------------------------------------------------------------------------------

  @Test
  void aStreamOnWhichNothingArrivesIsDropped() {
    RawServer server =
        RawServer.streams(
            "message",
            (connection, request) -> {
              connection.send(RawServer.accepted());
              over.await();
            });
    closeables.add(server);
    long began = System.nanoTime();
    start(server.url(), config -> config.linkTimeout(SHORT));
    // A dial that times out on a busy machine opens no stream, and the member dials again.
    Await.until(
        "it is dropped, dialled and dropped again",
        () -> member.records(PEER).closedFor(PeerChannel.MESSAGE, Direction.RECEIVE).size() >= 2);
    assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(SHORT.multipliedBy(2));
    assertThat(member.records(PEER).closedFor(PeerChannel.MESSAGE, Direction.RECEIVE))
        .containsOnly(Reason.READ_IDLE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"msgapp", "message"})
  @Tag("long")
  void linkHeartbeatsKeepAStream(String type) {
    byte[] heartbeat =
        type.equals("msgapp") ? Frames.MSGAPP_LINK_HEARTBEAT : Frames.MESSAGE_LINK_HEARTBEAT;
    RawServer server =
        RawServer.streams(
            type,
            (connection, request) -> {
              connection.send(RawServer.accepted());
              while (!over.await(50, TimeUnit.MILLISECONDS)) {
                connection.sendChunk(heartbeat);
              }
            });
    closeables.add(server);
    start(server.url(), config -> config.linkTimeout(Member.MAX_DELAY));
    Await.until("dialled", () -> server.dials("/raft/stream/" + type).size() == 1);
    Await.during(
        "it stays",
        Member.MAX_DELAY.plusSeconds(2),
        () -> server.dials("/raft/stream/" + type).size() == 1);
    assertThat(member.received()).isEmpty();
  }

  @Test
  void aStreamRequestWithoutAResponseTimesOut() {
    RawServer server = RawServer.streams("message", (connection, request) -> over.await());
    closeables.add(server);
    start(server.url(), config -> config.linkTimeout(SHORT));
    Await.until("dialled again", () -> server.dials("/raft/stream/message").size() >= 3);
  }

  /** The peer's receive buffer is full, and nothing else shows that the peer is alive. */
  @Test
  void aStreamThatASilentPeerDoesNotReadIsDropped() {
    start(config -> config.linkTimeout(SHORT));
    ApplicationServer server = new ApplicationServer(member.transport());
    closeables.add(server);
    openUnread(server.port(), "message", PeerChannel.MESSAGE);
    Await.until(
        "it is dropped",
        () -> {
          member.send(TestMessages.bulk(ME, PEER, 1, 500_000));
          return !member.records(PEER).closedFor(PeerChannel.MESSAGE, Direction.SEND).isEmpty();
        });
    assertThat(member.records(PEER).closedFor(PeerChannel.MESSAGE, Direction.SEND))
        .containsExactly(Reason.WRITE_STALLED);
    Await.until(
        "its messages are lost", () -> member.records(PEER).dropped(DropReason.STREAM_LOST) > 0);
  }

  // ---- dials ----------------------------------------------------------------------------------

  @Test
  @Tag("long")
  void dialsToARefusingPeerBackOff() {
    RawServer server = new RawServer(head -> null);
    closeables.add(server);
    start(server.url(), config -> config);
    Await.until("five dials", () -> server.dials("/raft/stream/message").size() >= 5);
    long expected = 200;
    for (long gap : gaps(server).subList(0, 4)) {
      assertThat(gap).isGreaterThanOrEqualTo(expected);
      expected *= 2;
    }
  }

  @Test
  void aPeerThatClosesItsStreamsAtOnceIsDialledTenTimesASecond() {
    RawServer server =
        RawServer.streams(
            "message",
            (connection, request) -> connection.send(RawServer.accepted()).send("0\r\n\r\n"));
    closeables.add(server);
    start(server.url(), config -> config);
    Await.until("ten dials", () -> server.dials("/raft/stream/message").size() >= 10);
    assertThat(gaps(server)).allMatch(gap -> gap >= 100);
  }

  /** Returns the milliseconds between consecutive dials. */
  private static List<Long> gaps(RawServer server) {
    List<RawServer.Dial> dials = server.dials("/raft/stream/message");
    List<Long> gaps = new ArrayList<>();
    for (int i = 1; i < dials.size(); i++) {
      gaps.add((dials.get(i).nanos() - dials.get(i - 1).nanos()) / 1_000_000);
    }
    return gaps;
  }

  @Test
  @Tag("long")
  void peerActivityInterruptsTheReconnectBackoff() {
    RawServer server = new RawServer(head -> null);
    closeables.add(server);
    start(server.url(), config -> config);
    int longest = 1_600;
    Await.until("waits are long", () -> gaps(server).stream().anyMatch(gap -> gap >= longest));
    int before = gaps(server).size();
    Await.until(
        "a wait was short",
        () -> {
          try (RawHttp http = RawHttp.connect(member.port())) {
            http.send(RawRequest.stream("message", PEER, ME).toString()).head();
            int dials = gaps(server).size();
            Await.until("the next dial", () -> gaps(server).size() > dials);
          }
          return gaps(server).stream().skip(before).anyMatch(gap -> gap < longest);
        });
  }
}
