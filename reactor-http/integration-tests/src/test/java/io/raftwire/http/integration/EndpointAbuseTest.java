// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerChannel;
import io.raftwire.http.internal.server.Endpoint;
import io.raftwire.http.testkit.Sample;
import io.raftwire.internal.LogLimiter;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the same abuses against every {@link Endpoint} of real nodes and hosts with a small heap.
 * While the abusing connections are open, every member must write, and in the same term.
 */
@Tag("long")
@Timeout(120)
class EndpointAbuseTest {

  private static final int MIB = 1 << 20;

  @TempDir static Path directory;
  private static Process child;
  private static BufferedReader replies;
  private static PrintStream commands;
  private static String[] victims;
  private static String terms;

  private final List<SocketChannel> open = new ArrayList<>();
  private Endpoint endpoint;
  private int sender = 0x100;

  @BeforeAll
  @Timeout(120)
  static void start() throws IOException {
    child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-Draftwire.test.log=INFO",
                "-cp",
                System.getProperty("jdk.module.path", "")
                    + File.pathSeparator
                    + System.getProperty("java.class.path"),
                AbusedCluster.class.getName(),
                directory.toString())
            .redirectError(directory.resolve("log").toFile())
            .start();
    replies = child.inputReader(UTF_8);
    commands = new PrintStream(child.getOutputStream(), true, UTF_8);
    String line = replies.readLine();
    assertThat(line).as("%s", log()).startsWith("http");
    victims = line.split(" ", -1);
    terms = write();
    assertThat(terms).startsWith("terms");
  }

  @AfterAll
  static void stop() throws InterruptedException {
    child.destroyForcibly().waitFor();
  }

  @ParameterizedTest
  @EnumSource
  void theClusterKeepsWriting(Endpoint abused) throws Exception {
    endpoint = abused;
    assertThat(Endpoint.at(path())).isEqualTo(endpoint);
    int logged = log().size();
    long began = System.nanoTime();
    assertThat(exchange(head("Origin: http://site.test\r\nContent-Length: 0"), new byte[0]))
        .startsWith("HTTP/1.1 400")
        .contains("Origin: present")
        .doesNotContainIgnoringCase("X-Etcd-Cluster-ID");
    try {
      unfinished();
      assertUndisturbed("unfinished");
      trickling();
      assertUndisturbed("trickling");
      oversized();
      assertUndisturbed("oversized");
      flooding();
      assertUndisturbed("flooding");
      neverReading();
      assertUndisturbed("never reading");
      expanding();
      assertUndisturbed("expanding");
    } finally {
      closeAll();
    }
    // The abuses have made about 500 connections. The log's limit starts anew with each interval,
    // and even a short run can touch two of them.
    int intervals = 2 + (int) ((System.nanoTime() - began) / LogLimiter.INTERVAL.toNanos());
    assertThat(log().stream().skip(logged))
        .hasSizeLessThan(70 * intervals)
        .noneMatch(line -> line.contains("ERROR") || line.startsWith("\tat "));
  }

  /** The bodies together are larger than the heap. */
  private void unfinished() throws Exception {
    byte[] body = ByteBuffer.allocate(MIB - 1).putLong(MIB).array();
    if (isExchange()) {
      ByteBuffer.wrap(body).put(frame(1, MIB));
    }
    for (int i = 0; i < 150; i++) {
      send(connect(), head("Content-Length: " + MIB), body);
    }
  }

  private void trickling() throws Exception {
    for (int i = 0; i < 50; i++) {
      send(connect(), head("Transfer-Encoding: chunked"));
    }
    for (int i = 0; i < 5; i++) {
      for (SocketChannel channel : open) {
        send(channel, "1\r\n\0\r\n".getBytes(ISO_8859_1));
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  private void oversized() throws Exception {
    byte[] length = ByteBuffer.allocate(Long.BYTES).putLong(60L * MIB).array();
    length = isExchange() ? frame(1, 200 * MIB) : length;
    boolean streamed = endpoint.body() == Endpoint.Body.SNAPSHOT;
    // The permits of the previous abuse may not have been released yet.
    String response;
    do {
      response = exchange(head("Content-Length: " + 60 * MIB), length);
    } while (response.startsWith("HTTP/1.1 503") || response.startsWith("HTTP/1.1 429"));
    assertThat(response).startsWith("HTTP/1.1 " + (isExchange() ? 200 : streamed ? 400 : 413));

    SocketChannel unannounced = connect();
    send(
        unannounced,
        head("Transfer-Encoding: chunked"),
        "7fffffff\r\n".getBytes(ISO_8859_1),
        length);
    byte[] zeros = new byte[MIB];
    int sent = 0;
    while (sent < 150 && send(unannounced, zeros)) {
      sent++;
    }
  }

  /** Each body is a valid start of a snapshot, followed by garbage. */
  private void flooding() throws IOException {
    for (int i = 0; i < 300; i++) {
      byte[] message =
          Sample.snapshot(endpoint == Endpoint.SNAPSHOT ? sender : 0x99, 1, 1000 + i).toByteArray();
      byte[] body = ByteBuffer.allocate(200).putLong(message.length).put(message).array();
      // A codec's exception names the cause to the client on purpose.
      String response = exchange(head("Content-Length: " + body.length), body);
      assertThat(response.replaceFirst("the codec cannot decode the query: .*", ""))
          .matches("(?s)HTTP/1.1 ([24]..|503) .*")
          .doesNotContain(directory.toString(), "Exception");
    }
  }

  private void neverReading() throws Exception {
    for (int i = 0; i < 4; i++) {
      String request = new String(head("Content-Length: 0"), ISO_8859_1);
      send(connect(), request.repeat(2000).getBytes(ISO_8859_1));
    }
    // Each frame is an invalid query, whose refusal is much longer.
    for (int i = 0; isExchange() && i < 20; i++) {
      ByteBuffer frames = ByteBuffer.allocate(13 * 200_000);
      for (int id = 1; frames.hasRemaining(); id++) {
        frames.put(frame(id, 0));
      }
      send(connect(), head("Content-Length: " + 100 * MIB), frames.array());
    }
  }

  /** Each request is within the limits, but would take 40 to 70 times its size once parsed. */
  private void expanding() throws Exception {
    if (endpoint == Endpoint.PIPELINE) {
      byte[] entries = ("\10\3\20\1" + ":\0".repeat(250_000)).getBytes(ISO_8859_1);
      assertThat(exchange(head("Content-Length: " + entries.length), entries))
          .startsWith("HTTP/1.1 503");
    }
    if (endpoint == Endpoint.PROBE) {
      byte[] fields = ("GET / HTTP/1.1\r\n" + "a:\r\n".repeat(4000)).getBytes(ISO_8859_1);
      for (int i = 0; i < 500; i++) {
        send(connect(), fields);
      }
    }
  }

  private void assertUndisturbed(String abuse) throws IOException {
    assertThat(write()).as("%s; %s", abuse, log()).isEqualTo(terms);
    closeAll();
  }

  // A new endpoint does not compile until it has a path here.
  private String path() {
    return switch (endpoint) {
      case STREAM -> "/raft/stream/message/" + Integer.toHexString(sender);
      case ADDITIONAL -> "/additional";
      case OTHER_HOST_VERSION -> "/raftwire/groups/v1/stream/data";
      case GROUP_SNAPSHOT -> "/raftwire/groups/v2/snapshot/1/" + victims[3];
      case CLIENT -> "/groups/1/queries";
      case PIPELINE -> "/raft";
      case SNAPSHOT -> "/raft/snapshot";
      case CLIENT_EXCHANGE,
          FORWARD,
          PROBE,
          REPORT,
          CONTROL,
          HOST_CONTROL_STREAM,
          HOST_DATA_STREAM ->
          endpoint.path().pattern();
    };
  }

  private boolean isExchange() {
    return endpoint.body() == Endpoint.Body.FRAMES;
  }

  /** Returns the header of a query's frame. */
  private static byte[] frame(long id, int length) {
    return ByteBuffer.allocate(13).putInt(length).put((byte) 19).putLong(id).array();
  }

  private boolean isOfHost() {
    return path().startsWith("/raftwire/groups/");
  }

  /** Returns the head of a request from a new, unknown sender. */
  private byte[] head(String framing) {
    boolean toGroup = endpoint.body() == Endpoint.Body.REQUEST;
    return String.join(
            "\r\n",
            Objects.toString(endpoint.method(), toGroup ? "POST" : "GET")
                + " "
                + path()
                + " HTTP/1.1",
            "Host: victim",
            "X-Server-From: " + Integer.toHexString(sender++),
            "X-Server-Version: 3.7.0",
            "X-Min-Cluster-Version: 3.0.0",
            "X-Etcd-Cluster-ID: " + (isOfHost() ? "1" : victims[1]),
            "X-Raft-To: 1",
            "X-PeerURLs: http://127.0.0.1:1",
            "Content-Type: application/"
                + (toGroup
                    ? "json"
                    : isExchange() ? "vnd.raftwire.frames.v2" : "vnd.raftwire.control"),
            framing,
            "\r\n")
        .getBytes(ISO_8859_1);
  }

  private InetSocketAddress address() {
    URI url =
        URI.create(victims[endpoint.channel() == PeerChannel.CLIENT ? 4 : isOfHost() ? 2 : 0]);
    return new InetSocketAddress(url.getHost(), url.getPort());
  }

  private SocketChannel connect() throws IOException {
    SocketChannel channel = SocketChannel.open();
    open.add(channel);
    channel.setOption(StandardSocketOptions.SO_RCVBUF, 1024).connect(address());
    channel.configureBlocking(false);
    return channel;
  }

  /** Returns false if the server has closed the connection, or does not read for a while. */
  private static boolean send(SocketChannel channel, byte[]... parts) throws InterruptedException {
    int stalls = 0;
    try {
      for (byte[] part : parts) {
        ByteBuffer bytes = ByteBuffer.wrap(part);
        while (bytes.hasRemaining()) {
          if (channel.write(bytes) == 0) {
            if (++stalls > 200) {
              return false;
            }
            TimeUnit.MILLISECONDS.sleep(1);
          }
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the first segment of the response. */
  private String exchange(byte[] head, byte[] body) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address());
      socket.setSoTimeout(30_000);
      socket
          .getOutputStream()
          .write(ByteBuffer.allocate(head.length + body.length).put(head).put(body).array());
      byte[] response = new byte[4096];
      return new String(
          response, 0, Math.max(0, socket.getInputStream().read(response)), ISO_8859_1);
    }
  }

  private void closeAll() throws IOException {
    for (SocketChannel channel : open) {
      channel.close();
    }
    open.clear();
  }

  private static String write() throws IOException {
    commands.println();
    return String.valueOf(replies.readLine());
  }

  private static List<String> log() throws IOException {
    return Files.readAllLines(directory.resolve("log"), ISO_8859_1);
  }
}
