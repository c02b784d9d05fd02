// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.raftpb.Entry;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Estimates the heap that the entries occupy which were appended since the start. */
final class LogSize {

  /** What an entry occupies beside its data, in bytes. */
  static final int ENTRY_OVERHEAD = 128;

  // The bytes of all entries up to the last index of each append.
  private final NavigableMap<Long, Long> totals = new TreeMap<>(Map.of(0L, 0L));

  void append(List<Entry> entries) {
    totals.tailMap(entries.get(0).getIndex(), true).clear();
    long total = totalAt(Long.MAX_VALUE);
    for (Entry entry : entries) {
      total += entry.getData().size() + ENTRY_OVERHEAD;
    }
    totals.put(entries.get(entries.size() - 1).getIndex(), total);
  }

  /** Returns the bytes of the entries after an index, rounded up to whole appends. */
  long bytesAfter(long index) {
    return totalAt(Long.MAX_VALUE) - totalAt(index);
  }

  /** Forgets what only {@link #bytesAfter} an earlier index would need. */
  void forgetBefore(long index) {
    long total = totalAt(index);
    totals.headMap(index).clear();
    totals.put(index, total);
  }

  private long totalAt(long index) {
    Map.Entry<Long, Long> floor = totals.floorEntry(index);
    return floor == null ? 0 : floor.getValue();
  }
}
