// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static org.awaitility.Awaitility.await;

import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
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
import java.util.stream.Stream;

/** Runs the founders 1 to 3 and the later member 4 as processes, each with a heap of 96 MB. */
public final class Members implements AutoCloseable {

  static final Duration PATIENCE = Duration.ofMinutes(5);

  final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  final List<String> urls = Stream.generate(Ports::freeUrl).limit(4).toList();
  final Map<Integer, Process> running = new HashMap<>();

  private final List<Integer> ports = Stream.generate(Ports::free).limit(4).toList();
  private final List<String> founders = new ArrayList<>(urls.subList(0, 3));
  private final Path directory;

  public Members(Path directory) {
    this.directory = directory;
  }

  /** Makes the others dial a founder through a proxy. Call it before the first start. */
  public TcpProxy proxy(int id) {
    TcpProxy proxy = new TcpProxy(peerPort(id));
    founders.set(id - 1, proxy.url());
    return proxy;
  }

  public int peerPort(int id) {
    return URI.create(urls.get(id - 1)).getPort();
  }

  public URI uri(int id, String path) {
    return URI.create("http://127.0.0.1:" + ports.get(id - 1) + path);
  }

  public void start(int id) throws IOException {
    start(id, urls.get(id - 1), Map.of());
  }

  void start(int id, String url, Map<String, String> environment) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "" + id,
                url,
                "" + ports.get(id - 1),
                String.join(",", founders))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".log").toFile()));
    builder.environment().putAll(environment);
    running.put(id, builder.start());
  }

  /** Founds the cluster on member 1, once that serves requests. */
  public void found() {
    await().atMost(PATIENCE).until(() -> call(1, "POST", "/init", "").equals("200 "));
  }

  public void kill(int id) {
    running.remove(id).destroyForcibly().onExit().join();
  }

  String output(int id) throws IOException {
    return Files.readString(directory.resolve(id + ".log"));
  }

  HttpRequest request(int id, String method, String path, String body) {
    return HttpRequest.newBuilder(uri(id, path))
        .method(method, BodyPublishers.ofString(body))
        .timeout(PATIENCE)
        .build();
  }

  /** Returns the status and the body, or "down". */
  public String call(int id, String method, String path, String body) {
    return http.sendAsync(request(id, method, path, body), BodyHandlers.ofString())
        .handle((response, e) -> e == null ? response.statusCode() + " " + response.body() : "down")
        .join();
  }

  @Override
  public void close() throws IOException {
    for (int id : List.copyOf(running.keySet())) {
      kill(id);
      System.out.println("The output of member " + id + ":\n" + output(id));
    }
  }
}
