// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.it.modules;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.json.Json;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Flux;

/**
 * Commits a command on two members, and loads the dashboard. The argument is a scratch directory.
 */
public final class Main implements StateMachine<Main.Negate, Long> {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  record Negate(long value) {}

  @Override
  public Long apply(Negate command, Context context) {
    return -command.value();
  }

  @Override
  public SnapshotWriter snapshot() {
    return file -> Files.writeString(file, "");
  }

  @Override
  public void restore(Path file) {}

  public static void main(String[] args) {
    try {
      run(Files.createTempDirectory(Path.of(args[0]), "members"));
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1); // A member that still runs would keep the JVM alive.
    }
  }

  private static void run(Path directory) throws IOException {
    MeterRegistry registry = new SimpleMeterRegistry();
    URI page = RaftwireDashboard.of(registry).serve(0);
    require(get(page).contains("main.js"), "the dashboard has no script");
    // The chart library is a resource of another jar, which a module may be unable to read.
    require(get(page.resolve("uplot.js")).contains("uPlot"), "the dashboard has no chart library");

    String first;
    String second;
    try (ServerSocket one = new ServerSocket(0);
        ServerSocket two = new ServerSocket(0)) {
      first = "http://127.0.0.1:" + one.getLocalPort();
      second = "http://127.0.0.1:" + two.getLocalPort();
    }
    String members = first + "," + second;
    List<RaftNode<Negate, Long, Main>> nodes =
        List.of(
            node(directory.resolve("1"), first, members, registry),
            node(directory.resolve("2"), second, members, new SimpleMeterRegistry()));
    Flux.fromIterable(nodes).flatMap(RaftNode::start).blockLast(TIMEOUT);
    nodes.get(0).found().retry(20).block(TIMEOUT);
    Long result = nodes.get(0).propose("once", new Negate(7)).retry(20).block(TIMEOUT);
    Flux.fromIterable(nodes).flatMap(RaftNode::stop).blockLast(TIMEOUT);
    require(result == -7, "result: " + result + " (expected: -7)");
    System.out.println("Committed a command with " + RaftNode.class.getModule());
  }

  private static RaftNode<Negate, Long, Main> node(
      Path directory, String url, String members, MeterRegistry registry) {
    return RaftNode.builder(new Main(), Json.command(Negate.class), Codec.LONG)
        .directory(directory)
        .url(url)
        .initialMembers(members)
        .transport(RaftHttpTransport.factory())
        .recorder(RaftwireMetrics.of(registry))
        .build();
  }

  private static String get(URI uri) throws IOException {
    try (InputStream in = uri.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void require(boolean condition, String failure) {
    if (!condition) {
      throw new AssertionError(failure);
    }
  }
}
