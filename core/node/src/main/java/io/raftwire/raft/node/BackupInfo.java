// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.InternalApi;
import io.raftwire.raft.storage.internal.snapshot.BackupFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The content of a {@linkplain RaftNode#backup backup}. Immutable.
 *
 * @param indexes the log index at which each group was captured, in the order of the group ids; a
 *     single node's group is 0
 */
public record BackupInfo(Map<Long, Long> indexes) {
  /**
   * Copies the map.
   *
   * @hidden
   */
  @InternalApi
  public BackupInfo {
    indexes = Collections.unmodifiableMap(new TreeMap<>(indexes));
  }

  /**
   * Verifies every byte of a backup, in constant memory. Blocks on the disk.
   *
   * @throws IOException if the file is missing, damaged, no backup, or of another format version
   */
  public static BackupInfo verify(Path file) throws IOException {
    BackupFile backup = BackupFile.open(Objects.requireNonNull(file, "file"));
    Map<Long, Long> indexes = new TreeMap<>();
    for (BackupFile.Section section : backup.sections()) {
      backup.verify(section);
      indexes.put(section.group(), section.index());
    }
    return new BackupInfo(indexes);
  }
}
