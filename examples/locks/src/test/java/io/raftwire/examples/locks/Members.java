// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.locks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The processes of a lock service, and an HTTP client of them. */
final class Members {

  static final List<Integer> IDS = List.of(1, 2, 3);
  static final Duration PATIENCE = Duration.ofMinutes(3);
  static final String CLASS_PATH = System.getProperty("java.class.path");

  final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  // On a loopback address of its own, no other socket takes the port of a killed member.
  private final long pid = ProcessHandle.current().pid();
  private final String address = "127.76." + (pid / 250 % 250) + "." + (1 + pid % 250);

  private final Map<Integer, Process> processes = new ConcurrentHashMap<>();
  private final Path directory;

  Members(Path directory) {
    this.directory = directory;
    System.out.println("The members' logs are in " + directory);
  }

  Process process(int member) {
    return processes.get(member);
  }

  void killAll() throws InterruptedException {
    for (Process process : processes.values()) {
      process.destroyForcibly().waitFor();
    }
  }

  /** Repeats a request while the member is down or responds with 503 or 504. */
  HttpResponse<String> send(int member, String method, String path) throws InterruptedException {
    long start = System.nanoTime();
    while (true) {
      Object failure;
      try {
        var response = http.send(request(member, method, path), BodyHandlers.ofString());
        if (response.statusCode() != 503 && response.statusCode() != 504) {
          return response;
        }
        failure = response.body();
      } catch (IOException e) {
        failure = e;
      }
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .as("%s %s on member %d: %s", method, path, member, failure)
          .isLessThan(PATIENCE.multipliedBy(2));
      Thread.sleep(200);
    }
  }

  HttpRequest request(int member, String method, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + address + ":810" + member + path))
        .method(method, BodyPublishers.noBody())
        .timeout(PATIENCE)
        .build();
  }

  /** Starts a member with the classes of this build. */
  void start(int member) throws IOException {
    start(member, CLASS_PATH);
  }

  void start(int member, String classPath, String... arguments) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            // These options only save processor time and memory.
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-Xmx256m",
            "-cp",
            classPath,
            LockService.class.getName(),
            "--locks.id=" + member,
            "--server.address=" + address);
    builder.command().addAll(List.of(arguments));
    builder
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(
            ProcessBuilder.Redirect.appendTo(directory.resolve(member + ".log").toFile()));
    processes.put(member, builder.start());
  }
}
