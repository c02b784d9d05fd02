// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testing.TestCluster;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Runs the first service of core/docs/node.md, and the first retry of core/docs/retries.md. */
@Tag("long")
@Timeout(600)
class NodeGuideTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final List<Process> processes = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stopMembers() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void theFirstServiceFollowsItsSteps() throws Exception {
    String guide = page("node.md");
    int start = guide.indexOf("```java\n") + "```java\n".length();
    String program = guide.substring(start, guide.indexOf("```", start));
    List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    for (int i = 0; i < ports.size(); i++) {
      program = program.replace(":" + (2381 + i), ":" + ports.get(i));
    }
    Files.writeString(directory.resolve("Sum.java"), program);
    List<Terminal> members = new ArrayList<>();
    for (int port : ports) {
      members.add(start(port));
    }

    members.get(0).repeatUntil("init", "The cluster exists.");
    members.get(1).repeatUntil("read", "0");
    assertThat(members.get(1).type("add")).isEqualTo("5");
    members.get(2).repeatUntil("read", "5");

    members.get(0).process().destroy();
    members.get(0).process().waitFor();
    members.get(2).repeatUntil("read", "5");
    assertThat(members.get(2).type("add")).isEqualTo("10");
    start(ports.get(0)).repeatUntil("read", "10");
    start(Ports.free()).repeatUntil("read", "10");
  }

  @Test
  void aRetriedCommandIsAppliedOnceOnEveryMember() throws IOException {
    assertThat(page("retries.md"))
        .contains("node.propose(5L).timeout(Duration.ofSeconds(1)).retry(3);");
    try (var cluster = new TestCluster<>(SumMember.Sum::new, Codec.LONG, Codec.LONG).start(3)) {
      for (int id = 1; id <= 3; id++) {
        RaftNode<Long, Long, SumMember.Sum> node = cluster.node(id);
        Mono<Long> command = node.propose(5L);
        // The last subscription has no timeout, however slow the machine is.
        command.timeout(Duration.ofSeconds(1)).retry(3).onErrorComplete().then(command).block();
        assertThat(node.read(sum -> sum.query("value")).block()).isEqualTo(5L * id);
      }
    }
  }

  private static String page(String name) throws IOException {
    return Files.readString(Documents.ROOT.resolve("core/docs").resolve(name));
  }

  private Terminal start(int port) throws IOException {
    Path output = Files.createTempFile(directory, "member", ".txt");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "Sum.java",
                Integer.toString(port))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    processes.add(process);
    return new Terminal(process, output);
  }

  private record Terminal(Process process, Path output) {

    /** Types a line, and returns the program's response. */
    String type(String line) throws IOException {
      int earlier = responses().size();
      process.getOutputStream().write((line + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
      await().atMost(PATIENCE).until(() -> !process.isAlive() || responses().size() > earlier);
      assertThat(process.isAlive()).as("%s", Files.readString(output)).isTrue();
      return responses().get(earlier);
    }

    /** Repeats a request while it fails, since the other members may still be starting. */
    void repeatUntil(String line, String expected) throws IOException {
      String response =
          await()
              .atMost(PATIENCE)
              .until(() -> type(line), text -> !text.contains("RequestException"));
      assertThat(response).as("%s", Files.readString(output)).isEqualTo(expected);
    }

    /** Returns the lines that the program has printed, without those of the log. */
    private List<String> responses() throws IOException {
      return Files.readAllLines(output).stream()
          .filter(line -> line.matches("\\d+|The cluster exists\\.|[\\w.]+RequestException: .*"))
          .toList();
    }
  }
}
