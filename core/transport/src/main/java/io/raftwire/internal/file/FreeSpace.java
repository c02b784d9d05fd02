// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.file;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps one received snapshot or copy from filling a volume, which the write-ahead log needs too. A
 * tenth of the volume stays free, but no more than 256 MiB. A volume that reports no size is not
 * checked. Not thread-safe; methods block on the disk.
 */
public final class FreeSpace {

  private static final long MAX_RESERVE_BYTES = 256 << 20;

  // Others write to the volume too, so a measurement is valid only for a part of the reserve.
  private static final int MEASUREMENTS_PER_RESERVE = 64;

  private final Path directory;
  private long takenBytes;
  private long allowanceBytes;

  /** Creates the check for one snapshot or copy, on the volume of an existing directory. */
  public FreeSpace(Path directory) {
    this.directory = directory;
  }

  /**
   * The state of a volume at one moment.
   *
   * @param totalBytes its size, or 0 if it reports none
   * @param freeBytes the free space that this process may use
   */
  public record Measurement(long totalBytes, long freeBytes) {
    /** Returns the free space that neither a received snapshot nor a new command may use. */
    public long reserveBytes() {
      return Math.min(totalBytes / 10, MAX_RESERVE_BYTES);
    }
  }

  /** Measures the volume of an existing directory. */
  public static Measurement measure(Path directory) throws IOException {
    if (directory.getFileSystem().equals(FileSystems.getDefault())) {
      // Files.getFileStore searches the mount table, which fails in some containers.
      File file = directory.toFile();
      return new Measurement(file.getTotalSpace(), file.getUsableSpace());
    }
    FileStore store = Files.getFileStore(directory);
    return new Measurement(store.getTotalSpace(), store.getUsableSpace());
  }

  /**
   * Accounts for bytes that the caller is about to write.
   *
   * @throws IOException if they would use the reserve; the message names the sizes
   */
  public void take(long bytes) throws IOException {
    if (bytes > allowanceBytes) {
      require(bytes);
    } else {
      allowanceBytes -= bytes;
    }
    takenBytes += bytes;
  }

  /**
   * Checks that a number of further bytes would fit now.
   *
   * @throws IOException if they would use the reserve; the message names the sizes
   */
  public void require(long bytes) throws IOException {
    Measurement now = measure(directory);
    long free = now.freeBytes();
    if (now.totalBytes() <= 0) {
      return;
    }
    long reserve = now.reserveBytes();
    if (bytes > free - reserve) {
      throw new IOException(
          "not enough free space for the snapshot or copy: it needs %s bytes after the %s received, and %s are free, of which %s are reserved"
              .formatted(bytes, takenBytes, free, reserve));
    }
    allowanceBytes = Math.min(free - reserve - bytes, reserve / MEASUREMENTS_PER_RESERVE);
  }
}
