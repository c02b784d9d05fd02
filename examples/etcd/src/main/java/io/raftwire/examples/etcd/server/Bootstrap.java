// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.server.PeerClient.Cluster;
import io.raftwire.examples.etcd.store.membership.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's identity and initial peers (etcd's bootstrap.go). They come from the data directory if
 * it is initialized, otherwise from the initial cluster or from the members of the cluster to join.
 * Resolving them blocks.
 *
 * @param initialMembers the initial members of a new cluster; empty if the cluster already exists
 * @param known the peer URLs of the members of a cluster to join
 */
record Bootstrap(
    Identity identity, Map<MemberId, PeerUrls> initialMembers, Map<MemberId, PeerUrls> known) {

  private static final Logger log = LoggerFactory.getLogger(Bootstrap.class);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  static Bootstrap of(ServerConfig config, PeerClient client) throws IOException {
    DataDirMigration.run(config.dataDir, config.walDir);
    WalDirectory.link(config.dataDir, config.walDir);
    Identity known = Identity.read(config.dataDir);
    if (known != null) {
      log.info("{} has already been initialized, for member {}", config.dataDir, known.member());
      return new Bootstrap(known, initialMembers(config, known), Map.of());
    }
    if (config.existing) {
      return join(config, client);
    }
    Bootstrap fresh = newCluster(config);
    requireNew(config, client, fresh.identity.member());
    fresh.identity.write(config.dataDir);
    return fresh;
  }

  /**
   * Returns the initial members, which are needed again after a crash before they reached the log.
   * If the configuration no longer matches, the data directory alone determines the identity.
   */
  private static Map<MemberId, PeerUrls> initialMembers(ServerConfig config, Identity known) {
    try {
      Bootstrap again = newCluster(config);
      return again.identity.equals(known) ? again.initialMembers : Map.of();
    } catch (IllegalArgumentException e) {
      return Map.of();
    }
  }

  private static Bootstrap newCluster(ServerConfig config) {
    Map<MemberId, PeerUrls> members = new TreeMap<>();
    config.initialCluster.forEach(
        (name, urls) -> {
          if (members.put(Ids.member(urls, config.initialClusterToken), urls) != null) {
            throw new IllegalArgumentException(
                "initial cluster: " + urls + " twice (expected: URLs of its own for each member)");
          }
        });
    ClusterId cluster = Ids.cluster(members.keySet());
    MemberId self = Ids.member(urls(config), config.initialClusterToken);
    return new Bootstrap(new Identity(self, cluster), members, Map.of());
  }

  private static PeerUrls urls(ServerConfig config) {
    PeerUrls urls = config.initialCluster.get(config.name);
    if (urls == null) {
      throw new IllegalArgumentException(
          "initial cluster: "
              + config.initialCluster.keySet()
              + " (expected: this member among them, "
              + config.name
              + ")");
    }
    return urls;
  }

  private static List<PeerUrls> others(ServerConfig config) {
    List<PeerUrls> others = new ArrayList<>(config.initialCluster.values());
    others.remove(urls(config));
    return others;
  }

  /**
   * Rejects a member that has lost its data directory: it has forgotten its votes and must not vote
   * again.
   */
  private static void requireNew(ServerConfig config, PeerClient client, MemberId self) {
    boolean known =
        client
            .clusters(others(config), REQUEST_TIMEOUT)
            .flatMapIterable(Cluster::members)
            .any(member -> member.id() == self.value() && !member.clientUrls().isEmpty())
            .blockOptional()
            .orElse(false);
    if (known) {
      throw new IllegalArgumentException(
          "member "
              + self
              + " has already been bootstrapped (expected: its data directory; or remove the"
              + " member, add it again, and start it with the initial cluster state \"existing\")");
    }
  }

  /** Joins an existing cluster, some of whose members may not know yet that this one was added. */
  private static Bootstrap join(ServerConfig config, PeerClient client) throws IOException {
    PeerUrls urls = urls(config);
    List<Cluster> responses =
        client
            .clusters(others(config), REQUEST_TIMEOUT)
            .takeUntil(cluster -> self(cluster, urls).isPresent())
            .collectList()
            .blockOptional()
            .orElseThrow();
    if (responses.isEmpty()) {
      throw new IllegalArgumentException(
          "initial cluster: "
              + config.initialCluster
              + " (expected: with other members, of which one responds)");
    }
    Cluster cluster = responses.get(responses.size() - 1);
    Member self =
        self(cluster, urls)
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "initial cluster: "
                            + urls
                            + " matches no member (expected: one that was added to "
                            + cluster.members()
                            + ")"));
    Map<MemberId, PeerUrls> known = new TreeMap<>();
    cluster
        .members()
        .forEach(member -> known.put(MemberId.of(member.id()), PeerUrls.of(member.peerUrls())));
    Identity identity = new Identity(MemberId.of(self.id()), cluster.id());
    identity.write(config.dataDir);
    return new Bootstrap(identity, Map.of(), known);
  }

  /** Returns the member that has exactly these peer URLs. */
  private static Optional<Member> self(Cluster cluster, PeerUrls urls) {
    Set<String> own = urls.urls().stream().map(PeerUrl::toString).collect(Collectors.toSet());
    return cluster.members().stream()
        .filter(member -> own.equals(Set.copyOf(member.peerUrls())))
        .findFirst();
  }
}
