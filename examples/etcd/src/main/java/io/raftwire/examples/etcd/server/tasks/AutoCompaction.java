// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.tasks;

import io.raftwire.examples.etcd.etcdserverpb.CompactionRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.replication.Requests;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Compacts old revisions automatically (etcd's v3compactor). Every member tracks revisions so that
 * a new leader can continue; only the leader proposes.
 */
public final class AutoCompaction {

  private static final Logger log = LoggerFactory.getLogger(AutoCompaction.class);
  private static final Duration REVISION_INTERVAL = Duration.ofMinutes(5);
  private static final Duration MIN_STEP = Duration.ofMillis(1);
  private static final int STEPS = 10;

  private final Policy policy;
  private final Replica replica;
  private final Requests requests;
  private final Queue<Long> history = new ArrayDeque<>();

  /**
   * The retention policy: etcd's {@code --auto-compaction-mode} and {@code
   * --auto-compaction-retention}.
   *
   * @param period how long revisions are retained; zero disables this rule
   * @param revisions how many of the latest revisions are retained; 0 disables this rule
   */
  public record Policy(Duration period, long revisions) {

    /** All revisions are kept. */
    public static final Policy NONE = new Policy(Duration.ZERO, 0);
  }

  /** Creates the task. */
  public AutoCompaction(Policy policy, Replica replica, Requests requests) {
    this.policy = policy;
    this.replica = replica;
    this.requests = requests;
  }

  /** Runs until cancelled. */
  public Flux<Void> run() {
    if (policy.revisions() > 0) {
      return Flux.interval(REVISION_INTERVAL)
          .onBackpressureDrop()
          .concatMap(tick -> compact(revision() - policy.revisions()), 1);
    }
    if (policy.period().isZero()) {
      return Flux.empty();
    }
    // A period longer than an hour is compacted hourly, and sampled STEPS times per hour.
    Duration interval =
        policy.period().compareTo(Duration.ofHours(1)) < 0 ? policy.period() : Duration.ofHours(1);
    Duration step = Duration.ofNanos(Math.max(interval.toNanos() / STEPS, MIN_STEP.toNanos()));
    long steps = policy.period().dividedBy(step);
    return Flux.interval(Duration.ZERO, step)
        .onBackpressureDrop()
        .concatMap(tick -> sample(steps, tick), 1);
  }

  private Mono<Void> sample(long steps, long tick) {
    history.add(revision());
    if (history.size() <= steps) {
      return Mono.empty();
    }
    long old = history.remove();
    return tick % STEPS == 0 ? compact(old) : Mono.empty();
  }

  private long revision() {
    return replica.store().keys().revision();
  }

  private Mono<Void> compact(long revision) {
    long compacted = replica.store().keys().compactRevision();
    if (!replica.isLeader() || revision <= Math.max(0, compacted)) {
      return Mono.empty();
    }
    return requests
        .proposeAsRoot(
            InternalRaftRequest.newBuilder()
                .setCompaction(CompactionRequest.newBuilder().setRevision(revision)))
        .doOnSuccess(outcome -> log.info("auto-compacted at revision {}", revision))
        .doOnError(e -> log.warn("auto-compaction at {} failed: {}", revision, e.getMessage()))
        .onErrorComplete()
        .then();
  }
}
