// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.WatchFlux;
import io.raftwire.examples.etcd.api.routes.ApiRoutes;
import io.raftwire.examples.etcd.etcdserverpb.HashKVResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.replication.Assembly;
import io.raftwire.examples.etcd.replication.EtcdMemberFormat;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.rpc.Interruption;
import io.raftwire.examples.etcd.rpc.server.ApiServer;
import io.raftwire.examples.etcd.server.replica.Duties;
import io.raftwire.examples.etcd.server.replica.Versions;
import io.raftwire.examples.etcd.store.apply.Rules;
import io.raftwire.examples.etcd.store.auth.AuthSettings;
import io.raftwire.examples.etcd.store.bolt.SnapshotDigest;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import io.raftwire.examples.etcd.store.mvcc.KvRead;
import io.raftwire.examples.etcd.store.mvcc.KvStore;
import io.raftwire.examples.etcd.store.mvcc.Watch;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftReplica;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.LogAccess;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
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
 * An in-process, read-only replica of an etcd cluster's keys: a learner that never leads. The
 * caller adds it to the cluster first, as examples/learner does.
 *
 * <pre>{@code
 * EtcdReplica replica = EtcdReplica.open(new ReplicaConfig(lock, id, cluster, urls));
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
  private static final Duration CATCH_UP_PAUSE = Duration.ofMillis(100);
  private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(10);
  private static final long PAGE_BYTES = 1 << 20;
  private static final long SNAPSHOT_COUNT = 10_000;

  private final Assembly assembly;
  private final RaftReplica<?, ?, ?> node;
  private final Replica replica;
  private final Duties duties;
  private final PeerUrls urls;
  private final List<ApiServer> servers = new CopyOnWriteArrayList<>();
  private final Disposable.Composite tasks = Disposables.composite();
  private final Sinks.Many<ReplicaException> mismatches =
      Sinks.many().multicast().directBestEffort();
  private final Sinks.Empty<Void> running = Sinks.empty();
  private final Sinks.Empty<Void> caughtUp = Sinks.empty();
  private final Sinks.Empty<Void> ended = Sinks.empty();
  private final Sinks.Empty<Void> terminated = Sinks.empty();
  private volatile @Nullable ReplicaException end;
  private volatile @Nullable ReplicaException mismatch;
  private boolean stopped;

  private EtcdReplica(ReplicaConfig config) throws IOException {
    RaftHttpConfig.Builder http =
        RaftHttpConfig.builder(config.id, config.cluster).advertisedUrls(config.urls);
    PeerPort.configure(http, config.listenUrls, config.tls);
    Map<MemberId, PeerUrls> known = new TreeMap<>();
    config.known.forEach((id, at) -> known.put(id, config.urlMapper.apply(at)));
    Versions versions = new Versions(config.tls);
    AuthSettings auth = config.tokens.settings(AuthSettings.DEFAULT.bcryptCost());
    this.assembly =
        new Assembly(
            config.lock,
            http,
            new Rules(2, config.maxLearners, auth, versions.quirks()),
            store -> new EtcdMemberFormat(config.urlMapper, config.maxLearners),
            known,
            config.knownIndex,
            config.retainLogFrom,
            builder ->
                builder
                    .urls(config.urls)
                    .priority(0)
                    .snapshotCount(SNAPSHOT_COUNT)
                    .snapshotCatchUpEntries(config.keepEntries));
    this.node = assembly.node();
    this.replica = assembly.replica();
    this.duties = new Duties(replica, versions, known, config.name);
    this.urls = config.urls;
    assembly.appendDigests();
    assembly.onTransport(duties::serve);
  }

  /**
   * Locks a data directory, creating it if necessary, for a {@link ReplicaConfig}. Blocks.
   *
   * @throws IllegalArgumentException if another member holds the lock
   */
  public static DirectoryLock lock(Path dataDir) {
    return Assembly.lock(dataDir);
  }

  /** Opens a replica without starting it. Blocks on the file system. */
  public static EtcdReplica open(ReplicaConfig config) {
    try {
      return new EtcdReplica(config);
    } catch (IOException e) {
      throw new UncheckedIOException("data directory: " + config.lock.directory() + ": " + e, e);
    }
  }

  /**
   * Binds the peer URLs and starts following the leader. Reads and watches wait for {@link
   * #onCaughtUp}. The caller must call {@link #stop} even if this fails. Fails with an {@link
   * IllegalStateException} if the replica was stopped before.
   */
  public Mono<Void> start() {
    return Mono.<Void>fromRunnable(this::startBlocking).subscribeOn(Schedulers.boundedElastic());
  }

  private synchronized void startBlocking() {
    if (stopped) {
      throw new IllegalStateException("the learner was stopped before it was started");
    }
    duties.fetchVersions().block(VERSION_TIMEOUT);
    tasks.add(duties.run(node.statuses()).subscribe());
    assembly.stateMachine().onDamage().subscribe(nothing -> {}, this::terminate);
    node.start().block();
    node.onTermination().subscribe(nothing -> {}, this::terminate);
    running.tryEmitEmpty();
    log.info(
        "learner {} of cluster {} at {}, log applied to {}",
        MemberId.of(replica.memberId()),
        replica.cluster(),
        urls,
        Long.toUnsignedString(replica.store().appliedIndex()));
    catchUp();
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

  /**
   * Stops the replica; all acknowledged entries are on disk. The caller then releases the lock.
   * Waits for a concurrent {@link #start}, which would otherwise leak ports and files.
   */
  public Mono<Void> stop() {
    return Mono.fromRunnable(() -> end("the replica was stopped", null))
        .then(Mono.<Void>fromRunnable(this::stopBlocking).subscribeOn(Schedulers.boundedElastic()));
  }

  private synchronized void stopBlocking() {
    if (stopped) {
      return;
    }
    stopped = true;
    Flux.fromIterable(servers)
        .flatMap(ApiServer::close)
        .then()
        .timeout(STEP_TIMEOUT)
        .onErrorComplete()
        .then(assembly.stop(false))
        .block();
    running.tryEmitEmpty();
    tasks.dispose();
    assembly.close();
    terminated.tryEmitEmpty();
    log.info("learner {} stopped", MemberId.of(replica.memberId()));
  }

  /**
   * Completes when the replica has stopped, or fails with the cause of its termination, such as a
   * {@link MemberRemovedException}. The caller must then still call {@link #stop}.
   */
  public Mono<Void> onTermination() {
    return terminated.asMono();
  }

  private void terminate(Throwable cause) {
    boolean removed = cause instanceof MemberRemovedException;
    if (!removed) {
      log.error("fatal error, stopping", cause);
    }
    end("replica terminated: " + cause.getMessage(), removed ? null : cause);
    terminated.tryEmitError(cause);
  }

  /** Fails all pending and future operations. The first reason wins. */
  private void end(String why, @Nullable Throwable cause) {
    if (end == null) {
      ReplicaException last = new ReplicaException(why, cause);
      end = last;
      caughtUp.tryEmitError(last);
      ended.tryEmitError(last);
    }
  }

  private void requireServing() {
    ReplicaException failure = end != null ? end : mismatch;
    if (failure != null) {
      throw failure;
    }
  }

  private KvStore keys() {
    requireServing();
    return replica.store().keys();
  }

  /**
   * Serves etcd's client API, read-only and without TLS, until the replica stops.
   *
   * @param port 0 for a free one
   * @return the bound address
   */
  public Mono<InetSocketAddress> serve(String host, int port) {
    return ApiServer.start(ApiRoutes.forReplica(host()), host, port, null)
        .doOnNext(servers::add)
        .flatMap(
            server -> {
              // A concurrent stop either finds the server in the list, or has set this before.
              ReplicaException failure = end;
              return failure == null
                  ? Mono.just(server.address())
                  : server.close().then(Mono.<InetSocketAddress>error(failure));
            });
  }

  LocalMember host() {
    // The timeouts are etcd's defaults.
    return new ReplicaHost(
        replica,
        LocalMember.DEFAULT_QUOTA_BYTES,
        Duration.ofSeconds(1),
        Duration.ofSeconds(7),
        Mono.defer(this::upToDate).then(),
        onCaughtUp(),
        this::requireServing);
  }

  /** Returns the status of the Raft node. */
  public NodeStatus status() {
    return node.status();
  }

  /** Returns the size of the store's file, in bytes. */
  public long storeBytes() {
    return replica.store().size().total();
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
    requireServing();
    return replica.read(store -> store.keys().range(key, end, options));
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
  public Flux<WatchResponse> watch(ByteString key, ByteString end, long from) {
    Watch.Options options = new Watch.Options(from, false, event -> true);
    Mono<Void> differs = mismatches.asFlux().next().flatMap(Mono::error);
    Flux<WatchResponse> responses =
        WatchFlux.of(
            wake -> keys().watches().watch(key, end, options, wake),
            EtcdReplica::poll,
            Schedulers.boundedElastic());
    return Interruption.on(ended.asMono().or(differs), onCaughtUp().thenMany(responses));
  }

  private static boolean poll(Watch watch, Consumer<WatchResponse> responses) {
    Watch.Batch batch = watch.poll();
    if (batch == null) {
      return false;
    }
    responses.accept(
        WatchResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(batch.revision()))
            .addAllEvents(batch.events())
            .build());
    return true;
  }

  // ---- log and repair

  /**
   * Reads about 1 MiB of committed entries from an index on, once the replica has started; see
   * {@link LogAccess#read}.
   */
  public Mono<List<Entry>> entries(long from) {
    return running.asMono().then(node.log().read(from, PAGE_BYTES));
  }

  /**
   * Emits a snapshot that covers an index, in the format of {@code etcdctl snapshot save}; empty if
   * the replica has stopped.
   */
  public Mono<SnapshotInfo> snapshotCovering(long index) {
    return node.log().snapshotCovering(index).onErrorComplete(RequestException.class);
  }

  /** Computes etcd's HashKV up to a revision, 0 for the latest, even while suspended. Blocks. */
  public HashKVResponse hash(long revision) {
    KvHash hash = replica.store().hash(revision);
    return HashKVResponse.newBuilder()
        .setHash(hash.value())
        .setHashRevision(hash.revision())
        .setCompactRevision(hash.compactRevision())
        .build();
  }

  /** Fails watches, and reads until {@link #resume}, because the keys differ from the cluster's. */
  public void suspend(String reason) {
    ReplicaException found = new ReplicaException(reason, null);
    mismatch = found;
    mismatches.tryEmitNext(found);
  }

  /** Serves reads again after {@link #suspend}. */
  public void resume() {
    mismatch = null;
  }

  /**
   * Replaces the store with a member's snapshot, which must end with its digest, and replays the
   * missing entries from the log. Blocks. If the snapshot is ahead of the log, the replica cannot
   * be restarted until the log has caught up.
   */
  public void restore(Path snapshot) throws IOException {
    if (!SnapshotDigest.check(snapshot)) {
      throw new IOException("a member's database came without its digest (expected: at its end)");
    }
    assembly
        .stateMachine()
        .replace(
            snapshot,
            index ->
                entries(index)
                    .onErrorComplete(CompactedException.class)
                    .blockOptional(STEP_TIMEOUT)
                    .orElse(List.of()));
  }

  // ---- freshness --------------------------------------------------------------------------------

  /**
   * Waits until the replica has applied everything that the cluster had committed at the time of
   * the request. A subsequent read is linearizable.
   *
   * @return the local revision at that point
   */
  public Mono<Long> upToDate() {
    return replica
        .barrier()
        .takeUntilOther(ended.asMono())
        .publishOn(Schedulers.boundedElastic()) // Subscribers may block.
        .then(Mono.fromSupplier(this::revision))
        .doOnNext(revision -> caughtUp.tryEmitEmpty());
  }

  /** Waits until the replica has reached a revision. Completes on a thread that may block. */
  public Mono<Long> reached(long revision) {
    return assembly
        .stateMachine()
        .revisions()
        .filter(now -> now >= revision)
        .next()
        .takeUntilOther(ended.asMono())
        .publishOn(Schedulers.boundedElastic())
        .thenReturn(revision);
  }
}
