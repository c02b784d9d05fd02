// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.ClusterId;
import io.raftwire.RaftwireException;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.concurrent.Blocking;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Gives a founder the state of a backup, as a snapshot whose members are the founders, and whose
 * index is after an {@link IndexJump}. The backup is verified before the cluster is founded, and
 * installed afterwards. Until that is complete the log is empty, so a start after a crash repeats
 * it. The blocking methods run on an apply thread.
 */
public final class Restore {

  private static final Logger logger = LoggerFactory.getLogger(Restore.class);

  /** A verified backup. The hosts' catalog is founded with a backup, but has no section in it. */
  private record Source(BackupFile file, BackupFile.@Nullable Section section) {

    StoredGroup.Builder describe(ClusterId cluster) {
      return StoredGroup.newBuilder()
          .setBackupId(file.id())
          .setBackupIndex(section == null ? 0 : LogStart.after(section.index(), cluster))
          .setBackupReplicas(section == null ? 0 : section.replicas());
    }
  }

  private final NodeContext node;
  private final Origin origin;
  private final LogWriter writer;
  private final Executor applyPool;
  private volatile @Nullable Source source;

  public Restore(NodeContext node, Origin origin, LogWriter writer, Executor applyPool) {
    this.node = node;
    this.origin = origin;
    this.writer = writer;
    this.applyPool = applyPool;
  }

  /** Verifies a group's part of a backup, and returns what its founder stores about it; blocks. */
  public static StoredGroup.Builder describe(Path backup, long group, ClusterId cluster) {
    return read(backup, group).describe(cluster);
  }

  /** Verifies a group's part of a backup; without a group, the backup must have exactly one. */
  private static Source read(Path backup, @Nullable Long group) {
    try {
      BackupFile file = BackupFile.open(backup);
      if (group != null && group == DataDirectory.CATALOG_GROUP) {
        return new Source(file, null);
      }
      List<BackupFile.Section> found =
          file.sections().stream().filter(one -> group == null || one.group() == group).toList();
      if (found.size() != 1) {
        throw new IOException(
            "it has %d groups (expected: %s)"
                .formatted(
                    file.sections().size(),
                    group == null ? "one, for a single node" : "group " + group + " among them"));
      }
      file.verify(found.get(0));
      return new Source(file, found.get(0));
    } catch (IOException e) {
      throw refusal(backup, e);
    }
  }

  /** Reads a backup's table of groups; blocks. */
  public static BackupFile open(Path backup) {
    try {
      return BackupFile.open(backup);
    } catch (IOException e) {
      throw refusal(backup, e);
    }
  }

  /** Like {@link #open(Path)}, but requires that the file still is the backup with an id. */
  public static BackupFile open(Path backup, long id) {
    BackupFile file = open(backup);
    if (file.id() != id) {
      throw refusal(
          backup,
          new IOException(
              "the file was replaced (expected: the backup with which the restore began); put that back, or give up its remaining groups by deleting raft.backup, if the directory has one"));
    }
    return file;
  }

  private static RaftwireException refusal(Path backup, IOException cause) {
    String problem = cause instanceof FileSystemException ? cause.toString() : cause.getMessage();
    return new RaftwireException("cannot restore from " + backup + ": " + problem, cause);
  }

  /** Verifies the backup if the replica may need it; blocks. */
  public void verify() throws IOException {
    Identity identity = log().identity();
    boolean admitted = identity != null && identity.isAdmitted();
    long foundedWith = identity == null ? 0 : LocalIdentity.stored(identity).getBackupId();
    boolean pending = isPending(foundedWith);
    load(pending || !admitted);
    if (pending && backupId() != foundedWith) {
      throw new RaftwireException(
          "%s has an unfinished restore (expected: the backup with which the cluster was founded)"
              .formatted(node.settings().directory()));
    }
  }

  private boolean isPending(long foundedWith) {
    return foundedWith != 0 && log().lastIndex() == 0;
  }

  private GroupLog log() {
    return writer.directory().log().group(node.group());
  }

  private void load(boolean needed) throws IOException {
    Origin.Backup backup = origin.backup();
    if (needed
        && backup != null
        && source == null
        && (!backup.placed() || isPlaced(backup.file()))) {
      source = read(backup.file(), backup.group());
    }
  }

  /** Returns the id of the backup with which the replica would found, or 0. From any thread. */
  long backupId() {
    Source from = source;
    return from == null ? 0 : from.file().id();
  }

  /** Returns what the founder stores about its backup. */
  public StoredGroup.Builder describe(ClusterId cluster) {
    Source from = Objects.requireNonNull(source);
    logger.info("{}: founding a new cluster from {}", node.settings(), from.file().path());
    return from.describe(cluster);
  }

  /** Notes that another member has founded the cluster from the same backup. */
  void ignore() {
    logger.info(
        "{}: ignoring its backup, and joining the cluster that was restored from it",
        node.settings());
    source = null;
  }

  /** Installs the backup, if the replica has founded its cluster with one and has not done so. */
  public Mono<Void> install(LocalIdentity identity) {
    Source from = source;
    BackupFile.Section section = from == null ? null : from.section();
    long index = identity.stored().getBackupIndex();
    Mono<Void> install =
        from == null || section == null || !isPending(identity.stored().getBackupId())
            ? Mono.empty()
            : Blocking.call(applyPool, () -> extract(from.file(), section, index))
                .then(
                    writer.writeAndSync(() -> install(index, section.term(), identity.founders())));
    Origin.Backup backup = origin.backup();
    // A host deletes the file itself, after its groups.
    boolean spent = backup != null && backup.placed() && backup.group() == null;
    return spent
        ? install
            .then(
                Blocking.call(applyPool, () -> deletePlaced(Objects.requireNonNull(backup).file())))
            .then()
        : install;
  }

  /** Returns whether the admin tool has placed a backup, or a link to one; blocks. */
  public static boolean isPlaced(Path file) throws IOException {
    // A member that ignored a dangling link would wait for a cluster that nobody restores.
    if (Files.isSymbolicLink(file) && !Files.exists(file)) {
      throw new RaftwireException(
          "%s links to %s, which does not exist (expected: the backup, until it is restored); put it back, or delete the link to give up what it has yet to restore"
              .formatted(file, Files.readSymbolicLink(file)));
    }
    return DurableFiles.attributes(file) != null;
  }

  /** Deletes a backup that has taken effect, or the link to it, so that it never does again. */
  public static boolean deletePlaced(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      DurableFiles.syncDirectory(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }
    return true;
  }

  private boolean extract(BackupFile file, BackupFile.Section section, long index)
      throws IOException {
    SnapshotDirectory snapshots = writer.directory().snapshots(node.group());
    snapshots.deleteBefore(Long.MAX_VALUE);
    try {
      file.extract(section, snapshots, index);
    } catch (IOException e) {
      throw refusal(file.path(), e);
    }
    return true;
  }

  private void install(long index, long term, List<Member> founders) throws IOException {
    Members members =
        new Members(founders.stream().collect(Collectors.toMap(Member::id, one -> one)), Set.of());
    IndexJump.install(log(), index, term, members);
  }
}
