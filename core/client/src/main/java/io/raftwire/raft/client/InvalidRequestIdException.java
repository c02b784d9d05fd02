// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

/** The failure of a command or a stream whose request id is empty or too long. It has no effect. */
public final class InvalidRequestIdException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception with a message that names the length and the valid range. */
  public InvalidRequestIdException(String message) {
    super(message);
  }
}
