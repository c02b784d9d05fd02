// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.tasks;

import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseCheckpoint;
import io.raftwire.examples.etcd.etcdserverpb.LeaseCheckpointRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseRevokeRequest;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.replication.Requests;
import io.raftwire.examples.etcd.store.lease.Deadlines;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Revokes expired leases and checkpoints the remaining TTL of the others. Runs on the leader. */
public final class LeaseExpiry {

  private static final Logger log = LoggerFactory.getLogger(LeaseExpiry.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final int REVOKE_CONCURRENCY = 16;

  private final Replica replica;
  private final Requests requests;
  private final Duration extension;
  private final Duration checkpointInterval;

  /**
   * Creates the task.
   *
   * @param extension the time added to each lease when this member becomes leader
   * @param checkpointInterval zero for no checkpoints
   */
  public LeaseExpiry(
      Replica replica, Requests requests, Duration extension, Duration checkpointInterval) {
    this.checkpointInterval = checkpointInterval;
    this.replica = replica;
    this.requests = requests;
    this.extension = extension;
  }

  /** Runs from when the leader has applied the leases of its predecessors, until cancelled. */
  public Flux<Void> run() {
    return Mono.fromRunnable(() -> deadlines().promote(extension, checkpointInterval))
        .thenMany(Flux.interval(INTERVAL))
        .onBackpressureDrop()
        .concatMap(tick -> work(), 1)
        .doFinally(end -> deadlines().demote());
  }

  private Deadlines deadlines() {
    return replica.store().leases().deadlines();
  }

  /**
   * Confirms leadership first: a stale leader must not revoke leases that were renewed at its
   * successor.
   */
  private Mono<Void> work() {
    List<Long> expired = deadlines().expired();
    List<LeaseCheckpoint> due = deadlines().checkpoints();
    return expired.isEmpty() && due.isEmpty()
        ? Mono.empty()
        : attempt(replica.confirmLeadership().then(revoke(expired)).then(checkpoint(due)));
  }

  private Mono<Void> revoke(List<Long> expired) {
    return Flux.fromIterable(expired).flatMap(this::revoke, REVOKE_CONCURRENCY).then();
  }

  private Mono<Void> revoke(long lease) {
    return propose(
        InternalRaftRequest.newBuilder()
            .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease)));
  }

  private Mono<Void> checkpoint(List<LeaseCheckpoint> due) {
    return due.isEmpty()
        ? Mono.empty()
        : propose(
            InternalRaftRequest.newBuilder()
                .setLeaseCheckpoint(LeaseCheckpointRequest.newBuilder().addAllCheckpoints(due)));
  }

  private Mono<Void> propose(InternalRaftRequest.Builder request) {
    return attempt(requests.proposeAsRoot(request).then());
  }

  /** Logs and suppresses a failure. A lease that was not revoked is retried shortly. */
  private static Mono<Void> attempt(Mono<Void> work) {
    return work.doOnError(e -> log.warn("leases: {}", e.getMessage())).onErrorComplete();
  }
}
