// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.eventually;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.node.BackupInfo;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the README's Java, and runs its application as processes with its properties. */
@Tag("long")
@Timeout(400)
class ReadmeTest {

  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private static Path project;

  private final List<Process> processes = new ArrayList<>();

  @BeforeAll
  static void compile() throws IOException {
    List<String> java = blocks("java");
    assertThat(java).hasSize(4);
    assertThat(java.get(0).lines()).hasSizeLessThanOrEqualTo(50);
    Files.writeString(project.resolve("application.properties"), blocks("properties").get(0));
    String[] arguments = {
      "-parameters",
      "-proc:none",
      "-cp",
      CLASS_PATH,
      "-d",
      project.toString(),
      Files.writeString(project.resolve("CounterApplication.java"), java.get(0)).toString(),
      Files.writeString(project.resolve("Jobs.java"), java.get(1)).toString(),
      Files.writeString(project.resolve("JobService.java"), java.get(2)).toString(),
      Files.writeString(project.resolve("CounterTest.java"), java.get(3)).toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    // The directory is deleted, and a failure could not be explained without the logs.
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(project, "*.log")) {
      for (Path log : logs) {
        System.out.println(log.getFileName() + ":\n" + Files.readString(log));
      }
    }
  }

  @Test
  void threeProcessesServeAreBackedUpAndExitWithTheirNode() throws Exception {
    List<String> urls =
        Fixtures.freePorts(6).stream().map(port -> "http://127.0.0.1:" + port).toList();
    List<String> web = urls.subList(0, 3);
    List<String> peers =
        urls.subList(3, 6).stream().map(url -> url.replace("http", "https")).toList();
    SecretFile.create(project.resolve("cluster.secret"));
    Path machine =
        Files.writeString(project.resolve("machine.properties"), blocks("properties").get(1));
    for (int i = 0; i < 3; i++) {
      start(
          i,
          "--spring.config.additional-location=" + machine,
          "--raftwire.directory=data/" + i,
          "--server.port=" + URI.create(web.get(i)).getPort(),
          "--raftwire.url=" + peers.get(i),
          "--raftwire.initial-members=" + String.join(",", peers));
    }
    for (String url : web) {
      eventually()
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptions()
          .until(() -> send("GET", url + "/actuator/health/liveness").statusCode() == 200);
      assertThat(send("GET", url + "/actuator/health/readiness").statusCode()).isEqualTo(503);
    }
    eventually().until(() -> log(0).contains("raftwire-admin init --url " + peers.get(0)));
    connect(peers.get(0)).found().block();
    for (String url : web) {
      eventually()
          .pollInterval(Duration.ofMillis(500))
          .failFast("a member has exited", () -> !processes.stream().allMatch(Process::isAlive))
          .ignoreExceptions()
          .until(() -> send("GET", url + "/actuator/health/readiness").statusCode() == 200);
    }

    assertThat(send("POST", web.get(0) + "/add/5").body()).isEqualTo("5");
    assertThat(send("GET", web.get(2) + "/value").body()).isEqualTo("5");
    assertThat(send("GET", web.get(1) + "/actuator/raftwire").body()).contains(peers);
    String page = web.get(0) + "/actuator/raftwiredashboard/";
    assertThat(log(0)).contains("dashboard is at " + page);
    assertThat(send("GET", page).body()).containsIgnoringCase("<!doctype html>");
    eventually()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> send("GET", page + "recent.json").body().contains("raftwire.sent.wire.bytes"));

    RaftAdmin admin = connect(peers.get(2));
    Path backup = project.resolve("counter.backup");
    BackupInfo written = admin.backup(backup, Set.of(), bytes -> {}).block();
    assertThat(BackupInfo.verify(backup)).isEqualTo(written);

    // For its node, removal is a fatal error like any other. The member may exit before it
    // responds.
    admin.remove(admin.id()).onErrorComplete().block();
    assertThat(processes.get(2).waitFor()).isEqualTo(1);
    assertThat(log(2)).contains("MemberRemovedException");

    processes.get(1).destroy();
    assertThat(processes.get(1).waitFor()).isNotEqualTo(1);
    eventually()
        .until(() -> send("GET", web.get(0) + "/actuator/health/readiness").statusCode() == 503);
    assertThat(send("GET", web.get(0) + "/actuator/health/liveness").statusCode()).isEqualTo(200);
  }

  @Test
  void aWrongPropertyIsReportedWithoutAStackTrace() throws Exception {
    assertThat(start(9, "--raftwire.url=localhost:7081").waitFor()).isEqualTo(1);
    assertThat(log(9))
        .contains("APPLICATION FAILED TO START", "Set raftwire.url")
        .doesNotContain("\tat ");
  }

  @Test
  void aSecretInAJvmOptionIsRefusedAndNotLogged() throws Exception {
    Path file = project.resolve("exposed.secret");
    SecretFile.create(file);
    String secret = Files.readString(file).strip();

    assertThat(start(8, List.of("-Draftwire.secret=" + secret), "--debug").waitFor()).isEqualTo(1);
    assertThat(log(8)).contains("process list", "RAFTWIRE_SECRET").doesNotContain(secret);
  }

  @Test
  void theSecretOfAMisspelledPropertyIsNotLogged() throws Exception {
    assertThat(start(7, "--raftwire.secert=not-for-the-log").waitFor()).isEqualTo(1);
    assertThat(log(7)).contains("raftwire.secert is unknown").doesNotContain("not-for-the-log");
  }

  private static RaftAdmin connect(String url) {
    PeerTls tls = PeerTls.fromSecret(project.resolve("cluster.secret"));
    return RaftAdmin.connect(
            RaftHttpTransport.factory(config -> config.tls(tls)),
            PeerUrls.of(url),
            Duration.ofSeconds(30))
        .block();
  }

  private Process start(int member, String... settings) throws IOException {
    return start(member, List.of(), settings);
  }

  private Process start(int member, List<String> jvmOptions, String... settings)
      throws IOException {
    // Without the tests' own classes and logging configuration.
    String libraries =
        Stream.of(CLASS_PATH.split(File.pathSeparator))
            .filter(entry -> !Files.exists(Path.of(entry, "logback-test.xml")))
            .collect(joining(File.pathSeparator));
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "-Xmx256m",
                "-cp",
                project + File.pathSeparator + libraries,
                "com.example.CounterApplication",
                "--member=" + member));
    command.addAll(1, jvmOptions);
    command.addAll(List.of(settings));
    Process process =
        new ProcessBuilder(command)
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(project.resolve(member + ".log").toFile())
            .start();
    processes.add(process);
    return process;
  }

  private static String log(int member) throws IOException {
    return Files.readString(project.resolve(member + ".log"));
  }

  private static HttpResponse<String> send(String method, String url) throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(url))
            .timeout(Duration.ofMinutes(1))
            .method(method, BodyPublishers.noBody())
            .build(),
        BodyHandlers.ofString());
  }

  private static List<String> blocks(String language) throws IOException {
    return Pattern.compile("(?ms)^```" + language + "\\R(.*?)^```")
        .matcher(Files.readString(Path.of("README.md")))
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
