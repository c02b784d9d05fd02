// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import io.raftwire.examples.etcd.store.backend.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An exclusive file lock on a member's data directory. It protects the files that are used before
 * the Raft node starts and takes its own lock.
 */
public final class DataDirLock implements AutoCloseable {

  private final FileChannel channel;

  private DataDirLock(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Locks a directory, creating it with mode 0700 if necessary.
   *
   * @throws IllegalArgumentException if another member holds the lock
   */
  public static DataDirLock acquire(Path dataDir) {
    try {
      PrivateFiles.createOrWarn(dataDir);
      FileChannel channel =
          PrivateFiles.open(
              dataDir.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (!tryLock(channel)) {
        channel.close();
        throw new IllegalArgumentException(
            "data directory: " + dataDir + " (expected: one that no other member is using)");
      }
      return new DataDirLock(channel);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "data directory: " + dataDir + " (expected: one that can be written): " + e, e);
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false; // held by another member in this process
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException("lock", e);
    }
  }
}
