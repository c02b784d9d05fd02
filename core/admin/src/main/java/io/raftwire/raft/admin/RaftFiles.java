// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.internal.Writeback;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.internal.file.FreeSpace;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.apply.Skips;
import io.raftwire.raft.node.internal.apply.Verdicts;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.proto.LeaderEntry;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.startup.Fence;
import io.raftwire.raft.node.internal.startup.LocalIdentity;
import io.raftwire.raft.node.internal.startup.LogStart;
import io.raftwire.raft.node.internal.startup.Recovery;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.directory.DirectoryReader;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.identity.LockFile;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import io.raftwire.raft.storage.internal.snapshot.Manifest;
import io.raftwire.raft.storage.internal.snapshot.ManifestReader;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Reads and prepares data directories and backups, without a running member. Methods block on the
 * disk, and fail with an {@link IOException} that names the damaged file and the offset. A
 * directory is that of a node, a host, or a composed service's {@code DiskStorage}; {@link
 * #restore} and {@link #skipCommand} refuse the last kind.
 *
 * <p>{@link #inspect}, {@link #verify} and {@link #dump} change no file and take no lock, so they
 * also work beside a running member. The other methods refuse a directory that is in use. Call them
 * as the member's user, since only their owner can read the files that they create.
 */
public final class RaftFiles {

  private static final int MAX_ATTEMPTS = 5;
  private static final int BATCH_BYTES = 1 << 20;
  private static final int SEGMENT_BYTES = 1 << 20;
  private static final String RESTORE_COPY =
      "; to restore a copy of a stopped member's directory, put it in place and run force-new-cluster --copy on it";

  private RaftFiles() {}

  /** Describes a directory or a backup. Verifies the log, but not the snapshots. */
  public static Inspection inspect(Path path) throws IOException {
    return Files.isRegularFile(path)
        ? describe(BackupFile.open(path))
        : read(path, reader -> describe(path, reader));
  }

  /**
   * Describes a directory or a backup, and verifies all checksums, also those of a pending backup.
   * The store of a {@link DurableStateMachine} is the application's, and is not verified.
   */
  public static Inspection verify(Path path) throws IOException {
    if (Files.isRegularFile(path)) {
      BackupInfo.verify(path);
      return inspect(path);
    }
    return read(
        path,
        reader -> {
          if (reader.isComposed()) {
            reader.verifySnapshotFile();
          }
          for (long group : reader.log().groups()) {
            SnapshotDirectory snapshots = reader.snapshots(group);
            snapshots.skips();
            Set<Long> indexes = new TreeSet<>(snapshots.indexes());
            Snapshot latest = reader.log().group(group).snapshot().orElseThrow();
            if (!LogStart.isMark(latest)) {
              indexes.add(latest.getMetadata().getIndex());
            }
            for (long index : indexes) {
              snapshots.header(index);
              if (snapshots.hasData(index)) {
                snapshots.verify(index);
              }
            }
          }
          Inspection found = describe(path, reader);
          if (found.restorePending()) {
            BackupInfo.verify(path.resolve(DataDirectory.BACKUP));
          }
          return found;
        });
  }

  /**
   * Passes the entries of a directory's log to a consumer, in order, a megabyte at a time. A backup
   * has no entries, so it yields the files of its snapshots. Beside a running member, this fails if
   * the member deletes entries before they are read.
   *
   * @param groups those to include; empty for all but the hosts' catalog
   * @param from the first index to include
   * @param to the last index to include
   */
  public static void dump(
      Path path, Set<Long> groups, long from, long to, Consumer<Inspection.Item> items)
      throws IOException {
    if (Files.isRegularFile(path)) {
      BackupFile backup = BackupFile.open(path);
      List<Long> selected =
          select(groups, backup.sections().stream().map(BackupFile.Section::group).toList());
      for (BackupFile.Section section : backup.sections()) {
        if (selected.contains(section.group())
            && from <= section.index()
            && section.index() <= to) {
          dumpFiles(backup, section, items);
        }
      }
      return;
    }
    DirectoryReader reader = read(path, opened -> opened);
    for (long group : select(groups, groups(reader))) {
      GroupLog log = reader.log().group(group);
      long commit = log.hardState().getCommit();
      forEachBatch(
          log,
          from,
          to,
          batch -> {
            for (Entry entry : batch) {
              boolean committed = entry.getIndex() <= commit;
              (reader.isComposed()
                      ? new ComposedEntry(entry, committed).items()
                      : toItems(group, entry, committed))
                  .forEach(items);
            }
          });
    }
  }

  // The only group of a DiskStorage has no identity of its own.
  private static List<Long> groups(DirectoryReader reader) {
    return reader.isComposed() ? List.of(DataDirectory.DEFAULT_GROUP) : reader.log().groups();
  }

  private static void dumpFiles(
      BackupFile backup, BackupFile.Section section, Consumer<Inspection.Item> items)
      throws IOException {
    try (ManifestReader files = backup.manifest(section)) {
      for (Manifest.Item file; (file = files.next()) != null; ) {
        String detail = file.path() + (file.size() < 0 ? "/" : ", " + file.size() + " bytes");
        items.accept(
            new Inspection.Item(
                section.group(),
                section.index(),
                section.term(),
                true,
                "file",
                detail,
                ByteString.EMPTY));
      }
    }
  }

  private static Inspection.StoredReplica requireMember(Path directory, Inspection found)
      throws IOException {
    return found
        .membership()
        .orElseThrow(
            () ->
                new IOException(
                    directory + " belongs to no cluster (expected: the directory of a member)"));
  }

  /**
   * Verifies a backup and places it durably in a directory, which is created if necessary. At its
   * next start, the node or host founds a new cluster from it. Do this for one member; the others
   * join with empty directories. The positions of its commands are beyond those of the backup's
   * cluster.
   *
   * <p>The backup waits in the file {@code raft.backup} until then. <b>If the backup is larger than
   * a quarter of the free space, that file is a symbolic link to it,</b> and the backup must stay
   * at its path, readable for the member, until the member has deleted the link. An initial member
   * waits while another one belongs to a cluster, and any member while a cluster calls its URL.
   * Unlike a {@linkplain #forceNewCluster force}, a restore stops no former member.
   *
   * <p>An initial member waits for such a call for two election timeouts, or for a third of the
   * request timeout if that is shorter. Any other member waits while a cluster has called it in the
   * last 30 election timeouts.
   *
   * @throws IOException also if the directory belongs to a cluster already. After a failure, no
   *     part of the backup remains.
   */
  public static BackupInfo restore(Path backup, Path directory) throws IOException {
    if (!Files.isRegularFile(backup)) {
      throw new IOException(
          "backup: %s (expected: an existing file, and then the directory%s)"
              .formatted(backup, Files.isDirectory(backup) ? RESTORE_COPY : ""));
    } else if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw new IOException("directory: " + directory + " (expected: a directory, not a file)");
    }
    Path placed = directory.resolve(DataDirectory.BACKUP);
    Path temporary = directory.resolve(DataDirectory.BACKUP + ".tmp");
    // The only copy of the backup would otherwise be deleted, or replaced by a link.
    for (Path target : List.of(placed, temporary)) {
      if (Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS)
          && Files.isSameFile(backup, target)) {
        throw new IOException(
            "backup: %s (expected: another file than %s, which a restore replaces)"
                .formatted(backup, target));
      }
    }
    BackupInfo snapshots = BackupInfo.verify(backup);
    DurableFiles.createDataDirectory(directory);
    LockFile lock = LockFile.acquire(directory);
    try (lock) {
      requireNotComposed(directory, RESTORE_COPY);
      WriteAheadLog log = new DirectoryReader(directory).log();
      for (long group : log.groups()) {
        Identity identity = Objects.requireNonNull(log.identity(group));
        if (identity.isAdmitted()) {
          throw new IOException(
              "%s belongs to cluster %s (expected: an empty directory)"
                  .formatted(directory, identity.cluster()));
        }
      }
      Files.deleteIfExists(temporary);
      try {
        copyOrLink(backup, temporary);
        DurableFiles.rename(temporary, placed);
      } finally {
        Files.deleteIfExists(temporary);
      }
    }
    return snapshots;
  }

  // The groups of all hosts may exceed one volume, on which a copy would take the replicas' space.
  private static void copyOrLink(Path backup, Path target) throws IOException {
    FreeSpace.Measurement volume = FreeSpace.measure(Objects.requireNonNull(target.getParent()));
    if (volume.totalBytes() > 0 && Files.size(backup) > volume.freeBytes() / 4) {
      Files.createSymbolicLink(target, backup.toRealPath());
      return;
    }
    try (FileChannel copy =
        DurableFiles.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      Writeback.during(target, () -> Files.copy(backup, Channels.newOutputStream(copy)));
      copy.force(true);
    }
    BackupInfo.verify(target);
  }

  /**
   * Gives a stopped member's directory a new cluster id. At its next start, the node or host
   * becomes the only member of that cluster. Writes that only the other members have stored are
   * lost. The call cannot be undone. Before the member serves, it applies its whole log and takes a
   * snapshot, after which the positions continue beyond those of the former cluster.
   *
   * <p>That start first asks the former members. If it finds a leader or a running majority, it
   * fails, and leaves them as they are. <b>Members that it cannot reach count as lost.</b> So to
   * run a copy beside its cluster, use {@link #forceCopy}.
   *
   * <p>The new cluster keeps contacting the former members. Each one that learns of the force
   * terminates, keeps its data, and does not start again. Former members that are partitioned from
   * the new cluster may go on acknowledging writes, which the new cluster never receives.
   *
   * <p><b>A composed service</b> keeps its cluster id, and gets a new founding id instead. The call
   * rewrites the log atomically, and needs free space for a copy of it. All entries are committed,
   * this member is the only voter, and all other ids are removed for good. A former member that
   * calls the forced one terminates, and keeps its data. Neither this call nor the next start asks
   * the former members, so <b>make sure that they are stopped.</b> Each call removes the members
   * that have joined since the last one, and keeps all commands.
   *
   * @param ended the cluster to which the directory belongs, see {@link Inspection#membership}. A
   *     repeated call for a node or host therefore fails.
   * @return the id of the new cluster; for a composed service, the unchanged one
   * @throws IOException also if the directory is damaged, belongs to another cluster, is forced
   *     already, has learned of another force, or is a composed service's without an entry of a
   *     leader
   */
  public static ClusterId forceNewCluster(Path directory, ClusterId ended) throws IOException {
    return forceNewCluster(directory, ended, new SecureRandom());
  }

  /**
   * Like {@link #forceNewCluster(Path, ClusterId)}, with the source of the new id, for a
   * simulation.
   */
  public static ClusterId forceNewCluster(Path directory, ClusterId ended, RandomGenerator random)
      throws IOException {
    return force(directory, ended, random, false);
  }

  /**
   * Like {@link #forceNewCluster(Path, ClusterId)}, for a copy of a stopped member's directory. It
   * ends no cluster, so the copy can run at a spare URL beside the original one. Like a restored
   * member, it waits while another initial member belongs to a cluster. The copy of a composed
   * service's member forgets its URL, so give it one with {@code ClusterChanges.update}.
   *
   * <p><b>Never start a copy without this call.</b> It has forgotten its votes and its later
   * writes, and could make its cluster lose acknowledged commands.
   */
  public static ClusterId forceCopy(Path directory, ClusterId former) throws IOException {
    return force(directory, former, new SecureRandom(), true);
  }

  private static ClusterId force(
      Path directory, ClusterId ended, RandomGenerator random, boolean isCopy) throws IOException {
    Objects.requireNonNull(ended, "ended");
    requireDataDirectory(directory);
    LockFile lock = LockFile.acquire(directory);
    try (lock) {
      Inspection found = verify(directory);
      Inspection.StoredReplica replica = requireMember(directory, found);
      if (!replica.cluster().equals(ended)) {
        throw new IOException(
            "%s belongs to cluster %s (expected: %s, the one %s)"
                .formatted(
                    directory, replica.cluster(), ended, isCopy ? "that was copied" : "to end"));
      }
      if (found.kind() == Inspection.Kind.COMPOSED) {
        ComposedForce.force(directory, random.nextLong(1, Long.MAX_VALUE), isCopy);
        return ended;
      }
      // The next start would ask about the wrong cluster, and could end a running one.
      if (found.forcePending() && !isCopy) {
        throw new IOException(
            directory + " is forced already (expected: that its member is started next)");
      }
      ClusterId next = ClusterId.of(random.nextLong(1, Long.MAX_VALUE));
      DataDirectory data = DataDirectory.open(directory, () -> {}, SEGMENT_BYTES, 0);
      try {
        GroupLog log = data.log().group(replica.group());
        long successor =
            LocalIdentity.stored(Objects.requireNonNull(log.identity())).getSuccessor();
        if (isCopy) {
          Recovery.markCopy(log, next);
        } else if (successor != 0) {
          // Neither of the two forced clusters would end the other one.
          throw new IOException(
              "a force has ended cluster %s already, which continues as cluster %s (expected: that this member joins it with an empty directory; to read the old data, force a copy with --copy)"
                  .formatted(ended, ClusterId.of(successor)));
        } else {
          Recovery.markForced(log, next, Fence.of(ended, replica.members(), List.of()));
        }
      } finally {
        data.close(true);
      }
      return next;
    }
  }

  /**
   * Makes a stopped member skip the command at which its state machine has failed. Call it for each
   * member that has failed there, and <b>only if no member has applied the command</b>, because the
   * members would then differ, and those that differ from the leader would terminate. A repeated
   * call changes nothing.
   *
   * <p>The command counts as rejected: a retry with its request id fails with a {@link
   * io.raftwire.raft.client.CommandRejectedException} that names the position. A member that was
   * left out stops at the command again. One that lacks the entry receives a snapshot from after
   * it.
   *
   * @param group as in the member's error; 0 for a node
   * @param position as in the member's error
   * @throws IOException also unless this member's state machine has failed at that command, and has
   *     not passed it since
   */
  public static void skipCommand(Path directory, long group, long position) throws IOException {
    requireDataDirectory(directory);
    requireNotComposed(
        directory,
        "; a composed service applies its commands itself, so start a release whose apply stage skips that one");
    DataDirectory data = DataDirectory.open(directory, SEGMENT_BYTES, 0);
    try {
      select(Set.of(group), data.log().groups());
      Skips skips = new Skips(data.snapshots(group));
      Snapshot snapshot = data.log().group(group).snapshot().orElseThrow();
      long covered = Positions.of(snapshot.getMetadata().getIndex());
      if (skips.contains(position) && position != skips.failedPosition()) {
        return;
      } else if (position <= covered) {
        throw new IOException(
            "position: %d (expected: after %d, where the snapshot in %s ends)"
                .formatted(position, covered, directory));
      } else if (skips.failedPosition() <= covered) {
        throw new IOException(
            "the state machine of group %d in %s has failed at no command; start this member, and skip the command if it then fails"
                .formatted(group, directory));
      } else if (position != skips.failedPosition()) {
        throw new IOException(
            "position: %d (expected: %d, at which the state machine of group %d in %s has failed)"
                .formatted(position, skips.failedPosition(), group, directory));
      }
      skips.skipFailed();
    } finally {
      data.close(true);
    }
  }

  private interface Reading<T> {
    T from(DirectoryReader reader) throws IOException;
  }

  // A running member's write or deletion looks like damage, but not twice at the same place.
  private static <T> T read(Path directory, Reading<T> reading) throws IOException {
    requireDataDirectory(directory);
    String earlier = null;
    for (int attempt = 1; ; attempt++) {
      try {
        return reading.from(new DirectoryReader(directory));
      } catch (IOException e) {
        if (attempt == MAX_ATTEMPTS || e.toString().equals(earlier)) {
          throw e;
        }
        earlier = e.toString();
      }
    }
  }

  private static void requireNotComposed(Path directory, String advice) throws IOException {
    Owner owner = new IdentityFile(directory).owner();
    if (owner != null && owner.kind() == Owner.Kind.APPLICATION) {
      throw DataDirectory.belongsToDiskStorage(directory, advice);
    }
  }

  private static void requireDataDirectory(Path directory) throws IOException {
    if (DurableFiles.attributes(directory) == null) {
      throw new IOException(directory + " does not exist");
    }
    List<Path> children = Files.isDirectory(directory) ? DurableFiles.list(directory) : List.of();
    List<String> names = children.stream().map(DurableFiles::name).toList();
    if (names.stream().anyMatch(name -> name.startsWith("raft."))) {
      return;
    }
    // An application often keeps its storage beside its own files.
    Optional<Path> inner =
        children.stream()
            .filter(child -> Files.exists(child.resolve(IdentityFile.NAME)))
            .findFirst();
    if (inner.isPresent() || !(names.contains("log") || names.contains("snapshots"))) {
      throw new IOException(
          "%s is not a data directory (expected: one with the file %s%s)"
              .formatted(
                  directory, IdentityFile.NAME, inner.map(one -> ", such as " + one).orElse("")));
    }
  }

  private static List<Long> select(Set<Long> wanted, List<Long> found) throws IOException {
    Set<Long> missing = new TreeSet<>(wanted);
    found.forEach(missing::remove);
    if (!missing.isEmpty()) {
      throw new IOException("groups: " + missing + " (expected: stored ones)");
    }
    return found.stream()
        .filter(
            group ->
                wanted.isEmpty() ? group != DataDirectory.CATALOG_GROUP : wanted.contains(group))
        .toList();
  }

  private static Inspection describe(BackupFile backup) {
    List<Inspection.StoredReplica> groups =
        backup.sections().stream()
            .map(
                one ->
                    new Inspection.StoredReplica(
                        one.group(),
                        ClusterId.of(0),
                        MemberId.of(0),
                        one.term(),
                        one.index() + 1,
                        one.index(),
                        one.index(),
                        one.term(),
                        List.of(one.index()),
                        Members.NONE,
                        List.of()))
            .toList();
    return new Inspection(
        Inspection.Kind.BACKUP, Optional.empty(), Optional.empty(), groups, false, false);
  }

  private static Inspection describe(Path directory, DirectoryReader reader) throws IOException {
    Optional<Owner> owner = Optional.ofNullable(reader.owner());
    List<Inspection.StoredReplica> groups = new ArrayList<>();
    for (long group : groups(reader)) {
      groups.add(describe(reader, group));
    }
    return new Inspection(
        owner.map(RaftFiles::kind).orElse(Inspection.Kind.UNUSED),
        // A node's id can change until it is admitted.
        owner.map(
            one ->
                one.kind() == Owner.Kind.NODE && !groups.isEmpty()
                    ? groups.get(0).member()
                    : one.id()),
        groups.stream().filter(one -> one.group() == DataDirectory.CATALOG_GROUP).findAny(),
        groups.stream().filter(one -> one.group() != DataDirectory.CATALOG_GROUP).toList(),
        Files.exists(directory.resolve(DataDirectory.BACKUP), LinkOption.NOFOLLOW_LINKS),
        reader.log().groups().stream()
            .anyMatch(
                group ->
                    LocalIdentity.stored(Objects.requireNonNull(reader.log().identity(group)))
                        .getForcing()));
  }

  private static Inspection.Kind kind(Owner owner) {
    return switch (owner.kind()) {
      case NODE -> Inspection.Kind.NODE;
      case HOST -> Inspection.Kind.HOST;
      case APPLICATION -> Inspection.Kind.COMPOSED;
    };
  }

  private static Inspection.StoredReplica describe(DirectoryReader reader, long group)
      throws IOException {
    GroupLog log = reader.log().group(group);
    Owner owner = Objects.requireNonNull(reader.owner());
    Identity identity = log.identity();
    ComposedMembers composed = reader.isComposed() ? new ComposedMembers(log) : null;
    long snapshot = log.snapshot().orElseThrow().getMetadata().getIndex();
    List<Long> latest = snapshot == 0 ? List.of() : List.of(snapshot);
    return new Inspection.StoredReplica(
        group,
        identity == null ? owner.cluster() : identity.cluster(),
        identity == null ? owner.id() : identity.member(),
        log.hardState().getTerm(),
        log.firstIndex(),
        log.hardState().getCommit(),
        log.lastIndex(),
        log.term(log.lastIndex()),
        composed == null ? reader.snapshots(group).indexes() : latest,
        composed == null ? members(log) : composed.withUrls(),
        composed == null ? List.of() : composed.withoutUrls());
  }

  private static Members members(GroupLog log) throws IOException {
    try {
      return orElse(() -> Recovery.lastMembers(log, NativeMemberFormat.INSTANCE), Members.NONE);
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  // The log keeps malformed changes, and etcd has a format of its own.
  static <T> T orElse(Supplier<T> decoded, T otherwise) {
    try {
      return decoded.get();
    } catch (IllegalArgumentException e) {
      return otherwise;
    }
  }

  interface BatchConsumer {
    void accept(List<Entry> batch) throws IOException;
  }

  static void forEachBatch(GroupLog log, long from, long to, BatchConsumer action)
      throws IOException {
    long last = Math.min(to, log.lastIndex());
    try {
      for (long next = Math.max(from, log.firstIndex()); next <= last; ) {
        List<Entry> entries = log.entries(next, last + 1, BATCH_BYTES);
        action.accept(entries);
        next += entries.size();
      }
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private static String describe(LeaderEntry content) {
    return switch (content.getKindCase()) {
      case START -> "start";
      case VERDICT ->
          "at position %d: %s"
              .formatted(
                  content.getVerdict().getPosition(), Verdicts.describe(content.getVerdict()));
      case RULES_VERSION -> "version " + content.getRulesVersion();
      case KIND_NOT_SET -> "";
    };
  }

  /** Returns an item for each command of an entry, or else one for the entry. */
  private static List<Inspection.Item> toItems(long group, Entry entry, boolean committed) {
    String type = entry.getData().isEmpty() ? "empty" : "unknown";
    String detail = "";
    ByteString data = entry.getData();
    List<Inspection.Item> items = new ArrayList<>();
    if (entry.getType() != EntryType.EntryNormal) {
      type = "configuration";
      detail = orElse(() -> describeChange(entry), "not in Raftwire's format");
      data = ByteString.EMPTY;
    } else if (Timestamps.isAlone(data)) {
      type = Timestamps.isReset(data) ? "time reset" : "deadline";
      detail = Instant.ofEpochMilli(Timestamps.read(data)).toString();
      data = ByteString.EMPTY;
    } else {
      List<SessionCommand> commands = SessionCommand.decode(Timestamps.remove(data));
      long position = Positions.of(entry.getIndex()) - commands.size();
      for (SessionCommand command : commands) {
        if (command.isOfLeader()) {
          type = command.leaderEntry().hasRulesVersion() ? "rules" : "comparison";
          detail = describe(command.leaderEntry());
          data = ByteString.EMPTY;
          break;
        }
        String about = describe(command, ++position);
        items.add(
            new Inspection.Item(
                group,
                entry.getIndex(),
                entry.getTerm(),
                committed,
                "command",
                about,
                command.command()));
      }
    }
    return items.isEmpty()
        ? List.of(
            new Inspection.Item(
                group, entry.getIndex(), entry.getTerm(), committed, type, detail, data))
        : items;
  }

  private static String describe(SessionCommand command, long position) {
    String id = command.requestId().toStringUtf8();
    return "position %d, session %x, sequence %d%s"
        .formatted(
            position,
            command.session(),
            command.sequence(),
            id.isEmpty() ? "" : ", request id " + id);
  }

  private static String describeChange(Entry entry) {
    ConfChangeV2 decoded = ConfChanges.decode(entry);
    if (ConfChanges.toV1(decoded) == null) {
      return describe(decoded);
    }
    ConfChange change = MemberChanges.decode(entry);
    Member member = NativeMemberFormat.INSTANCE.read(change, Members.NONE);
    return describe(decoded) + (member == null ? "" : " " + member.urls());
  }

  static String describe(ConfChangeV2 change) {
    List<String> parts = new ArrayList<>();
    if (ConfChanges.toV1(change) == null) {
      parts.add(change.getChangesCount() == 0 ? "LeaveJoint" : "EnterJoint");
    }
    change.getChangesList().forEach(one -> parts.add(describe(one.getType(), one.getNodeId())));
    return String.join(" ", parts);
  }

  private static String describe(ConfChangeType type, long member) {
    return type.name().replace("ConfChange", "") + " " + MemberId.of(member);
  }
}
