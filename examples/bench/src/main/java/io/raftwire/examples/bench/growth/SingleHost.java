// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.examples.etcd.testing.Ports;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.HostRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A founded host on a disk, with meters and a client port, whose groups each keep a sum. */
final class SingleHost implements AutoCloseable {

  private static final Codecs<Long, Long, Long, Long> CODECS =
      new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG);

  final String url = "http://127.0.0.1:" + Ports.free();
  final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private final String clientUrl = "http://127.0.0.1:" + Ports.free();
  private final List<RaftClient<?, ?, ?, ?>> clients = new ArrayList<>();
  private final Path directory;
  private final HostRecorder recorder;
  private RaftHost<Long, Long, Sum> host;

  /** Starts a host without groups, given which groups get meters of their own. */
  SingleHost(Trial trial, LongPredicate metered) {
    directory = trial.directory().resolve("host");
    recorder = RaftwireMetrics.ofHost(registry, metered);
    host = start();
    host.found().block();
  }

  /** Starts a host with some groups; see {@link #createGroups}. */
  static SingleHost withGroups(int count, Trial trial) {
    SingleHost host = new SingleHost(trial, group -> false);
    host.createGroups(count);
    return host;
  }

  private RaftHost<Long, Long, Sum> start() {
    RaftHost<Long, Long, Sum> next =
        RaftHost.builder(group -> new Sum(), CODECS)
            .directory(directory)
            .url(url)
            .initialMembers(url)
            .transport(HttpMultiplexTransport::create)
            .clientPort(RaftHttpClientPort.builder(clientUrl).allowFeeds(true).build())
            .recorder(recorder)
            .build();
    next.start().block();
    return next;
  }

  RaftHost<Long, Long, Sum> host() {
    return host;
  }

  /** Creates the groups from 0 on, and adds 1 to the sum of each. */
  void createGroups(int count) {
    host.admin().createGroups(0, count).block();
    Flux.range(0, count).flatMap(group -> handles().group(group).propose(1L)).blockLast();
  }

  void restart() {
    host.stop().block();
    host = start();
  }

  Handles handles() {
    return host::group;
  }

  /** Returns the handles of a new client, which is closed with this host. */
  Handles client() {
    RaftClient<Long, Long, Long, Long> client =
        RaftClient.builder(CODECS).urls(clientUrl).connector(RaftHttpConnector.create()).build();
    clients.add(client);
    return client::group;
  }

  @Override
  public void close() {
    clients.forEach(client -> client.closeGracefully().block());
    host.stop().block();
    registry.close();
    // Its threads keep the host reachable for a moment, which would raise the next trial's
    // baseline.
    Mono.delay(Duration.ofMillis(300)).block();
  }

  /** The handles of a host or of a client. */
  interface Handles {

    RaftGroup<Long, Long, Long, Long> group(long id);

    /** Returns the total of the first groups' sums, by a linearizable query of each. */
    default long total(int groups) {
      return Flux.range(0, groups)
          .flatMap(id -> group(id).read(0L))
          .reduce(0L, Long::sum)
          .blockOptional()
          .orElseThrow();
    }
  }

  /** Adds up the commands. Every query returns the sum. */
  static final class Sum implements StateMachine<Long, Long>, Queryable<Long, Long> {

    private long sum;

    @Override
    public Long apply(Long command, Context context) {
      sum += command;
      return sum;
    }

    @Override
    public Long query(Long unused) {
      return sum;
    }

    @Override
    public SnapshotWriter snapshot() {
      String text = Long.toString(sum);
      return target -> Files.writeString(target, text);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      sum = Long.parseLong(Files.readString(snapshot));
    }
  }
}
