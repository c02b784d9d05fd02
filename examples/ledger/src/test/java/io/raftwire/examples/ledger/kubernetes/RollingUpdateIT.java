// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manifests without Kubernetes, in namespaces that have no link to the machine's.
 *
 * <p>While clients transfer money, the test rotates the secret, and replaces each process as {@code
 * update.sh} does. A hosts file stands in for the DNS. The probes' timeouts and the resource limits
 * are not enforced. The test needs root:
 *
 * <pre>
 * mvn verify -Pinterop -pl examples/ledger -am -Dtest=none -Dit.test=RollingUpdateIT \
 *     -Dfailsafe.failIfNoSpecifiedTests=false
 * </pre>
 */
@Tag("interop")
@Tag("extended")
class RollingUpdateIT {

  // A bridge without an address of its own would change it whenever a pod leaves.
  private static final String NETWORK =
      """
      ip link set lo up
      ip link add cluster address 02:00:00:00:00:01 type bridge
      ip address add %s1/24 dev cluster
      ip link set cluster up
      mount --bind "$0/hosts" /etc/hosts
      mount --bind "$0/resolv.conf" /etc/resolv.conf
      exec "$@"
      """
          .formatted(RollingUpdate.SUBNET);

  @TempDir Path directory;

  @Test
  void aRollingUpdateUnderLoadLosesNoTransferAndKeepsTheServiceAvailable() throws Exception {
    Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
    Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
    requireNamespaces();
    unpackLikeJib();

    Process run =
        inNamespaces(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-cp",
            System.getProperty("java.class.path"),
            RollingUpdate.class.getName(),
            directory.toString());
    try {
      String output = new String(run.getInputStream().readAllBytes(), UTF_8);
      System.out.println(output);
      if (run.waitFor() != 0) {
        fail("%s%n%s", output, podLogs());
      }
      assertThat(output).contains(RollingUpdate.PASSED);
    } finally {
      run.destroyForcibly().waitFor();
    }
  }

  private Process inNamespaces(String... command) throws IOException {
    Stream<String> unshare =
        Stream.of(
            "unshare",
            "--net",
            "--pid",
            "--mount-proc",
            "--kill-child",
            "sh",
            "-ec",
            NETWORK,
            directory.toString());
    return new ProcessBuilder(Stream.concat(unshare, Stream.of(command)).toList())
        .redirectErrorStream(true)
        .start();
  }

  private void requireNamespaces() throws InterruptedException {
    String problem;
    try {
      Process check = inNamespaces("true");
      problem = new String(check.getInputStream().readAllBytes(), UTF_8);
      if (check.waitFor() == 0) {
        return;
      }
    } catch (IOException e) {
      problem = e.toString();
    }
    String why = "no namespaces (expected: Linux, root, util-linux and iproute2): " + problem;
    if (System.getenv("CI") != null) {
      fail(why);
    }
    System.out.println("SKIPPED: " + why);
    abort(why);
  }

  /** Gives the packaged application the paths that it has in the image. */
  private void unpackLikeJib() throws IOException {
    Path app = Files.createDirectory(directory.resolve("app"));
    try (FileSystem jar = FileSystems.newFileSystem(Path.of("target", "raftwire-ledger.jar"))) {
      copy(jar.getPath("BOOT-INF/classes"), app.resolve("classes"));
      copy(jar.getPath("BOOT-INF/lib"), app.resolve("libs"));
    }
    StringBuilder classPath = new StringBuilder("/app/classes");
    try (Stream<Path> libraries = Files.list(app.resolve("libs"))) {
      libraries.sorted().forEach(jar -> classPath.append(":/app/libs/").append(jar.getFileName()));
    }
    Files.writeString(app.resolve("jib-classpath-file"), classPath);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private String podLogs() throws IOException {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        List<String> lines = Files.readAllLines(log);
        text.append("== ").append(log.getFileName()).append('\n');
        lines.stream()
            .skip(Math.max(0, lines.size() - 30))
            .forEach(line -> text.append(line).append('\n'));
      }
    }
    return text.toString();
  }
}
