// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

/**
 * The result of {@link RaftTransport#offer}. Only {@link #QUEUED} means that the transport accepted
 * the message. After any other result the caller still owns the message and should report the peer
 * to raft as unreachable, as {@link RaftBinding#offer} does.
 */
public enum SendOutcome {
  /** Accepted. A later loss is reported as {@link TransportEvent.PeerUnreachable}. */
  QUEUED,
  /** The peer's lane has reached its message or byte limit for this message class. */
  FULL,
  /** No peer or remote has the id in {@code to}. */
  UNKNOWN_PEER,
  /** The transport is not started, or stopped. */
  STOPPED,
  /** The message is larger than the transport's or the receiver's limit for one message. */
  TOO_LARGE,
  /** The type is local to a raft node, such as MsgHup. */
  LOCAL_TYPE,
  /** The {@code from} field names another member, and the type is not one that is forwarded. */
  WRONG_SENDER,
  /** A MsgSnap must be sent with {@link RaftTransport#sendSnapshot}, which reports the result. */
  SNAPSHOT;

  /** Returns whether the transport accepted the message. */
  public boolean queued() {
    return this == QUEUED;
  }
}
