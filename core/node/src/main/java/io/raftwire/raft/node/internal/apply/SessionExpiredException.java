// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.RaftwireException;

/** The outcome of a command that was not applied, because its caller's session may be forgotten. */
public final class SessionExpiredException extends RaftwireException {

  private static final long serialVersionUID = 1;

  SessionExpiredException() {
    super("the group has evicted sessions since the command was issued; retry later");
  }
}
