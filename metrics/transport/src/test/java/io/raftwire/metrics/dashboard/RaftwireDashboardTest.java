// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.RaftwireException;
import io.raftwire.metrics.dashboard.RaftwireDashboard.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

@Timeout(60)
class RaftwireDashboardTest {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final RaftwireDashboard dashboard = RaftwireDashboard.of(new SimpleMeterRegistry());

  @AfterEach
  void close() {
    dashboard.close();
  }

  @Test
  void everyFileThatThePageNamesIsServedWithThePolicy() {
    Pattern reference = Pattern.compile("(?:from '\\./|href=\"|src=\"|@import \")([\\w.-]+)");
    for (String file : PageContent.FILES) {
      Response response = respond(file + "?any=query");
      assertThat(response.status()).as(file).isEqualTo(200);
      assertThat(response.headers().get("Content-Security-Policy"))
          .contains("default-src 'none'")
          .doesNotContain("unsafe");
      assertThat(reference.matcher(new String(response.body(), UTF_8)).results())
          .allMatch(named -> PageContent.FILES.contains(named.group(1)));
    }
    assertThat(respond("").body()).isSameAs(respond("/index.html").body());
  }

  @Test
  void nothingElseIsServed() {
    for (String path : List.of("../meters.md", "%2e%2e/alerts.yml", "//", "main.js/", "x")) {
      assertThat(respond(path).status()).as(path).isEqualTo(404);
    }
    dashboard.close();
    assertThat(respond("").status()).isEqualTo(503);
    assertThatThrownBy(() -> dashboard.serve(0)).hasMessage("the dashboard is closed");
  }

  @Test
  void closeServesTheWaitingRequestsAndEndsTheThread() throws Exception {
    CompletableFuture<Thread> sampling = new CompletableFuture<>();
    CompletableFuture<Integer> value = new CompletableFuture<>();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    Gauge.builder(
            "raftwire.node.term",
            () -> {
              sampling.complete(Thread.currentThread());
              return value.join();
            })
        .register(registry);
    RaftwireDashboard busy = RaftwireDashboard.of(registry);
    Thread thread = sampling.get();
    CompletableFuture<Integer> status = busy.respond("").map(Response::status).toFuture();

    busy.close();
    value.complete(1);

    assertThat(status.get()).isEqualTo(200);
    thread.join();
  }

  @Test
  void theOwnPortRefusesForeignHostsAndWrites() throws IOException {
    int port = dashboard.serve(0).getPort();
    for (String host : List.of("localhost", "LOCALHOST:1", "127.0.0.1:" + port, "[::1]:80")) {
      assertThat(request(port, "GET /recent.json", host)).as(host).startsWith("HTTP/1.1 200");
    }
    for (String host : List.of("evil.example", "localhost.evil.example:80", "127.0.0.1.nip.io")) {
      assertThat(request(port, "GET /recent.json", host)).as(host).startsWith("HTTP/1.1 403");
    }
    assertThat(request(port, "DELETE /", "localhost")).startsWith("HTTP/1.1 405");
  }

  @Test
  void aTakenPortIsNamedAndIsFreeAfterClose() {
    int port = dashboard.serve(0).getPort();
    try (RaftwireDashboard other = RaftwireDashboard.of(new SimpleMeterRegistry())) {
      assertThatThrownBy(() -> other.serve(port))
          .isInstanceOf(RaftwireException.class)
          .hasMessageContaining(":" + port + " (expected: a local address and a free port");
      dashboard.close();
      assertThat(other.serve(port).getPort()).isEqualTo(port);
    }
  }

  @Test
  void aConnectionServesOneRequest() throws IOException {
    String request = "GET /main.js HTTP/1.1\r\nHost: localhost\r\n\r\n";
    assertThat(exchange(dashboard.serve(0).getPort(), request.repeat(20)))
        .containsOnlyOnce("HTTP/1.1 200");
  }

  @Test
  void aMalformedRequestIsNotLogged() throws IOException {
    int port = dashboard.serve(0).getPort();
    Logger reactor = (Logger) LoggerFactory.getLogger("reactor");
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    reactor.addAppender(logged);
    for (String request :
        List.of(
            "garbage",
            "PRI * HTTP/2.0",
            "GET / HTTP/1.1|Host: localhost:x",
            "GET / HTTP/1.1|Transfer-Encoding: chunked||zz",
            "GET / HTTP/1.1||" + "A / HTTP/1.0||".repeat(200))) {
      exchange(port, (request + "||").replace("|", "\r\n"));
    }
    reactor.detachAppender(logged);
    assertThat(logged.list).isEmpty();
  }

  @Test
  void theOldestIdleConnectionIsClosedForANewOne() throws IOException {
    InetSocketAddress address = new InetSocketAddress(LOOPBACK, 0);
    DashboardServer server =
        new DashboardServer(address, Duration.ofHours(1), (in, out) -> out.send());
    int port = server.uri().getPort();
    List<Socket> idle = new ArrayList<>();
    try {
      while (idle.size() < DashboardServer.MAX_CONNECTIONS) {
        idle.add(new Socket(LOOPBACK, port));
      }
      assertThat(request(port, "GET /", "localhost")).startsWith("HTTP/1.1 200");
      idle.get(0).setSoTimeout(15_000);
      assertThat(idle.get(0).getInputStream().read()).isEqualTo(-1);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
      server.close();
    }
  }

  @Test
  void aConnectionWithoutACompleteRequestIsClosed() throws IOException {
    DashboardServer server =
        new DashboardServer(
            new InetSocketAddress(LOOPBACK, 0), Duration.ofMillis(50), (in, out) -> out.send());
    try {
      assertThat(exchange(server.uri().getPort(), "")).isEmpty();
    } finally {
      server.close();
    }
  }

  @Test
  void aMountedPageKeepsToItsPath() throws IOException {
    DisposableServer server =
        HttpServer.create()
            .bindAddress(() -> new InetSocketAddress(LOOPBACK, 0))
            .route(routes -> dashboard.mount(routes, "/ops/raft/"))
            .bindNow();
    try {
      assertThat(request(server.port(), "GET /ops/raft?x", "any")).contains("location: ./raft/");
      assertThat(request(server.port(), "GET /ops/raft/", "any")).contains("<title>Raftwire");
      assertThat(request(server.port(), "GET /ops/raft/history.json", "any")).contains("\"times\"");
      assertThat(request(server.port(), "GET /ops/raftwire", "any")).startsWith("HTTP/1.1 404");
    } finally {
      server.disposeNow();
    }
  }

  private Response respond(String path) {
    return Objects.requireNonNull(dashboard.respond(path).block());
  }

  private static String request(int port, String line, String host) throws IOException {
    return exchange(port, line + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n");
  }

  /** Returns all that the server sends until it closes the connection. */
  private static String exchange(int port, String text) throws IOException {
    try (Socket socket = new Socket(LOOPBACK, port)) {
      socket.setSoTimeout(15_000);
      socket.getOutputStream().write(text.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (SocketException reset) {
      return "";
    }
  }
}
