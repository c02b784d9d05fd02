// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.directory;

import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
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
    IdentityFile identityFile = new IdentityFile(directory);
    this.directory = directory;
    this.owner = identityFile.owner();
    if (owner == null) {
      DataDirectory.requireNoSnapshots(
          directory.resolve(DataDirectory.SNAPSHOTS), identityFile.path());
    }
    this.log = WriteAheadLog.readOnly(directory.resolve("log"), identityFile);
  }

  /** Returns the owner, or null if no member has used the directory. */
  public @Nullable Owner owner() {
    return owner;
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
