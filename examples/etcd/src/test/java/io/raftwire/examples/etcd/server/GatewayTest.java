// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static io.raftwire.examples.etcd.server.Members.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftwire.examples.etcd.Web;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the JSON gateway does beyond the requests of {@link GatewayInteropTest}. */
@Tag("long")
@Timeout(120)
class GatewayTest {

  private static final String WATCH = "{\"create_request\":{\"key\":\"YQ==\"}}";

  private final Members members;

  GatewayTest(@TempDir Path directory) {
    members = new Members(directory, "a");
  }

  @AfterEach
  void stop() {
    members.close();
  }

  private Web start(UnaryOperator<ServerConfig.Builder> settings) {
    members.start(settings.apply(members.config("a"))).block(SOON);
    return new Web("http://127.0.0.1:" + port());
  }

  private int port() {
    return members.get("a").clientAddresses().get(0).getPort();
  }

  private void awaitWatches(int count) {
    await()
        .atMost(SOON)
        .until(() -> members.get("a").host().store().keys().watches().count() == count);
  }

  @Test
  void readsRequestsWhileItWritesResponses() throws Exception {
    Web web = start(config -> config);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      write(socket, "POST /v3/watch HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n");
      chunk(socket, WATCH + WATCH.substring(0, 9));
      assertThat(nextObject(in)).contains("\"created\":true");
      chunk(socket, WATCH.substring(9) + " garbage");
      assertThat(nextObject(in)).contains("\"watch_id\":\"1\"");
      web.put("a", "1");
      assertThat(nextObject(in)).contains("\"events\"");
    }
    awaitWatches(0);
  }

  @Test
  void aDisconnectCancelsAWaitingCall() throws Exception {
    Web web = start(config -> config);
    web.post("/v3/lease/grant", "{\"ID\":7,\"TTL\":600}");
    web.post("/v3/lease/grant", "{\"ID\":8,\"TTL\":600}");
    web.post("/v3/lock/lock", "{\"name\":\"bA==\",\"lease\":7}");
    String lock = "{\"name\":\"bA==\",\"lease\":8}";
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
      write(socket, "POST /v3/lock/lock HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n");
      chunk(socket, lock);
      chunk(socket, "");
      awaitWatches(1);
    }
    awaitWatches(0);
    assertThat(web.post("/v3/lock/lock", lock, "Grpc-Timeout", "50m").statusCode()).isEqualTo(504);
    awaitWatches(0);
    try (WebSocketClient waiter = new WebSocketClient(web.endpoint() + "/v3/lock/lock", o -> o)) {
      waiter.socket().sendText(lock, true).join();
      awaitWatches(1);
      waiter.socket().sendPing(ByteBuffer.allocate(1)).join();
      assertThat(waiter.next()).isEqualTo("pong");
    }
    awaitWatches(0);
  }

  @Test
  void boundsHostileRequests() {
    Web web = start(config -> config);
    String nested = "{\"success\":[{\"request_txn\":".repeat(5_000) + "{}" + "}]}".repeat(5_000);
    expect(web.post("/v3/kv/txn", nested), 400, "nest too deep");
    expect(web.post("/v3/kv/txn", "{\"x\":" + "[".repeat(1 << 20) + "}"), 400, "nesting depth");
    expect(web.post("/v3/kv/range", "{\"limit\":1e2000000000}"), 400, "limit: 1e2000000000");
    String digits = "1".repeat(1 << 20);
    expect(web.post("/v3/kv/range", "{\"limit\":\"" + digits + "\"}"), 400, "expected: int64");
    expect(web.post("/v3/watch", "{\"create_request\":5}"), 400, "expected: an object");
  }

  @Test
  void rejectsAnEndlessRequest() throws Exception {
    start(config -> config);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
      write(socket, "POST /v3/watch HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n");
      chunk(socket, " ".repeat(2_870_000));
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      assertThat(nextObject(in)).contains("larger than max");
    }
  }

  @Test
  void servesWebSocketsUntilTheyClose() throws Exception {
    Web web = start(config -> config);
    try (WebSocketClient watch = new WebSocketClient(web.endpoint() + "/v3/watch", o -> o)) {
      watch.socket().sendText(WATCH.substring(0, 9), false).join();
      assertThat(watch.exchange(WATCH.substring(9))).contains("\"created\":true");
      watch.socket().sendPing(ByteBuffer.allocate(1)).join();
      assertThat(watch.next()).isEqualTo("pong");
      web.put("a", "1");
      assertThat(watch.next()).contains("\"events\"");
    }
    awaitWatches(0);
    try (WebSocketClient range = new WebSocketClient(web.endpoint() + "/v3/kv/range", o -> o)) {
      String padded = "{\"key\":\"YQ==\"" + " ".repeat(1 << 20) + "}";
      assertThat(range.exchange(padded)).contains("\"count\":\"1\"");
      assertThat(range.next()).isEqualTo("closed");
    }
  }

  @Test
  void webSocketsObeyTheAllowedOriginsAndHosts() throws Exception {
    String url =
        start(config -> config.allowedClients(Set.of("http://good"), Set.of("127.0.0.1")))
                .endpoint()
            + "/v3/watch";
    try (WebSocketClient watch = new WebSocketClient(url, o -> o.header("Origin", "http://good"))) {
      assertThat(watch.exchange(WATCH)).contains("\"created\":true");
    }
    assertThatThrownBy(() -> new WebSocketClient(url, o -> o.header("Origin", "http://evil")))
        .cause()
        .isInstanceOfSatisfying(
            WebSocketHandshakeException.class,
            e -> assertThat(e.getResponse().statusCode()).isEqualTo(403));
    assertThatThrownBy(() -> new WebSocketClient(url.replace("127.0.0.1", "localhost"), o -> o))
        .cause()
        .isInstanceOfSatisfying(
            WebSocketHandshakeException.class,
            e -> assertThat(e.getResponse().statusCode()).isEqualTo(421));
  }

  @Test
  void anotherSiteCannotUseTheTokenCookie() throws Exception {
    Web web = start(config -> config);
    String root = "{\"name\":\"root\",\"password\":\"p\"}";
    web.post("/v3/auth/user/add", root);
    web.post("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    web.post("/v3/auth/enable", "{}");
    String login = web.post("/v3/auth/authenticate", root).body();
    String cookie = "token=" + login.replaceFirst(".*\"token\":\"([^\"]*)\".*", "$1");
    assertThat(range(web, cookie, "http://127.0.0.1:8080")).contains("\"revision\"");
    assertThat(range(web, cookie, "http://evil")).contains("user name is empty");
  }

  private static String range(Web web, String cookie, String origin) throws InterruptedException {
    try (WebSocketClient range =
        new WebSocketClient(
            web.endpoint() + "/v3/kv/range",
            options -> options.header("Cookie", cookie).header("Origin", origin))) {
      return range.exchange("{\"key\":\"YQ==\"}");
    }
  }

  @Test
  void withoutTheGatewayNoKeysAreServedAsJson() {
    Web web = start(config -> config.grpcGateway(false));
    for (String path : Set.of("/v3/kv/put", "/v3beta/kv/put", "/page/prefixes")) {
      expect(web.post(path, "{\"key\":\"YQ==\"}"), 404, "404 page not found");
    }
    assertThatThrownBy(() -> new WebSocketClient(web.endpoint() + "/v3/watch", o -> o))
        .hasCauseInstanceOf(WebSocketHandshakeException.class);
    assertThat(web.get("/").statusCode()).isEqualTo(200);
    assertThat(web.get("/health").statusCode()).isEqualTo(200);
    assertThat(members.get("a").client().put("a", "1").block(SOON)).isNotNull();
  }

  private static void expect(HttpResponse<String> response, int status, String text) {
    assertThat(response.body()).contains(text).hasSizeLessThan(500);
    assertThat(response.statusCode()).isEqualTo(status);
  }

  private static void chunk(Socket socket, String text) throws IOException {
    write(socket, Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  /** Skips headers and chunk sizes. */
  private static String nextObject(BufferedReader in) {
    return in.lines().filter(line -> line.startsWith("{")).findFirst().orElseThrow();
  }
}
