// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger numbers = new AtomicInteger();
  private final List<Thread> writers =
      Stream.of(1, 2, 3).map(id -> new Thread(() -> write(id))).toList();
  private volatile boolean writing = true;
  private volatile String padding = "x".repeat(1_000);
  @TempDir private Path directory;
  private Members members;

  @BeforeEach
  void found() throws IOException {
    members = new Members(directory);
    for (int id = 1; id <= 3; id++) {
      members.start(id);
    }
    members.found();
    writers.forEach(Thread::start);
    awaitWrites(200);
  }

  @AfterEach
  void killAll() throws Exception {
    writing = false;
    members.close();
  }

  @Test
  void killedMembersLoseNoAcknowledgedLineAndRepeatNone() throws Exception {
    members.kill(1);
    awaitWrites(200);
    members.start(1);
    awaitWrites(200);
    members.running.values().forEach(Process::destroyForcibly);
    for (int id = 1; id <= 3; id++) {
      members.kill(id);
      members.start(id);
    }
    awaitWrites(50);
    assertAllLines(1, 2, 3);
  }

  @Test
  void aNewMemberGetsAStateThatIsLargerThanItsHeapAndReplacesAFounder() throws Exception {
    padding = "x".repeat(500_000);
    awaitWrites(200);
    padding = "";
    // A start discards the entries that a compaction has kept, so the new member needs a snapshot.
    for (int id = 1; id <= 3; id++) {
      members.kill(id);
      members.start(id);
    }
    awaitWrites(50);
    members.start(4);
    assertThat(members.call(1, "PUT", "/members/4", "nonsense")).startsWith("400 ");
    until(
        () ->
            members
                .call(1, "PUT", "/members/4", members.urls.get(3))
                .startsWith("200 the voters [1, 2, 3, 4]"));
    until(() -> members.call(4, "POST", "/lines", "0 ").startsWith("200 "));
    assertThat(members.output(4)).contains("received the leader's snapshot");

    until(() -> members.call(4, "DELETE", "/members/1", "").startsWith("200 the voters [2, 3, 4]"));
    assertThat(members.running.get(1).waitFor()).isZero();
    members.running.get(2).destroy();
    members.running.get(2).waitFor();
    assertThat(members.output(2)).contains("the Raft driver has stopped").doesNotContain("ERROR");
    awaitWrites(50);
    assertAllLines(3, 4);
  }

  private void write(int id) {
    while (writing) {
      String number = "" + numbers.incrementAndGet();
      if (members.call(id, "POST", "/lines", number + " " + padding).startsWith("200 ")) {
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
      HttpRequest get = members.request(id, "GET", "/lines", "");
      until(
          () -> {
            Files.deleteIfExists(copy);
            return members
                .http
                .sendAsync(get, BodyHandlers.ofFile(copy))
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

  private static void until(Callable<Boolean> condition) {
    await().atMost(Members.PATIENCE).pollDelay(Duration.ZERO).until(condition);
  }
}
