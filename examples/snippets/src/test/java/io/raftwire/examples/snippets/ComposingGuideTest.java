// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.http.tls.SecretFile;
import io.raftwire.testkit.Ports;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the code of core/docs/compose.md, with the steps for Prometheus of monitoring.md. The
 * starter's tests run the blocks for Spring.
 */
@Tag("long")
@Timeout(600)
class ComposingGuideTest {

  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```java\n(.*?)^ *```");

  private final String page = Files.readString(Documents.ROOT.resolve("core/docs/compose.md"));
  private final String monitoring =
      Files.readString(Documents.ROOT.resolve("core/docs/monitoring.md"));
  private final List<String> blocks = find(BLOCK, page);
  private final List<Path> sources = new ArrayList<>();

  @TempDir private Path directory;

  ComposingGuideTest() throws IOException {}

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }

  private String block(String text) {
    return first(blocks, text);
  }

  private static String first(List<String> blocks, String text) {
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
            block("class Main"),
            block("lines.applied"),
            block("addLearner"),
            block("class Member"),
            block("class SharedPort"),
            block("VirtualTimeScheduler"));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the commands are written for Bash")
  void theCommandsPrintWhatThePageSaysAndARestartKeepsTheSum() throws Exception {
    compile("Tally", block("class Tally"));
    compile("Main", block("class Main"));
    String commands = commandsForOneMachine();
    String restart = commands.replaceAll("(?m)^.*/init\n", "");
    String invalid = "curl -s -o /dev/null -w '%{http_code}\\n' -X POST 127.0.0.1:8082/add/x\n";
    String dashboard = "curl -fsL -o /dev/null 127.0.0.1:8081/dashboard\n";

    assertThat(page).contains("print `founded`, `READY`, `5` and `5`");
    assertThat(bash(commands + invalid + dashboard + "kill $(jobs -p); wait\n" + restart))
        .containsExactly("founded", "READY", "5", "5", "400", "READY", "10", "10");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the commands are written for Bash")
  void theStepsForPrometheusServeTheBytesOfEachLink() throws Exception {
    List<String> edit = find(Pattern.compile("`((?:new Simple|Metrics\\.serve).*?)`"), monitoring);
    String arguments = find(Pattern.compile("append `(.*?)`"), monitoring).getFirst();
    String meter = find(Pattern.compile("rate\\((\\w+)"), monitoring).getFirst();
    compile("Tally", block("class Tally"));
    compile("Metrics", first(find(BLOCK, monitoring), "class Metrics"));
    compile("Main", block("class Main").replace(edit.get(0), edit.get(1)));

    List<String> output =
        bash(
            commandsForOneMachine().replace("808$n", "808$n " + arguments)
                + "curl -si 127.0.0.1:9101/metrics\n");

    assertThat(output)
        .anyMatch(line -> line.matches("(?i)content-type: text/plain; version=0.0.4.*"))
        .anyMatch(line -> line.matches(meter + "\\{.*local=\"1\",peer=\"2\"} [1-9].*"));
  }

  private String commandsForOneMachine() {
    return first(find(Pattern.compile("(?ms)^```sh\n(.*?)^```"), page), "for n in 1 2 3");
  }

  /** Runs commands on free ports and with this class path, and returns their output. */
  private List<String> bash(String commands) throws Exception {
    SecretFile.create(directory.resolve("cluster.secret"));
    StringBuilder script = new StringBuilder("set -e\ntrap 'kill -9 $(jobs -p)' EXIT\n");
    for (String prefix : List.of("700", "808", "910")) {
      script.append(
          "p%s=(0 %d %d %d)\n".formatted(prefix, Ports.free(), Ports.free(), Ports.free()));
    }
    script.append(
        commands
            // On a busy machine, three JVMs can take more than a minute to start.
            .replace("--retry 60", "--retry 200")
            .replaceAll("(700|808|910)(\\d|\\$n)", "\\${p$1[$2]}")
            .replace(
                "java --enable-native-access=ALL-UNNAMED -cp 'target/*'",
                "\"$JAVA\" --enable-native-access=ALL-UNNAMED -XX:TieredStopAtLevel=1"));
    Path output = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", script.toString())
            .directory(directory.toFile())
            .redirectOutput(output.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().put("CLASSPATH", classPath());
    builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
    Process bash = builder.start();
    try {
      assertThat(bash.waitFor()).as("the exit status").isZero();
      return Files.readAllLines(output);
    } finally {
      bash.descendants().forEach(ProcessHandle::destroyForcibly);
      bash.destroyForcibly();
      for (int id = 1; id <= 3; id++) {
        Path log = directory.resolve(id + ".log");
        System.out.println(Files.exists(log) ? Files.readString(log) : "no " + log);
      }
    }
  }

  @Test
  void theServiceHasAtMostSixtyCodeLines() {
    assertThat(
            code(block("class Tally"))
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
            .replace("public class Tally {", "class Tally {" + code(changes));
    assertThat(service).contains("Duration.ofHours(1)");
    try (InputStream in = getClass().getResourceAsStream("TallyScenario.txt")) {
      String scenario = new String(in.readAllBytes(), UTF_8);
      String source = imports(scenario) + service + code(scenario);
      run("TallyScenario", source, directory.toString(), name);
    }
  }

  /** It encrypts 600 MB, which takes a minute without the optimizing compiler. */
  @Test
  @Tag("extended")
  void theServiceUnderAFlood() throws Exception {
    theService("eachCommandOfAFloodFromAFollowerIsAppliedOnce");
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

  private String classPath() {
    return directory + File.pathSeparator + System.getProperty("java.class.path");
  }

  private void compile(String name, String source) throws IOException {
    Path file = Files.writeString(directory.resolve(name + ".java"), source);
    sources.add(file);
    String[] arguments = {"-proc:none", "-cp", classPath(), file.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    assertThat(InternalApiUses.inFiles(sources)).isEmpty();
  }

  private void run(String name, String source, String... args) throws Exception {
    compile(name, source);
    try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      loader.loadClass(name).getMethod("main", String[].class).invoke(null, (Object) args);
    }
  }
}
