// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.eventually;
import static io.raftwire.spring.ReadmeProject.HTTP;
import static io.raftwire.spring.ReadmeProject.blocks;
import static io.raftwire.spring.ReadmeProject.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.node.BackupInfo;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the Java of core/docs/spring.md, and runs it as processes with its properties. */
@Tag("long")
@Timeout(400)
class ReadmeTest {

  @TempDir private static Path project;

  private final ReadmeProject application = new ReadmeProject(project);

  @BeforeAll
  static void compile() throws IOException {
    assertThat(blocks("java").get(0).lines()).hasSizeLessThanOrEqualTo(50);
    new ReadmeProject(project).compile();
  }

  @AfterEach
  void stop() throws IOException, InterruptedException {
    application.stop();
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
    List<Process> processes = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      processes.add(
          application.start(
              i,
              "--spring.config.additional-location=" + machine,
              "--raftwire.directory=data/" + i,
              "--server.port=" + URI.create(web.get(i)).getPort(),
              "--raftwire.url=" + peers.get(i),
              "--raftwire.initial-members=" + String.join(",", peers)));
    }
    for (String url : web) {
      eventually()
          .pollInterval(Duration.ofMillis(500))
          .ignoreExceptions()
          .until(() -> send("GET", url + "/actuator/health/liveness").statusCode() == 200);
      assertThat(send("GET", url + "/actuator/health/readiness").statusCode()).isEqualTo(503);
    }
    eventually()
        .until(() -> application.log(0).contains("raftwire-admin init --url " + peers.get(0)));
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
    assertFeed(web);
    assertThat(send("GET", web.get(1) + "/actuator/raftwire").body()).contains(peers);
    String page = web.get(0) + "/actuator/raftwiredashboard/";
    assertThat(application.log(0)).contains("dashboard is at " + page);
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
    assertThat(application.log(2)).contains("MemberRemovedException");

    processes.get(1).destroy();
    assertThat(processes.get(1).waitFor()).isNotEqualTo(1);
    eventually()
        .until(() -> send("GET", web.get(0) + "/actuator/health/readiness").statusCode() == 503);
    assertThat(send("GET", web.get(0) + "/actuator/health/liveness").statusCode()).isEqualTo(200);
  }

  @Test
  void aWrongPropertyIsReportedWithoutAStackTrace() throws Exception {
    assertThat(application.start(9, "--raftwire.url=localhost:7081").waitFor()).isEqualTo(1);
    assertThat(application.log(9))
        .contains("APPLICATION FAILED TO START", "Set raftwire.url")
        .doesNotContain("\tat ");
  }

  @Test
  void aSecretInAJvmOptionIsRefusedAndNotLogged() throws Exception {
    Path file = project.resolve("exposed.secret");
    SecretFile.create(file);
    String secret = Files.readString(file).strip();

    assertThat(application.start(8, List.of("-Draftwire.secret=" + secret), "--debug").waitFor())
        .isEqualTo(1);
    assertThat(application.log(8))
        .contains("process list", "RAFTWIRE_SECRET")
        .doesNotContain(secret);
  }

  @Test
  void theSecretOfAMisspelledPropertyIsNotLogged() throws Exception {
    assertThat(application.start(7, "--raftwire.secert=not-for-the-log").waitFor()).isEqualTo(1);
    assertThat(application.log(7))
        .contains("raftwire.secert is unknown")
        .doesNotContain("not-for-the-log");
  }

  private static RaftAdmin connect(String url) {
    PeerTls tls = PeerTls.fromSecret(project.resolve("cluster.secret"));
    return RaftAdmin.connect(
            RaftHttpTransport.factory(config -> config.tls(tls)),
            PeerUrls.of(url),
            Duration.ofSeconds(30))
        .block();
  }

  /** Expects a feed to resume on other members, and to refuse a foreign or impossible position. */
  private static void assertFeed(List<String> web) throws Exception {
    String start = send("GET", web.get(0) + "/start").body();
    assertThat(start).contains("\"value\":5");
    String feed = "/feed?after=" + start.replaceAll(".*\"position\":\"(\\d+)\".*", "$1");
    assertThat(send("POST", web.get(0) + "/add/6").body()).isEqualTo("11");
    assertThat(send("POST", web.get(0) + "/add/7").body()).isEqualTo("18");

    List<String> first = firstEvent(HttpRequest.newBuilder(URI.create(web.get(1) + feed)));
    assertThat(first.get(1)).matches("data: ?6");
    HttpRequest.Builder resumed =
        HttpRequest.newBuilder(URI.create(web.get(2) + feed))
            .header("Last-Event-ID", first.get(0).substring("id: ".length()));
    assertThat(firstEvent(resumed).get(1)).matches("data: ?7");
    assertThat(send("GET", web.get(1) + "/feed?after=1000").statusCode()).isEqualTo(410);
    for (long after : List.of(-1L, Long.MAX_VALUE - 1, Long.MAX_VALUE)) {
      assertThat(send("GET", web.get(1) + "/feed?after=" + after).statusCode()).isEqualTo(400);
    }
  }

  private static List<String> firstEvent(HttpRequest.Builder request) throws Exception {
    try (Stream<String> lines = HTTP.send(request.build(), BodyHandlers.ofLines()).body()) {
      return lines.dropWhile(line -> !line.startsWith("id:")).limit(2).toList();
    }
  }
}
