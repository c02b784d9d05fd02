// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raftpb.Entry;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Estimates the size of the entries that were appended since the start, by their index. */
final class LogSize {

  /** What an entry occupies beside its data, in bytes. */
  static final int ENTRY_OVERHEAD = 128;

  // The bytes of all entries up to the last index of each append.
  private final NavigableMap<Long, Long> totals = new TreeMap<>(Map.of(0L, 0L));
  private long merged;

  void append(List<Entry> entries) {
    truncate(entries.get(0).getIndex() - 1);
    long total = totalAt(Long.MAX_VALUE);
    for (Entry entry : entries) {
      total += entry.getData().size() + ENTRY_OVERHEAD;
    }
    totals.put(entries.get(entries.size() - 1).getIndex(), total);
  }

  /** Discards the appends that end after an index. */
  void truncate(long index) {
    totals.tailMap(index, false).clear();
  }

  /** Returns the bytes of the entries after an index, rounded up to whole appends. */
  long bytesAfter(long index) {
    return totalAt(Long.MAX_VALUE) - totalAt(index);
  }

  /** Merges the appends that were applied since the last call, and forgets the compacted ones. */
  void trim(long compacted, long applied) {
    totals.put(applied, totalAt(applied));
    totals.subMap(merged, false, applied, false).clear();
    merged = applied;
    long first = Math.min(compacted, applied);
    totals.put(first, totalAt(first));
    totals.headMap(first).clear();
  }

  private long totalAt(long index) {
    Map.Entry<Long, Long> floor = totals.floorEntry(index);
    return floor == null ? 0 : floor.getValue();
  }
}
