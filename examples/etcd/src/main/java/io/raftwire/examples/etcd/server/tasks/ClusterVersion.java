// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.tasks;

import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.DowngradeInfo;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.membershippb.ClusterVersionSetRequest;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.replication.Requests;
import io.raftwire.examples.etcd.server.peer.PeerClient;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.membership.Members;
import io.raftwire.http.config.ProtocolVersion;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sets the cluster version to the lowest member version, or to the target version of a downgrade.
 * Runs on the leader.
 */
public final class ClusterVersion {

  private static final Logger log = LoggerFactory.getLogger(ClusterVersion.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Replica replica;
  private final Requests requests;
  private final PeerClient client;

  /** Creates the task. */
  public ClusterVersion(Replica replica, Requests requests, PeerClient client) {
    this.replica = replica;
    this.requests = requests;
    this.client = client;
  }

  /** Runs until cancelled on loss of leadership. */
  public Flux<Void> run() {
    return Flux.interval(Duration.ZERO, INTERVAL)
        .onBackpressureDrop()
        .concatMap(
            tick ->
                lowest()
                    .flatMap(this::set)
                    .doOnError(e -> log.warn("cluster version: {}", e.getMessage()))
                    .onErrorComplete(),
            1);
  }

  /**
   * Emits the lowest member version, if known: a member that does not respond may have any version.
   */
  private Mono<ProtocolVersion> lowest() {
    List<Member> members = replica.store().members().all();
    return Flux.fromIterable(members)
        .flatMap(
            member ->
                member.id() == replica.memberId()
                    ? Mono.just(ProtocolVersion.CURRENT)
                    : client.version(PeerUrls.of(member.peerUrls()), TIMEOUT).onErrorComplete())
        .collectList()
        .flatMap(
            known ->
                known.size() == members.size()
                    ? Mono.justOrEmpty(known.stream().min(ProtocolVersion::compareTo))
                    : Mono.justOrEmpty(
                        replica.store().members().version() == null
                            ? ProtocolVersion.MIN_CLUSTER
                            : null));
  }

  /**
   * Returns the next cluster version: the lowest member version or the downgrade target, or null if
   * the version is unchanged.
   */
  private static @Nullable ProtocolVersion next(Members members, ProtocolVersion lowest) {
    String version = members.version();
    if (version == null) {
      return lowest;
    }
    ProtocolVersion now = ProtocolVersion.parse(version);
    DowngradeInfo downgrade = members.downgrade();
    if (downgrade.getEnabled()) {
      ProtocolVersion target = ProtocolVersion.parse(downgrade.getTargetVersion());
      return target.compareMajorMinor(now) < 0 ? target : null;
    }
    return now.compareMajorMinor(lowest) < 0 ? lowest : null;
  }

  private Mono<Void> set(ProtocolVersion lowest) {
    ProtocolVersion next = next(replica.store().members(), lowest);
    if (next == null) {
      return Mono.empty();
    }
    String version = next.major() + "." + next.minor() + ".0";
    return requests
        .proposeAsRoot(
            InternalRaftRequest.newBuilder()
                .setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer(version)))
        .doOnSuccess(outcome -> log.info("updated cluster version to {}", version))
        .then();
  }
}
