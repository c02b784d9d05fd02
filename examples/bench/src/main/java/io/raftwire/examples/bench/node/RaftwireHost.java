// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.bench.node.RaftwireCluster.Counter;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import reactor.core.publisher.Flux;

/** Raftwire's host over HTTP, with the default settings. */
final class RaftwireHost extends GroupHost {

  /** Two election timeouts, after which a leadership transfer has been abandoned. */
  private static final long TRANSFER_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final List<RaftNode<ByteString, Long, Counter>> nodes = new ArrayList<>();
  private final LongAdder deposed = new LongAdder();
  private final LongAdder transferred = new LongAdder();

  private RaftwireHost(Path directory, int groups, int port, List<Integer> ports) {
    super(groups);
    Map<MemberId, PeerUrls> hosts = new HashMap<>();
    ports.forEach(each -> hosts.put(MemberId.of(hosts.size() + 1L), urls(each)));
    RaftHost<ByteString, Long, Counter> host =
        RaftHost.builder(
                MemberId.of(ports.indexOf(port) + 1L),
                group -> new Counter(),
                Codec.BYTES,
                Codec.LONG)
            .directory(directory)
            .urls(urls(port))
            .initialMembers(hosts)
            .transport(HttpMultiplexTransport::create)
            .recorder(
                new HostRecorder() {
                  @Override
                  public NodeRecorder group(long group) {
                    return new Leadership();
                  }
                })
            .build();
    host.start().block();
    if (port == ports.get(0) && host.catalog().storedGroups().isEmpty()) {
      // The other hosts' processes may still be starting.
      host.found()
          .retry(10)
          .thenMany(Flux.range(0, groups))
          .flatMap(group -> host.createGroup(group).retry(10))
          .blockLast();
    }
    Flux.interval(Duration.ZERO, Duration.ofMillis(100))
        .any(tick -> host.replicas().size() == groups)
        .block(Duration.ofMinutes(10));
    nodes.addAll(host.replicas().values());
  }

  /** Runs the host's process; see {@link GroupHost#serve}. */
  public static void main(String[] args) {
    serve(args, RaftwireHost::new);
  }

  private static PeerUrls urls(int port) {
    return PeerUrls.of("http://127.0.0.1:" + port);
  }

  @Override
  boolean leads(int group) {
    return nodes.get(group).status().readyToLead();
  }

  @Override
  Cluster.Proposer proposer(int group) {
    return RaftwireCluster.proposer(nodes.get(group));
  }

  /**
   * Also responds to {@code read}, after a linearizable read of every group, and to {@code lost}
   * with the numbers of leaders deposed and of leaderships transferred since the previous call.
   */
  @Override
  String respond(String... request) throws IOException, InterruptedException {
    return switch (request[0]) {
      case "read" ->
          ""
              + Flux.fromIterable(nodes)
                  .flatMap(node -> node.read(Counter::count).retry(10))
                  .count()
                  .block();
      case "lost" -> deposed.sumThenReset() + " " + transferred.sumThenReset();
      default -> super.respond(request);
    };
  }

  /** Counts how one group's leaderships end. */
  private final class Leadership implements NodeRecorder {

    private long ledTerm;
    private long transferStart = System.nanoTime() - TRANSFER_NANOS;

    @Override
    public void event(Event event) {
      if (event == Event.LEADERSHIP_TRANSFER) {
        transferStart = System.nanoTime();
      }
    }

    @Override
    public void status(NodeStatus status) {
      long term = status.isLeader() ? status.term() : 0;
      if (ledTerm != 0 && term != ledTerm) {
        (System.nanoTime() - transferStart < TRANSFER_NANOS ? transferred : deposed).increment();
      }
      ledTerm = term;
    }
  }
}
