// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Signals that the backend is damaged, or a failure to open, read or write it. */
public final class BackendException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /** Creates an exception whose message describes the failure and its location. */
  public BackendException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Creates an exception for a file that has lost data; its message includes the remedy. */
  public static BackendException damaged(Path file, String reason, @Nullable Throwable cause) {
    return new BackendException(
        ("store %s is damaged: %s. Remove the member from its cluster and add it again with an"
                + " empty data directory, or restore a snapshot")
            .formatted(file, reason),
        cause);
  }
}
