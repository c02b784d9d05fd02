// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.it.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftwire.json.Json;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.spring.AutoConfigureTestMember;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** One application on each web stack, and with the Spring Boot of each consumer project. */
@AutoConfigureTestMember
@TestPropertySource(
    properties = {
      "management.endpoints.web.exposure.include=health,raftwire,raftwiredashboard",
      "management.otlp.metrics.export.enabled=false"
    })
@Timeout(120)
abstract class StarterTest {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();

  @Value("${local.server.port}")
  int port;

  @Value("${local.management.port}")
  int managementPort;

  @Autowired RaftNode<Add, Long, Sum> node;
  @Autowired MeterRegistry registry;

  @Test
  void requestsAreAppliedAndMetered() throws Exception {
    assertResponse(get(port, "/add/5"), 200, "5");
    assertEquals(5, node.read(sum -> sum.value).block());
    assertTrue(
        registry.getMeters().stream().anyMatch(m -> m.getId().getName().startsWith("raftwire.")));
  }

  @Test
  void failuresAreProblemDetails() throws Exception {
    HttpResponse<String> rejected = get(port, "/add/-1");
    assertResponse(rejected, 422, "negative amount");
    assertEquals(
        Optional.of("application/problem+json"), rejected.headers().firstValue("Content-Type"));
    assertResponse(get(port, "/fail/NO_LEADER"), 503, "\"reason\":\"NO_LEADER\"");
    assertResponse(get(port, "/fail/TIMEOUT"), 504, "may have taken effect");
  }

  @Test
  void theActuatorHasProbesAndTheStatus() throws Exception {
    node.statuses().filter(status -> status.ready()).blockFirst();
    assertResponse(get(managementPort, "/actuator/health/readiness"), 200, "UP");
    assertResponse(get(managementPort, "/actuator/health/liveness"), 200, "UP");
    assertResponse(get(managementPort, "/actuator/raftwire"), 200, "\"leader\":\"" + node.id());
  }

  @Test
  void theDashboardIsOnTheManagementPortOnly() throws Exception {
    String path = "/actuator/raftwiredashboard";
    HttpResponse<String> page = get(managementPort, path);
    assertResponse(page, 200, "<title>");
    assertEquals(path + "/", page.uri().getPath());
    assertTrue(page.headers().firstValue("Content-Security-Policy").isPresent());
    assertEquals(404, get(managementPort, path + "/absent").statusCode());
    assertEquals(404, get(port, path + "/").statusCode());
  }

  @Test
  void theLogHasTheSameJsonWithEitherSpringBoot() throws Exception {
    String json =
        """
        {"count":0,"length":"PT1M","map":{"a":1,"b":2,"c":3},"note":"n",\
        "time":"1970-01-01T00:00:01Z","unit":"DAYS"}\
        """;
    Map<String, Integer> map = Map.of("c", 3, "b", 2, "a", 1);
    Sample sample =
        new Sample(
            Instant.ofEpochSecond(1),
            Duration.ofMinutes(1),
            ChronoUnit.DAYS,
            map,
            Optional.of("n"),
            0);
    Codec<Sample> codec = Json.command(Sample.class);
    assertEquals(json, codec.encode(sample).toStringUtf8());
    assertEquals(sample, codec.decode(ByteString.copyFromUtf8(json)));
    assertThrows(
        Exception.class,
        () -> codec.decode(ByteString.copyFromUtf8(json.replace("\"count\":0,", ""))));
    assertThrows(
        Exception.class, () -> codec.decode(ByteString.copyFromUtf8(json.replace("count", "new"))));
  }

  private static HttpResponse<String> get(int port, String path) throws Exception {
    URI url = URI.create("http://127.0.0.1:" + port + path);
    return HTTP.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString());
  }

  private static void assertResponse(HttpResponse<String> response, int status, String text) {
    assertEquals(status, response.statusCode(), response.body());
    assertTrue(response.body().contains(text), response.body());
  }

  record Sample(
      Instant time,
      Duration length,
      ChronoUnit unit,
      Map<String, Integer> map,
      Optional<String> note,
      int count) {}

  record Add(long amount) {}

  @EnableAutoConfiguration
  @Import({Sum.class, Controller.class})
  static class Application {}

  @RestController
  record Controller(RaftNode<Add, Long, Sum> node) {
    @GetMapping("/add/{amount}")
    Mono<Long> add(@PathVariable long amount) {
      return node.propose(new Add(amount));
    }

    @GetMapping("/fail/{reason}")
    Mono<Long> fail(@PathVariable Reason reason) {
      return Mono.error(new RequestException(reason, reason == Reason.TIMEOUT, "failed", null));
    }
  }

  static class Sum implements StateMachine<Add, Long> {
    long value;

    @Override
    public Long apply(Add command, Context context) {
      if (command.amount() < 0) {
        throw new CommandRejectedException("negative amount");
      }
      return value += command.amount();
    }

    @Override
    public SnapshotWriter snapshot() {
      long captured = value;
      return file -> Files.writeString(file, Long.toString(captured));
    }

    @Override
    public void restore(Path file) throws Exception {
      value = Long.parseLong(Files.readString(file));
    }
  }
}
