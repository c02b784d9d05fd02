// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.file;

import java.io.StreamCorruptedException;
import java.nio.file.Path;

/** A file is damaged or missing. The message names the file and what was found. */
public final class CorruptedDataException extends StreamCorruptedException {

  private static final long serialVersionUID = 1L;

  private final transient Path file;

  /** Creates an exception about a file or directory. */
  public CorruptedDataException(Path file, String detail) {
    super(file + " is damaged: " + detail);
    this.file = file;
  }

  /** Returns the file or directory. */
  public Path file() {
    return file;
  }
}
