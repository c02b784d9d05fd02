// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.it.hosts;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Sends a client's command to a group on two hosts. The argument is a scratch directory. */
public final class Main implements StateMachine<Long, Long>, Queryable<String, Long> {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Codecs<Long, Long, String, Long> CODECS =
      new Codecs<>(Codec.LONG, Codec.LONG, Codec.STRING, Codec.LONG);

  private long sum;

  @Override
  public Long apply(Long amount, Context context) {
    sum += amount;
    return sum;
  }

  @Override
  public Long query(String query) {
    return sum;
  }

  @Override
  public SnapshotWriter snapshot() {
    String text = Long.toString(sum);
    return file -> Files.writeString(file, text);
  }

  @Override
  public void restore(Path file) throws IOException {
    sum = Long.parseLong(Files.readString(file));
  }

  public static void main(String[] args) {
    try {
      run(Files.createTempDirectory(Path.of(args[0]), "hosts"));
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1); // A host that still runs would keep the JVM alive.
    }
  }

  private static void run(Path directory) throws IOException {
    List<String> urls = threeFreeUrls();
    String members = urls.get(0) + "," + urls.get(1);
    String clientUrl = urls.get(2);
    MeterRegistry registry = new SimpleMeterRegistry();
    var first =
        host(directory.resolve("1"), urls.get(0), members)
            .clientPort(RaftHttpClientPort.at(clientUrl))
            .recorder(RaftwireMetrics.ofHost(registry))
            .build();
    var second = host(directory.resolve("2"), urls.get(1), members).build();
    Mono.when(first.start(), second.start()).block(TIMEOUT);
    first.found().block(TIMEOUT);
    first.createGroup(0, Set.of(first.id())).block(TIMEOUT);
    // The catalog must list the second host before that can get a replica.
    Flux.interval(Duration.ofMillis(50)).filter(tick -> second.isReady()).blockFirst(TIMEOUT);
    first.admin().addReplica(0, second.id()).block(TIMEOUT);

    try (var client =
        RaftClient.builder(CODECS)
            .urls(clientUrl)
            .requestTimeout(TIMEOUT)
            .connector(RaftHttpConnector.create())
            .build()) {
      client.group(0).propose(7L).block(TIMEOUT);
    }
    Long sum = second.<String, Long>group(0).read("sum").block(TIMEOUT);
    if (sum != 7) {
      throw new AssertionError("sum: " + sum + " (expected: 7)");
    }
    // A host only logs a recorder that it cannot call. This lookup throws if the meter is missing.
    registry.get("raftwire.client.requests").counter();
    Mono.when(first.stop(), second.stop()).block(TIMEOUT);
    System.out.println("Served a client with " + RaftHost.class.getModule());
  }

  private static RaftHostBuilder<Long, Long, Main> host(
      Path directory, String url, String members) {
    return RaftHost.builder(group -> new Main(), CODECS)
        .directory(directory)
        .url(url)
        .initialMembers(members)
        .requestTimeout(TIMEOUT)
        .transport(HttpMultiplexTransport::create);
  }

  private static List<String> threeFreeUrls() throws IOException {
    try (ServerSocket one = new ServerSocket(0);
        ServerSocket two = new ServerSocket(0);
        ServerSocket three = new ServerSocket(0)) {
      return Stream.of(one, two, three)
          .map(socket -> "http://127.0.0.1:" + socket.getLocalPort())
          .toList();
    }
  }
}
