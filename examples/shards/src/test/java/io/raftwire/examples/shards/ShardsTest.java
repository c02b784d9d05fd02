// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the sample as a user would. */
class ShardsTest {

  static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

  private static final String JAR = "examples/shards/target/raftwire-shards.jar";
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
  private static final Pattern PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:)\\d+");

  private final int basePort = freeBasePort();

  /** Has the hosts' logs after a failure. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"amount": 1}                         | key: missing or null
          {"key": null, "amount": 1}            | key: missing or null
          {"key": "a"}                          | amount: missing or null
          {"key": "a", "amount": null}          | amount
          {"key": "a", "amount": 19.99}         | 19.99
          {"key": "a", "key": "b", "amount": 1} | Duplicate
          {"key": "a", "amount": 1} {}          | Trailing token
          """)
  void anInvalidCommandCannotBeDecoded(String json, String message) {
    assertThatThrownBy(() -> Api.CODECS.commands().decode(ByteString.copyFromUtf8(json)))
        .hasMessageContaining(message);
  }

  @Test
  void aSnapshotRestoresAnyKey() throws IOException {
    var state = new Shard.State(Map.of("k".repeat(60_000), 1L, "\uD800", 2L));
    var codec = Shard.SNAPSHOTS;
    assertThat(codec.decode(codec.encode(state))).isEqualTo(state);
  }

  @Test
  @Tag("long")
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
  void theCommandsOfTheReadmePrintWhatTheirCommentsSay() throws Exception {
    String commands =
        BLOCK
            .matcher(Files.readString(Path.of("README.md")))
            .results()
            .map(block -> block.group(1))
            .collect(Collectors.joining());
    List<String> expected =
        commands
            .lines()
            .filter(line -> line.contains(" # "))
            .map(line -> line.replaceAll(".* # ", ""))
            .toList();

    List<String> output = run(commands + "curl -sf -o page.html 127.0.0.1:8122/\n");

    assertThat(output)
        .filteredOn(line -> line.matches("\\d+|visits is .*"))
        .isEqualTo(expected)
        .isNotEmpty();
    assertThat(output).anyMatch(line -> line.startsWith("saw "));
    assertThat(directory.resolve("page.html")).content().contains("<html");
    assertThat(directory.resolve("raftwire-shards-data/founded")).exists();
  }

  /** Runs commands on this test's ports and class path, and returns their standard output. */
  private List<String> run(String commands) throws IOException {
    String script =
        PORT.matcher(commands)
            .replaceAll(port -> "" + (Integer.parseInt(port.group()) - 8090 + basePort))
            .replaceAll("(?m)^mvn .*", "")
            .replace("java -jar " + JAR, "\"$JAVA\" " + Shards.class.getName())
            .replace("java --enable-native-access=ALL-UNNAMED -cp " + JAR, "\"$JAVA\"");
    Path out = directory.resolve("out");
    // The shell does not exit, so that the processes that it has started remain its descendants.
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", "trap 'touch finished; read' EXIT\n" + script)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(directory.resolve("err").toFile());
    builder.environment().put("JAVA", JAVA);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    builder.environment().put("BASE_PORT", "" + basePort);
    Process shell = builder.start();
    try {
      await("the commands in " + directory)
          .atMost(Duration.ofMinutes(3))
          .until(() -> Files.exists(directory.resolve("finished")));
    } finally {
      List<ProcessHandle> processes = shell.descendants().toList();
      shell.destroyForcibly();
      processes.forEach(ProcessHandle::destroyForcibly);
      // A process that still writes would fail the deletion of the directory.
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> processes.stream().allMatch(process -> process.info().command().isEmpty()));
    }
    return Files.readAllLines(out);
  }

  /** Returns the start of a free range below the ports that other tests and the kernel allocate. */
  static int freeBasePort() {
    while (true) {
      int base = ThreadLocalRandom.current().nextInt(3_000, 8_000);
      if (IntStream.rangeClosed(base + 1, base + 35).allMatch(ShardsTest::isFree)) {
        return base;
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
