// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.replica;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.api.Host;
import io.raftwire.examples.etcd.apply.EtcdStore;
import io.raftwire.examples.etcd.bolt.SnapshotDigest;
import io.raftwire.examples.etcd.grpc.Interruption;
import io.raftwire.examples.etcd.mvcc.KvHash;
import io.raftwire.examples.etcd.mvcc.KvRead;
import io.raftwire.examples.etcd.mvcc.KvStore;
import io.raftwire.examples.etcd.mvcc.Watch;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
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

/**
 * The keys of a real etcd cluster in this process, kept up to date by the cluster's log. Reads ask
 * nobody.
 *
 * <pre>{@code
 * EtcdReplica replica = EtcdReplica.open(config, api);
 * replica.start().block();
 * replica.upToDate().then(replica.get(key)).subscribe(...);
 * }</pre>
 *
 * Reads happen on the subscriber's thread, from memory that is mapped from a file: the first one of
 * a key may wait for the disk. When the replica has come to an end, everything fails with a {@link
 * ReplicaException}.
 */
public final class EtcdReplica {

  private static final Logger log = LoggerFactory.getLogger(EtcdReplica.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(5);

  private final LearnerNode node;
  private final EtcdApi api;
  private final Path snapshot;
  private final Sinks.Many<ReplicaException> differences =
      Sinks.many().multicast().directBestEffort();
  private final Sinks.Empty<Void> over = Sinks.empty();
  private volatile @Nullable ReplicaException end;
  private volatile @Nullable ReplicaException difference;
  private final Disposable.Swap checks = Disposables.swap();

  /**
   * Over a learner that is not started, and that nobody else starts or stops.
   *
   * @param snapshot where a member's database may go for a while
   */
  public EtcdReplica(LearnerNode node, EtcdApi api, Path snapshot) {
    this.node = node;
    this.api = api;
    this.snapshot = snapshot;
    node.ended().subscribe(ended -> end("the replica has ended: " + ended.detail(), ended.cause()));
  }

  /**
   * A replica that is not started. Blocks on the file system.
   *
   * @param config with the identity of a learner that has {@linkplain
   *     io.raftwire.examples.learner.cluster.Enrolment#join joined}
   * @param api of the cluster; asked every few minutes for hashes of its data
   */
  public static EtcdReplica open(LearnerConfig config, EtcdApi api) {
    return new EtcdReplica(
        LearnerNode.open(config), api, config.dataDir().resolve("replacement.db"));
  }

  /** Listens for the members, and follows. What is on the disk can be read from then on. */
  public Mono<Void> start() {
    return Mono.<Void>fromRunnable(node::start)
        .subscribeOn(Schedulers.boundedElastic())
        .doOnSuccess(
            started ->
                checks.update(
                    Flux.interval(CHECK_INTERVAL)
                        .onBackpressureDrop()
                        .concatMap(
                            tick ->
                                check()
                                    .doOnError(e -> log.warn("not compared: {}", e.getMessage()))
                                    .onErrorComplete(),
                            1)
                        .subscribe()));
  }

  /** Stops; {@link #open} goes on from there. */
  public Mono<Void> stop() {
    return Mono.<Void>fromRunnable(
            () -> {
              checks.dispose();
              end("the replica was stopped", null);
            })
        .then(Mono.<Void>fromRunnable(node::stop).subscribeOn(Schedulers.boundedElastic()));
  }

  /** From now on everything fails, and so does who waits. The first reason counts. */
  private void end(String why, @Nullable Throwable cause) {
    if (end == null) {
      ReplicaException last = new ReplicaException(why, cause);
      end = last;
      over.tryEmitError(last);
    }
  }

  private KvStore keys() {
    return store().keys();
  }

  EtcdStore store() {
    ReplicaException failure = end != null ? end : difference;
    if (failure != null) {
      throw failure;
    }
    return node.store();
  }

  /** What {@code ReplicaApi} needs to serve etcd's clients from here. */
  public Host host() {
    return new ReplicaHost(this, node);
  }

  // ---- reads ------------------------------------------------------------------------------------

  /** The revision of the last change that is here. */
  public long revision() {
    return keys().revision();
  }

  /** A key as it is here; empty if there is none. */
  public Mono<KeyValue> get(ByteString key) {
    return Mono.fromSupplier(() -> read(key, ByteString.EMPTY, KvRead.Options.NEWEST))
        .flatMap(found -> Mono.justOrEmpty(found.keyValues().stream().findFirst()));
  }

  /**
   * Keys in their order, all as of one revision.
   *
   * @param end the first key behind the range; a single zero byte for all from the key on
   * @param revision 0 for the newest; fails if it was compacted, or is yet to come
   */
  public Flux<KeyValue> range(ByteString key, ByteString end, long revision) {
    return Mono.fromSupplier(() -> read(key, end, new KvRead.Options(revision, 0)))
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
        // A snapshot has brought another store meanwhile.
      }
    }
  }

  /**
   * The changes to a key or a range, in the cluster's order and without a gap, a transaction never
   * in parts. A slow subscriber costs no memory; it fails if what it has not seen was compacted.
   *
   * @param end as for {@link #range}; empty for the one key
   * @param from the first revision; 0 for all to come
   */
  public Flux<Watch.Batch> watch(ByteString key, ByteString end, long from) {
    Watch.Options options = new Watch.Options(from, false, event -> true);
    Mono<Void> differs = differences.asFlux().next().flatMap(Mono::error);
    return Interruption.on(
        over.asMono().or(differs), WatchFlux.of(() -> keys().watches(), key, end, options));
  }

  // ---- whether it is right ----------------------------------------------------------------------

  /**
   * Compares the keys and all their revisions with those of the members that answer, by etcd's
   * HashKV. Done every few minutes without being asked. If most of them have others, reads and
   * watches fail until the database of one of these has taken the place of what is here.
   *
   * @return whether they were the same; fails if they cannot be compared now, such as in the midst
   *     of a compaction
   */
  public Mono<Boolean> check() {
    return Mono.fromCallable(this::isSame).subscribeOn(Schedulers.boundedElastic());
  }

  /** One at a time: a member's database has one place to go. */
  private synchronized boolean isSame() throws IOException {
    KvHash ours = node.store().keys().hash(0);
    Map<Integer, List<EtcdApi>> theirs = membersByHash(ours);
    Map.Entry<Integer, List<EtcdApi>> most =
        Collections.max(
            theirs.entrySet(), Comparator.comparingInt(members -> members.getValue().size()));
    if (theirs.size() > 1) {
      log.error("members differ from each other in the keys up to revision {}", ours.revision());
    }
    if (theirs.getOrDefault(ours.value(), List.of()).size() == most.getValue().size()) {
      difference = null; // There may have been one while others answered.
      return true;
    }
    ReplicaException found =
        new ReplicaException(
            "the keys up to revision %d have hash %08x here, and %08x in the cluster"
                .formatted(ours.revision(), ours.value(), most.getKey()),
            null);
    log.error("{}; taking a member's database instead", found.getMessage());
    difference = found;
    differences.tryEmitNext(found);
    replace(most.getValue().get(0));
    return false;
  }

  /** One that is down, behind or ahead says nothing this time. */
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
      node.replaceStore(snapshot);
      difference = null;
    } finally {
      Files.deleteIfExists(snapshot);
    }
  }

  // ---- how new it is ----------------------------------------------------------------------------

  /**
   * Waits until the replica has all that the cluster had when its leader was asked: a read after
   * that is linearizable.
   *
   * @return the revision that is here then
   */
  public Mono<Long> upToDate() {
    return node.upToDate()
        .takeUntilOther(over.asMono())
        .publishOn(Schedulers.boundedElastic()) // The log would wait for whoever is told.
        .then(Mono.fromSupplier(this::revision));
  }

  /** Waits until the replica has a revision. Completes on a thread that may block. */
  public Mono<Long> reached(long revision) {
    return node.revisions()
        .filter(now -> now >= revision)
        .next()
        .takeUntilOther(over.asMono())
        .publishOn(Schedulers.boundedElastic())
        .thenReturn(revision);
  }

  /**
   * How far the replica is behind the cluster, which is asked.
   *
   * @param revisions that it had not got when the cluster answered
   * @param time until it had them
   */
  public record Lag(long revisions, Duration time) {}

  /** Measures it. Completes when the replica has caught up with what the cluster had. */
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
