// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import static java.util.stream.Collectors.joining;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.host.RaftHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import reactor.core.publisher.Flux;

/** Runs all five hosts, or one of them. */
public final class Shards {

  private static final Path DATA = Path.of("raftwire-shards-data");

  private Shards() {}

  /** Takes the id of one host, or no argument for all five. */
  public static void main(String[] args) throws IOException {
    if (args.length == 0) {
      cluster();
    } else if (args[0].matches("[1-5]")) {
      host(Integer.parseInt(args[0]));
    } else {
      throw new IllegalArgumentException("host: " + args[0] + " (expected: 1 to 5, or none)");
    }
  }

  /** Starts a process per host, so that each can be killed by itself. They stop with this one. */
  private static void cluster() throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String jar = System.getProperty("java.class.path");
    for (int id = 1; id <= 5; id++) {
      var command =
          new ProcessBuilder(
              java,
              "--enable-native-access=ALL-UNNAMED",
              "-cp",
              jar,
              Shards.class.getName(),
              "" + id);
      Runtime.getRuntime().addShutdownHook(new Thread(command.inheritIO().start()::destroy));
    }
    ProcessHandle.current().children().forEach(host -> host.onExit().join());
  }

  private static void host(int id) throws IOException {
    var meters = new SimpleMeterRegistry();
    var dashboard = RaftwireDashboard.of(meters).serve(Api.BASE_PORT + 30 + id);
    var peers = IntStream.rangeClosed(1, 5).mapToObj(peer -> peer + "=" + Api.url(20 + peer));
    var host =
        RaftHost.builder(MemberId.of(id), shard -> new Shard(), Api.CODECS)
            .directory(DATA.resolve("host-" + id))
            .url(Api.url(20 + id))
            .initialMembers(peers.collect(joining(",")))
            .transport(HttpMultiplexTransport::create)
            .clientPort(RaftHttpClientPort.at(Api.url(id)))
            .recorder(RaftwireMetrics.ofHost(meters))
            .build();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> host.stop().block()));
    host.start().block();
    System.out.println("host " + id + ": pid " + ProcessHandle.current().pid() + ", " + dashboard);
    // The marker is outside the host's directory, so that the loss of that founds no new cluster.
    if (id == 1 && Files.notExists(DATA.resolve("founded"))) {
      var shards = Flux.range(0, Api.SHARDS).flatMap(host::createGroup);
      host.found().thenMany(shards).retry(10).blockLast(); // The other hosts may be starting.
      Files.createFile(DATA.resolve("founded"));
    }
    host.onTermination().block();
  }
}
