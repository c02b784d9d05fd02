// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the members as processes. A request is repeated while there may be no leader. */
@Timeout(900)
class ClusterTest {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<String> urls =
      new ArrayList<>(Stream.generate(Ports::freeUrl).limit(4).toList());
  private final List<Integer> ports = Stream.generate(Ports::free).limit(4).toList();
  private final Map<Integer, Process> running = new HashMap<>();
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
  @TempDir private Path directory;

  @AfterEach
  void killAll() throws IOException {
    running.values().forEach(Process::destroyForcibly);
    for (int id : List.copyOf(running.keySet())) {
      kill(id);
    }
  }

  @Test
  @Tag("long")
  void killingAllMembersLosesNoAcknowledgedWrite() throws Exception {
    for (int id = 1; id <= 3; id++) {
      startJava(id);
    }
    for (int id = 1; id <= 3; id++) {
      write(id, 1);
    }
    assertThat(call(1, "POST", "/4", "nonsense")).startsWith("400 peer URL: \"nonsense\"");
    assertThat(call(1, "POST", "/4", urls.get(0))).startsWith("400 peer URL");
    assertThat(call(1, "POST", "/4", urls.get(1))).startsWith("400 peer URL");
    assertThat(call(1, "POST", "/0", urls.get(3))).startsWith("400 id: 0");
    assertThat(call(1, "DELETE", "/x", "")).startsWith("400 id: x");
    until(() -> call(1, "DELETE", "/9", "").startsWith("400 id: 9"));
    until(() -> call(1, "GET", "/missing", "").startsWith("404"));

    List<Thread> writers =
        Stream.of(1, 2, 3).map(id -> new Thread(() -> writeUntilKilled(id))).toList();
    writers.forEach(Thread::start);
    until(() -> acknowledged.size() > 150);
    killAll();
    for (Thread writer : writers) {
      writer.join();
    }

    startJava(2);
    startJava(3);
    until(() -> call(2, "GET", "/k0", "").startsWith("200"));
    until(() -> call(3, "GET", "/k0", "").startsWith("200"));
    assertHasAllWrites(2);
    assertHasAllWrites(3);
  }

  @Test
  @Tag("long")
  void membersWithHttpsUrlsTakeTheSecretFromTheEnvironment() throws Exception {
    SecretFile.create(directory.resolve("cluster.secret"));
    String plain = urls.get(3);
    urls.replaceAll(url -> url.replace("http:", "https:"));
    startJava(1);
    startJava(2);
    write(1, 1);
    assertHasAllWrites(2);
    assertThat(call(1, "POST", "/4", plain)).startsWith("400 peer URL").contains("https://");
    until(() -> call(1, "POST", "/4", urls.get(3)).contains("would lose the quorum"));
    startJava(3);
    until(() -> call(1, "POST", "/4", urls.get(3)).equals("204 "));
  }

  @Test
  @Tag("long")
  void aClientThatReadsOnlyAfterItsUploadSeesTheRefusalOfALargeBody() throws Exception {
    startJava(1);
    until(() -> call(1, "DELETE", "/x", "").startsWith("400"));
    byte[] part = new byte[1 << 20];
    int parts = 300;

    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(0))) {
      String head = "PUT /key HTTP/1.1\r\nConnection: close\r\nContent-Length: %d\r\n\r\n";
      socket.getOutputStream().write(head.formatted(parts * part.length).getBytes(UTF_8));
      for (int i = 0; i < parts; i++) {
        socket.getOutputStream().write(part);
      }

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .startsWith("HTTP/1.1 400")
          .contains("the body is too large");
    }
  }

  @Test
  @Tag("interop")
  void sharesAClusterWithGo() throws Exception {
    Path go = buildGo();
    startGo(go, 1);
    startGo(go, 2);
    write(1, 5);
    startJava(3);
    write(3, 5);

    // Member 2 misses entries, so only the Java member can lead the two, and sends its snapshot.
    kill(2);
    write(3, 250); // A snapshot is due every 100 commands, and spares the last 100 entries.
    kill(1);
    startGo(go, 2);
    write(2, 1);
    assertHasAllWrites(2);
    assertThat(output(2)).contains("publishing snapshot");

    startGo(go, 1);
    write(1, 1);
    until(() -> call(3, "POST", "/4", urls.get(3)).startsWith("400 id: 4 (expected: none"));
    startGo(go, 4);
    write(4, 1);
    assertHasAllWrites(3);
    until(() -> call(3, "DELETE", "/1", "").startsWith("400 id: 1 (expected: one"));
    // Two members are a quorum only if the Java member has applied the removal.
    kill(1);
    kill(2);
    write(4, 1);
    assertHasAllWrites(4);
  }

  private static Path buildGo() throws Exception {
    Path binary = Path.of("target/go/raftexample").toAbsolutePath();
    Process go;
    try {
      go =
          new ProcessBuilder(
                  "go",
                  "-C",
                  "../bench/src/main/go/servers",
                  "build",
                  "-trimpath",
                  "-o",
                  binary.toString(),
                  "go.etcd.io/etcd/v3/contrib/raftexample")
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      assumeTrue(System.getenv("CI") != null, "Go is not installed");
      throw e;
    }
    String output = ByteString.readFrom(go.getInputStream()).toStringUtf8();
    assertThat(go.waitFor()).as(output).isZero();
    return binary;
  }

  private void startJava(int id) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    start(
        id,
        java,
        "-Xmx256m",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        System.getProperty("java.class.path"),
        Main.class.getName(),
        "" + id,
        cluster(id),
        "" + ports.get(id - 1));
  }

  private void startGo(Path go, int id) throws IOException {
    start(
        id,
        go.toString(),
        "--id=" + id,
        "--cluster=" + cluster(id),
        "--port=" + ports.get(id - 1),
        "--join=" + (id > 3));
  }

  private String cluster(int id) {
    return String.join(",", urls.subList(0, Math.max(3, id)));
  }

  private void start(int id, String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(id + ".log").toFile());
    // A member with an http URL does not read this.
    builder.environment().put("RAFTWIRE_SECRET_FILE", "cluster.secret");
    running.put(id, builder.start());
  }

  private void kill(int id) throws IOException {
    running.remove(id).destroyForcibly().onExit().join();
    System.out.println("The output of member " + id + ":\n" + output(id));
  }

  private String output(int id) throws IOException {
    return Files.readString(directory.resolve(id + ".log"));
  }

  /** Go responds before the commit, so this reads each value back. */
  private void write(int id, int count) {
    for (int i = 0; i < count; i++) {
      String key = "/k" + acknowledged.size();
      String value = "é".repeat(acknowledged.size());
      until(
          () ->
              call(id, "PUT", key, value).equals("204 ")
                  && call(id, "GET", key, "").equals("200 " + value));
      acknowledged.put(key, value);
    }
  }

  private void writeUntilKilled(int id) {
    String response = "";
    for (int i = 0; !response.equals("down"); i++) {
      String key = "/load-" + id + "-" + i;
      response = call(id, "PUT", key, key);
      if (response.equals("204 ")) {
        acknowledged.put(key, key);
      }
    }
  }

  private void assertHasAllWrites(int id) {
    acknowledged.forEach(
        (key, value) -> {
          String response =
              await()
                  .atMost(PATIENCE)
                  .pollDelay(Duration.ZERO)
                  .until(() -> call(id, "GET", key, ""), read -> !read.startsWith("503"));
          assertThat(response).as("%s on member %s", key, id).isEqualTo("200 " + value);
        });
  }

  /** Returns the status and the body, or "down". */
  private String call(int id, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(id - 1) + path))
            .method(method, BodyPublishers.ofString(body))
            .timeout(PATIENCE)
            .build();
    return http.sendAsync(request, BodyHandlers.ofString())
        .handle((response, e) -> e == null ? response.statusCode() + " " + response.body() : "down")
        .join();
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(PATIENCE).pollDelay(Duration.ZERO).until(condition);
  }
}
