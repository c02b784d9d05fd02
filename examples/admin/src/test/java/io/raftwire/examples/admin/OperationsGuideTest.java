// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftwire.examples.counter.Counter;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Runs the commands of the operations guides for nodes and for hosts. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the guide is written for Bash")
class OperationsGuideTest {

  private static final String PRELUDE =
      """
      set -ex
      trap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT
      expect() { test "$1" = "$2"; }
      """;

  private static final int GROUPS = 6;

  private final Map<Integer, RaftHost<Long, Long, Lab.Sum>> hosts = new ConcurrentHashMap<>();
  private long sum; // Accessed on the writer's thread.

  @TempDir private Path dir;

  private static String blocks(boolean hosts) throws IOException {
    String guide =
        Files.readString(Path.of("../../core", hosts ? "host" : "node", "OPERATIONS.md"));
    return Pattern.compile("(?ms)^```sh\n(.*?)^```")
        .matcher(guide)
        .results()
        .map((MatchResult block) -> block.group(1))
        .collect(Collectors.joining());
  }

  /**
   * Interprets the commands in this JVM, which saves starting one for each. All groups get writes
   * until the backup, and one more after each status.
   */
  @Test
  @Timeout(300)
  void theRunbooksForHostsWorkAsWritten() throws Exception {
    ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
    try (Lab lab = new Lab(dir, false)) {
      Future<?> load = null;
      for (String line : blocks(true).lines().toList()) {
        if (line.startsWith("admin backup ") && load != null) {
          // A backup lacks the later writes.
          assertThat(load).isNotDone();
          load.cancel(false);
          writer.submit(this::writeToAllGroups).get();
        }
        interpret(lab, line);
        if (line.startsWith("admin group create ")) {
          load = writer.scheduleWithFixedDelay(this::writeToAllGroups, 0, 20, MILLISECONDS);
        } else if (line.contains("admin status ") && load != null) {
          writer.submit(this::writeToAllGroups).get();
          if (load.isCancelled()) {
            // A force keeps only the writes that have reached a survivor.
            Flux.fromIterable(hosts.values())
                .flatMapIterable(host -> host.replicas().values())
                .flatMap(node -> node.read(state -> state.sum))
                .blockLast(Lab.PATIENCE);
          }
        }
        if (line.contains("--check") && line.contains("$(url 6)")) {
          assertThat(lab.json("status", "@6").get("hosts").findValuesAsText("replicas"))
              .containsExactly("3", "3", "3", "3", "3", "3");
        }
      }
      assertThat(load).isCancelled();
    } finally {
      writer.shutdownNow();
    }
  }

  /** Adds 1 to each group. A result shows if an earlier write was lost or applied twice. */
  private void writeToAllGroups() {
    long expected = ++sum;
    // The runbooks stop and replace hosts, so a request may fail or hang on the chosen one.
    Retry elsewhere =
        Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(20))
            .filter(e -> e instanceof RequestException || e instanceof TimeoutException);
    List<Long> results =
        Flux.range(0, GROUPS)
            .flatMap(
                group ->
                    Mono.defer(() -> anyHost().group(group).propose("write-" + expected, 1L))
                        .timeout(Duration.ofSeconds(3))
                        .retryWhen(elsewhere))
            .collectList()
            .block(Lab.PATIENCE);
    assertThat(results).hasSize(GROUPS).containsOnly(expected);
  }

  private RaftHost<Long, Long, Lab.Sum> anyHost() {
    List<RaftHost<Long, Long, Lab.Sum>> all = List.copyOf(hosts.values());
    return all.get(ThreadLocalRandom.current().nextInt(all.size()));
  }

  private void interpret(Lab lab, String line) throws IOException {
    String command =
        Pattern.compile("\\$\\(url (\\d)\\)|\\$\\(cluster (\\S+)\\)|host-\\d|\\S+\\.backup")
            .matcher(
                line.replaceFirst(" #.*", "")
                    .replaceFirst("^until (.*); do sleep 1; done$", "until $1"))
            .replaceAll(found -> expand(lab, found));
    List<String> words = List.of(command.split(" ", -1));
    List<String> rest = words.subList(1, words.size());
    switch (words.get(0)) {
      case "start" -> rest.forEach(n -> start(lab, Integer.parseInt(n)));
      case "stop" -> rest.forEach(n -> remove(n).stop().block(Lab.PATIENCE));
      case "crash" -> rest.forEach(n -> remove(n).kill().block(Lab.PATIENCE));
      case "rm" -> {
        for (String name : rest.subList(1, rest.size())) {
          Files.move(Path.of(name), Files.createTempDirectory(dir, "deleted").resolve("data"));
        }
      }
      case "admin" -> lab.ok(rest.toArray());
      case "until" -> {
        AtomicReference<Lab.Result> last = new AtomicReference<>();
        Object[] arguments = rest.subList(1, rest.size()).toArray();
        assertThatCode(
                () ->
                    Lab.await(
                        () -> {
                          Lab.Result result = lab.run("", arguments);
                          last.set(result);
                          return result.code() == 0;
                        }))
            .as(() -> line + ": " + last.get())
            .doesNotThrowAnyException();
      }
      default -> throw new AssertionError("command: " + line + " (expected: a known one)");
    }
  }

  private void start(Lab lab, int n) {
    lab.hostSettings = builder -> builder.zone(List.of("c", "a", "b").get(n % 3));
    hosts.put(n, lab.host(n, n, "host-" + n, 1, 2, 3));
  }

  private RaftHost<Long, Long, Lab.Sum> remove(String n) {
    return Objects.requireNonNull(hosts.remove(Integer.valueOf(n)));
  }

  private String expand(Lab lab, MatchResult found) {
    String value;
    if (found.group(1) != null) {
      value = lab.url(Integer.parseInt(found.group(1)));
    } else if (found.group(2) != null) {
      value = lab.json("inspect", dir.resolve(found.group(2))).get("cluster").asText();
    } else {
      value = dir.resolve(found.group()).toString();
    }
    return Matcher.quoteReplacement(value);
  }

  /** Runs Bash, with a process for each member and each command. */
  @Test
  @Tag("extended")
  void theRunbooksForNodesWorkAsWritten() throws Exception {
    String commands =
        blocks(false)
            .replaceAll("(?m)^(.*) # prints (.*)$", "expect \"\\$($1)\" $2")
            .replace(jar("admin"), main(AdminTool.class))
            .replace(jar("counter"), main(Counter.class));
    assertThat(commands).contains("expect \"$(add 1 100)\" 100").doesNotContain("-jar");
    Path script = Files.writeString(dir.resolve("guide.sh"), PRELUDE + commands);
    Path output = dir.resolve("log-guide");
    ProcessBuilder builder =
        new ProcessBuilder("bash", script.toString())
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder
        .environment()
        .put("JAVA", Path.of(System.getProperty("java.home"), "bin", "java").toString());

    Process bash = builder.start();
    try {
      // The limit only detects a hang. Beside other builds, the script takes more than eight
      // minutes.
      boolean succeeded = bash.waitFor(20, TimeUnit.MINUTES) && bash.exitValue() == 0;
      assertThat(succeeded).as(this::logs).isTrue();
    } finally {
      bash.descendants().forEach(ProcessHandle::destroyForcibly);
      bash.destroyForcibly();
    }
    assertThat(Files.readString(output)).contains("counter.backup is intact", "index 5  term");
  }

  private static String jar(String name) {
    return "java -jar \"$RAFTWIRE/examples/%s/target/raftwire-%s.jar\"".formatted(name, name);
  }

  // The jars do not exist before the package phase, so the same classes run from the class path.
  private static String main(Class<?> type) {
    return "\"$JAVA\" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-PrintWarnings"
        + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote "
        + type.getName();
  }

  private String logs() {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.list(dir)) {
      for (Path file : files.sorted().toList()) {
        if (file.getFileName().toString().startsWith("log-")) {
          text.append("\n==== ")
              .append(file.getFileName())
              .append('\n')
              .append(Files.readString(file));
        }
      }
    } catch (IOException e) {
      text.append(e);
    }
    return text.toString();
  }
}
