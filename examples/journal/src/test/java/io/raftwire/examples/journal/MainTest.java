// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftwire.http.tls.SecretFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the responses and the exit status of the journal's processes. */
@Tag("long")
@Timeout(900)
class MainTest {

  @TempDir private Path directory;
  private Members members;

  @BeforeEach
  void create() {
    members = new Members(directory);
  }

  @AfterEach
  void killAll() throws IOException {
    members.close();
  }

  @Test
  void anInvalidRequestIsRefusedAndStopsNoMember() throws Exception {
    members.start(1);
    members.start(2);
    members.found();
    assertThat(members.call(1, "POST", "/init", "")).startsWith("200");
    succeed(2, "GET", "/lines", "");

    for (String line : List.of("two\nlines", "two\rlines")) {
      assertThat(members.call(2, "POST", "/lines", line)).startsWith("400 ").contains("line break");
    }
    HttpRequest binary =
        HttpRequest.newBuilder(members.uri(1, "/lines"))
            .POST(BodyPublishers.ofByteArray(new byte[] {(byte) 0xff}))
            .build();
    assertThat(members.http.send(binary, BodyHandlers.discarding()).statusCode()).isEqualTo(400);
    assertThatABodyLargerThanTheHeapIsRefused();
    assertThat(members.call(1, "DELETE", "/members/x", "")).startsWith("400 ");
    assertThat(members.call(1, "GET", "/other", "")).startsWith("404 ");
    assertThat(succeed(1, "GET", "/lines", "")).isEqualTo("200 ");

    succeed(2, "POST", "/lines", "é");
    assertThat(succeed(1, "GET", "/lines", "")).matches("200 (é\n)+");
  }

  private void assertThatABodyLargerThanTheHeapIsRefused() throws Exception {
    byte[] megabyte = "x".repeat(1 << 20).getBytes(UTF_8);
    BodyPublisher chunked = BodyPublishers.ofByteArrays(Collections.nCopies(120, megabyte));
    BodyPublisher declared = BodyPublishers.fromPublisher(chunked, 120L << 20);

    for (BodyPublisher body : List.of(chunked, declared)) {
      for (HttpRequest.Builder request :
          List.of(
              HttpRequest.newBuilder(members.uri(1, "/lines")).POST(body),
              HttpRequest.newBuilder(members.uri(1, "/members/4")).PUT(body))) {
        HttpResponse<String> response = members.http.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).containsPattern("at most \\d+ bytes");
      }
    }
    assertThat(members.output(1)).doesNotContain("OutOfMemoryError");
  }

  @Test
  void aNewMemberVotesOnlyOnceItRunsAndAVoterStaysOne() throws Exception {
    // Founder 3 is down, so a fourth voter that does not run would stop the cluster.
    members.start(1);
    members.start(2);
    members.found();
    succeed(2, "GET", "/lines", "");
    String url = members.urls.get(3);

    await()
        .atMost(Members.PATIENCE)
        .until(
            () ->
                members
                    .call(2, "PUT", "/members/4", url)
                    .startsWith(
                        "503 java.util.concurrent.TimeoutException: member 4 is a learner"));
    assertThat(members.call(1, "DELETE", "/members/2", "")).startsWith("503 ").contains("quorum");
    succeed(1, "POST", "/lines", "hello");
    assertThat(members.call(1, "PUT", "/members/2", url))
        .startsWith("400 ")
        .contains("has the URL");

    members.start(4);
    assertThat(succeed(1, "PUT", "/members/4", url)).startsWith("200 the voters [1, 2, 3, 4] at");
    assertThat(succeed(2, "PUT", "/members/4", url)).startsWith("200 the voters [1, 2, 3, 4] at");
    succeed(4, "POST", "/lines", "needs the fourth vote");
    assertThat(members.output(1).lines().filter(line -> line.contains("learners [4]"))).hasSize(1);
  }

  @Test
  void anEmptyDirectoryFoundsNothingAndTheMetersAreInPrometheusFormat() throws Exception {
    members.start(1);
    succeed(1, "GET", "/dashboard/", "");
    HttpResponse<String> metrics =
        members.http.send(members.request(1, "GET", "/metrics", ""), BodyHandlers.ofString());

    assertThat(metrics.headers().firstValue("Content-Type")).hasValue("text/plain; charset=utf-8");
    assertThat(metrics.body()).containsPattern("(?m)^# TYPE raftwire_\\w+ gauge$");
    assertThat(members.call(1, "GET", "/ready", "")).isEqualTo("503 NO_LEADER\n");
    assertThat(members.call(1, "POST", "/init", "")).isEqualTo("200 ");
  }

  @Test
  void aMemberMovesToASecretAndAnotherWithoutItIsRefused() throws Exception {
    SecretFile.create(directory.resolve("cluster.secret"));
    Map<String, String> moving =
        Map.of("RAFTWIRE_SECRET_FILE", "cluster.secret", "RAFTWIRE_ALLOW_UNAUTHENTICATED", "true");
    String secure = members.urls.get(1).replace("http:", "https:");
    members.start(1, members.urls.get(0), moving);
    members.start(2, members.urls.get(1), moving);
    members.found();
    succeed(2, "GET", "/lines", "");
    members.kill(2);
    members.start(2, secure, moving);

    assertThat(succeed(2, "PUT", "/members/2/url", secure)).contains(secure);
    succeed(1, "POST", "/lines", "hello");
    assertThat(succeed(2, "GET", "/lines", "")).contains("hello");
    members.start(3);
    await()
        .atMost(Members.PATIENCE)
        .until(() -> members.output(3).contains("cannot authenticate with https:"));
  }

  @Test
  void theRemedyThatAWaitingMemberNamesWorks() throws Exception {
    members.start(1);
    members.start(2);
    members.found();
    succeed(2, "POST", "/lines", "hello");
    members.kill(1);
    members.start(3);
    await().atMost(Members.PATIENCE).until(() -> members.output(3).contains("forceVoting"));

    succeed(3, "POST", "/force-voting", "");
    assertThat(succeed(3, "GET", "/lines", "")).contains("hello");
  }

  @Test
  void aTakenPeerPortFailsTheProcess() throws Exception {
    int port = URI.create(members.urls.get(0)).getPort();
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      members.start(1);
      assertThat(members.running.get(1).waitFor()).isOne();
      assertThat(members.output(1)).contains(":" + taken.getLocalPort());
    }
  }

  @Test
  void aMemberThatCannotWriteItsStateFailsTheProcess() throws Exception {
    Path full = Path.of("/dev/full");
    assumeTrue(Files.exists(full), "needs /dev/full");
    Path data = Files.createDirectory(directory.resolve("journal-2"));
    Files.createSymbolicLink(data.resolve("lines"), full);
    members.start(1);
    members.start(2);
    members.found();

    assertThat(members.running.get(2).waitFor()).isOne();
    assertThat(members.output(2)).contains("the Raft driver has failed");
  }

  private String succeed(int id, String method, String path, String body) {
    return await()
        .atMost(Members.PATIENCE)
        .until(() -> members.call(id, method, path, body), result -> result.startsWith("200 "));
  }
}
