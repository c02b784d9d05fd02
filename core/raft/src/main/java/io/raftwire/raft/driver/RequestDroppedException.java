// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.RaftwireException;

/**
 * Signals that Raft has dropped a proposal (etcd: {@code ErrProposalDropped}). The request never
 * takes effect, so it is safe to repeat it.
 */
public final class RequestDroppedException extends RaftwireException {

  /** The reason why a request was dropped. */
  public enum Reason {
    /** This member knows no leader. */
    NO_LEADER,
    /** This leader is no longer a member. */
    REMOVED,
    /** This leader has reached {@link io.raftwire.raft.RaftConfig#maxUncommittedBytes()}. */
    UNCOMMITTED_LIMIT
  }

  private static final long serialVersionUID = 1L;

  private final Reason reason;

  RequestDroppedException(Reason reason) {
    super("Raft dropped the request: " + reason);
    this.reason = reason;
  }

  /** Returns the reason why the request was dropped. */
  public Reason reason() {
    return reason;
  }
}
