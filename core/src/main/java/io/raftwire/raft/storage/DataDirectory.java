// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A host's locked directory: the identity file, the write-ahead log in {@code log}, and snapshots
 * in {@code snapshots}. Other files in it are ignored. Thread-safe; methods block on the disk.
 */
public final class DataDirectory {

  /** The group of a host that runs a single one. */
  public static final long DEFAULT_GROUP = 0;

  private static final String SNAPSHOTS = "snapshots";
  private static final int MIN_SEGMENT_BYTES = 1024;

  private final Path directory;
  private final Closeable lock;
  private final IdentityFile identityFile;
  private final WriteAheadLog log;
  private final Map<Long, SnapshotDirectory> snapshots = new TreeMap<>();
  private boolean closed;

  private DataDirectory(
      Path directory, Closeable lock, IdentityFile identityFile, WriteAheadLog log) {
    this.directory = directory;
    this.lock = lock;
    this.identityFile = identityFile;
    this.log = log;
  }

  /**
   * Creates the directory if it is missing, locks it, and reads the identity and the log.
   *
   * @param segmentBytes the size of a log segment, at least 1024
   * @param cacheBytes the heap for cached log entries
   * @throws CorruptedDataException if data is damaged or lost, such as a missing log or one that is
   *     shorter than at the last clean shutdown; the files are then unchanged
   * @throws IOException also if this or another process has the directory open
   */
  public static DataDirectory open(Path directory, int segmentBytes, long cacheBytes)
      throws IOException {
    checkSizes(segmentBytes, cacheBytes);
    DurableFiles.createDirectories(directory);
    return open(directory, DirectoryLock.acquire(directory), segmentBytes, cacheBytes);
  }

  /**
   * Like {@link #open(Path, int, long)}, under a lock that the caller holds and that {@link #close}
   * does not release.
   */
  public static DataDirectory open(DirectoryLock lock, int segmentBytes, long cacheBytes)
      throws IOException {
    checkSizes(segmentBytes, cacheBytes);
    return open(lock.directory(), lock.borrow(), segmentBytes, cacheBytes);
  }

  private static DataDirectory open(
      Path directory, Closeable lock, int segmentBytes, long cacheBytes) throws IOException {
    try {
      IdentityFile identityFile = new IdentityFile(directory);
      if (identityFile.identity() == null) {
        requireNoSnapshots(directory.resolve(SNAPSHOTS), identityFile.path());
      }
      WriteAheadLog log =
          new WriteAheadLog(directory.resolve("log"), identityFile, segmentBytes, cacheBytes);
      try {
        log.recover();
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

  private static void checkSizes(int segmentBytes, long cacheBytes) {
    if (segmentBytes < MIN_SEGMENT_BYTES) {
      throw new IllegalArgumentException(
          "segmentBytes: " + segmentBytes + " (expected: at least " + MIN_SEGMENT_BYTES + ")");
    }
    if (cacheBytes < 0) {
      throw new IllegalArgumentException("cacheBytes: " + cacheBytes + " (expected: at least 0)");
    }
  }

  /** Returns the identity, or null for a new directory, whose log is empty. Does not block. */
  public @Nullable Identity identity() {
    return identityFile.identity();
  }

  /**
   * Replaces the identity, atomically and durably. Required before the first write to the log or of
   * a snapshot.
   */
  public synchronized void writeIdentity(Identity identity) throws IOException {
    checkOpen();
    if (identityFile.identity() == null) {
      log.create(identity);
    } else {
      identityFile.write(identity);
    }
  }

  /** Returns the write-ahead log, everything in which is durable after {@link #open}. */
  public WriteAheadLog log() {
    return log;
  }

  /** Opens a group's snapshots, and deletes incomplete ones. Called once per group. */
  public synchronized SnapshotDirectory snapshots(long group) throws IOException {
    checkOpen();
    SnapshotDirectory opened = snapshots.get(group);
    if (opened == null) {
      opened =
          SnapshotDirectory.open(directory.resolve(SNAPSHOTS).resolve("%016x".formatted(group)));
      snapshots.put(group, opened);
    }
    return opened;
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
    try (lock) {
      snapshots.values().forEach(SnapshotDirectory::close);
      log.close(clean);
    }
  }

  // A new member would take them for its own when its log reaches their index.
  private static void requireNoSnapshots(Path snapshots, Path identityFile) throws IOException {
    if (DurableFiles.attributes(snapshots) == null) {
      return;
    }
    for (Path group : DurableFiles.list(snapshots)) {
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
