// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import io.raftwire.examples.bench.node.Deployment;
import io.raftwire.examples.bench.node.Workspace;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Starts both endpoints of a measurement, on the loopback interface or in separate network
 * namespaces. Their files are in a temporary directory, which is deleted on exit.
 */
final class Testbed {

  // In seconds. Go has no JIT compiler, so only its heap and the TCP windows have to grow.
  private static final int MAX_GO_WARMUP = 2;

  private static final String GO = "go build -C ../../src/main/go -o \"$PWD/gopeer\" .";

  private static final String CERTIFICATE =
      """
      openssl ecparam -name prime256v1 -genkey -noout -out key.pem
      openssl req -x509 -key key.pem -out cert.pem -days 30 -subj /CN=raftwire-bench \
        -addext subjectAltName=IP:127.0.0.1,IP:10.231.0.1,IP:10.231.0.2
      """;

  private static final String SNAPSHOT =
      "mkdir received && head -c 1073741824 /dev/urandom >snapshot && sync";

  // A second directory, which differs only in where the receiver writes.
  private static final String IN_MEMORY =
      """
      mkdir in-memory
      ln -s ../snapshot ../cert.pem ../key.pem in-memory
      ln -s "$(mktemp -d -p /dev/shm)" in-memory/received
      """;

  private static final String NAMESPACES =
      """
      ip netns add raftwire-1
      ip netns add raftwire-2
      ip link add veth0 netns raftwire-1 type veth peer name veth0 netns raftwire-2
      for i in 1 2; do
        ip -n raftwire-$i addr add 10.231.0.$i/24 dev veth0
        ip -n raftwire-$i link set veth0 up
        ip -n raftwire-$i link set lo up
      done
      """;

  private static final String DELETE_NAMESPACES =
      "ip netns delete raftwire-1 && ip netns delete raftwire-2";

  private final Path directory;
  private final boolean separateNamespaces;
  private final List<String> jvmOptions;
  private final List<Integer> ports = List.of(Ports.free(), Ports.free());

  private Testbed(Path directory, boolean separateNamespaces, List<String> jvmOptions) {
    this.jvmOptions = jvmOptions;
    this.directory = directory;
    this.separateNamespaces = separateNamespaces;
  }

  /** Creates the programs, files and namespaces that the rows and contenders require. */
  static Testbed prepare(
      Collection<Row> rows,
      Collection<Contender> contenders,
      boolean separateNamespaces,
      List<String> jvmOptions)
      throws IOException, InterruptedException {
    Testbed testbed =
        new Testbed(
            Files.createTempDirectory(Workspace.target(), "compare"),
            separateNamespaces,
            jvmOptions);
    Runtime.getRuntime().addShutdownHook(new Thread(testbed::clean));
    if (contenders.stream().anyMatch(Contender::needsGo)) {
      testbed.shell(GO, "build the Go program (expected: Go 1.27)");
    }
    if (rows.stream().anyMatch(row -> contenders.stream().anyMatch(row::needsCertificate))) {
      testbed.shell(CERTIFICATE, "create a certificate (expected: openssl)");
    }
    if (rows.stream().anyMatch(Row::snapshot)) {
      testbed.shell(SNAPSHOT, "write 1 GiB to " + testbed.directory);
    }
    if (rows.stream().anyMatch(Row::inMemory)) {
      testbed.shell(IN_MEMORY, "create a directory in /dev/shm");
    }
    if (separateNamespaces) {
      testbed.shell(NAMESPACES, "create network namespaces (expected: to run as root)");
    }
    return testbed;
  }

  private void clean() {
    try {
      if (separateNamespaces) {
        shell(DELETE_NAMESPACES, "delete the network namespaces");
      }
      shell("rm -r \"$PWD\" $(readlink in-memory/received)", "delete " + directory);
    } catch (IOException | InterruptedException e) {
      System.err.println(e.getMessage());
    }
  }

  /** Runs a script in the directory, with its output on the console. */
  private void shell(String script, String purpose) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("sh", "-ec", script).directory(directory.toFile()).inheritIO().start();
    if (shell.waitFor() != 0) {
      throw new IOException("cannot " + purpose);
    }
  }

  /**
   * The result of one measurement.
   *
   * @param value messages or MiB per second, or the median round-trip time in microseconds
   * @param p99 the 99th percentile of the round-trip time, in microseconds
   * @param cpuMicros the CPU time of both endpoints per message or MiB
   */
  record Result(double value, double p99, double cpuMicros) {
    static final Result INVALID = new Result(Double.NaN, Double.NaN, Double.NaN);
  }

  /**
   * Measures a contender once, in two new processes.
   *
   * @throws IOException if a process failed; it has printed the cause to standard error
   */
  Result measure(Row row, Contender contender, int warmup, int seconds)
      throws IOException, InterruptedException {
    List<String> receive = Stream.concat(Stream.of("receive"), row.work().stream()).toList();
    Process receiver = start(2, row, contender, receive);
    try {
      readLine(receiver);
      Process sender = start(1, row, contender, row.work());
      try {
        readLine(sender);
        if (!row.cold()) {
          send(sender, contender == Contender.GO_GO ? Math.min(warmup, MAX_GO_WARMUP) : warmup);
        }
        Duration before = cpu(sender).plus(cpu(receiver));
        double count = 0;
        double elapsed = 0;
        String[] response = {};
        for (int round = 0; round < (row.paused() ? seconds : 1); round++) {
          Thread.sleep(row.paused() ? 1000 : 0);
          response = send(sender, row.cold() ? 0 : row.paused() ? 1 : seconds).split(" ", -1);
          count += Double.parseDouble(response[0]);
          elapsed += Double.parseDouble(response[1]);
        }
        Duration cpu = cpu(sender).plus(cpu(receiver)).minus(before);
        return new Result(
            row.reportsLatency() ? Double.parseDouble(response[2]) : count / elapsed,
            Double.parseDouble(response[3]),
            cpu.toNanos() / 1e3 / count);
      } finally {
        sender.destroyForcibly().waitFor();
      }
    } finally {
      receiver.destroyForcibly().waitFor();
    }
  }

  /** Starts member 1, which sends, or member 2. */
  private Process start(int member, Row row, Contender contender, List<String> work)
      throws IOException {
    List<String> command = new ArrayList<>();
    if (separateNamespaces) {
      Collections.addAll(command, "ip", "netns", "exec", "raftwire-" + member);
    }
    if (member == 1 ? contender.sendsByGo() : contender.receivesByGo()) {
      command.add(directory.resolve("gopeer").toString());
    } else {
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      if (contender != Contender.BORINGSSL) {
        command.add(Deployment.JDK_TLS);
      }
      command.addAll(jvmOptions);
      command.add("--enable-native-access=ALL-UNNAMED");
      command.add("-Draftwire.log=ERROR"); // the receiver dials before the sender listens
      Collections.addAll(command, "-cp", Workspace.classPath(contender == Contender.BASELINE));
      command.add(Endpoint.class.getName());
    }
    Path files = row.inMemory() ? directory.resolve("in-memory") : directory;
    Collections.addAll(
        command, files.toString(), url(member, row.tls()), url(3 - member, row.tls()));
    command.addAll(work);
    ProcessBuilder builder = new ProcessBuilder(command);
    if (row.tls() && !row.needsCertificate(contender)) {
      builder.environment().putAll(Deployment.SECRETS);
    }
    return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private String url(int member, boolean tls) {
    String host = separateNamespaces ? "10.231.0." + member : "127.0.0.1";
    return (tls ? "https://" : "http://") + host + ":" + ports.get(member - 1);
  }

  private static String send(Process sender, int seconds) throws IOException {
    BufferedWriter input = sender.outputWriter();
    input.write(seconds + "\n");
    input.flush();
    return readLine(sender);
  }

  private static String readLine(Process process) throws IOException {
    String line = process.inputReader().readLine();
    if (line == null) {
      throw new IOException("a process exited unexpectedly");
    }
    return line;
  }

  private static Duration cpu(Process process) {
    return process.info().totalCpuDuration().orElseThrow();
  }
}
