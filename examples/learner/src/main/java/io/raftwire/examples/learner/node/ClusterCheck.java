// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.node;

import io.raftwire.examples.etcd.etcdserverpb.HashKVResponse;
import io.raftwire.examples.etcd.server.EtcdReplica;
import io.raftwire.examples.learner.cluster.ClusterException;
import io.raftwire.examples.learner.cluster.EtcdApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Compares a replica with its cluster's members, and repairs it if it differs. */
public final class ClusterCheck {

  private static final Logger log = LoggerFactory.getLogger(ClusterCheck.class);
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  private final EtcdReplica replica;
  private final EtcdApi api;
  private final Path snapshot;

  /** Creates a check that downloads a member's database to the file {@code snapshot}. */
  ClusterCheck(EtcdReplica replica, EtcdApi api, Path snapshot) {
    this.replica = replica;
    this.api = api;
    this.snapshot = snapshot;
  }

  /** Runs {@link #check} every few minutes. */
  Flux<Boolean> periodically() {
    return Flux.interval(INTERVAL)
        .onBackpressureDrop()
        .concatMap(
            tick ->
                check()
                    .doOnError(e -> log.warn("hash check failed: {}", e.getMessage()))
                    .onErrorComplete(),
            1);
  }

  /**
   * Compares the key-value history with that of the reachable members, using etcd's HashKV. If
   * another hash is more common among the members than the local one, reads and watches fail until
   * the database of such a member has replaced the local one.
   *
   * @return whether the hashes matched; fails if they cannot be compared now, for example during a
   *     compaction
   */
  public Mono<Boolean> check() {
    return Mono.fromCallable(this::isSame).subscribeOn(Schedulers.boundedElastic());
  }

  /** Synchronized because all checks download to the same file. */
  private synchronized boolean isSame() throws IOException {
    HashKVResponse ours = replica.hash(0);
    Map<Integer, List<EtcdApi>> theirs = membersByHash(ours);
    Map.Entry<Integer, List<EtcdApi>> majority =
        Collections.max(
            theirs.entrySet(), Comparator.comparingInt(members -> members.getValue().size()));
    if (theirs.size() > 1) {
      log.error(
          "members differ from each other in the keys up to revision {}", ours.getHashRevision());
    }
    if (theirs.getOrDefault(ours.getHash(), List.of()).size() == majority.getValue().size()) {
      replica.resume(); // An earlier check may have found a mismatch with other members.
      return true;
    }
    String found =
        "the keys up to revision %d have hash %08x here, and %08x in the cluster"
            .formatted(ours.getHashRevision(), ours.getHash(), majority.getKey());
    log.error("{}; restoring from a member's database", found);
    replica.suspend(found);
    replace(majority.getValue().get(0));
    return false;
  }

  /** Groups the members by hash, skipping those that are down, lagging or ahead. */
  private Map<Integer, List<EtcdApi>> membersByHash(HashKVResponse ours) {
    Map<Integer, List<EtcdApi>> members = new HashMap<>();
    RuntimeException why = new IllegalStateException("the cluster has compacted, or is about to");
    for (EtcdApi member : api.each()) {
      try {
        EtcdApi.KeysHash theirs = member.hash(ours.getHashRevision());
        if (theirs.compactRevision() == ours.getCompactRevision()) {
          members.computeIfAbsent(theirs.value(), hash -> new ArrayList<>()).add(member);
        }
      } catch (ClusterException e) {
        why = e;
      }
    }
    if (members.isEmpty()) {
      throw why;
    }
    return members;
  }

  private void replace(EtcdApi member) throws IOException {
    try {
      member.snapshot(snapshot);
      replica.upToDate().onErrorComplete().block(); // Lets the log catch up with the database.
      replica.restore(snapshot);
      replica.resume();
    } finally {
      Files.deleteIfExists(snapshot);
    }
  }

  /**
   * The replica's lag behind the cluster.
   *
   * @param revisions the number of revisions missing when the cluster responded
   * @param time the time it took to apply them
   */
  public record Lag(long revisions, Duration time) {}

  /**
   * Measures the lag. Queries the cluster's revision and completes when the replica has reached it.
   */
  public Mono<Lag> lag() {
    return Mono.fromCallable(api::revision)
        .subscribeOn(Schedulers.boundedElastic())
        .flatMap(
            theirs -> {
              long missing = Math.max(0, theirs - replica.revision());
              return replica
                  .reached(theirs)
                  .elapsed()
                  .map(waited -> new Lag(missing, Duration.ofMillis(waited.getT1())));
            });
  }
}
