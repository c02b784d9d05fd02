// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.ObjectMapper;

/** Runs the table in command-lines.txt against this program and against etcd 3.7. */
class CommandLinesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String PUT = "{\"key\":\"YQ==\"}";

  @TempDir private Path directory;

  private final List<String> arguments = new ArrayList<>();
  private final Map<String, String> environment = new HashMap<>();
  private String client = "";

  private record Running(CompletableFuture<Integer> exit, Runnable stop) implements AutoCloseable {
    @Override
    public void close() {
      if (!exit.isDone()) {
        stop.run();
      }
      exit.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
  }

  static Stream<Named<String>> cases() throws IOException {
    try (InputStream in = CommandLinesTest.class.getResourceAsStream("command-lines.txt")) {
      String table = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      return Stream.of(table.split("\n> ", -1))
          .skip(1)
          .map(text -> Named.of(text.lines().findFirst().orElseThrow(), text));
    }
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("cases")
  void thisProgram(String text) throws Exception {
    String expected = prepare(text);
    try (Running member = startOurs()) {
      assertThat(outcome(member)).as(text).isEqualTo(expected);
    }
  }

  @Tag("interop")
  @ParameterizedTest
  @MethodSource("cases")
  void etcd(String text) throws Exception {
    String expected = prepare(text);
    try (Running member = startEtcd()) {
      assertThat(outcome(member)).as(text).isEqualTo(expected);
    }
  }

  @Tag("interop")
  @Test
  void takesOverWalDirectoryAndGeneratedCertificates() throws Exception {
    prepare("m: \n--name=m --wal-dir=$DIR/wal --peer-auto-tls --auto-tls");
    try (Running member = startEtcd()) {
      assertThat(outcome(member)).isEqualTo("m");
      post("kv/put", "{\"key\":\"Yg==\",\"value\":\"ZXRjZA==\"}");
    }
    for (int start = 0; start < 2; start++) {
      try (Running member = startOurs()) {
        assertThat(outcome(member)).isEqualTo("m");
        assertThat(post("kv/range", "{\"key\":\"Yg==\"}")).contains("ZXRjZA==");
      }
    }
    assertThat(directory.resolve("data/log").toRealPath())
        .isEqualTo(directory.resolve("wal").toRealPath());
    assertThat(directory.resolve("wal")).isDirectoryNotContaining("glob:**.wal");
    arguments.add("--wal-dir=" + directory.resolve("other"));
    try (Running member = startOurs()) {
      assertThat(outcome(member)).isEqualTo("exit 1");
    }
  }

  /** Builds the arguments, environment and file of a case, and returns its expected outcome. */
  private String prepare(String text) throws IOException {
    client = "http://127.0.0.1:" + Ports.free();
    String peer = "http://127.0.0.1:" + Ports.free();
    String spare = "http://127.0.0.1:" + Ports.free();
    List<String> base =
        List.of(
            "data-dir=" + directory.resolve("data"),
            "listen-client-urls=" + client,
            "advertise-client-urls=" + client,
            "listen-peer-urls=" + peer,
            "initial-advertise-peer-urls=" + peer,
            "heartbeat-interval=10",
            "election-timeout=50");
    base.forEach(flag -> arguments.add("--" + flag));
    SelfSigned tls = SelfSigned.in(directory, List.of("127.0.0.1"), 1);
    String expanded =
        text.replace("$PEER", peer)
            .replace("$CLIENT", client)
            .replace("$SPARE", spare)
            .replace("$DIR", directory.toString())
            .replace("$CERT", tls.certificate().toString())
            .replace("$KEY", tls.key().toString());
    List<String> file = new ArrayList<>();
    for (String line : expanded.lines().skip(1).filter(each -> !each.isEmpty()).toList()) {
      if (line.startsWith("| ")) {
        file.add(line.substring(2));
      } else if (line.startsWith("env ")) {
        environment.put(line.substring(4, line.indexOf('=')), line.split("=", 2)[1]);
      } else {
        arguments.addAll(List.of(line.split(" ", -1)));
      }
    }
    if (!file.isEmpty()) {
      file.addAll(0, base.stream().map(flag -> flag.replaceFirst("=", ": ")).toList());
      environment.put("ETCD_CONFIG_FILE", Files.write(directory.resolve("yml"), file).toString());
    }
    return text.substring(0, text.indexOf(':'));
  }

  private Running startOurs() {
    StopSignal signal = new StopSignal();
    signal.onSignal(() -> {}); // Never exit this JVM.
    return new Running(
        CompletableFuture.supplyAsync(
            () -> Main.run(environment, signal, arguments), task -> new Thread(task).start()),
        signal::raise);
  }

  private Running startEtcd() throws Exception {
    ProcessBuilder builder = new ProcessBuilder(Programs.etcd("3.7"));
    builder.command().addAll(arguments);
    builder.environment().putAll(environment);
    Process process =
        builder
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    return new Running(process.onExit().thenApply(Process::exitValue), process::destroy);
  }

  /** Returns the exit code, or the member's name once it has accepted a write. */
  private String outcome(Running member) {
    return await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> {
              if (member.exit.isDone()) {
                return "exit " + member.exit.join();
              }
              post("kv/put", PUT);
              String members = post("cluster/member/list", "{}");
              return new ObjectMapper().readTree(members).at("/members/0/name").asString();
            },
            outcome -> !outcome.isEmpty());
  }

  private String post(String method, String body) throws IOException {
    HttpURLConnection http =
        (HttpURLConnection) URI.create(client + "/v3/" + method).toURL().openConnection();
    try {
      http.setDoOutput(true);
      http.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      return new String(http.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      http.disconnect();
    }
  }
}
