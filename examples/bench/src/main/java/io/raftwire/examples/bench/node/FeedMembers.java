// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import com.google.protobuf.ByteString;
import io.raftwire.examples.bench.node.RaftwireCluster.Counter;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.host.RaftHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;

/** The three members of {@link FeedCommand}: nodes, or hosts if there are quiet groups. */
final class FeedMembers implements Cluster {

  /** The groups from 1 on, beside the group 0 that gets the commands. */
  static final int QUIET_GROUPS = Integer.getInteger("quietGroups", 0);

  private final List<RaftHost<ByteString, Long, Counter>> hosts = new ArrayList<>();

  private FeedMembers(
      Path directory, List<Integer> ports, Iterator<RaftHttpClientPort> clientPorts) {
    List<String> urls = ports.stream().map(Deployment::url).toList();
    for (String url : urls) {
      hosts.add(
          RaftHost.builder(group -> new Counter(), RaftwireCluster.CODECS)
              .directory(directory.resolve("host-" + hosts.size()))
              .url(url)
              .initialMembers(String.join(",", urls))
              .transport(HttpMultiplexTransport.factory(Deployment::secure))
              .clientPort(clientPorts.next())
              .recorder(RaftwireMetrics.ofHost(Deployment.registry()))
              .build());
    }
    Flux.fromIterable(hosts).flatMap(RaftHost::start).blockLast();
    hosts.getFirst().found().retry(10).block();
    hosts.getFirst().admin().createGroups(0, 1 + QUIET_GROUPS).retry(10).block();
  }

  /**
   * Runs the members' process, with three peer and three client ports; see {@link Cluster#serve}.
   */
  public static void main(String[] args) {
    Cluster.serve(
        args,
        (directory, ports) -> {
          List<Integer> peerPorts = ports.subList(0, 3);
          Iterator<RaftHttpClientPort> clientPorts =
              ports.stream()
                  .skip(3)
                  .map(port -> RaftwireCluster.clientPort(port).allowFeeds(true).build())
                  .iterator();
          return QUIET_GROUPS > 0
              ? new FeedMembers(directory, peerPorts, clientPorts)
              : new RaftwireCluster(
                  directory, peerPorts, node -> node.clientPort(clientPorts.next()));
        });
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    return Optional.of(RaftwireClient.proposer(hosts.getFirst().group(0)));
  }

  @Override
  public List<Long> applied() {
    return List.of();
  }
}
