// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.testkit.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Bash that runs the commands of the runbooks, on free ports and without the jars, which do not
 * exist before the package phase. The variable {@code jar} leads the members' class path.
 */
final class GuideShell implements AutoCloseable {

  static final int MAX_ID = 8;

  private static final Path GUIDE = Path.of("../../core/docs/runbooks-composed.md");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```sh\n(.*?)^ *```");
  private static final String JAVA =
      "\"$JAVA\" -Xmx96m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-PrintWarnings"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote ";

  private final List<Integer> apiPorts = Stream.generate(Ports::free).limit(MAX_ID).toList();
  private final Path directory;
  private final Process bash;
  private final Writer commands;
  private final BufferedReader outcomes;

  GuideShell(Path directory) throws IOException {
    this.directory = directory;
    ProcessBuilder builder = new ProcessBuilder("bash").directory(directory.toFile());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
    bash = builder.start();
    commands = bash.outputWriter(UTF_8);
    outcomes = bash.inputReader(UTF_8);
    commands.write(
        """
        exec 3>&1 >shell.log 2>&1
        trap 'echo failed >&3; kill -9 $(jobs -p)' EXIT
        set -ex
        ports1=(0 %s) ports2=(0 %s)
        """
            .formatted(
                words(Stream.generate(Ports::free).limit(MAX_ID)), words(apiPorts.stream())));
  }

  private static String words(Stream<Integer> ports) {
    return ports.map(String::valueOf).collect(joining(" "));
  }

  /** Returns the blocks of commands in each section that has any, in the order of the page. */
  static Map<String, List<String>> blocksByHeading() throws IOException {
    Map<String, List<String>> blocks = new LinkedHashMap<>();
    for (String section : Files.readString(GUIDE).split("(?m)^#+ ", -1)) {
      for (MatchResult block : BLOCK.matcher(section).results().toList()) {
        String heading = section.substring(0, section.indexOf('\n'));
        blocks.computeIfAbsent(heading, _ -> new ArrayList<>()).add(block.group(1));
      }
    }
    return blocks;
  }

  /** Runs commands, and asserts that each succeeds. */
  void run(String block) throws IOException {
    String local =
        block
            .replaceAll("7([12])0(\\d|\\$\\w)", "\\${ports$1[$2]}")
            .replace("java -jar $jar", JAVA + "-cp \"$jar:$CLASSPATH\" " + Main.class.getName())
            .replace(
                "java -jar examples/admin/target/raftwire-admin.jar",
                JAVA + "io.raftwire.examples.admin.AdminTool");
    commands.write("{\n" + local + "\n} </dev/null\necho done >&3\n");
    commands.flush();
    await().atMost(Members.PATIENCE).pollInterval(Duration.ofMillis(20)).until(outcomes::ready);
    assertThat(outcomes.readLine()).as(block).isEqualTo("done");
  }

  URI uri(int id, String path) {
    return URI.create("http://127.0.0.1:" + apiPorts.get(id - 1) + path);
  }

  String output(int id) throws IOException {
    return Files.readString(directory.resolve("journal-" + id + ".log"));
  }

  /** Kills all processes, and prints their logs. */
  @Override
  public void close() throws IOException {
    List<ProcessHandle> children = bash.descendants().toList();
    bash.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
    try (Stream<Path> files = Files.list(directory)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        System.out.println("==== " + log.getFileName() + "\n" + Files.readString(log));
      }
    }
  }
}
