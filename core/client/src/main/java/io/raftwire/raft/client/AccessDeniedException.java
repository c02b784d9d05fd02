// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import io.raftwire.RaftwireException;

/**
 * The failure of a request that the authorizer has denied, or whose certificate or credentials the
 * hosts do not accept. The request has no effect.
 */
public final class AccessDeniedException extends RaftwireException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception with a message that names what was denied. */
  public AccessDeniedException(String message) {
    super(message);
  }
}
