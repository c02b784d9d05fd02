// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What an HTTP client sees of invalid proposals, watches and a restart. */
@Tag("long")
@Timeout(300)
class WebTest {

  @TempDir private Path directory;

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void invalidProposalsAreClientErrorsAndAWatchDoesNotDelayTheShutdown() throws Exception {
    // A shutdown that waited for the watch would exceed the test's timeout.
    try (ConfigurableApplicationContext context =
        SpringApplication.run(
            Application.class,
            "--server.port=0",
            "--server.shutdown=graceful",
            "--spring.lifecycle.timeout-per-shutdown-phase=10m",
            "--raftwire.request-timeout=1m",
            "--raftwire.max-command-size=3B")) {
      assertResponse(context, "/add?id=a&amount=1000", 413, "command: 4 bytes");
      assertResponse(context, "/add?id=&amount=1", 400, "requestId: 0 bytes");
      assertResponse(context, "/add?amount=1&id=" + "a".repeat(257), 400, "requestId: 257 bytes");

      HttpResponse<Stream<String>> watch = http.send(get(context, "/sums"), BodyHandlers.ofLines());
      assertThat(watch.headers().firstValue("Content-Type").orElseThrow())
          .startsWith("text/event-stream");
      Iterator<String> events = watch.body().filter(line -> !line.isEmpty()).iterator();
      assertThat(events.next()).matches("data: ?0");
      assertResponse(context, "/add?id=a&amount=5", 200, "5");
      assertThat(events.next()).isEqualTo("data: 5");

      context.stop();
      assertThatThrownBy(events::hasNext).isInstanceOf(UncheckedIOException.class);

      context.start();
      try (Stream<String> lines = http.send(get(context, "/sums"), BodyHandlers.ofLines()).body()) {
        assertThat(lines.findFirst()).contains("data: 5");
      }
    }
  }

  @Test
  void aClientsFailuresAreProblemDetails() throws Exception {
    String url = "http://127.0.0.1:" + Fixtures.freePorts(1).get(0);
    try (ConfigurableApplicationContext host =
            SpringApplication.run(
                Host.class,
                "--spring.main.web-application-type=none",
                "--raftwire.directory=" + directory,
                "--raftwire.url=http://127.0.0.1:0",
                "--raftwire.initial-members=http://127.0.0.1:0",
                "--raftwire.exit-on-termination=false",
                "--raftwire.request-timeout=1m",
                "--raftwire.client-port.url=" + url);
        ConfigurableApplicationContext client =
            SpringApplication.run(
                Client.class,
                "--server.port=0",
                "--raftwire.client.urls=" + url,
                "--raftwire.client.request-timeout=1m")) {
      RaftHost<?, ?, ?> member = host.getBean(RaftHost.class);
      member.found().then(member.createGroup(0)).block();
      assertResponse(client, "/take?group=1&id=a", 404, "group: 1");
      assertResponse(client, "/take?group=0&id=a", 422, "the queue is empty");
      assertResponse(client, "/take?group=0&id=" + "a".repeat(257), 400, "requestId: 257 bytes");
    }
  }

  private void assertResponse(
      ConfigurableApplicationContext context, String path, int status, String text)
      throws Exception {
    HttpResponse<String> response = http.send(get(context, path), BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    assertThat(response.body()).contains(text);
  }

  private static HttpRequest get(ConfigurableApplicationContext context, String path) {
    String port = context.getEnvironment().getProperty("local.server.port");
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
  }

  @EnableAutoConfiguration
  @Import(JobQueue.Factory.class)
  static class Host {}

  @EnableAutoConfiguration
  @RestController
  static class Client {
    private final RaftClient<JobQueue.Command, String, JobQueue.Size, Integer> client;

    Client(RaftClient<JobQueue.Command, String, JobQueue.Size, Integer> client) {
      this.client = client;
    }

    @GetMapping("/take")
    Mono<String> take(@RequestParam("group") long group, @RequestParam("id") String id) {
      return client.group(group).propose(id, new JobQueue.Take());
    }
  }

  @EnableAutoConfiguration
  @AutoConfigureTestMember
  @Import(Sum.class)
  @RestController
  static class Application {
    private final RaftNode<Long, Long, Sum> node;

    Application(RaftNode<Long, Long, Sum> node) {
      this.node = node;
    }

    @GetMapping("/add")
    Mono<Long> add(@RequestParam("id") String id, @RequestParam("amount") long amount) {
      return node.propose(id, amount);
    }

    @GetMapping(path = "/sums", produces = "text/event-stream")
    Flux<Long> sums() {
      return node.watch(Sum::value);
    }
  }
}
