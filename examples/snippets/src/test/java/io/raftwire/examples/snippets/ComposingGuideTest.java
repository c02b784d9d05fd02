// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.http.tls.SecretFile;
import io.raftwire.testkit.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the code of core/raft/README.md. The starter's tests run its block for Spring. */
@Tag("long")
@Timeout(600)
class ComposingGuideTest {

  private static final Pattern BLOCK = Pattern.compile("(?ms)^```java\n(.*?)^```");

  private final List<String> blocks =
      BLOCK
          .matcher(Files.readString(Documents.ROOT.resolve("core/raft/README.md")))
          .results()
          .map(block -> block.group(1))
          .toList();

  @TempDir private Path directory;

  ComposingGuideTest() throws IOException {}

  private String block(String text) {
    return blocks.stream().filter(block -> block.contains(text)).findFirst().orElseThrow();
  }

  private static String imports(String block) {
    return block.replaceAll("(?m)^(?!import ).*\n", "");
  }

  private static String code(String block) {
    return block.replaceAll("(?m)^import .*\n", "");
  }

  @Test
  void everyBlockHasATest() {
    assertThat(blocks)
        .containsExactly(
            block("class Tally"),
            block("lines.applied"),
            block("addLearner"),
            block("class Member"),
            block("class SharedPort"),
            block("VirtualTimeScheduler"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachRunOfTheProgramAddsToTheSum(boolean withSecret) throws Exception {
    String data = directory.resolve("tally-").toString().replace('\\', '/');
    String program = block("class Tally").replace("\"tally-", '"' + data);
    for (int id = 1; id <= 3; id++) {
      program = program.replace("http://127.0.0.1:700" + id, Ports.freeUrl());
    }
    if (withSecret) {
      SecretFile.create(Path.of(data + "secret"));
      program =
          program
              .replace("// Between machines: ", "")
              .replace("cluster.secret", data + "secret")
              .replace("http://", "https://");
    }
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      run("Tally", program, "init");
      run("Tally", program);
    } finally {
      System.setOut(console);
      console.print(output.toString(UTF_8));
    }
    assertThat(output.toString(UTF_8).lines()).containsSubsequence("5", "10");
  }

  @Test
  void theServiceHasAtMostSixtyCodeLines() {
    String service =
        code(block("class Tally")).replaceAll("(?ms)^  public static void main.*?^  }", "");
    assertThat(
            service
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("/")))
        .hasSizeLessThanOrEqualTo(60);
  }

  /** Each name is that of a method in TallyScenario.txt. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "keepsItsStateThroughSnapshotsChangesOfMembersAndRestarts",
        "aFounderWithoutItsDirectoryFoundsNothing",
        "aDeploymentWithOtherFoundersIsRefused",
        "aDeploymentWithAnotherNameIsRefused",
        "aQueryBesideWritesSeesOnlyWholeCommands",
        "eachCommandOfAFloodFromAFollowerIsAppliedOnce",
        "noWriteFailsWhenTheLeaderIsKilled",
        "anInvalidCommandStopsNoMember",
        "aCancellationClosesAllParts",
        "aTakenPortFailsTheStartAndUnlocksTheDirectory"
      })
  void theService(String name) throws Exception {
    String changes = block("addLearner");
    // No command times out, however slow the machine is.
    String service =
        block("class Tally")
            .replace("raft, Tally::decode)", "raft, Tally::decode, Duration.ofHours(1))")
            .replace(
                "public class Tally {", "class Tally {" + code(changes).replace("private ", ""));
    assertThat(service).contains("Duration.ofHours(1)");
    try (InputStream in = getClass().getResourceAsStream("TallyScenario.txt")) {
      String scenario = new String(in.readAllBytes(), UTF_8);
      String source = imports(scenario) + imports(changes) + service + code(scenario);
      run("TallyScenario", source, directory.toString(), name);
    }
  }

  @Test
  void theDurableStateIsThatOfTheJournalWhoseTestsRunIt() throws IOException {
    String journal = "examples/journal/src/main/java/io/raftwire/examples/journal/Journal.java";
    assertThat(Files.readString(Documents.ROOT.resolve(journal)))
        .containsIgnoringWhitespaces(block("lines.applied"));
  }

  @Test
  void aClusterRunsInVirtualTime() throws Exception {
    String test = block("VirtualTimeScheduler");
    run(
        "InVirtualTime",
        imports(test)
            + "public class InVirtualTime { public static void main(String[] args) {"
            + code(test)
            + "}}");
  }

  private void run(String name, String source, String... args) throws Exception {
    Path file = Files.writeString(directory.resolve(name + ".java"), source);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "" + file))
        .isZero();
    assertThat(InternalApiUses.inFiles(List.of(file))).isEmpty();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      loader.loadClass(name).getMethod("main", String[].class).invoke(null, (Object) args);
    }
  }
}
