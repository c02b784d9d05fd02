// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows core/docs/runbooks-composed.md, while a thread for each id writes to that member. */
@Tag("long")
@Tag("extended")
@Timeout(900)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the guide is written for Bash")
class OperationsGuideTest {

  // The lines are long enough for snapshots in each stage.
  private static final String PADDING = " " + "x".repeat(1_000);
  // A member that stops waits for its requests, so a writer does not wait for the command's
  // timeout.
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(3);

  private record Line(int member, int number) {
    String key() {
      return member + "-" + number;
    }
  }

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(GuideShell.MAX_ID);
  private final AtomicInteger numbers = new AtomicInteger();
  private final Set<Line> acknowledged = ConcurrentHashMap.newKeySet();
  private Predicate<Line> mayBeLost = line -> false;
  @TempDir private Path directory;
  private GuideShell shell;

  @BeforeEach
  void openShell() throws IOException {
    shell = new GuideShell(directory);
  }

  @AfterEach
  void killAll() throws IOException {
    threads.shutdownNow();
    shell.close();
  }

  @Test
  void aJournalIsUpgradedRepairedAndRestored() throws IOException {
    Map<String, List<String>> guide = GuideShell.blocksByHeading();
    shell.run(script(guide.remove("A practice cluster")));
    List<Future<?>> writers =
        IntStream.rangeClosed(1, GuideShell.MAX_ID).mapToObj(this::startWriter).toList();
    assertLines(1, 2, 3);

    upgradeAndUseTheNewCommandTooEarly(script(guide.remove("Upgrade")));
    replaceALostDisk(script(guide.remove("Replace a lost disk")));
    loseTheMajority(script(guide.remove("Lost majority")));
    backUpAndRestore(script(guide.remove("Back up")), script(guide.remove("Restore")));

    assertThat(guide).isEmpty();
    assertThat(writers).noneMatch(Future::isDone);
  }

  private static String script(List<String> blocks) {
    return String.join("", blocks);
  }

  private void upgradeAndUseTheNewCommandTooEarly(String upgrade) throws IOException {
    assertThat(call(2, "POST", "/lines", "first\nsecond")).startsWith("400 ");
    shell.run("jar=" + compileTheNextRelease());
    shell.run(upgrade.replace("1 2 3", "1"));
    assertThat(call(1, "POST", "/lines", "first\nsecond")).startsWith("200 ");

    for (int old : List.of(2, 3)) {
      until(() -> call(old, "GET", "/ready", "").equals("503 UPGRADE_REQUIRED\n"));
      assertThat(call(old, "POST", "/lines", "refused")).startsWith("503 ").contains("upgraded");
      assertThat(call(old, "GET", "/lines", "")).startsWith("503 ").contains("line break");
      assertThat(shell.output(old)).containsOnlyOnce(" ERROR ");
    }
    // These writes need the vote of an old member.
    assertLines(1);

    shell.run(upgrade.replace("1 2 3", "2 3"));
    assertLines(1, 2, 3);
    assertThat(read(3)).containsOnlyOnce("first", "second").doesNotContain("refused");
  }

  /** Returns the directory of a journal whose commands may have several lines. */
  private Path compileTheNextRelease() throws IOException {
    Path next = Files.createDirectory(directory.resolve("next"));
    String source =
        Files.readString(Path.of("src/main/java/io/raftwire/examples/journal/Journal.java"));
    Path file =
        Files.writeString(next.resolve("Journal.java"), source.replace("c == '\\n' || ", ""));
    String[] arguments = {"-proc:none", "-d", next.toString(), file.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return next;
  }

  private void replaceALostDisk(String replace) throws IOException {
    crash(3);
    shell.run("rm -r journal-3");
    shell.run(replace);
    assertLines(1, 2, 4);
    until(() -> call(4, "DELETE", "/members/3", "").startsWith("200 the voters [1, 2, 4] at"));
  }

  private void loseTheMajority(String force) throws IOException {
    Set<Line> onSurvivor = assertLines(2);
    crash(1);
    crash(4);
    int last = numbers.get();
    mayBeLost = line -> line.number <= last && line.member != 2 && !onSurvivor.contains(line);
    until(() -> call(2, "GET", "/ready", "").equals("503 NO_LEADER\n"));
    shell.run(force);
    assertLines(2, 5, 6);

    Path former = directory.resolve("journal-1/lines");
    long size = Files.size(former);
    shell.run("start 1; wait ${pid[1]}");
    assertThat(Files.size(former)).isGreaterThanOrEqualTo(size);
    assertThat(directory.resolve("journal-1/raft")).isNotEmptyDirectory();
    assertThat(acknowledged).noneMatch(line -> line.member == 1 && line.number > last);
  }

  private void backUpAndRestore(String backUp, String restore) throws IOException {
    Set<Line> inBackup = assertLines(2);
    shell.run(backUp);
    until(() -> call(5, "POST", "/lines", "later").startsWith("200 "));
    assertLines(2, 5, 6);

    // The first command stops all members, so that the later lines are known to be the copy's.
    String[] stopAndRest = restore.split("\n", 2);
    shell.run(stopAndRest[0]);
    int last = numbers.get();
    mayBeLost = mayBeLost.or(line -> line.number <= last && !inBackup.contains(line));
    shell.run(stopAndRest[1]);
    assertLines(2, 7, 8);
    assertThat(read(8)).containsOnlyOnce("first", "second").doesNotContain("later");

    // The new members are a quorum.
    crash(2);
    assertLines(7, 8);
  }

  private void crash(int id) throws IOException {
    shell.run("kill -9 ${pid[%d]}; wait ${pid[%d]} || true".formatted(id, id));
  }

  private Future<?> startWriter(int id) {
    return threads.scheduleWithFixedDelay(() -> write(id), 0, 40, MILLISECONDS);
  }

  private void write(int id) {
    Line line = new Line(id, numbers.incrementAndGet());
    if (call(id, "POST", "/lines", line.key() + PADDING, WRITE_TIMEOUT).startsWith("200 ")) {
      acknowledged.add(line);
    }
  }

  /**
   * Waits until each member has acknowledged a further line, and asserts that all have each
   * acknowledged line once, in the same order. Returns those lines.
   */
  private Set<Line> assertLines(int... ids) {
    int last = numbers.get();
    for (int id : ids) {
      until(() -> acknowledged.stream().anyMatch(line -> line.member == id && line.number > last));
    }
    Set<Line> known = Set.copyOf(acknowledged);
    List<String> required = known.stream().filter(mayBeLost.negate()).map(Line::key).toList();
    List<String> previous = List.of();
    for (int id : ids) {
      List<String> lines = read(id).stream().filter(line -> line.contains("-")).toList();
      assertThat(lines).as("member %d", id).doesNotHaveDuplicates().containsAll(required);
      assertThat(lines.subList(0, previous.size())).isEqualTo(previous);
      previous = lines;
    }
    return known;
  }

  /** Returns a member's lines, without their padding. */
  private List<String> read(int id) {
    String response =
        await()
            .atMost(Members.PATIENCE)
            .pollDelay(Duration.ZERO)
            .until(() -> call(id, "GET", "/lines", ""), text -> text.startsWith("200 "));
    return response.substring("200 ".length()).lines().map(line -> line.split(" ", 2)[0]).toList();
  }

  private String call(int id, String method, String path, String body) {
    return call(id, method, path, body, Members.PATIENCE);
  }

  /** Returns the status and the body, or "down". */
  private String call(int id, String method, String path, String body, Duration timeout) {
    HttpRequest request =
        HttpRequest.newBuilder(shell.uri(id, path))
            .method(method, BodyPublishers.ofString(body))
            .timeout(timeout)
            .build();
    return http.sendAsync(request, BodyHandlers.ofString())
        .handle((response, e) -> e == null ? response.statusCode() + " " + response.body() : "down")
        .join();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Members.PATIENCE).pollDelay(Duration.ZERO).until(condition);
  }
}
