// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

import java.util.Locale;

/** Signals a change that the current configuration does not allow. The state is unchanged. */
public final class ConfChangeException extends IllegalArgumentException {

  /** The reason why the change was refused. */
  public enum Reason {
    /** The configuration is already joint. */
    ALREADY_JOINT,
    /** There is no joint configuration to leave. */
    NOT_JOINT,
    /** A simple change is not allowed in a joint configuration. */
    SIMPLE_WHILE_JOINT,
    /** A configuration without voters cannot become joint. */
    NO_VOTERS_YET,
    /** The change would remove all voters. */
    NO_VOTERS_LEFT,
    /** Changing more than one voter requires joint consensus. */
    NEEDS_JOINT,
    /** No sequence of changes leads to this membership. */
    IMPOSSIBLE
  }

  private static final long serialVersionUID = 1L;

  private final Reason reason;

  ConfChangeException(Reason reason, Configuration members) {
    super(
        "membership change refused: "
            + reason.name().toLowerCase(Locale.ROOT).replace('_', ' ')
            + ", at "
            + members);
    this.reason = reason;
  }

  /** Returns the reason why the change was refused. */
  public Reason reason() {
    return reason;
  }
}
