// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.node;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.examples.etcd.server.EtcdReplica;
import io.raftwire.examples.etcd.server.ReplicaConfig;
import io.raftwire.examples.learner.cluster.EtcdApi;
import io.raftwire.examples.learner.cluster.Identity;
import io.raftwire.examples.learner.cluster.KnownMembers;
import io.raftwire.examples.learner.feed.Feed;
import io.raftwire.examples.learner.feed.FeedEvent;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.node.spi.DirectoryLock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * A running learner: a replica of the cluster's keys, and the feed of its log. {@link #open},
 * {@link #start} and {@link #stop} block.
 */
public final class LearnerNode {

  private static final Logger log = LoggerFactory.getLogger(LearnerNode.class);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final DirectoryLock lock;
  private final EtcdReplica replica;
  private final Feed feed;
  private final Scheduler readers =
      Schedulers.newBoundedElastic(4, 1_000, "learner-feed", 60, true);
  private final Disposable.Composite checks = Disposables.composite();
  private volatile long readFrom = Long.MAX_VALUE;

  private LearnerNode(LearnerConfig config, DirectoryLock lock) {
    Identity self = config.identity();
    KnownMembers joined = KnownMembers.read(config.dataDir());
    this.lock = lock;
    this.replica =
        EtcdReplica.open(
            new ReplicaConfig(lock, self.memberId(), self.clusterId(), self.urls())
                .listenUrls(config.listenUrls())
                .knownMembers(joined.urls(), joined.index())
                .name(config.name())
                .keepEntries(config.keepEntries())
                .retainLogFrom(() -> readFrom)
                .maxLearners(config.maxLearners())
                .tls(config.tls())
                .urlMapper(config.urlMapper())
                .tokens(config.auth()));
    this.feed = new Feed(replica::entries, replica::snapshotCovering, readers);
  }

  /**
   * Opens a learner on its data directory without starting it.
   *
   * @throws IllegalArgumentException if another process has locked the directory
   */
  public static LearnerNode open(LearnerConfig config) {
    DirectoryLock lock = EtcdReplica.lock(config.dataDir());
    try {
      return open(config, lock);
    } catch (RuntimeException e) {
      unlock(lock);
      throw e;
    }
  }

  /**
   * Opens a learner on a data directory that the caller has already locked.
   *
   * @param lock released when the learner is stopped
   */
  public static LearnerNode open(LearnerConfig config, DirectoryLock lock) {
    return new LearnerNode(config, lock);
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

  /** Returns the replica, for reads and watches. */
  public EtcdReplica replica() {
    return replica;
  }

  /**
   * Compares the replica's {@code HashKV} with that of the members at these endpoints every few
   * minutes, until it stops. If most of them disagree with the replica, it replaces the replica's
   * database with one of theirs.
   */
  public ClusterCheck checkAgainst(EtcdApi api) {
    ClusterCheck check = new ClusterCheck(replica, api, lock.directory().resolve("replacement.db"));
    checks.add(check.periodically().subscribe());
    return check;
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

  /** Starts the replica. The caller must call {@link #stop} even if this fails. */
  public void start() {
    replica.start().block();
  }

  /** Stops the replica and the feed, and releases the directory. */
  public void stop() {
    checks.dispose();
    replica.stop().block();
    // Bounded wait: a subscriber stuck on an event must not keep the directory locked.
    readers.disposeGracefully().timeout(STOP_TIMEOUT).onErrorComplete().block();
    unlock(lock);
  }

  private static void unlock(DirectoryLock lock) {
    try {
      lock.close();
    } catch (IOException e) {
      log.warn("unclean shutdown: {}", e.toString());
    }
  }
}
