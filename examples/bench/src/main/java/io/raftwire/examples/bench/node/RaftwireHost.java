// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.bench.node.RaftwireCluster.Counter;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import reactor.core.publisher.Flux;

/** Raftwire's host over HTTP, with the default settings. */
final class RaftwireHost extends GroupHost {

  private final List<RaftNode<ByteString, Long, Counter>> nodes = new ArrayList<>();
  private final MeterRegistry registry = Deployment.registry();
  private final LongAdder lostLeaderships = new LongAdder();
  private long earlierTransfers = -1; // until the counting begins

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
            .electionTimeout(Duration.ofSeconds(Long.getLong(Library.ELECTION_SECONDS, 1)))
            .transport(HttpMultiplexTransport.factory(Deployment::secure))
            .recorder(RaftwireMetrics.ofHost(registry))
            .build();
    host.start().block();
    if (port == ports.get(0) && host.catalog().storedGroups().isEmpty()) {
      // The other hosts' processes may still be starting.
      host.found().retry(10).then(host.admin().createGroups(0, groups).retry(10)).block();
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
    return PeerUrls.of(Deployment.url(port));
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
      case "lost" -> lost();
      default -> super.respond(request);
    };
  }

  private String lost() {
    long transfers =
        (long) registry.counter("raftwire.node.events", "event", "leadership_transfer").count();
    if (earlierTransfers < 0) {
      nodes.forEach(this::countLostLeaderships);
    }
    long lost = lostLeaderships.sumThenReset();
    long transferred = Math.min(lost, transfers - earlierTransfers);
    earlierTransfers = transfers;
    return (lost - transferred) + " " + transferred;
  }

  private void countLostLeaderships(RaftNode<?, ?, ?> node) {
    node.statuses()
        .map(status -> status.isLeader() ? status.term() : 0)
        .distinctUntilChanged()
        .buffer(2, 1)
        .filter(ledTerms -> ledTerms.size() == 2 && ledTerms.get(0) != 0)
        .subscribe(ledTerms -> lostLeaderships.increment());
  }
}
