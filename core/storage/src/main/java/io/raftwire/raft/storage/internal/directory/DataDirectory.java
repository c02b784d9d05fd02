// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.directory;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.internal.file.FreeSpace;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.identity.LockFile;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A host's locked directory: the identity file, the write-ahead log in {@code log}, and snapshots
 * in {@code snapshots/<group>}, with the group in 16 hex digits and, after n removals of the group,
 * the suffix {@code .n}. Other files in it are ignored. Thread-safe; methods block on the disk.
 */
public final class DataDirectory {

  /** The group of a host that runs a single one. */
  public static final long DEFAULT_GROUP = 0;

  /** The group in which hosts of many groups replicate their catalog. */
  public static final long CATALOG_GROUP = -2;

  /** The file with which a new cluster is founded, unless the application names another one. */
  public static final String BACKUP = "raft.backup";

  /** The directory of the durable state machines. */
  public static final String STATE = "state";

  /** The directory of a {@code DiskStorage}'s snapshots. */
  public static final String SNAPSHOT_FILES = "snap";

  // While it exists, the files of a removed member are being moved into it.
  private static final String SETTING_ASIDE = "removed.tmp";

  static final String SNAPSHOTS = "snapshots";
  private static final Pattern GROUP = Pattern.compile("([0-9a-f]{16})(?:\\.([0-9]{1,18}))?");
  private static final int MIN_SEGMENT_BYTES = 1024;
  private static final int EXPORT_BYTES = 1 << 20;

  private final Path directory;
  private final Closeable lock;
  private final IdentityFile identityFile;
  private final WriteAheadLog log;
  private final Map<Path, SnapshotDirectory> snapshots = new LinkedHashMap<>();
  // The snapshot paths of the replicas that are retained.
  private final Set<Path> retained = new HashSet<>();
  private boolean closed;

  private DataDirectory(
      Path directory, Closeable lock, IdentityFile identityFile, WriteAheadLog log) {
    this.directory = directory;
    this.lock = lock;
    this.identityFile = identityFile;
    this.log = log;
  }

  /**
   * Creates the directory if it is missing, locks it, and reads the owner and the log. Deletes the
   * snapshots that removed replicas have left.
   *
   * @param segmentBytes the size of a log segment, at least 1024
   * @param cacheBytes the heap for the log's index and cached entries
   * @throws CorruptedDataException if data is damaged or lost, such as a missing log or one that is
   *     shorter than at the last clean shutdown; the files are then unchanged
   * @throws IOException also if this or another process has the directory open
   */
  public static DataDirectory open(Path directory, int segmentBytes, long cacheBytes)
      throws IOException {
    checkSizes(segmentBytes, cacheBytes);
    DurableFiles.createDataDirectory(directory);
    return open(directory, LockFile.acquire(directory), segmentBytes, cacheBytes);
  }

  /**
   * Like {@link #open(Path, int, long)}, under a lock that the caller has taken.
   *
   * @param lock closed by {@link #close}, or if opening fails
   */
  public static DataDirectory open(
      Path directory, Closeable lock, int segmentBytes, long cacheBytes) throws IOException {
    try {
      checkSizes(segmentBytes, cacheBytes);
      finishSettingAside(directory);
      IdentityFile identityFile = new IdentityFile(directory);
      // A DiskStorage has migrated its directory by now. The recovery would do so for any caller.
      if (identityFile.needsMigration()) {
        throw belongsToDiskStorage(directory, "");
      }
      if (identityFile.owner() == null) {
        requireNoSnapshots(directory.resolve(SNAPSHOTS), identityFile.path());
      }
      WriteAheadLog log =
          new WriteAheadLog(directory.resolve("log"), identityFile, segmentBytes, cacheBytes);
      try {
        log.recover();
        deleteRemoved(directory.resolve(SNAPSHOTS), log);
      } catch (Throwable e) {
        DurableFiles.closeAfter(e, () -> log.close(false));
        throw e;
      }
      return new DataDirectory(directory, lock, identityFile, log);
    } catch (Throwable e) {
      DurableFiles.closeAfter(e, lock);
      throw e;
    }
  }

  /**
   * Returns the error for a {@code DiskStorage}'s directory that is given to another program.
   *
   * @param advice empty, or what follows the expectation
   */
  public static IOException belongsToDiskStorage(Path directory, String advice) {
    return new IOException(
        "%s belongs to a DiskStorage (expected: the directory of a node or host%s)"
            .formatted(directory, advice));
  }

  /**
   * Has the next {@link #open} move all data into a new subdirectory {@code removed-<n>}, and so
   * find an empty directory. No other write may follow.
   */
  public void setAside() throws IOException {
    DurableFiles.createDirectories(directory.resolve(SETTING_ASIDE));
  }

  private static void finishSettingAside(Path directory) throws IOException {
    // A power loss must not undo a killed process's step after this one has taken the next.
    DurableFiles.syncDirectory(directory);
    Path aside = directory.resolve(SETTING_ASIDE);
    if (DurableFiles.attributes(aside) == null) {
      return;
    }
    for (String name : List.of(IdentityFile.NAME, "log", SNAPSHOTS, STATE, BACKUP)) {
      if (DurableFiles.attributes(directory.resolve(name)) != null) {
        DurableFiles.rename(directory.resolve(name), aside.resolve(name));
      }
    }
    DurableFiles.syncDirectory(directory);
    int number = 1;
    while (DurableFiles.attributes(directory.resolve("removed-" + number)) != null) {
      number++;
    }
    DurableFiles.rename(aside, directory.resolve("removed-" + number));
  }

  /**
   * Copies a stopped replica durably into a new data directory, and returns that. It replaces what
   * an interrupted call has left there. The snapshots and the state are hard links, so the caller
   * must remove the replica next. A copy that fails, or that would use the volume's reserve, is
   * deleted.
   *
   * @param identity that of the copy
   * @param state the directory of the replica's durable state machine, within this one
   */
  public Path export(long group, Identity identity, Path state, Path target) throws IOException {
    DurableFiles.deleteRecursively(target);
    try {
      copyReplica(group, identity, state, target);
      return target;
    } catch (IOException | RuntimeException e) {
      DurableFiles.closeAfter(e, () -> DurableFiles.deleteRecursively(target));
      throw e;
    }
  }

  private void copyReplica(long group, Identity identity, Path state, Path target)
      throws IOException {
    GroupLog from = log.group(group);
    Owner own = requireNonNull(owner());
    FreeSpace space = new FreeSpace(directory);
    DataDirectory copy = open(target, EXPORT_BYTES, 0);
    Closeable closing = () -> copy.close(true);
    try (closing) {
      copy.claim(new Owner(own.kind(), own.id(), own.cluster(), identity.directoryId()));
      GroupLog to = copy.log.group(group);
      to.writeIdentity(identity);
      to.install(from.snapshot().orElseThrow(), null);
      while (to.lastIndex() < from.lastIndex()) {
        List<Entry> batch = from.entries(to.lastIndex() + 1, from.lastIndex() + 1, EXPORT_BYTES);
        // A full volume would fail the log that all groups share.
        space.take(batch.stream().mapToLong(Entry::getSerializedSize).sum());
        to.append(batch, null);
        copy.log.sync();
      }
      to.append(List.of(), from.hardState());
      long removals = from.index().replica().removals();
      copy(snapshotPath(directory, group, removals), snapshotPath(target, group, 0));
      copy(state, target.resolve(STATE).resolve(DurableFiles.name(state)));
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    if (Files.isDirectory(from)) {
      DurableFiles.createDirectories(to);
      for (Path child : DurableFiles.list(from)) {
        copy(child, to.resolve(DurableFiles.name(child)));
      }
      DurableFiles.syncDirectory(to);
    } else if (DurableFiles.attributes(from) != null) {
      // A copy of a large state would fill the volume, and so stop the host's other groups.
      DurableFiles.linkOrCopy(from, to, new FreeSpace(from));
      try (FileChannel file = FileChannel.open(to, Files.isWritable(to) ? WRITE : READ)) {
        file.force(true);
      }
    }
  }

  private static void checkSizes(int segmentBytes, long cacheBytes) {
    if (segmentBytes < MIN_SEGMENT_BYTES) {
      throw new IllegalArgumentException(
          "segmentBytes: " + segmentBytes + " (expected: at least " + MIN_SEGMENT_BYTES + ")");
    }
    if (cacheBytes < 0) {
      throw new IllegalArgumentException("cacheBytes: " + cacheBytes + " (expected: at least 0)");
    }
  }

  /** Returns the owner, or null for a new directory, whose log is empty. Does not block. */
  public @Nullable Owner owner() {
    return identityFile.owner();
  }

  /**
   * Accepts a new directory, or one of a node or host. A node's directory that belongs to no
   * cluster yet is accepted for any node. Does not block.
   *
   * @param id 0 to accept any id
   * @throws RaftwireException if it has another owner
   */
  public void checkOwner(Owner.Kind kind, MemberId id) {
    Owner owner = owner();
    if (owner == null) {
      return;
    }
    MemberId stored = owner.id();
    String found = "host " + stored + ", which runs many groups";
    if (owner.kind() == Owner.Kind.NODE) {
      Identity identity = log.group(DEFAULT_GROUP).identity();
      ClusterId cluster = identity == null ? owner.cluster() : identity.cluster();
      stored = identity == null ? stored : identity.member();
      found = "member " + stored + " of cluster " + cluster;
      stored = cluster.value() == 0 ? id : stored;
    } else if (owner.kind() == Owner.Kind.APPLICATION) {
      found = "the DiskStorage of member " + stored;
    }
    if (owner.kind() != kind || (id.value() != 0 && !stored.equals(id))) {
      String noun = kind == Owner.Kind.NODE ? "member" : "host";
      throw new RaftwireException(
          "%s belongs to %s (expected: the directory of %s)"
              .formatted(directory, found, id.value() == 0 ? "a " + noun : noun + " " + id));
    }
  }

  /**
   * Gives a new directory its owner, durably; otherwise like {@link #checkOwner}. Required before
   * the first write to the log or of a snapshot.
   *
   * @return the stored owner
   */
  public synchronized Owner claim(Owner owner) throws IOException {
    checkOpen();
    checkOwner(owner.kind(), owner.id());
    if (owner() == null) {
      log.create(owner);
    }
    return requireNonNull(owner());
  }

  /** Returns for how long a replica may have promised not to vote, or 0. Does not block. */
  public long promiseNanos() {
    return identityFile.promiseNanos();
  }

  /** Stores the {@link #promiseNanos} durably, and returns them. */
  public synchronized long storePromise(long nanos) throws IOException {
    checkOpen();
    identityFile.writePromise(nanos);
    return nanos;
  }

  /**
   * Must precede a snapshot record without files, which the readers of format 4 take for damage.
   */
  public synchronized void allowMarks() throws IOException {
    checkOpen();
    identityFile.allowMarks();
  }

  /** Returns the write-ahead log, everything in which is durable after {@link #open}. */
  public WriteAheadLog log() {
    return log;
  }

  /**
   * Opens the snapshots of a group's current replica, and deletes incomplete ones. Returns the same
   * instance until that is closed. The replica's identity must be durable before the first write.
   */
  public synchronized SnapshotDirectory snapshots(long group) throws IOException {
    checkOpen();
    Path path = snapshotPath(directory, group, log.group(group).index().replica().removals());
    if (retained.contains(path)) {
      throw new IOException(
          "the state machine of its previous start is still open (expected: that its snapshot"
              + " writer has returned)");
    }
    SnapshotDirectory opened = snapshots.get(path);
    if (opened == null || opened.isClosed()) {
      opened = SnapshotDirectory.open(path);
      snapshots.put(path, opened);
    }
    return opened;
  }

  /**
   * Keeps a group's current replica from being opened again, and keeps the lock even after {@link
   * #close}, until the result is closed. For a state machine that could not be closed yet.
   */
  public synchronized Closeable retain(long group) {
    Path path = snapshotPath(directory, group, log.group(group).index().replica().removals());
    retained.add(path);
    return () -> {
      synchronized (this) {
        if (retained.remove(path) && closed) {
          unlockUnlessRetained();
        }
      }
    };
  }

  private void unlockUnlessRetained() throws IOException {
    if (retained.isEmpty()) {
      lock.close();
    }
  }

  /**
   * Closes and deletes the snapshots of a group's removed replicas, whose {@linkplain
   * GroupLog#remove tombstone} must be durable. Those of a later replica stay. After a crash or a
   * failure, the next {@link #open} deletes the rest.
   */
  public void deleteRemoved(long group) throws IOException {
    long removals = log.group(group).index().replica().removals();
    for (long earlier = 0; earlier < removals; earlier++) {
      Path path = snapshotPath(directory, group, earlier);
      SnapshotDirectory opened;
      synchronized (this) {
        opened = snapshots.remove(path);
      }
      if (opened != null) {
        opened.close();
      }
      DurableFiles.deleteRecursively(path);
    }
  }

  private static void deleteRemoved(Path snapshots, WriteAheadLog log) throws IOException {
    for (Path path : SnapshotDirectory.list(snapshots)) {
      Matcher name = GROUP.matcher(DurableFiles.name(path));
      if (name.matches()) {
        GroupLog group = log.group(Long.parseUnsignedLong(name.group(1), 16));
        long removals = name.group(2) == null ? 0 : Long.parseLong(name.group(2));
        if (removals < group.index().replica().removals()) {
          DurableFiles.deleteRecursively(path);
        }
      }
    }
  }

  // Each replica has its own directory, so it never finds the snapshots of a removed one.
  static Path snapshotPath(Path directory, long group, long removals) {
    String name = HexFormat.of().toHexDigits(group) + (removals == 0 ? "" : "." + removals);
    return directory.resolve(SNAPSHOTS).resolve(name);
  }

  /**
   * Closes the log and releases the lock, even if it fails. Later writes fail.
   *
   * @param clean whether to fsync the log and record its length, which the next {@link #open}
   *     checks
   */
  public synchronized void close(boolean clean) throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    Closeable unlock = this::unlockUnlessRetained;
    try (unlock) {
      snapshots.values().forEach(SnapshotDirectory::close);
      log.close(clean);
    }
  }

  // A new member would mistake leftover snapshots for its own once its log reached their index.
  static void requireNoSnapshots(Path snapshots, Path identityFile) throws IOException {
    for (Path group : SnapshotDirectory.list(snapshots)) {
      if (Files.isDirectory(group) && SnapshotDirectory.hasSnapshots(group)) {
        throw new CorruptedDataException(
            identityFile, "the file is missing, but " + group + " has snapshots");
      }
    }
  }

  private void checkOpen() throws IOException {
    if (closed) {
      throw new IOException(directory + " is closed");
    }
  }
}
