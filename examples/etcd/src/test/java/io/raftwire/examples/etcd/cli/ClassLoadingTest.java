// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.examples.etcd.EtcdCluster;
import io.raftwire.examples.etcd.client.EtcdClient;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Loading classes is most of a start, so features that are not in use must not be loaded. */
@Tag("long")
@Timeout(180)
class ClassLoadingTest {

  /** Prefixes of the names of classes that the first put does not need. */
  private static final List<String> UNUSED =
      List.of(
          "at.favre.",
          "tools.jackson.databind.ObjectMapper",
          "com.google.gson.",
          "com.google.protobuf.util.",
          "com.nimbusds.",
          "io.netty.handler.codec.http3.",
          "io.netty.handler.codec.quic.",
          "io.netty.handler.ssl.JdkSsl",
          "io.netty.internal.tcnative.",
          "io.prometheus.metrics.model.snapshots.MetricSnapshots", // The result of a scrape.
          "io.raftwire.examples.etcd.v2.",
          "org.bouncycastle.",
          "org.yaml.",
          "sun.security.ssl.");

  /** The same for the command line, which also controls the logging. */
  private static final List<String> UNUSED_BY_MAIN =
      List.of(
          "ch.qos.logback.classic.PatternLayout",
          "com.sun.org.apache.xerces.",
          "picocli.CommandLine$Model");

  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir private Path directory;

  @Test
  void member() throws Exception {
    String withoutTestLogging =
        Stream.of(CLASS_PATH.split(File.pathSeparator, -1))
            .filter(entry -> !Files.exists(Path.of(entry, "logback-test.xml")))
            .collect(Collectors.joining(File.pathSeparator));
    int port = Ports.free();
    Process member =
        start(
            withoutTestLogging,
            Main.class,
            "--listen-client-urls=http://127.0.0.1:" + port,
            "--listen-peer-urls=http://127.0.0.1:0");
    try {
      awaitLine(member, "ready to serve");
      new EtcdClient(new GrpcClient(new InetSocketAddress(port))).put("key", "value").block();
      assertNotLoaded(UNUSED);
      assertNotLoaded(UNUSED_BY_MAIN);
    } finally {
      member.destroyForcibly().waitFor();
    }
  }

  @Test
  void cluster() throws Exception {
    Process cluster = start(CLASS_PATH, FirstPut.class);
    try {
      awaitLine(cluster, FirstPut.DONE);
      assertNotLoaded(UNUSED);
    } finally {
      cluster.destroyForcibly().waitFor();
    }
  }

  static final class FirstPut {

    static final String DONE = "the put is done";

    private FirstPut() {}

    public static void main(String[] args) throws IOException {
      try (EtcdCluster cluster = EtcdCluster.start(3)) {
        cluster.member(0).client().put("key", "value").block();
        System.out.println(DONE);
        System.in.transferTo(System.out); // Waits for the test's end.
      }
    }
  }

  private Process start(String classPath, Class<?> main, String... arguments) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Xlog:class+load:file=classes.log:none",
            "-Djava.io.tmpdir=" + directory,
            "-cp",
            classPath,
            main.getName());
    builder.command().addAll(List.of(arguments));
    return builder.directory(directory.toFile()).redirectErrorStream(true).start();
  }

  private static void awaitLine(Process process, String text) {
    Stream<String> output = process.inputReader(StandardCharsets.UTF_8).lines();
    assertThat(output.anyMatch(line -> line.contains(text))).as(text).isTrue();
  }

  private void assertNotLoaded(List<String> prefixes) throws IOException {
    List<String> loaded = Files.readAllLines(directory.resolve("classes.log"));
    assertThat(loaded).anyMatch(line -> line.contains(".PutResponse "));
    assertThat(loaded.stream().filter(line -> prefixes.stream().anyMatch(line::startsWith)))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .isEmpty();
  }
}
