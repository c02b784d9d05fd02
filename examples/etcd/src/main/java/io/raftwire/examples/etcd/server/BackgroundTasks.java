// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.membershippb.Attributes;
import io.raftwire.examples.etcd.membershippb.ClusterMemberAttrSetRequest;
import io.raftwire.examples.etcd.store.apply.Outcome;
import java.time.Duration;
import java.util.List;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** The background tasks of a member, most of which run only while it is the leader. */
final class BackgroundTasks {

  private static final Duration PUBLISH_PAUSE = Duration.ofMillis(100);

  private final ServerConfig config;
  private final Replica replica;
  private final Requests requests;
  private final PeerClient client;
  private final CorruptionCheck corruption;

  BackgroundTasks(
      ServerConfig config,
      Replica replica,
      Requests requests,
      PeerClient client,
      CorruptionCheck corruption) {
    this.config = config;
    this.replica = replica;
    this.requests = requests;
    this.client = client;
    this.corruption = corruption;
  }

  /** Starts the tasks, which run until the result is disposed. */
  Disposable start() {
    LeaseExpiry leases =
        new LeaseExpiry(replica, requests, config.election, config.leaseCheckpointInterval);
    ClusterVersion version = new ClusterVersion(replica, requests, client);
    Disposable leading =
        replica
            .node()
            .statuses()
            .map(now -> now.isLeader() ? now.term() : 0)
            .distinctUntilChanged()
            .switchMap(
                term ->
                    term == 0
                        ? Flux.empty()
                        : Flux.merge(leases.run(), version.run(), corruption.run()))
            .subscribe();
    AutoCompaction compaction = new AutoCompaction(config.autoCompaction, replica, requests);
    return Disposables.composite(leading, compaction.run().subscribe());
  }

  /** Publishes this member's name and client URLs to the cluster, retrying until it succeeds. */
  Mono<Outcome> publish(List<String> clientUrls) {
    return requests
        .proposeAsRoot(
            InternalRaftRequest.newBuilder()
                .setClusterMemberAttrSet(
                    ClusterMemberAttrSetRequest.newBuilder()
                        .setMemberID(replica.memberId())
                        .setMemberAttributes(
                            Attributes.newBuilder()
                                .setName(config.name)
                                .addAllClientUrls(clientUrls))))
        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, PUBLISH_PAUSE));
  }
}
