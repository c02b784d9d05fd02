// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

/** The failure of a request to a group that was never created, or was deleted. */
public final class UnknownGroupException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception with a message that names the group. */
  public UnknownGroupException(String message) {
    super(message);
  }
}
