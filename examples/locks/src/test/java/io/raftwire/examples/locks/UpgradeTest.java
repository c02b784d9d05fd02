// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.locks;

import static io.raftwire.examples.locks.Members.CLASS_PATH;
import static io.raftwire.examples.locks.Members.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/**
 * Replaces the members' processes one by one, while a client acquires locks. The later releases are
 * compiled from edited copies of the service's sources.
 */
@Tag("interop")
@Tag("extended")
@Timeout(900)
class UpgradeTest {

  private static final int SNAPSHOT_COUNT = 10;

  private record Release(String classPath, int version) {}

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private Members members;
  private final ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
  private final AtomicInteger requests = new AtomicInteger();
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
  private final Map<Integer, AtomicInteger> served = new ConcurrentHashMap<>();
  private final Set<String> unexpected = ConcurrentHashMap.newKeySet();

  @BeforeEach
  void create() {
    members = new Members(directory);
  }

  @AfterEach
  void stop() throws InterruptedException {
    client.shutdownNow();
    members.killAll();
  }

  @Test
  void noMemberExitsAndNoAcknowledgedCommandIsLost() throws Exception {
    Release first = new Release(CLASS_PATH, 1);
    for (int member : Members.IDS) {
      start(member, first);
    }
    Release unused = new Release(compile("unused", UpgradeTest::addUnusedField), 1);
    Release since = new Release(compile("since", UpgradeTest::addSinceField), 2);
    assertThat(members.send(1, "POST", "/init").statusCode()).isEqualTo(200);
    var load = client.scheduleWithFixedDelay(this::acquireNext, 0, 50, TimeUnit.MILLISECONDS);
    awaitProgress();

    for (Release release : List.of(unused, first)) {
      for (int member : Members.IDS) {
        replace(member, release);
      }
    }
    replace(1, since);
    replace(2, since);
    HttpResponse<String> early = members.send(1, "POST", path("noted") + "&note=x");
    assertThat(early.statusCode()).as(early.body()).isEqualTo(409);
    replace(3, since);
    // A member publishes its version after it has started.
    await()
        .atMost(PATIENCE)
        .until(() -> members.send(1, "POST", path("noted") + "&note=x").statusCode() == 200);

    load.cancel(false);
    client.shutdown();
    assertThat(client.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(unexpected).isEmpty();
    // The holder keeps its token, so a lock that was lost would get another one.
    int next = 0;
    for (Map.Entry<String, Long> lock : acknowledged.entrySet()) {
      assertThat(token(members.send(1 + next++ % 3, "POST", path(lock.getKey()))))
          .as(lock.getKey())
          .isEqualTo(lock.getValue());
    }
    assertAllRun();
    System.out.println(acknowledged.size() + " of " + requests + " requests were acknowledged");
  }

  /** Adds a field to a command, and to the lock, which is both the result and the state. */
  private static String addUnusedField(String source) {
    String note = ", @org.jspecify.annotations.Nullable String note)";
    return source
        .replace("String owner, int ttl)", "String owner, int ttl" + note)
        .replace(
            "new Acquire(name, owner, checkTtl(ttl))",
            "new Acquire(name, owner, checkTtl(ttl), null)")
        .replace(
            "Instant expiry) {}",
            "Instant expiry" + note + "{ public boolean isNew() { return true; } }")
        .replace(", expiry));", ", expiry, null));");
  }

  private static String addSinceField(String source) {
    return source
        .replace(
            "String owner, int ttl)",
            "String owner, int ttl, @io.raftwire.json.Since(2) String note)")
        .replace(
            "String owner, @RequestParam int ttl)",
            "String owner, @RequestParam int ttl, @RequestParam(required = false) String note)")
        .replace(
            "new Acquire(name, owner, checkTtl(ttl))",
            "new Acquire(name, owner, checkTtl(ttl), note)");
  }

  /** Compiles the edited sources, and returns the class path of that release. */
  private String compile(String name, UnaryOperator<String> edit) throws IOException {
    Path target = Files.createDirectory(directory.resolve(name));
    List<String> arguments =
        new ArrayList<>(
            List.of("-parameters", "-proc:none", "-cp", CLASS_PATH, "-d", target.toString()));
    for (String file : List.of("Command.java", "Lock.java", "Locks.java", "LockService.java")) {
      String source = Files.readString(Path.of("src/main/java/io/raftwire/examples/locks", file));
      arguments.add(Files.writeString(target.resolve(file), edit.apply(source)).toString());
    }
    assertThat(target.resolve("Command.java")).content().contains("String note");
    var compiler = ToolProvider.getSystemJavaCompiler();
    assertThat(compiler.run(null, null, null, arguments.toArray(String[]::new))).isZero();
    return target + File.pathSeparator + CLASS_PATH;
  }

  private void start(int member, Release release) throws IOException {
    served.put(member, new AtomicInteger());
    members.start(
        member,
        release.classPath(),
        "--raftwire.application-version=" + release.version(),
        "--raftwire.snapshot-count=" + SNAPSHOT_COUNT,
        // It saves time: the client's idle connections would delay each shutdown.
        "--server.shutdown=immediate");
  }

  private void replace(int member, Release release) throws Exception {
    assertAllRun();
    members.process(member).destroy();
    members.process(member).waitFor();
    start(member, release);
    awaitProgress();
  }

  /** Waits until each member has served commands, and they suffice for a snapshot. */
  private void awaitProgress() {
    served.values().forEach(count -> count.set(0));
    await()
        .atMost(PATIENCE)
        .failFast(this::assertAllRun)
        .until(() -> served.values().stream().allMatch(count -> count.get() > SNAPSHOT_COUNT / 3));
  }

  private void assertAllRun() {
    assertThat(Members.IDS).allMatch(member -> members.process(member).isAlive(), "runs");
  }

  private void acquireNext() {
    int number = requests.getAndIncrement();
    int member = 1 + number % 3;
    AtomicInteger count = served.get(member);
    try {
      var request = members.request(member, "POST", path("lock" + number));
      HttpResponse<String> response = members.http.send(request, BodyHandlers.ofString());
      if (response.statusCode() != 503 && response.statusCode() != 504) {
        acknowledged.put("lock" + number, token(response));
        count.incrementAndGet();
      }
    } catch (IOException e) {
      // The member is being replaced.
    } catch (InterruptedException | RuntimeException | AssertionError e) {
      unexpected.add(e.toString());
    }
  }

  private static String path(String lock) {
    return "/locks/" + lock + "?owner=a&ttl=3600";
  }

  private static long token(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JsonMapper.shared().readTree(response.body()).get("token").asLong();
  }
}
