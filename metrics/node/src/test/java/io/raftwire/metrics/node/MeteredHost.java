// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Clock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.raftwire.MemberId;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A real host with the default meters and a metrics endpoint. */
final class MeteredHost implements AutoCloseable {

  final RaftHost<String, String, Discard> raft;
  final PrometheusMeterRegistry registry;
  final MetricsEndpoint endpoint;
  private volatile long skippedNanos;

  /** Returns the URLs of three hosts. */
  static List<String> freeUrls() {
    return Stream.generate(Ports::freeUrl).limit(3).toList();
  }

  MeteredHost(int id, List<String> urls, Path directory) throws IOException {
    this(id, urls, directory, "");
  }

  /** Creates a host in a zone, or in none if that is empty. */
  MeteredHost(int id, List<String> urls, Path directory, String zone) throws IOException {
    Clock clock =
        new Clock() {
          @Override
          public long wallTime() {
            return System.currentTimeMillis();
          }

          @Override
          public long monotonicTime() {
            return System.nanoTime() + skippedNanos;
          }
        };
    this.registry =
        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
    var builder =
        RaftHost.builder(MemberId.of(id), group -> new Discard(id), Codec.STRING, Codec.STRING)
            .directory(directory.resolve("host-" + id))
            .url(urls.get(id - 1))
            .initialMembers(String.join(",", urls))
            .transport(HttpMultiplexTransport::create)
            .recorder(RaftwireMetrics.ofHost(registry));
    this.raft = (zone.isEmpty() ? builder : builder.zone(zone)).build();
    this.endpoint = new MetricsEndpoint(registry::scrape);
  }

  /** Puts the clock of the meters, but not that of Raft, ahead of the real time. */
  void skip(Duration time) {
    skippedNanos = time.toNanos();
  }

  boolean leads(long group) {
    return raft.replica(group).filter(node -> node.status().isLeader()).isPresent();
  }

  void kill() {
    endpoint.close();
    raft.kill().block(Duration.ofMinutes(1));
  }

  @Override
  public void close() {
    kill();
  }

  /** Has no state, and fails on host N when it applies "fail N". */
  record Discard(long host) implements StateMachine<String, String> {

    @Override
    public String apply(String command, Context context) throws IOException {
      if (command.equals("fail " + host)) {
        throw new IOException("injected failure");
      }
      return "";
    }

    @Override
    public SnapshotWriter snapshot() {
      return target -> Files.write(target, new byte[0]);
    }

    @Override
    public void restore(Path snapshot) {}
  }
}
