// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.node;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.examples.etcd.replication.DataDirLock;
import io.raftwire.examples.etcd.replication.DeferredSnapshotStore;
import io.raftwire.examples.etcd.replication.EtcdMemberFormat;
import io.raftwire.examples.etcd.replication.EtcdStateMachine;
import io.raftwire.examples.etcd.replication.Failures;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.apply.Rules;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.learner.cluster.KnownMembers;
import io.raftwire.examples.learner.cluster.Publication;
import io.raftwire.examples.learner.feed.Feed;
import io.raftwire.examples.learner.feed.FeedEvent;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * A running learner: a Raft node that never leads, its state machine, and the feed. {@link #start},
 * {@link #stop} and {@link #open} block.
 */
public final class LearnerNode {

  private static final Logger log = LoggerFactory.getLogger(LearnerNode.class);

  private static final long PAGE_BYTES = 1 << 20;
  private static final long SNAPSHOT_COUNT = 10_000;
  private static final Duration VERSION_INTERVAL = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final LearnerConfig config;
  private final MemberId self;
  private final DataDirLock lock;
  private final Map<MemberId, PeerUrls> known = new TreeMap<>();
  private final EtcdStateMachine stateMachine;
  private final RaftHttpTransport transport;
  private final RaftNode<ByteString, Outcome, EtcdStateMachine> node;
  private final Versions versions;
  private final Feed feed;
  private final Scheduler readers =
      Schedulers.newBoundedElastic(4, 1_000, "learner-feed", 60, true);
  private final Disposable.Composite subscriptions = Disposables.composite();
  private final Sinks.Empty<Void> running = Sinks.empty();
  private final Sinks.One<Termination> onTermination = Sinks.one();
  private volatile long readFrom = Long.MAX_VALUE;
  private boolean stopped;
  private NodeStatus seen;

  private LearnerNode(
      LearnerConfig config, DataDirLock lock, Versions versions, EtcdStateMachine stateMachine) {
    this.config = config;
    this.self = config.identity().memberId();
    this.lock = lock;
    KnownMembers joined = KnownMembers.read(config.dataDir());
    joined.urls().forEach((id, urls) -> known.put(id, config.urlMapper().apply(urls)));
    this.versions = versions;
    this.stateMachine = stateMachine;
    stateMachine.appendDigests();
    DeferredSnapshotStore snapshots = new DeferredSnapshotStore();
    RaftHttpConfig.Builder builder =
        RaftHttpConfig.builder(self, config.identity().clusterId())
            .listenUrls(config.listenUrls())
            .advertisedUrls(config.identity().urls())
            .snapshotStore(new SnapshotFiles(snapshots));
    if (config.tls() != null) {
      builder.tls(config.tls());
    }
    this.transport = RaftHttpTransport.create(builder.build());
    this.node =
        stateMachine
            .node(
                self,
                config.identity().clusterId(),
                new EtcdMemberFormat(config.urlMapper(), config.maxLearners()))
            .directory(config.dataDir())
            .transport(snapshots.factoryOf(transport))
            .urls(config.identity().urls())
            .priority(0)
            .knownMembers(known, joined.index())
            .snapshotCount(SNAPSHOT_COUNT)
            .snapshotCatchUpEntries(config.keepEntries())
            .retainLogFrom(() -> readFrom)
            .build();
    this.seen = node.status();
    transport.addRoutes(
        new PeerRoutes(
                versions, () -> Member.text(stateMachine.store().members().all()), this::peerUrls)
            ::install);
    this.feed = new Feed(this::entries, this::snapshot, readers);
  }

  private Mono<List<Entry>> entries(long from) {
    return running.asMono().then(node.log().read(from, PAGE_BYTES));
  }

  private Mono<SnapshotInfo> snapshot(long index) {
    return node.log().snapshotCovering(index).onErrorComplete(RequestException.class); // Stopped.
  }

  /**
   * Opens a learner on its data directory without starting it.
   *
   * @throws IllegalArgumentException if another process has locked the directory
   */
  public static LearnerNode open(LearnerConfig config) {
    DataDirLock lock = DataDirLock.acquire(config.dataDir());
    try {
      return open(config, lock);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Opens a learner on a data directory that the caller has already locked.
   *
   * @param lock released when the learner is stopped
   */
  public static LearnerNode open(LearnerConfig config, DataDirLock lock) {
    Versions versions = new Versions(config.tls());
    Rules rules = new Rules(2, config.maxLearners(), config.auth(), versions.quirks());
    @Nullable EtcdStateMachine stateMachine = null;
    try {
      stateMachine = new EtcdStateMachine(config.dataDir(), rules);
      return new LearnerNode(config, lock, versions, stateMachine);
    } catch (IOException | RuntimeException e) {
      if (stateMachine != null) {
        stateMachine.close();
      }
      throw e instanceof RuntimeException known
          ? known
          : new UncheckedIOException(
              "data directory: " + config.dataDir() + ": " + e, (IOException) e);
    }
  }

  /**
   * Verifies that the listen URLs can be bound. Call it before joining the cluster.
   *
   * @throws IllegalArgumentException naming the URL that cannot be bound
   */
  public static void requireFree(PeerUrls listen) {
    for (PeerUrl url : listen.urls()) {
      try {
        String socketPath = url.socketPath().orElse(null);
        if (socketPath == null) {
          try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(url.host(), url.port()));
          }
        } else {
          listenOnce(PeerUrls.of(url.toString().replaceFirst("^unixs:", "unix:")));
        }
      } catch (IOException | RaftwireException e) {
        throw new IllegalArgumentException(
            "listen peer URL: %s (expected: a free address of this machine): %s"
                .formatted(url, e.getMessage()),
            e);
      }
    }
  }

  /** Leaves it to a transport to distinguish a stale socket file from one that is in use. */
  private static void listenOnce(PeerUrls urls) {
    RaftTransport trial =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1)).listenUrls(urls).build());
    trial.start().then(trial.stop()).block();
  }

  /** Returns the transport, for its events and for tests. */
  public RaftTransport transport() {
    return transport;
  }

  /** Returns the current store. Installing a snapshot replaces the instance. */
  public EtcdStore store() {
    return stateMachine.store();
  }

  /** Applies the reader to {@link #store}, which stays open until the reader returns. */
  public <T extends @Nullable Object> T read(Function<EtcdStore, T> reader) {
    return stateMachine.read(reader);
  }

  /**
   * Completes once everything that the cluster had committed at the time of the request is applied
   * (Raft's ReadIndex). Fails with etcd's error if that takes longer than the request timeout.
   */
  public Mono<Void> upToDate() {
    return node.readIndex().then().onErrorMap(Failures::translated);
  }

  /** Emits the store's current revision, then again whenever it increases. */
  public Flux<Long> revisions() {
    return stateMachine.revisions();
  }

  /**
   * Replaces the store with a member's database and replays the missing entries from the log.
   * Blocks. If the database is ahead of the log, the learner cannot be restarted until the log has
   * caught up.
   */
  public void replaceStore(Path database) throws IOException {
    stateMachine.replace(
        database,
        index ->
            entries(index)
                .onErrorComplete(CompactedException.class)
                .blockOptional(STOP_TIMEOUT)
                .orElse(List.of()));
  }

  /** Returns the status of the Raft node. */
  public NodeStatus status() {
    return node.status();
  }

  /** Emits the committed log from an index on; see {@link Feed#from}. */
  public Flux<FeedEvent> feed(long from) {
    return feed.from(from);
  }

  /** Emits the committed log in batches; see {@link Feed#pages}. */
  public Flux<List<FeedEvent>> pages(long from) {
    return feed.pages(from);
  }

  /**
   * Records that the feed has been consumed up to this index. The log retains later entries up to 2
   * GiB; beyond that, a snapshot replaces them.
   */
  public void delivered(long index) {
    readFrom = index + 1;
  }

  /** Emits the reason when the learner terminates without being stopped. */
  public Mono<Termination> onTermination() {
    return onTermination.asMono();
  }

  /**
   * Binds the peer URLs and starts following the leader. The caller must call {@link #stop} even if
   * this fails.
   *
   * @throws IllegalStateException if the learner was stopped before
   */
  public synchronized void start() {
    if (stopped) {
      throw new IllegalStateException("the learner was stopped before it was started");
    }
    versions.fetch(peerUrls()).block(Duration.ofSeconds(5));
    subscriptions.add(node.statuses().subscribe(this::changed));
    subscriptions.add(
        Flux.interval(VERSION_INTERVAL)
            .onBackpressureDrop()
            .concatMap(tick -> versions.fetch(peerUrls()).then(Mono.fromRunnable(this::publish)))
            .subscribe());
    stateMachine.onDamage().subscribe(nothing -> {}, this::terminate);
    node.start().block();
    node.onTermination().subscribe(nothing -> {}, this::terminate);
    running.tryEmitEmpty();
    log.info(
        "learner {} of cluster {} at {}, log applied to {}",
        self,
        config.identity().clusterId(),
        config.identity().urls(),
        Long.toUnsignedString(stateMachine.store().appliedIndex()));
  }

  /**
   * Stops the learner; all acknowledged entries are on disk. Waits for a concurrent {@link #start},
   * which would otherwise leak ports and files.
   */
  public synchronized void stop() {
    if (stopped) {
      return;
    }
    stopped = true;
    // Hold the directory lock until the log is closed and nothing is applied any more.
    node.stop()
        .doOnError(e -> log.warn("unclean shutdown: {}", e.toString()))
        .onErrorComplete()
        .then(node.onTermination().onErrorComplete())
        .then(transport.stop().onErrorComplete()) // In case the node has not started.
        .block();
    running.tryEmitEmpty();
    subscriptions.dispose();
    // Bounded wait: a subscriber stuck on an event must not keep the directory locked.
    readers.disposeGracefully().timeout(STOP_TIMEOUT).onErrorComplete().block();
    try (lock) {
      stateMachine.close();
    } catch (RuntimeException e) {
      // The log has whatever the store lacks, and throwing would mask the caller's reason to stop.
      log.warn("unclean shutdown of the store: {}", e.toString());
    }
    log.info("learner {} stopped", self);
  }

  private void terminate(Throwable cause) {
    if (cause instanceof MemberRemovedException) {
      onTermination.tryEmitValue(new Termination(true, String.valueOf(cause.getMessage()), null));
    } else {
      log.error("fatal error, stopping", cause);
      onTermination.tryEmitValue(new Termination(false, String.valueOf(cause.getMessage()), cause));
    }
  }

  // ---- members

  private void changed(NodeStatus now) {
    NodeStatus before = seen;
    seen = now;
    if (now.leader().isPresent()
        && (now.term() != before.term() || !now.leader().equals(before.leader()))) {
      log.info("following {} in term {}", now.leader().get(), Long.toUnsignedString(now.term()));
    }
    Map<MemberId, PeerUrls> earlier = urls(before.members());
    urls(now.members())
        .forEach(
            (id, urls) -> {
              PeerUrls known = earlier.remove(id);
              if (known == null || !urls.equals(known)) {
                log.info("member {} {} [{}]", id, known == null ? "added" : "moved", urls);
              }
            });
    earlier.keySet().forEach(id -> log.info("member {} removed", id));
    if (isVoter(now) && !isVoter(before)) {
      log.warn(
          "this learner was promoted to a voter: it counts in the quorum now, but never leads"
              + " (expected: a learner; run it with --leave, then join again)");
    }
  }

  private boolean isVoter(NodeStatus status) {
    return status.members().voters().contains(self);
  }

  private static Map<MemberId, PeerUrls> urls(Members members) {
    Map<MemberId, PeerUrls> urls = new TreeMap<>();
    members.all().forEach((id, member) -> urls.put(id, member.urls()));
    return urls;
  }

  /** Returns the voters' peer URLs; initially those known when this learner joined. */
  private List<PeerUrl> peerUrls() {
    Members now = node.status().members();
    Map<MemberId, PeerUrls> members = urls(now);
    if (!members.containsKey(self)) {
      members.putAll(known); // The log has not reached this learner's addition yet.
      members.keySet().removeAll(now.removed());
    }
    return members.entrySet().stream()
        .filter(member -> !member.getKey().equals(self))
        .filter(member -> !now.learners().contains(member.getKey()))
        .filter(member -> !member.getValue().equals(EtcdMemberFormat.UNDIALABLE))
        .map(member -> member.getValue().urls().get(0))
        .toList();
  }

  /** Proposes the name unless it is already applied. Called periodically. */
  private void publish() {
    String name = config.name();
    if (name != null && !name.equals(publishedName())) {
      node.status()
          .leader()
          .flatMap(leader -> Publication.proposal(self, leader, name, versions.lowest().cluster()))
          .ifPresent(transport::send);
    }
  }

  private @Nullable String publishedName() {
    Member member = stateMachine.store().members().get(self.value());
    return member == null ? null : member.name();
  }
}
