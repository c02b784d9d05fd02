// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Signals that a copy of the store would use up disk space that the write-ahead log needs. A failed
 * log write is fatal to the member.
 */
public final class InsufficientSpaceException extends IOException {

  private static final long serialVersionUID = 1;

  private InsufficientSpaceException(String message) {
    super(message);
  }

  /** Rejects a copy unless the free space is at least twice its size. */
  static void check(Path directory, long copyBytes) throws IOException {
    long free = Files.getFileStore(directory).getUsableSpace();
    if (free < 2 * copyBytes) {
      throw new InsufficientSpaceException(
          "not enough space to copy the database: %d bytes are free (expected: at least %d)"
              .formatted(free, 2 * copyBytes));
    }
  }
}
