// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import io.raftwire.RaftwireException;

/**
 * Thrown by {@code StateMachine.apply} to reject a command for a reason that holds on all members,
 * such as insufficient funds. The proposer receives this exception. A repeated request id receives
 * an instance of this base class with the same message.
 */
public class CommandRejectedException extends RaftwireException {

  private static final long serialVersionUID = 1L;

  /** Creates a rejection with a message for the proposer. */
  public CommandRejectedException(String message) {
    super(message);
  }
}
