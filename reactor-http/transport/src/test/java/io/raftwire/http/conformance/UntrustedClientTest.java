// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Frames;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.RawHttp;
import io.raftwire.http.testkit.RawRequest;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Hostile input from any client that can reach the port: it costs a member little and never reaches
 * Raft.
 */
@Timeout(300)
class UntrustedClientTest {

  private static final MemberId ME = MemberId.of(1);
  private static final MemberId PEER = MemberId.of(2);

  private final Deque<AutoCloseable> closeables = new ArrayDeque<>();

  @TempDir private Path directory;

  private RaftwirePeer member;

  private void start(UnaryOperator<RaftHttpConfig.Builder> change) {
    member = start(ME.value(), change);
  }

  private RaftwirePeer start(long id, UnaryOperator<RaftHttpConfig.Builder> change) {
    RaftwirePeer peer = new RaftwirePeer(TestPeer.Spec.of(id, directory), change);
    closeables.push(peer);
    peer.start();
    return peer;
  }

  private RawHttp connect() {
    return connect(0);
  }

  private RawHttp connect(int receiveBuffer) {
    RawHttp http = RawHttp.connect(member.port(), receiveBuffer);
    closeables.push(http);
    return http;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable closeable : closeables) {
      closeable.close();
    }
  }

  private static int status(RawHttp http, String request) {
    RawHttp.Head head = http.send(request).head();
    http.body(head);
    return head.status();
  }

  private void assertServesOthers() {
    assertThat(status(connect(), RawRequest.PROBE)).isEqualTo(200);
  }

  // ---- connections ----------------------------------------------------------------------------

  @Test
  @Tag("long")
  void aClientThatDoesNotReadResponsesIsDisconnected() {
    start(config -> config.linkTimeout(Duration.ofMillis(500)));
    String probes = RawRequest.PROBE.repeat(1_000);
    RawHttp http = connect(4096);
    long sent = 0;
    try {
      while (sent < 64 << 20) {
        http.send(probes);
        sent += probes.length();
      }
    } catch (UncheckedIOException e) {
      // It was closed.
    }
    assertThat(sent).isLessThan(64 << 20);
    assertServesOthers();
  }

  @Test
  void theIdlestClientIsEvictedAndStreamsStay() {
    int maxConnections = 20;
    start(config -> config.maxConnections(maxConnections));
    RaftwirePeer before = start(2, config -> config);
    join(before);
    List<RawHttp> clients = new ArrayList<>();
    for (int i = 0; i < maxConnections + 5; i++) {
      clients.add(connect());
      assertThat(status(clients.get(i), RawRequest.PROBE)).isEqualTo(200);
    }
    assertThat(clients.get(0).closedWithin(10_000)).isTrue();
    assertThat(status(clients.get(maxConnections + 4), RawRequest.PROBE)).isEqualTo(200);
    join(start(3, config -> config));
    assertThat(member.records(before.id()).closed).isEmpty();
    assertThat(before.records(ME).closed).isEmpty();
  }

  private void join(RaftwirePeer peer) {
    member.addPeer(peer.id(), peer.url());
    peer.addPeer(ME, member.url());
    Await.until("they are connected", () -> member.connected(peer.id()) && peer.connected(ME));
  }

  /** The bytes of the partial head arrive before the response that starts the timeout. */
  @Test
  @Tag("long")
  void aPartialHeadAfterARequestTimesOut() {
    // The server waits for a head for two link timeouts.
    start(config -> config.linkTimeout(Member.MAX_DELAY.dividedBy(2)));
    List<RawHttp> clients = new ArrayList<>();
    for (int cutAt : new int[] {0, 10}) {
      RawHttp half = connect();
      half.send(RawRequest.PROBE.substring(0, cutAt));
      Await.during("the member has read that", Duration.ofMillis(100), () -> true);
      half.send(RawRequest.PROBE.substring(cutAt) + "GET /raft/probing HT");
      half.body(half.head());
      clients.add(half);
    }
    assertThat(clients).allMatch(half -> half.closedWithin(30_000));
    assertServesOthers();
  }

  // ---- malformed requests -----------------------------------------------------------------------

  @ParameterizedTest
  @CsvSource({
    "GET /raft/%zz HTTP/1.1, 400",
    "GET /raft/probing?%zz HTTP/1.1, 400",
    "GET /raft/probing|x HTTP/1.1, 400",
    "GET /raft/stream/message/%zz HTTP/1.1, 400",
    "GET /raft/probing HTTP/9.9, 505",
    "GET /raft/probing HTTP/2.0, 505",
    "GET /raft/probing FTP/1.1, 400",
    "GET /raft/probing, 400",
    "nonsense, 400"
  })
  void aBadRequestLine(String line, int status) {
    assertRefused(line + "\r\nHost: member\r\n\r\n", status);
  }

  @ParameterizedTest
  @CsvSource({
    "X-Other: 1, 400",
    "Host: member\\r\\nHost: member, 400",
    "'Host: member\\r\\nTransfer-Encoding: gzip, chunked', 501",
    "Host: member\\r\\nTransfer-Encoding: gzip\\r\\nTransfer-Encoding: chunked, 501",
    "Host: member\\r\\nTransfer-Encoding: identity, 400",
    "Host: member\\r\\nContent-Length: 1\\r\\nContent-Length: 2, 400",
    "Host: member\\r\\nContent-Length: -1, 400",
    "Host: member\\r\\nContent-Length: x, 400",
    "Host: member\\r\\nbad header: x, 400",
  })
  void badHeaders(String headers, int status) {
    assertRefused(
        "POST /raft HTTP/1.1\r\n"
            + headers.replace("\\r\\n", "\r\n").replace("\\,", ",")
            + "\r\n\r\n",
        status);
  }

  private void assertRefused(String request, int status) {
    start(config -> config);
    RawHttp http = connect();
    assertThat(status(http, request)).isEqualTo(status);
    assertThat(http.closedWithin(10_000)).isTrue();
    assertServesOthers();
  }

  // ---- malformed or truncated bodies ------------------------------------------------------------

  /** How a body continues after a complete chunk. */
  static Stream<String> brokenEnds() {
    return Stream.of(
        "zz\r\nmore\r\n0\r\n\r\n",
        "-1\r\n\r\n",
        "5\r\nmore than five\r\n0\r\n\r\n",
        "0\r\nX-Trailer: " + "x".repeat(20_000) + "\r\n\r\n",
        "0\r\nno trailer\r\n\r\n",
        "5\r\nless",
        "");
  }

  /** If truncated, a rejecting response would be mistaken for an acknowledgement. */
  @ParameterizedTest
  @MethodSource("brokenEnds")
  void aMessageWithATruncatedBodyNeverReachesRaft(String end) {
    start(config -> config);
    Message accepting = TestMessages.numbered(PEER, ME, 7);
    ByteString rejecting = accepting.toBuilder().setReject(true).build().toByteString();
    assertThat(rejecting.startsWith(accepting.toByteString())).isTrue();
    breakOff(RawRequest.post(PEER, 0), accepting.toByteArray(), end);
    assertOnlyAGoodMessageArrived();
  }

  @ParameterizedTest
  @MethodSource("brokenEnds")
  void aSnapshotWithATruncatedBodyIsNeitherSavedNorDelivered(String end) {
    start(config -> config);
    Message snapshot = TestMessages.message(MessageType.MsgSnap, PEER, ME).build();
    breakOff(
        RawRequest.post(PEER, 0).path("/raft/snapshot"),
        Frames.join(Frames.message(snapshot), new byte[100_000]),
        end);
    assertOnlyAGoodMessageArrived();
    assertThat(member.saved()).isEmpty();
    // A cancelled save deletes its temporary file on another thread.
    Await.until(
        "no file is left",
        () -> {
          try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
          }
        });
  }

  private void breakOff(RawRequest request, byte[] body, String end) {
    RawHttp http = connect();
    request.header("Content-Length", null).header("Transfer-Encoding", "chunked");
    http.send(request + RawHttp.chunk(body) + end).end();
    // The member responds, unless it cannot know whether the client is still reading.
    assertThat(http.rest()).matches("(?s)(HTTP/1.1 400 .*)?");
  }

  private void assertOnlyAGoodMessageArrived() {
    Message good = TestMessages.numbered(PEER, ME, 8);
    assertThat(status(connect(), post(good))).isEqualTo(204);
    member.stop();
    assertThat(member.received()).containsExactly(good);
  }

  private static String post(Message message) {
    return RawRequest.post(PEER, message.getSerializedSize()) + text(message.toByteArray());
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  // ---- framing overhead -------------------------------------------------------------------------

  @ParameterizedTest
  @ValueSource(strings = {"/raft", "/raft/snapshot"})
  void aBodyInChunksOfOneByteIsRefused(String path) {
    start(config -> config);
    Message message =
        TestMessages.message(MessageType.MsgAppResp, PEER, ME)
            .setContext(ByteString.copyFrom(new byte[100_000]))
            .build();
    RawHttp http = connect();
    http.send(chunked(path, message));
    RawHttp.Head head = http.head();
    assertThat(head.status()).isEqualTo(400);
    assertServesOthers();
    // So small a message may come in whatever chunks.
    assertThat(status(connect(), chunked("/raft", TestMessages.bulk(PEER, ME, 1, 500))))
        .isEqualTo(204);
    assertThat(member.received()).hasSize(1);
  }

  private static String chunked(String path, Message message) {
    StringBuilder request =
        new StringBuilder(
            RawRequest.post(PEER, 0)
                .path(path)
                .header("Content-Length", null)
                .header("Transfer-Encoding", "chunked")
                .toString());
    byte[] body = path.equals("/raft") ? message.toByteArray() : Frames.message(message);
    for (byte b : body) {
      request.append(RawHttp.chunk(new byte[] {b}));
    }
    return request.append("0\r\n\r\n").toString();
  }

  // ---- after a connection's last response -------------------------------------------------------

  @Test
  void messagesAfterAConnectionsLastResponseNeverReachRaft() {
    start(config -> config);
    Message behind = TestMessages.numbered(PEER, ME, 9);
    List<String> last =
        List.of(
            RawRequest.PROBE.replace("Host", "Connection: close\r\nHost"),
            RawRequest.post(PEER, 3).header("X-Etcd-Cluster-ID", "1") + "abc",
            "POST /raft HTTP/9.9\r\nHost: member\r\n\r\n",
            "POST /raft/nowhere HTTP/1.1\r\nHost: member\r\nContent-Length: 3\r\n\r\nabc");
    for (String request : last) {
      RawHttp http = connect();
      http.send(request + post(behind) + post(behind)).end();
      String responses = http.rest();
      assertThat(responses.split("HTTP/1.1 ", -1)).as(responses).hasSize(2);
    }
    assertOnlyAGoodMessageArrived();
  }
}
