// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.migration;

import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Implements {@code --wal-dir} as a symbolic link from the data directory's {@code log}. */
public final class WalDirectory {

  private WalDirectory() {}

  /** Returns false for a directory inside etcd's {@code member}, which a migration renames. */
  static boolean isDedicated(Path dataDir, Path walDir) {
    Path member = dataDir.resolve("member").toAbsolutePath().normalize();
    return !walDir.toAbsolutePath().normalize().startsWith(member);
  }

  /**
   * Creates the link if it is missing. Blocks.
   *
   * @throws IllegalArgumentException if the member already has its log elsewhere
   */
  public static void link(Path dataDir, @Nullable Path walDir) throws IOException {
    if (walDir == null || !isDedicated(dataDir, walDir)) {
      return;
    }
    Path log = dataDir.resolve("log");
    DurableFiles.createDirectories(walDir);
    if (!Files.exists(log, LinkOption.NOFOLLOW_LINKS)) {
      Files.createSymbolicLink(log, walDir.toRealPath());
    } else if (!Files.isSameFile(log, walDir)) {
      throw new IllegalArgumentException(
          "WAL directory: %s (expected: %s, where this member has its log)"
              .formatted(walDir, log.toRealPath()));
    }
  }
}
