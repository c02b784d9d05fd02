// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.RaftwireException;
import org.jspecify.annotations.Nullable;

/**
 * Signals that this release of the application cannot read a committed command or a snapshot.
 * {@link Commands#in} throws it, and an apply stage may throw it itself.
 *
 * <p>The member then stops applying instead of terminating, since a majority may have the same
 * release. It is not ready, and its commands, queries and reads fail at once. It goes on voting and
 * replicating, so the members that can apply still serve. It takes no snapshot, and its log grows.
 * After a restart, it replays the log as usual.
 */
public final class UpgradeRequiredException extends RaftwireException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message says what this release cannot read. */
  public UpgradeRequiredException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
