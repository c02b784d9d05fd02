// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

/**
 * Decides whether a leader reads and sends entries that it has sent before, or that did not fit
 * into its previous append. New entries are not paced. Called on the thread that calls the {@link
 * RawNode}, which it must not call back.
 */
@FunctionalInterface
public interface BacklogPacer {

  /** Leaves flow control to the limits on in-flight appends, as etcd does. */
  BacklogPacer UNLIMITED = (to, bytes) -> Long.MAX_VALUE;

  /**
   * Returns the maximum size in bytes of the next append to a member, which has at least one entry.
   * After 0, the leader asks again at the member's next acknowledgement or heartbeat response.
   *
   * @param bytes the payload of the previous append
   */
  long acquire(long to, long bytes);
}
