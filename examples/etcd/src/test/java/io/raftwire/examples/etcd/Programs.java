// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Locates or builds the external programs that verify the store, for this module's tests and the
 * learner's. If a program is missing, the test is skipped with the reason, or fails if {@code CI}
 * is set.
 */
public final class Programs {

  /** This module's directory, resolved from that of the module under test. */
  private static final Path MODULE = Path.of("..", "etcd").toAbsolutePath().normalize();

  private static final Path BUILT = MODULE.resolve(Path.of("target", "tools"));
  private static final Path SOURCES = MODULE.resolve(Path.of("src", "test", "go"));

  private Programs() {}

  /**
   * Returns the etcd binary: 3.4 from Debian's package, along with etcdctl; later versions built
   * from their Go modules.
   */
  public static String etcd(String version) throws Exception {
    if (!version.equals("3.4")) {
      return built(version, "etcd");
    }
    etcdctl(version);
    String expected = "Debian's package etcd-server";
    String etcd = onPath("etcd", expected);
    String actual = run(etcd, "--version").lines().findFirst().orElse("");
    return actual.startsWith("etcd Version: 3.4.")
        ? etcd
        : missing("etcd 3.4 is not on the PATH but " + actual + " (expected: " + expected + ")");
  }

  /** Returns the etcdctl binary, from the same sources as etcd. */
  public static String etcdctl(String version) throws Exception {
    return version.equals("3.4")
        ? onPath("etcdctl", "Debian's package etcd-client")
        : built(version, "etcdctl");
  }

  /** Returns the etcdutl binary, which exists since 3.5. */
  public static String etcdutl(String version) throws Exception {
    return built(version, "etcdutl");
  }

  /** Returns promtool, Prometheus' validator for scraped metrics. */
  public static String promtool() {
    return onPath("promtool", "Debian's package prometheus");
  }

  /** Returns the Chromium binary. */
  public static String chromium() {
    return onPath("chromium", "Debian's package chromium");
  }

  private static String built(String version, String program) throws Exception {
    return build(
        BUILT.resolve(version).resolve(program),
        SOURCES.resolve("etcd" + version.replace(".", "")),
        List.of("build"),
        program.equals("etcd") ? "." : "go.etcd.io/etcd/" + program + "/v3");
  }

  /** Returns a tool that dumps an etcd member's data directory; see its source. */
  public static String stored() throws Exception {
    return build(
        BUILT.resolve("stored").resolve("stored"),
        SOURCES.resolve("stored"),
        List.of("build"),
        ".");
  }

  /** The Go module with the third-party test suites. */
  static final Path JUDGES = SOURCES.resolve("judges");

  /** Builds the test binary of a package in that module. The first build takes minutes. */
  static String judge(String name, String packages) throws Exception {
    return build(
        BUILT.resolve("judges").resolve(name + ".test"),
        JUDGES,
        List.of("test", "-c", "-vet=off", "-tags=e2e"),
        packages);
  }

  /** Runs a program, asserts that it succeeds, and returns its output. */
  public static String run(String... command) throws Exception {
    return run("", List.of(command));
  }

  /**
   * Runs a program with the given standard input, asserts that it succeeds, and returns its output.
   */
  public static String run(String input, List<String> command) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().put("ETCDCTL_API", "3");
    Process process = builder.start();
    try (var in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
    return output;
  }

  /** Returns a tool that checks a history for linearizability; see its source. */
  public static String linearizable() throws Exception {
    return build(
        BUILT.resolve("linearizable").resolve("linearizable"),
        SOURCES.resolve("linearizable"),
        List.of("build"),
        ".");
  }

  private static synchronized String build(
      Path program, Path source, List<String> verb, String wanted) throws Exception {
    Files.createDirectories(program.getParent());
    // Without the lock, another test JVM could run or replace a program that is being written.
    try (FileChannel lock = FileChannel.open(Path.of(program + ".lock"), CREATE, WRITE)) {
      lock.lock();
      if (Files.isExecutable(program)) {
        return program.toString();
      }
      List<String> command = new ArrayList<>();
      command.add(onPath("go", "Go 1.27 or newer"));
      command.addAll(verb);
      command.addAll(List.of("-trimpath", "-o", program.getParent() + File.separator, wanted));
      Process build = new ProcessBuilder(command).directory(source.toFile()).inheritIO().start();
      // Beside other builds, the compilation of Kubernetes takes many minutes.
      if (!build.waitFor(60, TimeUnit.MINUTES) || build.exitValue() != 0) {
        build.destroyForcibly();
        throw new IOException(command + " failed, see above");
      }
    }
    return program.toString();
  }

  private static String onPath(String program, String expected) {
    for (String directory : System.getenv("PATH").split(File.pathSeparator, -1)) {
      Path file = Path.of(directory, program);
      if (Files.isExecutable(file)) {
        return file.toString();
      }
    }
    return missing(program + " is not on the PATH (expected: " + expected + ")");
  }

  private static String missing(String why) {
    if (System.getenv("CI") != null) {
      fail(why);
    }
    System.out.println("SKIPPED: " + why);
    return abort(why);
  }
}
