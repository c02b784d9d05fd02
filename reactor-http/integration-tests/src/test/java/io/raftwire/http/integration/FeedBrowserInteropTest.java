// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftwire.http.testkit.GoPrograms;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A page follows the client port's feed with an {@code EventSource}, through a proxy. */
@Tag("interop")
class FeedBrowserInteropTest extends FeedFixture {

  private static final String PAGE =
      """
      <!doctype html>
      <script>
        const feed = new EventSource("/groups/0/applied");
        let reports = Promise.resolve();
        const report = (text) => (reports = reports.then(() => fetch("/seen/" + text)));
        feed.onmessage = (event) => report(event.data);
        feed.addEventListener("position", () => report("position"));
      </script>
      """;

  private final List<String> seen = new CopyOnWriteArrayList<>();
  private final Semaphore connections = new Semaphore(1);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @ParameterizedTest
  @ValueSource(strings = {"firefox-esr", "chromium"})
  void aReconnectionBeforeTheFirstCommandSkipsNothingAndKeepalivesAreVisible(String browser)
      throws Exception {
    Path program = GoPrograms.onPath(browser);
    if (program == null) {
      throw GoPrograms.missing(browser);
    }
    var node = node(0);
    TcpProxy link = new TcpProxy(ports.getFirst());
    running.add(link);
    open(program, serve(link.url()));
    await().atMost(WAIT).until(() -> !seen.isEmpty());

    link.closeConnections();
    node.propose("a").then(node.propose("b")).block(WAIT);
    connections.release(100);
    await().atMost(WAIT).until(() -> link.accepted() > 1);
    node.propose("c").block(WAIT);

    await().atMost(WAIT).until(() -> seen.contains("c") && seen.getLast().equals("position"));
    assertThat(seen).filteredOn(one -> !one.equals("position")).containsExactly("a", "b", "c");
  }

  private String serve(String member) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    var threads = Executors.newCachedThreadPool();
    server.setExecutor(threads);
    server.createContext("/groups", exchange -> forward(exchange, member));
    server.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          if (path.startsWith("/seen/")) {
            seen.add(path.substring("/seen/".length()));
          }
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(PAGE.getBytes(UTF_8));
          }
        });
    server.start();
    running.addAll(List.of(threads::shutdownNow, http::shutdownNow, () -> server.stop(0)));
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  private void forward(HttpExchange exchange, String member) throws IOException {
    var request = HttpRequest.newBuilder(URI.create(member + exchange.getRequestURI()));
    exchange
        .getRequestHeaders()
        .getOrDefault("Last-Event-ID", List.of())
        .forEach(id -> request.header("Last-Event-ID", id));
    try (exchange) {
      connections.acquire();
      InputStream events = http.send(request.build(), BodyHandlers.ofInputStream()).body();
      exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
      exchange.sendResponseHeaders(200, 0);
      for (int next; (next = events.read()) >= 0; ) {
        exchange.getResponseBody().write(next);
        exchange.getResponseBody().flush();
      }
    } catch (InterruptedException _) {
      // The test is over.
    }
  }

  private void open(Path browser, String url) throws IOException {
    Path profile = Files.createDirectory(root.resolve("profile"));
    // Whatever else a browser would request goes to a closed port of this machine.
    int closed = Ports.free();
    Files.writeString(
        profile.resolve("user.js"),
        """
        user_pref("network.proxy.type", 1);
        user_pref("network.proxy.http", "127.0.0.1");
        user_pref("network.proxy.http_port", %1$s);
        user_pref("network.proxy.ssl", "127.0.0.1");
        user_pref("network.proxy.ssl_port", %1$s);
        user_pref("network.proxy.failover_direct", false);
        """
            .formatted(closed));
    ProcessBuilder command =
        browser.endsWith("chromium")
            ? new ProcessBuilder(
                browser.toString(),
                "--headless",
                "--no-sandbox",
                "--remote-debugging-port=0",
                "--proxy-server=127.0.0.1:" + closed,
                "--user-data-dir=" + profile,
                url)
            : new ProcessBuilder(
                browser.toString(),
                "--headless",
                "--no-remote",
                "--profile",
                profile.toString(),
                url);
    command.environment().put("HOME", root.toString());
    Process process =
        command
            .redirectErrorStream(true)
            .redirectOutput(root.resolve("browser.log").toFile())
            .start();
    running.add(
        () -> {
          List<ProcessHandle> all =
              Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
          all.forEach(ProcessHandle::destroyForcibly);
          process.waitFor();
        });
  }
}
