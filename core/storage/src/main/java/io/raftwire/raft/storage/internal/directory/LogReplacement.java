// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.directory;

import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import io.raftwire.raft.storage.internal.identity.Owner;
import io.raftwire.raft.storage.internal.wal.WriteAheadLog;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Replaces the owner and the log of a {@code DiskStorage}'s directory atomically. The caller of a
 * method that writes holds the directory's lock. Methods block on the disk.
 *
 * <p>Both are written to a subdirectory first. Moving the old log there commits the replacement.
 * From then on, a {@link DirectoryReader} reads the new files, and {@link #finish} moves them into
 * place. Until it has, release 0.1.0 refuses the directory, since the log is not the owner's.
 */
public final class LogReplacement {

  /** Writes the content of a new log. */
  public interface Content {
    void writeTo(WriteAheadLog log) throws IOException;
  }

  private static final String LOG = "log";
  private static final int SEGMENT_BYTES = 16 << 20;

  private final Path directory;
  private final Path staging;
  private final Path oldLog;

  public LogReplacement(Path directory) {
    this.directory = directory;
    staging = directory.resolve("raft.replacement");
    oldLog = staging.resolve("old");
  }

  /**
   * Replaces the owner and the log durably. An earlier replacement must be {@linkplain #finish
   * finished}.
   *
   * @param owner has a new directory id
   * @param content may read the old log
   */
  public void replace(Owner owner, Content content) throws IOException {
    // After a failure, this frees the space of the incomplete log.
    Closeable finishing = this::finish;
    try (finishing) {
      WriteAheadLog log =
          new WriteAheadLog(staging.resolve(LOG), new IdentityFile(staging), SEGMENT_BYTES, 0);
      Closeable closing = () -> log.close(true);
      try (closing) {
        log.create(owner);
        content.writeTo(log);
      }
      DurableFiles.rename(directory.resolve(LOG), oldLog);
    }
  }

  /** Completes a replacement that is committed, and deletes any other one. */
  public void finish() throws IOException {
    if (!exists(staging)) {
      return;
    }
    // A power loss must not undo a killed process's step after this one has taken the next.
    sync();
    for (String name : List.of(LOG, IdentityFile.NAME)) {
      if (parentOf(name).equals(staging)) {
        DurableFiles.rename(staging.resolve(name), directory.resolve(name));
        sync();
      }
    }
    DurableFiles.deleteRecursively(staging);
  }

  /** Returns the directory that has the valid log or identity file at present. */
  Path parentOf(String name) throws IOException {
    return exists(oldLog) && exists(staging.resolve(name)) ? staging : directory;
  }

  private void sync() throws IOException {
    DurableFiles.syncDirectory(staging);
    DurableFiles.syncDirectory(directory);
  }

  private static boolean exists(Path path) throws IOException {
    return DurableFiles.attributes(path) != null;
  }
}
