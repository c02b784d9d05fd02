// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.InternalApi;
import io.raftwire.RaftwireException;
import org.jspecify.annotations.Nullable;

/** Signals that a command of {@link Commands#propose} has no result. */
public final class CommandFailedException extends RaftwireException {

  private static final long serialVersionUID = 1L;

  private final boolean indeterminate;

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public CommandFailedException(String reason, boolean indeterminate, @Nullable Throwable cause) {
    super(reason + (indeterminate ? "; its outcome is unknown" : "; it has no effect"), cause);
    this.indeterminate = indeterminate;
  }

  /**
   * Returns whether the command may have been applied, or may still be. If not, it takes no effect
   * unless its {@code Mono} is subscribed again. A further subscription is safe in both cases, but
   * a further call of {@code propose} is another command.
   */
  public boolean isIndeterminate() {
    return indeterminate;
  }
}
