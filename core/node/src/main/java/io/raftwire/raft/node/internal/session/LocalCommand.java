// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import io.raftwire.raft.node.internal.apply.Applier;
import org.jspecify.annotations.Nullable;

/** A command that this member has proposed, and whose outcome the {@link Applier} reports. */
public interface LocalCommand {

  /** Returns the outcome that the sessions store for the command, or null if they have none. */
  @Nullable Outcome findIn(Sessions sessions);

  /** Notes that the state machine has returned a result, or has rejected the command. */
  void applied(@Nullable Object result, @Nullable Throwable rejection);

  /** Sets the result or the failure. Only the first outcome counts. */
  void resolve(@Nullable Object result, @Nullable Throwable failure);

  /** Notes that the command was not applied under its sequence number, and never will be. */
  void skip();
}
