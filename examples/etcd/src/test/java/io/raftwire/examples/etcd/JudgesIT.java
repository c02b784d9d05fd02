// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs third-party test suites for etcd against this implementation. Their output is written to
 * target/judges. {@code -Djudges=TestKV} runs only those of etcd's tests whose names match.
 */
class JudgesIT {

  /** Tests of a single member, with a deadline of 20 or 30 seconds. */
  private static final List<String> QUICK = List.of("TestKVDelete", "TestWatch");

  /**
   * Tests of a single member, with a deadline of 10 or 15 seconds. That is fixed in the suite and
   * includes the start of the member, here a JVM. They are repeated only if it has expired.
   */
  private static final List<String> QUICK_WITH_SHORT_DEADLINE =
      List.of(
          "TestKVPut",
          "TestTxnSucc",
          "TestTxnFail",
          "TestLeaseGrantTimeToLive",
          "TestLeaseGrantRevoke",
          "TestLeaseGrantKeepAliveOnce",
          "TestMemberList",
          "TestStatus",
          "TestRoleAdd_Simple",
          "TestUserList",
          "TestUserDelete",
          "TestUserChangePassword");

  /** What the suite prints if the deadline expires in a test's body, or during a command. */
  private static final Pattern DEADLINE_EXPIRED =
      Pattern.compile("test timed out after|context done before");

  private static final int MAX_ATTEMPTS = 4;

  /**
   * This test cannot pass. It reads a log that only Go's HTTP/2 implementation writes, and connects
   * clients over Unix sockets, which this server does not support.
   */
  private static final String SKIPPED = "^TestAuthority$";

  private static final Path LAUNCHER = Path.of("bin", "raftwire-etcd").toAbsolutePath();
  private static final Path LOGS = Path.of("target", "judges").toAbsolutePath();

  @TempDir private Path directory;

  /** The suite starts hundreds of member processes, each of which must be ready within seconds. */
  @Tag("judges")
  @Test
  void etcdsEndToEndTestsPass() throws Exception {
    etcdsEndToEndTestsPass(Map.of(System.getProperty("judges", "."), 1));
  }

  /**
   * Beside other builds, a member's JVM can take longer to start than the suite's deadlines allow.
   * So this is no interop test, and {@code .ci/run} runs it after its other steps.
   */
  @Tag("judges")
  @Test
  void theQuickOnesOfEtcdsEndToEndTestsPass() throws Exception {
    Map<String, Integer> attempts = new TreeMap<>();
    QUICK.forEach(name -> attempts.put("^" + name + "$/^NoTLS$", 1));
    QUICK_WITH_SHORT_DEADLINE.forEach(name -> attempts.put("^" + name + "$/^NoTLS$", MAX_ATTEMPTS));
    etcdsEndToEndTestsPass(attempts);
  }

  private void etcdsEndToEndTestsPass(Map<String, Integer> attemptsByPattern) throws Exception {
    Path programs = Files.createDirectory(directory.resolve("bin"));
    Files.createSymbolicLink(programs.resolve("etcdctl"), Path.of(Programs.etcdctl("3.7")));
    Files.createSymbolicLink(programs.resolve("etcdutl"), Path.of(Programs.etcdutl("3.7")));
    member(programs.resolve("etcd"));
    String module =
        Programs.run(
                "go",
                "-C",
                Programs.JUDGES.toString(),
                "list",
                "-m",
                "-f",
                "{{.Dir}}",
                "go.etcd.io/etcd/tests/v3")
            .strip();
    // The tests expect this directory next to their working directory.
    Path fixtures = directory.resolve("fixtures");
    Files.createSymbolicLink(fixtures, Path.of(module, "fixtures"));
    String suite = Programs.judge("common", "go.etcd.io/etcd/tests/v3/common");
    for (Map.Entry<String, Integer> tests : attemptsByPattern.entrySet()) {
      run(
          tests.getValue(),
          "common",
          Map.of("E2E_TEST_MINIMAL", "true"),
          suite,
          "-test.v",
          "-test.timeout=60m",
          "-test.run=" + tests.getKey(),
          "-test.skip=" + SKIPPED,
          "--bin-dir=" + programs,
          "--cert-dir=" + fixtures);
    }
  }

  /** Wraps the launcher, since the suite starts members with an environment of its own. */
  private void member(Path program) throws Exception {
    Files.writeString(
        program,
        """
        #!/bin/sh
        export JAVA_HOME='%s' RAFTWIRE_ETCD_CACHE='%s'
        export JAVA_OPTS='-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
        exec '%s' "$@"
        """
            .formatted(System.getProperty("java.home"), directory.resolve("cache"), LAUNCHER));
    assertThat(program.toFile().setExecutable(true)).isTrue();
    Programs.run(program.toString(), "archive");
  }

  /** Compiling this suite takes minutes. */
  @Tag("interop")
  @Tag("extended")
  @Test
  void kubernetesStorageTestsPass() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(1)) {
      run(
          1,
          "kubernetes",
          Map.of("ETCD_ENDPOINT", cluster.endpoints().get(0)),
          Programs.judge("judges", "."),
          "-test.v");
    }
  }

  private void run(int attempts, String name, Map<String, String> environment, String... command)
      throws Exception {
    Path log = Files.createDirectories(LOGS).resolve(name + ".log");
    ProcessBuilder tests =
        new ProcessBuilder(command)
            .directory(Files.createDirectories(directory.resolve(name)).toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    tests.environment().putAll(environment);
    for (int attempt = 1; ; attempt++) {
      long start = log.toFile().length();
      if (succeeds(tests)) {
        return;
      }
      byte[] all = Files.readAllBytes(log);
      String output = new String(all, (int) start, all.length - (int) start, UTF_8);
      assertThat(attempt < attempts && DEADLINE_EXPIRED.matcher(output).find())
          .as("the end of %s:%n%s", log, output.substring(Math.max(0, output.length() - 5_000)))
          .isTrue();
    }
  }

  private static boolean succeeds(ProcessBuilder tests) throws Exception {
    Process process = tests.start();
    try {
      return process.waitFor(60, TimeUnit.MINUTES) && process.exitValue() == 0;
    } finally {
      process.destroyForcibly();
    }
  }
}
