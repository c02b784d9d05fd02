// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.RaftwireException;

/** Signals that a subscriber of {@link RaftReplica#applied()} has fallen too far behind. */
public final class SlowSubscriberException extends RaftwireException {

  private static final long serialVersionUID = 1L;

  private final long resumePosition;

  /** Creates an exception, given the position of the first command that was not delivered. */
  public SlowSubscriberException(long resumePosition) {
    super(
        "the subscriber of applied() has fallen too far behind; resume with applied("
            + resumePosition
            + ")");
    this.resumePosition = resumePosition;
  }

  /**
   * Returns the position of the first command that was not delivered, for {@link
   * RaftReplica#applied(long)}. An operator with a queue, such as {@code publishOn}, may drop
   * earlier commands when it receives this error. Catch the error before such an operator.
   */
  public long resumePosition() {
    return resumePosition;
  }
}
