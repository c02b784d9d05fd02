// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.counter;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.http.tls.SecretFile;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the counter example as a user would, in separate processes. */
@Timeout(300)
class CounterTest {

  private final List<Process> processes = new ArrayList<>();

  @TempDir private Path dir;

  private FileChannel portLock;

  @BeforeEach
  void createSecret() throws IOException {
    SecretFile.create(dir.resolve("cluster.secret"));
  }

  /** The program's ports are fixed, and another build may run on this machine. */
  @BeforeEach
  void lockPorts() throws IOException {
    Path file = Path.of(System.getProperty("java.io.tmpdir"), "raftwire-counter.lock");
    portLock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    portLock.lock();
  }

  @AfterEach
  void stopProcesses() throws Exception {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    portLock.close();
  }

  @Test
  void theProgramIsAsShortAsTheListOfExamplesSays() throws IOException {
    String source =
        Files.readString(Path.of("src/main/java/io/raftwire/examples/counter/Counter.java"));
    String program = source.substring(source.indexOf("public class "));
    assertThat(program.lines().filter(line -> !line.isBlank() && !line.contains("@Override")))
        .hasSizeLessThanOrEqualTo(41);
  }

  @Test
  @Tag("long")
  void threeMembersShareTheCountAndKeepItAfterARestart() throws Exception {
    Member one = start("1");
    Member two = start("2");
    Member three = start("3");
    found(one);
    for (Member member : List.of(one, two, three)) {
      assertThat(member.output.readLine()).isEqualTo("The sum is 0");
    }
    assertThat(one.add(5)).isEqualTo(5);
    assertThat(two.add(20)).isEqualTo(25);
    assertThat(three.add(-1)).isEqualTo(24);
    for (Member member : List.of(one, two, three)) {
      member.input.close();
      assertThat(member.process.waitFor(30, TimeUnit.SECONDS)).isTrue();
      assertThat(member.process.exitValue()).isZero();
    }
    Member again = start("2");
    start("3");
    assertThat(again.output.readLine()).isEqualTo("The sum is 24");
    assertThat(again.add(6)).isEqualTo(30);
  }

  @Test
  @Tag("long")
  void membersWithHttpsUrlsTakeTheSecretFromTheEnvironment() throws Exception {
    String urls = "https://127.0.0.1:2381,https://127.0.0.1:2382";
    Member one = start("1", "https://127.0.0.1:2381", urls);
    Member two = start("2", "https://127.0.0.1:2382", urls);
    found(one);
    assertThat(two.output.readLine()).isEqualTo("The sum is 0");
    assertThat(two.add(5)).isEqualTo(5);
  }

  // Repeats the command, because it times out if another JVM takes long to start.
  private static void found(Member member) throws Exception {
    while (!member.output.ready()) {
      member.type("init");
      member.process.waitFor(1, TimeUnit.SECONDS);
    }
  }

  private Member start(String... args) throws IOException {
    List<String> java =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            Counter.class.getName());
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(java.stream(), Stream.of(args)).toList())
            .directory(dir.toFile())
            .redirectError(new File(dir.toFile(), args[0] + ".log"));
    // A user who has set this for another cluster can still run the one with http URLs.
    builder.environment().put("RAFTWIRE_SECRET_FILE", "cluster.secret");
    Process process = builder.start();
    processes.add(process);
    return new Member(
        process,
        new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8),
        process.inputReader(StandardCharsets.UTF_8));
  }

  private record Member(Process process, Writer input, BufferedReader output) {

    void type(String word) throws IOException {
      input.write(word + "\n");
      input.flush();
    }

    long add(long number) throws IOException {
      type(Long.toString(number));
      return Long.parseLong(output.readLine());
    }
  }
}
