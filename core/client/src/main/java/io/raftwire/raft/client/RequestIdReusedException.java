// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

/**
 * The rejection of a command whose request id belongs to another command. The group compares the
 * SHA-256 digests of the encoded commands, so a repetition needs the same bytes.
 */
public final class RequestIdReusedException extends CommandRejectedException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception with a message for the proposer. */
  public RequestIdReusedException(String message) {
    super(message);
  }
}
