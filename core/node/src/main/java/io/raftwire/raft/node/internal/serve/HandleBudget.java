// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import io.raftwire.raft.client.internal.ClientSession;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Bounds the pending commands of a host's handles. No replica counts those that wait for a leader,
 * and they outlive a cancellation. A group that is stuck leaves capacity to the others.
 * Thread-safe.
 */
final class HandleBudget implements ClientSession.Budget {

  // The handles also reach the groups of other hosts, so the number of replicas does not apply.
  private static final int PARTS = 64;

  private final MemoryBudget budget;
  private final Map<Long, MemoryBudget.Share> shares = new HashMap<>();

  HandleBudget(long maxBytes) {
    budget = new MemoryBudget(maxBytes, maxBytes / 2, () -> Math.max(PARTS, shares.size()));
  }

  @Override
  public synchronized boolean tryAdd(long group, long bytes) {
    MemoryBudget.Share share = Objects.requireNonNullElseGet(shares.get(group), budget::share);
    boolean added = share.tryAdd(bytes);
    if (added) {
      shares.put(group, share);
    }
    return added;
  }

  @Override
  public synchronized void release(long group, long bytes) {
    shares.computeIfPresent(
        group,
        (key, share) -> {
          share.release(bytes);
          return share.held() == 0 ? null : share;
        });
  }
}
