// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

/** Signals that an id is not a peer of this transport, or no longer one. */
public final class UnknownPeerException extends RaftwireException {

  private static final long serialVersionUID = 1L;

  private final long peer;

  /** Creates an exception for the unknown id. */
  public UnknownPeerException(MemberId peer) {
    super("unknown peer " + peer + " (expected: a peer that was added, and not removed)");
    this.peer = peer.value();
  }

  /** Returns the unknown id. */
  public MemberId peer() {
    return MemberId.of(peer);
  }
}
