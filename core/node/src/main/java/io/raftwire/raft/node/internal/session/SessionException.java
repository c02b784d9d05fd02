// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import io.raftwire.RaftwireException;
import io.raftwire.group.GroupResponse.Status;

/** The outcome of a command that was not applied, because of the state of its caller's session. */
public final class SessionException extends RaftwireException {

  private static final long serialVersionUID = 1;

  private final Status status;

  private SessionException(Status status, String message) {
    super(message);
    this.status = status;
  }

  static SessionException expired() {
    return new SessionException(
        Status.SESSION_EXPIRED,
        "the group has evicted sessions since the command was issued; retry later");
  }

  static SessionException outOfOrder() {
    return new SessionException(
        Status.OUT_OF_ORDER,
        "the command's predecessor was not applied first; send it again with a new number");
  }

  public Status status() {
    return status;
  }
}
