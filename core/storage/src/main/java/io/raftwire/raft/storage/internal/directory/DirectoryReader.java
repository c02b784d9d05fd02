// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.directory;

import io.raftwire.DirectorySnapshotStore;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import io.raftwire.raftpb.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link DataDirectory} without locking it or changing any file. The log is that of the
 * moment of opening. Methods block on the disk.
 */
public final class DirectoryReader {

  private final Path directory;
  private final @Nullable Owner owner;
  private final WriteAheadLog log;

  /**
   * Reads the owner and the log, and verifies all checksums of both.
   *
   * @throws CorruptedDataException if data is damaged or lost. In the directory of a running
   *     member, a write in progress can look the same once.
   */
  public DirectoryReader(Path directory) throws IOException {
    LogReplacement replacement = new LogReplacement(directory);
    IdentityFile identityFile = new IdentityFile(replacement.parentOf(IdentityFile.NAME));
    this.directory = directory;
    this.owner = identityFile.owner();
    if (owner == null) {
      DataDirectory.requireNoSnapshots(
          directory.resolve(DataDirectory.SNAPSHOTS), identityFile.path());
    }
    this.log = WriteAheadLog.readOnly(replacement.parentOf("log").resolve("log"), identityFile);
  }

  /** Returns the owner, or null if no member has used the directory. */
  public @Nullable Owner owner() {
    return owner;
  }

  /** Returns whether the directory is that of a {@code DiskStorage}. */
  public boolean isComposed() {
    return owner != null && owner.kind() == Owner.Kind.APPLICATION;
  }

  /** Verifies the file of a {@code DiskStorage}'s latest snapshot, if it has one. */
  public void verifySnapshotFile() throws IOException {
    SnapshotMetadata latest =
        log.group(DataDirectory.DEFAULT_GROUP).snapshot().orElseThrow().getMetadata();
    if (latest.hasFileChecksum()) {
      DirectorySnapshotStore.verify(directory.resolve(DataDirectory.SNAPSHOT_FILES), latest);
    }
  }

  /** Returns the log, which refuses writes. */
  public WriteAheadLog log() {
    return log;
  }

  /** Returns the snapshots of a group's current replica, which refuse writes. */
  public SnapshotDirectory snapshots(long group) throws IOException {
    return SnapshotDirectory.readOnly(
        DataDirectory.snapshotPath(
            directory, group, log.group(group).index().replica().removals()));
  }
}
