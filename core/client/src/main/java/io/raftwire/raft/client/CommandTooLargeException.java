// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

/**
 * The failure of a proposal whose encoded command exceeds the member's {@code maxCommandBytes}, or
 * of a remote client's request that exceeds {@link Codec#maxRequestBytes}. The command has no
 * effect.
 */
public final class CommandTooLargeException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception with a message that names the size and the limit. */
  public CommandTooLargeException(String message) {
    super(message);
  }
}
