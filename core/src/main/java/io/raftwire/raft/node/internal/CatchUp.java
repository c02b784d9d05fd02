// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.MemberId;
import io.raftwire.raft.BacklogPacer;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a leader from reading entries that the transport would drop. When a host returns, thousands
 * of leaders have a backlog for it, and each would otherwise read a batch from the disk at every
 * heartbeat, on the Raft thread. Accessed on that thread.
 */
final class CatchUp implements BacklogPacer {

  // The transport sees appends only with the next Ready. Two per acknowledgement widen the window.
  private static final int MAX_UNSENT_APPENDS = 2;

  private static final int MIN_APPEND_BYTES = 32 << 10;

  private final Peers peers;
  private final Map<Long, Integer> unsent = new HashMap<>();

  CatchUp(Peers peers) {
    this.peers = peers;
  }

  @Override
  public long acquire(long to, long bytes) {
    boolean allowed =
        peers.hasCapacity(MemberId.of(to), bytes)
            && unsent.merge(to, 1, Integer::sum) <= MAX_UNSENT_APPENDS;
    // Slow start, so that the previous append is a fair estimate of the next.
    return allowed ? Math.max(MIN_APPEND_BYTES, 2 * bytes) : 0;
  }

  /** Notes that the appends so far have been passed to the transport. */
  void flushed() {
    unsent.clear();
  }
}
