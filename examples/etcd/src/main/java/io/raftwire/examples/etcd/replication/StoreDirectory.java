// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Manages the store's directory, and the staging directory of a store that will replace it. */
final class StoreDirectory {

  private static final Logger log = LoggerFactory.getLogger(StoreDirectory.class);

  private final Path dataDir;
  private final Path current;
  private final Path next;
  private final Path old;

  StoreDirectory(Path dataDir) throws IOException {
    this.dataDir = dataDir;
    current = dataDir.resolve("store");
    next = dataDir.resolve("store.new");
    old = dataDir.resolve("store.old");
    recover();
    DurableFiles.deleteRecursively(next);
    DurableFiles.createDirectories(current);
    restrict(current);
  }

  /** Returns whether users other than the owner have any POSIX permission on a path. */
  static boolean isShared(Path path) throws IOException {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix")
        && !PosixFilePermissions.fromString("rwx------")
            .containsAll(Files.getPosixFilePermissions(path));
  }

  /** Protects the keys, password hashes and tokens in files that have default permissions. */
  private static void restrict(Path directory) throws IOException {
    if (isShared(directory)) {
      try {
        DurableFiles.makePrivate(directory, true);
      } catch (FileSystemException e) {
        // Such as a volume that belongs to another user.
        log.warn("directory {} remains accessible to other users: {}", directory, e.toString());
      }
    }
  }

  /** Restores the old store if a replacement failed or was interrupted by a crash. */
  private void recover() throws IOException {
    if (!Files.exists(old)) {
      return;
    }
    if (!Files.exists(current)) {
      Files.move(old, current);
    }
    // A power loss must not undo a killed process's swap after the old store has been emptied.
    DurableFiles.syncDirectory(dataDir);
    DurableFiles.deleteRecursively(old);
  }

  Path current() {
    return current;
  }

  /** Returns an empty staging directory for a new store. */
  Path next() throws IOException {
    DurableFiles.deleteRecursively(next);
    DurableFiles.createDirectories(next);
    return next;
  }

  /** Discards the staged store. */
  void deleteNext() throws IOException {
    DurableFiles.deleteRecursively(next);
  }

  /**
   * Replaces the current store with the staged one. On failure, the current store stays in place.
   * Readers that have the old files open are unaffected.
   */
  void replace() throws IOException {
    recover();
    Files.move(current, old);
    try {
      Files.move(next, current);
    } catch (IOException e) {
      recover();
      throw e;
    }
    try {
      // Otherwise a power failure could bring back the old store after the log was compacted.
      DurableFiles.syncDirectory(dataDir);
      DurableFiles.deleteRecursively(old);
    } catch (IOException | RuntimeException e) {
      log.warn(
          "the replacement of {} may not be durable until the next start: {}",
          current,
          e.toString());
    }
  }
}
