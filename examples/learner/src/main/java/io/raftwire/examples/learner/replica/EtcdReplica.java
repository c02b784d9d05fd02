// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.replica;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.rpc.Interruption;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.bolt.SnapshotDigest;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import io.raftwire.examples.etcd.store.mvcc.KvStore;
import io.raftwire.examples.etcd.store.mvcc.Watch;
import io.raftwire.examples.learner.cluster.ClusterException;
import io.raftwire.examples.learner.cluster.EtcdApi;
import io.raftwire.examples.learner.node.LearnerConfig;
import io.raftwire.examples.learner.node.LearnerNode;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/**
 * An in-process replica of a real etcd cluster's keys, kept up to date from the cluster's log.
 * Reads are local.
 *
 * <pre>{@code
 * EtcdReplica replica = EtcdReplica.open(config, api);
 * replica.start().block();
 * replica.upToDate().then(replica.get(key)).subscribe(...);
 * }</pre>
 *
 * Reads run on the subscriber's thread against a memory-mapped file, so the first read of a key may
 * block on disk I/O. Once the replica has terminated, all operations fail with a {@link
 * ReplicaException}.
 */
public final class EtcdReplica {

  private static final Logger log = LoggerFactory.getLogger(EtcdReplica.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(5);

  private static final Duration CATCH_UP_PAUSE = Duration.ofMillis(100);

  private final LearnerNode node;
  private final EtcdApi api;
  private final Path snapshot;
  private final Sinks.Many<ReplicaException> mismatches =
      Sinks.many().multicast().directBestEffort();
  private final Sinks.Empty<Void> terminated = Sinks.empty();
  private final Sinks.Empty<Void> caughtUp = Sinks.empty();
  private volatile @Nullable ReplicaException end;
  private volatile @Nullable ReplicaException mismatch;
  private final Disposable.Swap checks = Disposables.swap();

  /**
   * Creates a replica over an unstarted learner. The replica owns the learner's lifecycle.
   *
   * @param snapshot a temporary file for downloading a member's database
   */
  public EtcdReplica(LearnerNode node, EtcdApi api, Path snapshot) {
    this.node = node;
    this.api = api;
    this.snapshot = snapshot;
    node.onTermination()
        .subscribe(
            termination -> end("replica terminated: " + termination.detail(), termination.cause()));
  }

  /**
   * Opens a replica without starting it. Blocks on the file system.
   *
   * @param config with the identity of a learner that has {@linkplain
   *     io.raftwire.examples.learner.cluster.Enrolment#join joined}
   * @param api the cluster's client API, queried every few minutes for hashes of its data
   */
  public static EtcdReplica open(LearnerConfig config, EtcdApi api) {
    return new EtcdReplica(
        LearnerNode.open(config), api, config.dataDir().resolve("replacement.db"));
  }

  /**
   * Binds the peer URLs and starts following the leader. Reads and watches wait for {@link
   * #onCaughtUp}.
   */
  public Mono<Void> start() {
    return Mono.<Void>fromRunnable(node::start)
        .subscribeOn(Schedulers.boundedElastic())
        .doOnSuccess(started -> catchUp())
        .doOnSuccess(
            started ->
                checks.update(
                    Flux.interval(CHECK_INTERVAL)
                        .onBackpressureDrop()
                        .concatMap(
                            tick ->
                                check()
                                    .doOnError(
                                        e -> log.warn("hash check failed: {}", e.getMessage()))
                                    .onErrorComplete(),
                            1)
                        .subscribe()));
  }

  private void catchUp() {
    upToDate()
        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, CATCH_UP_PAUSE).filter(e -> end == null))
        .subscribe(revision -> {}, caughtUp::tryEmitError);
  }

  /**
   * Completes once the replica has been up to date for the first time since it started, which
   * requires a leader; fails if it terminates first. Until then its store may lack keys, or the
   * entry that enabled auth, so reads and watches wait.
   */
  public Mono<Void> onCaughtUp() {
    return caughtUp.asMono();
  }

  /** Stops the replica; a later {@link #open} resumes from the persisted state. */
  public Mono<Void> stop() {
    return Mono.<Void>fromRunnable(
            () -> {
              checks.dispose();
              end("the replica was stopped", null);
            })
        .then(Mono.<Void>fromRunnable(node::stop).subscribeOn(Schedulers.boundedElastic()));
  }

  /** Fails all pending and future operations. The first reason wins. */
  private void end(String why, @Nullable Throwable cause) {
    if (end == null) {
      ReplicaException last = new ReplicaException(why, cause);
      end = last;
      caughtUp.tryEmitError(last);
      terminated.tryEmitError(last);
    }
  }

  private KvStore keys() {
    return store().keys();
  }

  EtcdStore store() {
    ReplicaException failure = end != null ? end : mismatch;
    if (failure != null) {
      throw failure;
    }
    return node.store();
  }

  /** Returns the host that {@code ApiRoutes} needs to serve etcd clients from this replica. */
  public LocalMember host() {
    return new ReplicaHost(this, node);
  }

  // ---- reads ------------------------------------------------------------------------------------

  /** Returns the last revision applied locally. */
  public long revision() {
    return keys().revision();
  }

  /** Reads a key locally; empty if it does not exist. */
  public Mono<KeyValue> get(ByteString key) {
    return onCaughtUp()
        .then(Mono.fromSupplier(() -> read(key, ByteString.EMPTY, KvRead.Options.NEWEST)))
        .flatMap(found -> Mono.justOrEmpty(found.keyValues().stream().findFirst()));
  }

  /**
   * Reads a range of keys in key order, all at the same revision.
   *
   * @param end the exclusive end of the range; a single zero byte for all keys from {@code key} on
   * @param revision 0 for the latest; a compacted or future revision fails
   */
  public Flux<KeyValue> range(ByteString key, ByteString end, long revision) {
    return onCaughtUp()
        .then(Mono.fromSupplier(() -> read(key, end, new KvRead.Options(revision, 0))))
        .flatMapIterable(KvRead.Result::keyValues);
  }

  private KvRead.Result read(ByteString key, ByteString end, KvRead.Options options) {
    while (true) {
      KvStore keys = keys();
      try {
        return keys.range(key, end, options);
      } catch (IllegalStateException e) {
        if (keys == keys()) {
          throw e;
        }
        // A snapshot replaced the store during the read; retry.
      }
    }
  }

  /**
   * Watches a key or a range. Changes arrive in revision order, without gaps, and a transaction is
   * never split. A slow subscriber causes no buffering; it fails if its next revision has been
   * compacted.
   *
   * @param end as for {@link #range}; empty for a single key
   * @param from the start revision; 0 for changes after the subscription, or after {@link
   *     #onCaughtUp} if that is later
   */
  public Flux<Watch.Batch> watch(ByteString key, ByteString end, long from) {
    Watch.Options options = new Watch.Options(from, false, event -> true);
    Mono<Void> differs = mismatches.asFlux().next().flatMap(Mono::error);
    return Interruption.on(
        terminated.asMono().or(differs),
        onCaughtUp().thenMany(WatchFlux.of(() -> keys().watches(), key, end, options)));
  }

  // ---- corruption check -------------------------------------------------------------------------

  /**
   * Compares the key-value history with that of the reachable members, using etcd's HashKV. Also
   * runs automatically every few minutes. If another hash is more common among the members than the
   * local one, reads and watches fail until the database of such a member has replaced the local
   * one.
   *
   * @return whether the hashes matched; fails if they cannot be compared now, for example during a
   *     compaction
   */
  public Mono<Boolean> check() {
    return Mono.fromCallable(this::isSame).subscribeOn(Schedulers.boundedElastic());
  }

  /** Synchronized because all checks download to the same file. */
  private synchronized boolean isSame() throws IOException {
    KvHash ours = node.store().keys().hash(0);
    Map<Integer, List<EtcdApi>> theirs = membersByHash(ours);
    Map.Entry<Integer, List<EtcdApi>> majority =
        Collections.max(
            theirs.entrySet(), Comparator.comparingInt(members -> members.getValue().size()));
    if (theirs.size() > 1) {
      log.error("members differ from each other in the keys up to revision {}", ours.revision());
    }
    if (theirs.getOrDefault(ours.value(), List.of()).size() == majority.getValue().size()) {
      mismatch = null; // An earlier check may have found a mismatch with other members.
      return true;
    }
    ReplicaException found =
        new ReplicaException(
            "the keys up to revision %d have hash %08x here, and %08x in the cluster"
                .formatted(ours.revision(), ours.value(), majority.getKey()),
            null);
    log.error("{}; restoring from a member's database", found.getMessage());
    mismatch = found;
    mismatches.tryEmitNext(found);
    replace(majority.getValue().get(0));
    return false;
  }

  /** Groups the members by hash, skipping those that are down, lagging or ahead. */
  private Map<Integer, List<EtcdApi>> membersByHash(KvHash ours) {
    Map<Integer, List<EtcdApi>> members = new HashMap<>();
    RuntimeException why = new IllegalStateException("the cluster has compacted, or is about to");
    for (EtcdApi member : api.each()) {
      try {
        EtcdApi.KeysHash theirs = member.hash(ours.revision());
        if (theirs.compactRevision() == ours.compactRevision()) {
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
      if (!SnapshotDigest.check(snapshot)) {
        throw new IOException("a member's database came without its digest (expected: at its end)");
      }
      node.upToDate().onErrorComplete().block(); // Lets the log catch up with the database.
      node.replaceStore(snapshot);
      mismatch = null;
    } finally {
      Files.deleteIfExists(snapshot);
    }
  }

  // ---- freshness --------------------------------------------------------------------------------

  /**
   * Waits until the replica has applied everything that the cluster had committed at the time of
   * the request. A subsequent read is linearizable.
   *
   * @return the local revision at that point
   */
  public Mono<Long> upToDate() {
    return node.upToDate()
        .takeUntilOther(terminated.asMono())
        .publishOn(Schedulers.boundedElastic()) // Subscribers may block.
        .then(Mono.fromSupplier(this::revision))
        .doOnNext(revision -> caughtUp.tryEmitEmpty());
  }

  /** Waits until the replica has reached a revision. Completes on a thread that may block. */
  public Mono<Long> reached(long revision) {
    return node.revisions()
        .filter(now -> now >= revision)
        .next()
        .takeUntilOther(terminated.asMono())
        .publishOn(Schedulers.boundedElastic())
        .thenReturn(revision);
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
              long missing = Math.max(0, theirs - revision());
              return reached(theirs)
                  .elapsed()
                  .map(waited -> new Lag(missing, Duration.ofMillis(waited.getT1())));
            });
  }
}
