// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import java.io.BufferedReader;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every etcdctl command has the same output against this server as against Go etcd. */
@Tag("interop")
class EtcdctlInteropTest {

  private static final Pattern COMMAND = Pattern.compile("(?:(\\d+) )?(.*?)(?: < (.*))?");

  /**
   * Matches output that varies: ports, IDs, table widths, hashes, times, sizes, file names, Raft
   * state and the 3.7 patch version.
   */
  private static final Pattern VARIABLE =
      Pattern.compile(
          "(?<=127\\.0\\.0\\.1:)\\d{4,5}"
              + "|\\b(?=[a-f]*\\d)[0-9a-f]{6,20}\\b"
              + "|\\b[0-9.]+ ?(µs|ms|s|B|kB|MB|%)(?!\\w)"
              + "|(?<=\"((?i)db_?size|dbsizeinuse|ttl|raft_?(term|index|appliedindex))\" ?: ?)\\d+"
              + "|(?<=true, false, )\\d+, \\d+, \\d+" // the same, as plain text
              + "|/\\S+/file\\b"
              + "|[-─]{5,}"
              + "|(?<=ETCD_INITIAL_CLUSTER=).*"
              + "|(?<=cluster version )3\\.\\d" // goes down soon after a downgrade begins
              + "|\\b3\\.7\\.\\d+");

  private static final Pattern LEASE = Pattern.compile("lease ([0-9a-f]+) granted");
  private static final Pattern MEMBER = Pattern.compile("Member +([0-9a-f]+) added");

  @TempDir private Path directory;

  @Test
  void allCommandsMatchEtcdOutput() throws Exception {
    compareAllCommands("3.7");
  }

  @Test
  @Tag("extended")
  void allCommandsOfTheOldestEtcdctlMatchEtcdOutput() throws Exception {
    compareAllCommands("3.4");
  }

  private void compareAllCommands(String version) throws Exception {
    String etcdctl = Programs.etcdctl(version);
    List<String> theirs;
    try (RealMember real = new RealMember(Programs.etcd("3.7"), directory)) {
      theirs = new Client(etcdctl, real.url()).runAll();
    }
    try (Members ours = new Members(directory, "real")) {
      ours.start(ours.config("real").strictReconfigCheck(true)).block(Members.SOON);
      int port = ours.get("real").clientAddresses().get(0).getPort();
      List<String> outputs = new Client(etcdctl, "http://127.0.0.1:" + port).runAll();
      assertAll(
          IntStream.range(0, theirs.size())
              .mapToObj(i -> () -> assertThat(outputs.get(i)).isEqualTo(theirs.get(i))));
    }
  }

  /** Runs etcdctl against one member. */
  private final class Client {

    private final String program;
    private final String endpoint;
    private String lease = "0";
    private String member = "0";

    Client(String program, String endpoint) {
      this.program = program;
      this.endpoint = endpoint;
    }

    /** Runs all commands and returns each with its output. */
    List<String> runAll() throws Exception {
      List<String> outputs = new ArrayList<>();
      try (InputStream lines = EtcdctlInteropTest.class.getResourceAsStream("etcdctl.txt")) {
        for (String line : new String(lines.readAllBytes(), UTF_8).split("\n", -1)) {
          if (!line.isBlank() && !line.startsWith("#")) {
            outputs.add("$ etcdctl " + line + "\n" + run(line));
          }
        }
      }
      return outputs;
    }

    private String run(String line) throws Exception {
      Matcher parts = COMMAND.matcher(line);
      assertThat(parts.matches()).isTrue();
      Path file = Files.createTempDirectory(directory, "output").resolve("file");
      List<String> command = new ArrayList<>(List.of(program, "--endpoints=" + endpoint));
      Stream.of(parts.group(2).split(" ", -1))
          .map(word -> word.replace("LEASE", lease).replace("MEMBER", member))
          .map(word -> word.equals("FILE") ? file.toString() : word.equals("\"\"") ? "" : word)
          .forEach(command::add);
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.environment().put("ETCDCTL_API", "3");
      Process process = builder.start();
      try (BufferedReader output = process.inputReader(UTF_8)) {
        process.getOutputStream().write(input(parts.group(3)));
        process.getOutputStream().close();
        boolean endless = parts.group(1) != null;
        int maxLines = endless ? Integer.parseInt(parts.group(1)) : Integer.MAX_VALUE;
        String text = output.lines().limit(maxLines).collect(Collectors.joining("\n"));
        if (endless) {
          process.toHandle().destroy(); // Keeps its output open, so that it exits cleanly.
        }
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as(line).isTrue();
        lease = find(LEASE, text, lease);
        member = find(MEMBER, text, member);
        return withoutIds(text) + (endless ? "" : "\n=> " + process.exitValue());
      } finally {
        process.destroyForcibly();
      }
    }

    private static byte[] input(String text) {
      return text == null ? new byte[0] : text.replace("\\n", "\n").getBytes(UTF_8);
    }

    private static String find(Pattern id, String text, String before) {
      return id.matcher(text).results().map(found -> found.group(1)).findFirst().orElse(before);
    }
  }

  /** Masks the output that differs between any two members. */
  private static String withoutIds(String text) {
    return text.lines()
        .filter(line -> !line.startsWith("{\"level\"")) // etcdctl's log
        .map(line -> VARIABLE.matcher(line).replaceAll("…").replaceAll(" +", " "))
        .collect(Collectors.joining("\n"));
  }
}
