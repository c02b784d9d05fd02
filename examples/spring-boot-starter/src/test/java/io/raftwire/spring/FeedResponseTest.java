// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.eventually;
import static io.raftwire.spring.NotesApplication.add;
import static io.raftwire.spring.NotesApplication.port;
import static io.raftwire.spring.NotesApplication.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;

/** What an HTTP client sees of a {@link FeedResponse}, on WebFlux and on Spring MVC. */
@Tag("long")
@Timeout(300)
class FeedResponseTest {

  /** A client of a member, whose controller returns a plain flux. */
  @EnableAutoConfiguration
  @RestController
  record Gateway(RaftClient<NotesApplication.Note, Integer, Void, Void> client) {
    @GetMapping(path = "/plain", produces = "text/event-stream")
    Flux<String> plain() {
      return client.group(0).applied(1).map(each -> each.command().orElseThrow().text());
    }

    @GetMapping("/feed")
    FeedResponse feed() {
      return FeedResponse.of(client.group(0)::applied);
    }
  }

  /** A test member has no client port by itself. */
  @Import(NotesApplication.class)
  static class WithClientPort {
    @Bean
    RaftwireCustomizer clientPort(Environment properties) {
      return new RaftwireCustomizer() {
        @Override
        public void node(RaftNodeBuilder<?, ?, ?> builder) {
          String url = properties.getRequiredProperty("notes.url");
          builder.clientPort(RaftHttpClientPort.builder(url).allowFeeds(true).build());
        }
      };
    }
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<Socket> stalled = new ArrayList<>();

  @AfterEach
  void disconnect() throws IOException {
    http.shutdownNow();
    for (Socket socket : stalled) {
      socket.close();
    }
  }

  private HttpResponse<Stream<String>> get(
      ConfigurableApplicationContext context, String path, String... headers) throws Exception {
    var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(context) + path));
    request.header("Accept", "text/event-stream");
    return http.send(
        (headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofLines());
  }

  private static List<String> fields(
      HttpResponse<Stream<String>> response, String name, int count) {
    try (Stream<String> lines = response.body()) {
      return lines
          .filter(line -> line.startsWith(name))
          .limit(count)
          .map(line -> line.substring(name.length()))
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"reactive", "servlet"})
  void aFeedResumesKeepsTextInItsEventAndTerminatesAtTheShutdown(String stack) throws Exception {
    try (var context =
        run(
            NotesApplication.class,
            stack,
            "--raftwire.request-timeout=1m",
            "--spring.jackson.serialization.indent-output=" + stack.equals("servlet"))) {
      Stream.of("a\r\rid: 1\n\ndata: b", "secret", "c", "d").forEach(text -> add(context, text));

      var all = get(context, "/feed?after=0");
      assertThat(all.headers().firstValue("X-Accel-Buffering")).contains("no");
      assertThat(all.headers().firstValue("Content-Type").orElseThrow())
          .startsWith("text/event-stream");
      List<String> ids = fields(all, "id: ", 4);
      assertThat(ids).isSorted().doesNotHaveDuplicates().allMatch(id -> id.matches("\\d+000"));
      assertThat(fields(get(context, "/public?after=0"), "data: ", 2))
          .containsExactly("\"a\\r\\rid: 1\\n\\ndata: b\"", "\"c\"");
      String polyfill = "/public?after=0&lastEventId=" + ids.get(0);
      assertThat(fields(get(context, polyfill), "data: ", 1)).containsExactly("\"c\"");
      assertThat(fields(get(context, polyfill, "Last-Event-ID", ids.get(2)), "data: ", 1))
          .containsExactly("\"d\"");
      assertThat(get(context, "/feed?after=1000").statusCode()).isEqualTo(410);
      for (String query : List.of("", "?after=-1", "?after=x", "?after=" + Long.MAX_VALUE)) {
        assertThat(get(context, "/feed" + query).statusCode()).isEqualTo(400);
      }

      Iterator<String> lines = get(context, "/feed?after=" + ids.get(3)).body().iterator();
      assertThat(List.of(lines.next(), lines.next(), lines.next()))
          .containsExactly("retry: 500", "id: " + ids.get(3), "event: position");
      context.stop();
      lines.forEachRemaining(line -> assertThat(line).doesNotStartWith("data: {"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"reactive", "servlet"})
  void stalledSubscribersDelayNoOtherAndGiveWayAtTheLimit(String stack) throws Exception {
    try (var context =
        run(
            NotesApplication.class,
            stack,
            "--raftwire.request-timeout=1m",
            "--raftwire.max-feed-subscribers=12")) {
      // The sockets' buffers take a part of this.
      for (int i = 0; i < 100; i++) {
        add(context, "x".repeat(64 << 10));
      }
      while (stalled.size() < 12) {
        Socket socket = new Socket();
        stalled.add(socket);
        socket.setReceiveBufferSize(4096);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port(context)));
        socket
            .getOutputStream()
            .write("GET /feed?after=0 HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
        eventually().until(() -> socket.getInputStream().available() > 0);
      }

      var served =
          eventually()
              .until(() -> get(context, "/feed?after=0"), response -> response.statusCode() != 503);

      assertThat(fields(served, "id: ", 100)).hasSize(100);
      if (stack.equals("servlet")) {
        // Tomcat's shutdown waits for a write that blocks.
        disconnect();
      }
    }
  }

  @Test
  void aSubscriberBeyondTheLimitIsRefused() throws Exception {
    try (var context =
        run(
            NotesApplication.class,
            "reactive",
            "--raftwire.request-timeout=1m",
            "--raftwire.max-feed-subscribers=1")) {
      add(context, "a");
      assertThat(get(context, "/feed?after=0").statusCode()).isEqualTo(200);

      var refused = get(context, "/feed?after=0");

      assertThat(refused.statusCode()).isEqualTo(503);
      assertThat(refused.body().toList().toString()).contains("raftwire.max-feed-subscribers");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"reactive", "servlet"})
  void theFeedsOfAClientDoNotHoldTheShutdown(String stack) throws Exception {
    String url = Ports.freeUrl();
    try (var member =
            run(
                WithClientPort.class,
                "none",
                "--raftwire.request-timeout=1m",
                "--notes.url=" + url);
        var gateway =
            run(
                Gateway.class,
                stack,
                "--raftwire.client.urls=" + url,
                "--raftwire.client.request-timeout=1m")) {
      add(member, "a");
      Iterator<String> plain = get(gateway, "/plain").body().iterator();
      Stream<String> served = get(gateway, "/feed?after=0").body();
      assertThat(plain.next()).matches("data: ?a");

      gateway.stop();

      assertThat(served).contains("data: {\"text\":\"a\"}");
    }
  }
}
