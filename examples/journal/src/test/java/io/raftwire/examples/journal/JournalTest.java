// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the members as processes with a heap of 96 MB, while a thread writes to each founder. */
@Tag("long")
@Timeout(900)
class JournalTest {

  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<String> urls = Stream.generate(Ports::freeUrl).limit(4).toList();
  private final List<Integer> ports = Stream.generate(Ports::free).limit(4).toList();
  private final Map<Integer, Process> running = new HashMap<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger numbers = new AtomicInteger();
  private final List<Thread> writers =
      Stream.of(1, 2, 3).map(id -> new Thread(() -> write(id))).toList();
  private volatile boolean writing = true;
  private volatile String padding = "x".repeat(1_000);
  @TempDir private Path directory;

  @BeforeEach
  void found() throws IOException {
    for (int id = 1; id <= 3; id++) {
      start(id);
    }
    writers.forEach(Thread::start);
    awaitWrites(200);
  }

  @AfterEach
  void killAll() throws Exception {
    writing = false;
    for (int id : List.copyOf(running.keySet())) {
      kill(id);
      System.out.println("The output of member " + id + ":\n" + output(id));
    }
  }

  @Test
  void killedMembersLoseNoAcknowledgedLineAndRepeatNone() throws Exception {
    kill(1);
    awaitWrites(200);
    start(1);
    awaitWrites(200);
    running.values().forEach(Process::destroyForcibly);
    for (int id = 1; id <= 3; id++) {
      kill(id);
      start(id);
    }
    awaitWrites(50);
    assertAllLines(1, 2, 3);
  }

  @Test
  void aNewMemberGetsAStateThatIsLargerThanItsHeapAndReplacesAFounder() throws Exception {
    padding = "x".repeat(500_000);
    awaitWrites(200);
    padding = "";
    start(4);
    assertThat(call(1, "PUT", "/members/4", "nonsense")).startsWith("400 ");
    until(
        () -> call(1, "PUT", "/members/4", urls.get(3)).startsWith("200 the voters [1, 2, 3, 4]"));
    until(() -> call(4, "POST", "/lines", "0 ").startsWith("200 "));
    assertThat(output(4)).contains("received the leader's snapshot");

    until(() -> call(4, "DELETE", "/members/1", "").startsWith("200 the voters [2, 3, 4]"));
    assertThat(running.get(1).waitFor()).isZero();
    running.get(2).destroy();
    running.get(2).waitFor();
    assertThat(output(2)).contains("the Raft driver has stopped").doesNotContain("ERROR");
    awaitWrites(50);
    assertAllLines(3, 4);
  }

  private void write(int id) {
    while (writing) {
      String number = "" + numbers.incrementAndGet();
      if (call(id, "POST", "/lines", number + " " + padding).startsWith("200 ")) {
        acknowledged.add(number);
      } else {
        await().pollDelay(Duration.ofMillis(50)).until(() -> true);
      }
    }
  }

  private void awaitWrites(int count) {
    int target = acknowledged.size() + count;
    until(() -> acknowledged.size() >= target);
  }

  private void assertAllLines(int... ids) throws Exception {
    writing = false;
    for (Thread writer : writers) {
      writer.join();
    }
    for (int id : ids) {
      Path copy = directory.resolve("copy-" + id);
      HttpRequest get = request(id, "GET", "/lines", "");
      until(
          () -> {
            Files.deleteIfExists(copy);
            return http.sendAsync(get, BodyHandlers.ofFile(copy))
                .handle((response, e) -> e == null && response.statusCode() == 200)
                .join();
          });
      try (Stream<String> lines = Files.lines(copy)) {
        assertThat(
                lines.map(line -> line.substring(0, line.indexOf(' '))).filter(n -> !n.equals("0")))
            .doesNotHaveDuplicates()
            .containsAll(acknowledged);
      }
      // A line whose request has timed out may commit between two copies.
      Path first = directory.resolve("copy-" + ids[0]);
      assertThat(Files.mismatch(first, copy)).isIn(-1L, Files.size(first));
    }
  }

  private void start(int id) throws IOException {
    running.put(
        id,
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "" + id,
                urls.get(id - 1),
                "" + ports.get(id - 1),
                String.join(",", urls.subList(0, 3)))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".log").toFile()))
            .start());
  }

  private void kill(int id) {
    running.remove(id).destroyForcibly().onExit().join();
  }

  private String output(int id) throws IOException {
    return Files.readString(directory.resolve(id + ".log"));
  }

  private HttpRequest request(int id, String method, String path, String body) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(id - 1) + path))
        .method(method, BodyPublishers.ofString(body))
        .timeout(PATIENCE)
        .build();
  }

  /** Returns the status and the body, or "down". */
  private String call(int id, String method, String path, String body) {
    return http.sendAsync(request(id, method, path, body), BodyHandlers.ofString())
        .handle((response, e) -> e == null ? response.statusCode() + " " + response.body() : "down")
        .join();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(condition);
  }
}
