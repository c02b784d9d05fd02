// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.bootstrap;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.server.migration.DataDirMigration;
import io.raftwire.examples.etcd.server.migration.WalDirectory;
import io.raftwire.examples.etcd.server.peer.PeerClient;
import io.raftwire.examples.etcd.server.peer.PeerClient.Cluster;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.DirectoryLock.Ownership;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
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
public record Bootstrap(
    MemberId member,
    ClusterId cluster,
    Map<MemberId, PeerUrls> initialMembers,
    Map<MemberId, PeerUrls> known) {

  private static final Logger log = LoggerFactory.getLogger(Bootstrap.class);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  /**
   * Prepares a data directory, migrating etcd's if necessary, and resolves the member's identity.
   *
   * @param walDir a dedicated directory for the write-ahead log; null for none
   * @throws IllegalArgumentException if the configuration does not match the cluster
   */
  public static Bootstrap of(
      DirectoryLock lock, @Nullable Path walDir, InitialCluster config, PeerClient client)
      throws IOException {
    Ownership owner;
    try {
      DataDirMigration.run(lock, walDir);
      owner = lock.owner().orElse(null);
    } catch (StreamCorruptedException e) {
      throw new IOException(
          e.getMessage()
              + ". Remove the member from its cluster and add it again with an empty data directory, or restore a snapshot",
          e);
    }
    WalDirectory.link(lock.directory(), walDir);
    if (owner != null) {
      log.info("{} has already been initialized, for member {}", lock.directory(), owner.id());
      return new Bootstrap(owner.id(), owner.cluster(), initialMembers(config, owner), Map.of());
    }
    if (config.existing()) {
      return join(config, client);
    }
    Bootstrap fresh =
        new Bootstrap(config.ownId(), config.clusterId(), config.urlsById(), Map.of());
    requireNew(config, client, fresh.member);
    return fresh;
  }

  /**
   * Returns the initial members, which are needed again after a crash before they reached the log.
   * If the configuration no longer matches, the data directory alone determines the identity.
   */
  private static Map<MemberId, PeerUrls> initialMembers(InitialCluster config, Ownership owner) {
    try {
      boolean same =
          config.ownId().equals(owner.id()) && config.clusterId().equals(owner.cluster());
      return same ? config.urlsById() : Map.of();
    } catch (IllegalArgumentException e) {
      return Map.of();
    }
  }

  /**
   * Rejects a member that has lost its data directory: it has forgotten its votes and must not vote
   * again.
   */
  private static void requireNew(InitialCluster config, PeerClient client, MemberId self) {
    boolean known =
        client
            .clusters(config.otherUrls(), REQUEST_TIMEOUT)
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
  private static Bootstrap join(InitialCluster config, PeerClient client) {
    PeerUrls urls = config.ownUrls();
    List<Cluster> responses =
        client
            .clusters(config.otherUrls(), REQUEST_TIMEOUT)
            .takeUntil(cluster -> self(cluster, urls).isPresent())
            .collectList()
            .blockOptional()
            .orElseThrow();
    if (responses.isEmpty()) {
      throw new IllegalArgumentException(
          "initial cluster: "
              + config.members()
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
    return new Bootstrap(MemberId.of(self.id()), cluster.id(), Map.of(), known);
  }

  /** Returns the member that has exactly these peer URLs. */
  private static Optional<Member> self(Cluster cluster, PeerUrls urls) {
    Set<String> own = urls.urls().stream().map(PeerUrl::toString).collect(Collectors.toSet());
    return cluster.members().stream()
        .filter(member -> own.equals(Set.copyOf(member.peerUrls())))
        .findFirst();
  }
}
