// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.examples.counter.Counter;
import io.raftwire.raft.node.RaftHost;
import io.raftwire.raft.node.RaftNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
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

/** Runs the commands of the operations guide. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the guide is written for Bash")
class OperationsGuideTest {

  private static final String PRELUDE =
      """
      set -ex
      trap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT
      expect() { test "$1" = "$2"; }
      """;

  @TempDir private Path dir;

  private static String blocks(boolean hosts) throws IOException {
    String guide = Files.readString(Path.of("../../core/node/OPERATIONS.md"));
    return Pattern.compile("(?ms)^```sh\n(.*?)^```")
        .matcher(guide.split("(?m)^## Hosts$", -1)[hosts ? 1 : 0])
        .results()
        .map((MatchResult block) -> block.group(1))
        .collect(Collectors.joining());
  }

  /** Interprets the commands in this JVM, which saves starting one for each. */
  @Test
  @Timeout(300)
  void theRunbooksForHostsWorkAsWritten() throws Exception {
    try (Lab lab = new Lab(dir, false)) {
      Map<Integer, RaftHost<Long, Long, Lab.Sum>> hosts = new HashMap<>();
      long sum = 0;
      for (String line : blocks(true).lines().toList()) {
        String command =
            Pattern.compile("\\$\\(url (\\d)\\)|\\$\\(cluster (\\S+)\\)|host-\\S+")
                .matcher(
                    line.replaceFirst(" #.*", "")
                        .replaceFirst("^until (.*); do sleep 1; done$", "until $1"))
                .replaceAll(found -> expand(lab, found));
        List<String> words = List.of(command.split(" ", -1));
        List<String> rest = words.subList(1, words.size());
        switch (words.get(0)) {
          case "start" ->
              rest.stream()
                  .map(Integer::valueOf)
                  .forEach(n -> hosts.put(n, lab.host(n, n, "host-" + n, 1, 2, 3)));
          case "stop" ->
              rest.stream()
                  .map(Integer::valueOf)
                  .forEach(n -> Objects.requireNonNull(hosts.remove(n)).stop().block(Lab.PATIENCE));
          case "rm" -> {
            for (String name : rest.subList(1, rest.size())) {
              Files.move(Path.of(name), Files.createTempDirectory(dir, "deleted").resolve("data"));
            }
          }
          case "admin" -> lab.ok(rest.toArray());
          case "until" ->
              Lab.await(() -> lab.run("", rest.subList(1, rest.size()).toArray()).code() == 0);
          default -> throw new AssertionError("command: " + line + " (expected: a known one)");
        }
        if (command.contains("--check")) {
          // Group 7 has all earlier writes, on three hosts.
          Lab.await(
              () ->
                  hosts.values().stream().filter(host -> host.replica(7).isPresent()).count() == 3);
          RaftNode<Long, Long, Lab.Sum> node =
              hosts.values().stream()
                  .flatMap(host -> host.replica(7).stream())
                  .findAny()
                  .orElseThrow();
          assertThat(node.propose(1L).block(Lab.PATIENCE)).as(line).isEqualTo(++sum);
        }
      }
      assertThat(sum).isGreaterThan(3);
    }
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
      boolean succeeded = bash.waitFor(10, TimeUnit.MINUTES) && bash.exitValue() == 0;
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
    return "\"$JAVA\" -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC " + type.getName();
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
