// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd;

import static org.junit.jupiter.api.Assertions.fail;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** An etcd process, accessed through its JSON gateway and etcdctl. */
public final class RealMember implements AutoCloseable {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int TIMEOUT_MILLIS = 30_000;

  private final List<String> command;
  private final String url;
  private final Path log;
  private Process process;

  /** Starts a single-member cluster on a new or existing data directory. */
  public RealMember(String program, Path directory) throws Exception {
    this(program, directory, "http://127.0.0.1:" + Ports.free(), "");
  }

  /**
   * Starts the member {@code real} of a cluster and waits until it is healthy, which requires a
   * leader.
   *
   * @param others the other entries of the initial cluster, each preceded by a comma
   */
  public RealMember(String program, Path directory, String peer, String others, String... moreFlags)
      throws Exception {
    this(program, directory, "real", peer, "real=" + peer + others, List.of(moreFlags));
    waitUntilHealthy();
  }

  /**
   * Starts one of several members, without waiting for it to become healthy.
   *
   * @param moreFlags additional flags, in which {@code {client}} stands for the member's client URL
   */
  public RealMember(
      String program,
      Path directory,
      String name,
      String peer,
      String cluster,
      List<String> moreFlags)
      throws IOException {
    url = "http://127.0.0.1:" + Ports.free();
    log = directory.resolve("log");
    command =
        new ArrayList<>(
            List.of(
                program,
                "--name=" + name,
                "--data-dir=" + directory.resolve("data"),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=" + cluster,
                "--unsafe-no-fsync",
                "--bcrypt-cost=4",
                "--logger=zap"));
    moreFlags.forEach(flag -> command.add(flag.replace("{client}", url)));
    Files.deleteIfExists(log);
    start();
  }

  /** Restarts the member after it was killed. The given flags override the original ones. */
  public void start(String... flags) throws IOException {
    process =
        new ProcessBuilder(Stream.concat(command.stream(), Stream.of(flags)).toList())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
  }

  /** Kills the process. */
  public void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Returns whether the process is running. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the member's log output since this object was created. */
  public List<String> log() throws IOException {
    return Files.readAllLines(log);
  }

  private void waitUntilHealthy() throws Exception {
    for (int attempt = 0; attempt < 300; attempt++) {
      try (InputStream response = URI.create(url + "/health").toURL().openStream()) {
        if (JSON.readTree(response).path("health").asBoolean()) {
          return;
        }
      } catch (IOException e) {
        // It does not listen yet.
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
    kill();
    fail("etcd did not become healthy, see its log: " + log());
  }

  /** Sends a request that is expected to succeed. */
  public JsonNode post(String path, Object request) throws IOException {
    return post(path, request, "");
  }

  /**
   * Sends a request that is expected to succeed, with an auth token.
   *
   * @param token the token, or empty for none
   */
  public JsonNode post(String path, Object request, String token) throws IOException {
    JsonNode response = tryPost(path, request, token);
    if (response.has("error") || response.has("message")) {
      throw new IOException(path + ": " + response);
    }
    return response;
  }

  /**
   * Sends a request that may be rejected, in which case the response has a code and a message.
   * Avoids java.net.http, which fails on the gateway's trailers.
   */
  public JsonNode tryPost(String path, Object request, String token) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url + path).toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setDoOutput(true);
    if (!token.isEmpty()) {
      connection.setRequestProperty("Authorization", token);
    }
    try (OutputStream body = connection.getOutputStream()) {
      JSON.writeValue(body, request);
    }
    boolean refused = connection.getResponseCode() >= 400;
    try (InputStream response =
        refused ? connection.getErrorStream() : connection.getInputStream()) {
      return JSON.readTree(response);
    }
  }

  /** Returns the HashKV at a revision. */
  public KvHash hash(long revision) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            "etcdctl", "--endpoints=" + url, "endpoint", "hashkv", "--rev=" + revision, "-w=json");
    builder.environment().put("ETCDCTL_API", "3");
    Process etcdctl = builder.start();
    JsonNode response = JSON.readTree(etcdctl.getInputStream()).path(0).path("HashKV");
    long newest = response.path("header").path("revision").asLong();
    return new KvHash(
        (int) response.path("hash").asLong(),
        revision == 0 ? newest : revision,
        response.path("compact_revision").asLong());
  }

  /** Returns the client URL. */
  public String url() {
    return url;
  }

  public static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  /** Shuts the member down gracefully, since only then does it persist its applied index. */
  @Override
  public void close() {
    process.destroy();
    process.onExit().completeOnTimeout(process, 30, TimeUnit.SECONDS).join();
    kill();
  }
}
