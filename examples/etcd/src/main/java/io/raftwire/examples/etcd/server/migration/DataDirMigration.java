// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.migration;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.examples.etcd.replication.EtcdMemberFormat;
import io.raftwire.examples.etcd.store.backend.Bucket;
import io.raftwire.examples.etcd.store.bolt.BoltFile;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.wal.Wal;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a Go etcd data directory, written by etcd itself or by {@code etcdutl snapshot restore}.
 * The database becomes a snapshot, as if a leader had sent it, and the WAL entries after it are
 * copied to this member's log.
 */
public final class DataDirMigration {

  private static final Logger log = LoggerFactory.getLogger(DataDirMigration.class);

  /** Exists from before the directory has an identity until the log is complete. */
  private static final String INCOMPLETE = "migration-incomplete";

  private final Path member;
  private final Path database;
  private final Path walDir;
  private final Map<MemberId, io.raftwire.raft.node.Member> members = new TreeMap<>();
  private final TreeSet<MemberId> removed = new TreeSet<>();
  private final EtcdMemberFormat format = new EtcdMemberFormat(UnaryOperator.identity(), 1);
  private long applied;
  private long term;

  private DataDirMigration(Path member, Path walDir) {
    this.member = member;
    this.walDir = walDir;
    this.database = member.resolve("snap").resolve("db");
  }

  /**
   * Migrates if the directory has etcd's data and no identity yet. A migration interrupted by a
   * crash is repeated.
   *
   * @param walDir etcd's {@code --wal-dir}, or null if it had none
   */
  public static void run(DirectoryLock lock, @Nullable Path walDir) throws IOException {
    Path member = lock.directory().resolve("member");
    boolean interrupted = Files.exists(lock.directory().resolve(INCOMPLETE));
    if (!interrupted && (lock.owner().isPresent() || !Files.exists(member))) {
      return;
    }
    if (!Files.exists(member)) {
      // The log may lack entries and a vote that etcd has acknowledged.
      throw new IllegalArgumentException(
          member
              + " is missing, but its migration has not finished (expected: etcd's data; or remove"
              + " the member from its cluster and add it again with an empty data directory)");
    }
    try {
      new DataDirMigration(member, walDir == null ? member.resolve("wal") : walDir).migrate(lock);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          member
              + " cannot be migrated: "
              + e.getMessage()
              + " (expected: the directory of a stopped etcd, and its --wal-dir if it had one."
              + " Otherwise save its keys with"
              + " \"etcdctl snapshot save\", and start from the output of"
              + " \"etcdutl snapshot restore\")",
          e);
    }
  }

  private void migrate(DirectoryLock lock) throws IOException {
    Path dataDir = lock.directory();
    requireStopped();
    readDatabase();
    Wal wal = Wal.read(walDir, applied);
    MemberId self = MemberId.of(wal.owner().getNodeID());
    if (applied != 0) {
      requireKnown(self);
    }
    WalDirectory.link(dataDir, walDir);
    DurableFiles.replace(dataDir.resolve(INCOMPLETE), ByteBuffer.allocate(0));
    ClusterId cluster = ClusterId.of(wal.owner().getClusterID());
    long directoryId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    lock.importLog(
        new DirectoryLock.Ownership(self, cluster, directoryId),
        applied == 0 ? null : snapshot(wal),
        database,
        wal.entries(),
        hardState(wal));
    Files.delete(dataDir.resolve(INCOMPLETE));
    DurableFiles.syncDirectory(dataDir);
    // Prevents starting the Go etcd again by mistake, which could vote twice in a term.
    Path kept = dataDir.resolve("member.taken");
    if (WalDirectory.isDedicated(dataDir, walDir)) {
      Path ownWal = member.resolve("wal");
      DurableFiles.createDirectories(ownWal);
      for (Path file : walFiles()) {
        Files.move(file, ownWal.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
      DurableFiles.syncDirectory(ownWal);
      DurableFiles.syncDirectory(walDir);
    }
    DurableFiles.rename(member, kept);
    log.info(
        "migrated etcd's data up to entry {}; the original is now in {} and can be deleted",
        Long.toUnsignedString(applied + wal.entries().size()),
        kept);
  }

  /** Fails if etcd is still running, in which case it holds a lock on the WAL. */
  private void requireStopped() throws IOException {
    for (Path file : walFiles()) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        if (channel.tryLock() == null) {
          throw new IOException("an etcd is running on it");
        }
      }
    }
  }

  private List<Path> walFiles() throws IOException {
    try (Stream<Path> files = Files.list(walDir)) {
      return files.filter(each -> each.toString().endsWith(".wal")).toList();
    }
  }

  /**
   * Fails for a database restored by etcdctl 3.4, which still lists the previous cluster's members.
   */
  private void requireKnown(MemberId self) throws IOException {
    if (!members.containsKey(self)) {
      throw new IOException(
          "member " + self + " is not in its database, but " + members.keySet() + " are");
    }
  }

  private void readDatabase() throws IOException {
    try (BoltFile file = new BoltFile(database)) {
      file.scan(Bucket.META.label(), this::readMeta);
      file.scan(Bucket.MEMBERS.label(), (id, stored) -> add(Member.of(stored)));
      file.scan(
          Bucket.MEMBERS_REMOVED.label(),
          (id, stored) -> removed.add(MemberId.parse(id.toStringUtf8())));
    }
  }

  private void readMeta(ByteString name, ByteString value) {
    switch (name.toStringUtf8()) {
      case "consistent_index" -> applied = value.asReadOnlyByteBuffer().getLong();
      case "term" -> term = value.asReadOnlyByteBuffer().getLong();
      default -> {}
    }
  }

  private void add(Member one) {
    MemberId id = MemberId.of(one.id());
    members.put(id, format.member(id, one.peerUrls(), !one.learner()));
  }

  private Snapshot snapshot(Wal wal) throws IOException {
    // The database records the term since etcd 3.5.
    long last = wal.term() == 0 ? term : wal.term();
    if (last == 0) {
      throw new IOException("the term of entry " + applied + " is unknown");
    }
    Members all = new Members(members, removed);
    return Snapshot.newBuilder()
        .setData(format.write(all))
        .setMetadata(
            SnapshotMetadata.newBuilder()
                .setIndex(applied)
                .setTerm(last)
                .setConfState(all.toConfState()))
        .build();
  }

  /**
   * Raises the commit index to the applied index: etcd may apply an entry before it persists the
   * commit index.
   */
  private HardState hardState(Wal wal) {
    HardState state = wal.hardState();
    return Long.compareUnsigned(state.getCommit(), applied) < 0
        ? state.toBuilder().setCommit(applied).build()
        : state;
  }
}
