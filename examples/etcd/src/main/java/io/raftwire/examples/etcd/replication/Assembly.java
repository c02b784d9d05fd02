// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportFactory;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.apply.Rules;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.ForeignCluster;
import io.raftwire.raft.node.spi.ForeignNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Assembles a Raft node, its state machine and its transport in a locked data directory, and shuts
 * them down in order. Shared by the server and the read-only replica.
 */
public final class Assembly {

  private static final Logger log = LoggerFactory.getLogger(Assembly.class);

  private final RaftHttpConfig.Builder http;
  private final EtcdStateMachine stateMachine;
  private final ForeignNode<ByteString, Outcome, EtcdStateMachine> node;
  private final Replica replica;
  private volatile Function<RaftHttpTransport, RaftTransport> prepare = transport -> transport;
  private volatile boolean digests;

  /**
   * Opens the store and builds the node, without starting it. Blocks.
   *
   * @param lock held by the caller until after {@link #close}
   * @param http the member's IDs and URLs, and the settings of its transport
   * @param members creates the format of the membership, given the current store
   * @param known see {@link ForeignCluster}, also for the next two
   * @param settings configures the node
   */
  public Assembly(
      DirectoryLock lock,
      RaftHttpConfig.Builder http,
      Rules rules,
      Function<Supplier<EtcdStore>, EtcdMemberFormat> members,
      Map<MemberId, PeerUrls> known,
      long knownIndex,
      LongSupplier retainLogFrom,
      Consumer<RaftNodeBuilder<?, ?, ?>> settings)
      throws IOException {
    RaftHttpConfig self = http.build();
    this.http = http;
    this.stateMachine = new EtcdStateMachine(lock.directory(), rules);
    try {
      RaftNodeBuilder<ByteString, Outcome, EtcdStateMachine> builder =
          stateMachine.node(self.id()).transport(this::createTransport);
      settings.accept(builder);
      this.node =
          builder.build(
              ForeignCluster.of(
                      self.clusterId(), new EtcdProposals(), members.apply(stateMachine::store))
                  .withKnownMembers(known, knownIndex)
                  .withRetainLogFrom(retainLogFrom)
                  .withLock(lock));
    } catch (RuntimeException e) {
      stateMachine.close();
      throw e;
    }
    this.replica = new Replica(self.id(), self.clusterId(), node, stateMachine);
  }

  /**
   * Locks a data directory, creating it with mode 0700 if necessary. Blocks.
   *
   * @throws IllegalArgumentException if another member holds the lock
   */
  public static DirectoryLock lock(Path dataDir) {
    try {
      DurableFiles.checkDataDirectoryName(dataDir);
      DurableFiles.createDirectories(dataDir);
      if (StoreDirectory.isShared(dataDir)) { // As in etcd, it keeps its mode.
        log.warn(
            "directory {} has the permissions {} (recommended: rwx------)",
            dataDir,
            PosixFilePermissions.toString(Files.getPosixFilePermissions(dataDir)));
      }
      DirectoryLock lock = DirectoryLock.tryAcquire(dataDir);
      if (lock == null) {
        throw new IllegalArgumentException(
            "data directory: " + dataDir + " (expected: one that no other member is using)");
      }
      return lock;
    } catch (IOException e) {
      throw new UncheckedIOException(
          "data directory: " + dataDir + " (expected: one that can be written): " + e, e);
    }
  }

  private RaftTransport createTransport(TransportFactory.Context context) {
    SnapshotStore files = context.snapshotStore();
    http.snapshotStore(digests ? new SnapshotFiles(files) : files);
    return prepare.apply(RaftHttpTransport.create(http.build()));
  }

  /** Returns the node, which the owner starts. */
  public ForeignNode<ByteString, Outcome, EtcdStateMachine> node() {
    return node;
  }

  /** Returns the state machine. */
  public EtcdStateMachine stateMachine() {
    return stateMachine;
  }

  /** Returns the view that the other parts of the member use. */
  public Replica replica() {
    return replica;
  }

  /**
   * Sets the function that receives the transport when the starting node has created it. It may add
   * routes, and returns the transport that the node uses.
   */
  public void onTransport(Function<RaftHttpTransport, RaftTransport> function) {
    prepare = function;
  }

  /**
   * Stores all snapshots, received or taken, in the format of {@code etcdctl snapshot save}. Not
   * for a member that may send them. Call before the node starts.
   */
  public void appendDigests() {
    digests = true;
    stateMachine.appendDigests();
  }

  /**
   * Stops the node and its transport, and never fails. Has no timeout, because the directory must
   * stay locked until the log is closed and nothing is applied any more.
   *
   * @param kill whether to stop as in a crash
   */
  public Mono<Void> stop(boolean kill) {
    return Mono.defer(() -> kill ? node.kill() : node.stop())
        .doOnError(e -> log.warn("raft: unclean shutdown: {}", e.toString()))
        .onErrorComplete()
        .then(node.onTermination().onErrorComplete());
  }

  /** Closes the store, once the node has stopped. Blocks; never fails. */
  public void close() {
    try {
      stateMachine.close();
    } catch (RuntimeException e) {
      // Changes that the store has lost are replayed from the log.
      log.warn("store: unclean shutdown: {}", e.toString());
    }
  }
}
