// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

/** The failure of a command whose request id is empty, too long or malformed. It has no effect. */
public final class InvalidRequestIdException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception with a message that names the problem and what is expected. */
  public InvalidRequestIdException(String message) {
    super(message);
  }
}
