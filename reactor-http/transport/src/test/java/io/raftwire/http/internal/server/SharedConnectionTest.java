// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import static io.raftwire.http.testkit.Member.WAIT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrls;
import io.raftwire.TransportRecorder;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.HttpProtocol;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRoutes;

/** One kept-alive connection, as a proxy's, carries the requests of peers and the application's. */
@Timeout(60)
class SharedConnectionTest {

  private static final Map<String, String> HOST = Map.of("Host", "a");

  private final Map<String, Long> wireBytes = new ConcurrentHashMap<>();
  private Member member;
  private DisposableServer server;
  private Socket socket;
  private RawClient client;

  /** Opens the connection, and sends the first probe of peer 2. */
  private void connect(Duration linkTimeout) throws IOException {
    member =
        Member.start(
            1,
            config ->
                config.linkTimeout(linkTimeout).maxMessageBytes(1 << 20).recorder(new Meters()));
    member.transport().addRemote(MemberId.of(2), PeerUrls.of("http://127.0.0.1:1"));
    member.transport().addRemote(MemberId.of(3), PeerUrls.of("http://127.0.0.1:1"));
    server =
        HttpServer.create()
            .host("127.0.0.1")
            .protocol(HttpProtocol.HTTP11, HttpProtocol.H2C)
            .route(member.transport().routes().andThen(SharedConnectionTest::application))
            .bindNow();
    socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    client = RawClient.over(socket);
    client.head("GET", "/raft/probing", RawClient.peerHeaders(2));
    assertThat(client.response().status()).isEqualTo(200);
  }

  private static void application(HttpServerRoutes routes) {
    routes
        .get(
            "/bytes/{count}",
            (in, out) ->
                out.sendByteArray(Mono.just(new byte[Integer.parseInt(in.param("count"))])))
        .get("/later", (in, out) -> out.sendString(Mono.delay(Duration.ZERO).thenReturn("later")))
        .post("/echo", (in, out) -> out.sendString(in.receive().aggregate().asString()))
        .ws("/socket", (in, out) -> out.send(in.receive().retain()));
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    member.close();
    server.disposeNow();
  }

  @Test
  @Tag("long")
  void aResponseOfTheApplicationMayExceedTheBudget() throws IOException {
    connect(Member.PATIENT_LINK_TIMEOUT);
    // Responses may take a third of the budget, which is an eighth of the heap.
    long bytes = Runtime.getRuntime().maxMemory() / 20;

    RawClient.Response export = client.head("GET", "/bytes/" + bytes, HOST).response();

    assertThat(export.status()).isEqualTo(200);
    assertThat((long) export.body().length()).isEqualTo(bytes);
  }

  @Test
  void onlyTheRequestsOfPeersAreCounted() throws IOException {
    connect(Member.PATIENT_LINK_TIMEOUT);
    byte[] large = new byte[200_000];
    assertThat(client.request("POST", "/echo", HOST, large).response().status()).isEqualTo(200);

    byte[] post = post(3, Sample.message(MessageType.MsgAppResp, 3, 1, 1));
    int responseBytes = client.write(post).read() < 0 ? 0 : 1;
    for (int last = 0; last != 0x0d0a0d0a; responseBytes++) {
      last = last << 8 | client.read();
    }
    assertThat(client.request("POST", "/echo", HOST, large).response().status()).isEqualTo(200);

    assertThat(wireBytes)
        .containsEntry("3 PIPELINE RECEIVE", (long) post.length)
        .containsEntry("3 PIPELINE SEND", (long) responseBytes)
        .containsKey("2 PROBE SEND")
        .allSatisfy((meter, bytes) -> assertThat(bytes).as(meter).isLessThan(1000));
  }

  @Test
  void aWebSocketIsNotCountedAndOutlivesTheTransport() throws IOException {
    connect(Member.PATIENT_LINK_TIMEOUT);
    client.head(
        "GET",
        "/socket",
        Map.of(
            "Host", "a",
            "Connection", "Upgrade",
            "Upgrade", "websocket",
            "Sec-WebSocket-Version", "13",
            "Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="));
    assertThat(client.response().status()).isEqualTo(101);
    member.close();

    // A binary frame of 4,096 bytes, whose mask is zero.
    client.write((byte) 0x82, (byte) 0xfe, (byte) 0x10, (byte) 0).write(new byte[4 + 4096]);

    assertThat(socket.getInputStream().readNBytes(4 + 4096)).hasSize(4 + 4096);
    assertThat(wireBytes.values()).allMatch(bytes -> bytes < 1000);
  }

  @Test
  void anUploadMayHaveTinyChunks() throws IOException {
    connect(Member.PATIENT_LINK_TIMEOUT);

    client.head("POST", "/echo", Map.of("Host", "a", "Transfer-Encoding", "chunked"));
    client.write("1\r\nx\r\n".repeat(2000).getBytes(ISO_8859_1)).lastChunk();

    assertThat(client.response().body()).hasSize(2000);
  }

  @Test
  @Tag("long")
  void anUploadMayStallButThePostOfAPeerMayNot() throws IOException {
    Duration linkTimeout = Duration.ofMillis(200);
    connect(linkTimeout);

    client.head("POST", "/echo", Map.of("Host", "a", "Content-Length", "2")).write((byte) 'x');
    Await.during("no response", linkTimeout.multipliedBy(5), () -> !client.hasResponse());
    assertThat(client.write((byte) 'y').response().body()).isEqualTo("xy");

    Map<String, String> headers = RawClient.peerHeaders(2);
    headers.put("Content-Length", "2");
    assertThat(client.head("POST", "/raft", headers).response().status()).isEqualTo(400);
  }

  @Test
  void requestsMayBePipelinedAfterThatOfAPeer() throws IOException {
    connect(Member.PATIENT_LINK_TIMEOUT);
    Message message = Sample.message(MessageType.MsgAppResp, 2, 1, 1);
    String post = new String(post(2, message), ISO_8859_1);
    // The transport would refuse so many, and each for its missing Host header.
    String pages = "GET /later HTTP/1.1\r\n\r\n".repeat(100);

    client.write((post + pages + post).getBytes(ISO_8859_1));

    for (int i = 0; i < 102; i++) {
      assertThat(client.response().status()).isEqualTo(i % 101 == 0 ? 204 : 200);
    }
    await().atMost(WAIT).until(() -> member.inbound().size() == 2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMalformedBodyNeverAppearsComplete(boolean pipelined) throws IOException {
    connect(Member.PATIENT_LINK_TIMEOUT);
    byte[] message = Sample.message(MessageType.MsgAppResp, 2, 1, 1).toByteArray();
    StringBuilder requests = new StringBuilder();
    requests.append(pipelined ? "GET /later HTTP/1.1\r\nHost: a\r\n\r\n" : "");
    requests.append("POST /raft HTTP/1.1\r\nTransfer-Encoding: chunked\r\n");
    RawClient.peerHeaders(2)
        .forEach((name, value) -> requests.append(name + ": " + value + "\r\n"));
    requests.append(
        "\r\n%x\r\n%s\r\nzz\r\n".formatted(message.length, new String(message, ISO_8859_1)));

    client.write(requests.toString().getBytes(ISO_8859_1));

    assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
        .doesNotContain("HTTP/1.1 204")
        .contains("error reading raft message");
    member.close();
    assertThat(member.inbound()).isEmpty();
  }

  private static byte[] post(long from, Message message) throws IOException {
    return RawClient.requestBytes(
        "POST", "/raft", RawClient.peerHeaders(from), message.toByteArray());
  }

  private final class Meters implements TransportRecorder {
    @Override
    public PeerRecorder peer(MemberId local, MemberId peer) {
      return new PeerRecorder() {
        @Override
        public void transferred(PeerChannel channel, Direction direction, long bytes) {
          wireBytes.merge(peer + " " + channel.name() + " " + direction.name(), bytes, Long::sum);
        }
      };
    }

    @Override
    public PeerRecorder unknownPeers(MemberId local) {
      return peer(local, MemberId.of(0));
    }
  }
}
