// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.InternalApi;

/**
 * Decides whether a leader reads and sends entries that existed before its previous append to a
 * member, or before its first. New entries are not paced. Called on the thread that calls the
 * {@link RawNode}, which it must not call back.
 *
 * @hidden
 */
@InternalApi
@FunctionalInterface
public interface BacklogPacer {

  /** Leaves flow control to the limits on in-flight appends, as etcd does. */
  BacklogPacer UNLIMITED = (to, next, bytes) -> Long.MAX_VALUE;

  /**
   * Returns the maximum size in bytes of the next append to a member, which has at least one entry.
   * After 0, the leader calls again at the member's next acknowledgement or heartbeat response.
   *
   * @param next the index of the append's first entry
   * @param bytes the payload of the previous append
   */
  long acquire(long to, long next, long bytes);
}
