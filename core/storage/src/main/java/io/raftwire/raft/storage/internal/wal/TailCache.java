// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import io.raftwire.raftpb.Entry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * The budget for the cached entries of all groups. A group normally {@linkplain GroupLog#evict
 * evicts} its entries as soon as they are applied and replicated. If a member or a state machine
 * lags, the budget evicts the oldest writes first. Entries that are read from the disk are left to
 * the page cache, so a lagging follower evicts nothing. Used by the writing thread only.
 */
final class TailCache {

  // The heap of an Entry and its ByteString apart from the data, and of a Write.
  private static final int ENTRY_OVERHEAD = 112;
  private static final int WRITE_OVERHEAD = 40;

  private record Write(GroupIndex group, long lastIndex, long bytes) {
    boolean isEvicted() {
      return Long.compareUnsigned(lastIndex, group.firstCached()) < 0;
    }
  }

  private final Queue<Write> writes = new ArrayDeque<>();
  private long bytes;

  void add(GroupIndex group, List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    long weight = WRITE_OVERHEAD;
    for (int i = 0; i < entries.size(); i++) {
      weight += (long) entries.get(i).getSerializedSize() + ENTRY_OVERHEAD;
    }
    writes.add(new Write(group, entries.get(entries.size() - 1).getIndex(), weight));
    bytes += weight;
  }

  /** Enforces a budget, and forgets evicted writes. Every cached entry must be in its file. */
  void trim(long maxBytes) {
    while (!writes.isEmpty() && (bytes > maxBytes || writes.element().isEvicted())) {
      Write oldest = writes.remove();
      oldest.group().evict(oldest.lastIndex());
      bytes -= oldest.bytes();
    }
  }
}
