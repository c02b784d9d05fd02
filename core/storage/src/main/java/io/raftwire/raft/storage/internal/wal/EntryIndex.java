// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import io.raftwire.raftpb.Entry;
import java.util.List;

/**
 * The terms of a group's entries, and a sparse index of their positions. During recovery, entries
 * of deleted segments have position 0 until their copies are read. Not thread-safe.
 */
final class EntryIndex {

  /** The distance in the file between indexed records, and the size of a large write's parts. */
  static final int SPAN_BYTES = 64 << 10;

  private static final int MAX_RUNS_PER_COPY = 128;

  /** Entries from {@code from} until {@code to}, which take a number of lookups to read. */
  record Range(long from, long to, int lookups) {}

  private final Runs terms = new Runs();
  // The weight is the mean size of the run's entries.
  private final Runs positions = new Runs();
  private long lastIndex;
  private long bytes;
  private int oldestSegment = Integer.MAX_VALUE;

  long lastIndex() {
    return lastIndex;
  }

  /** Returns the size of the entries, which is an estimate for runs that have lost some. */
  long bytes() {
    return bytes;
  }

  /** Returns the heap that the positions take, beyond the one that an idle group has too. */
  long heapBytes() {
    return (long) Runs.HEAP_BYTES * Math.max(0, positions.size() - 1);
  }

  /** Returns the oldest segment with one of the entries, or {@link Integer#MAX_VALUE}. */
  int oldestSegment() {
    return oldestSegment;
  }

  long term(long index) {
    return terms.value(terms.find(index));
  }

  /** Returns the position of a record at or before an entry's, in the same segment. */
  long position(long index) {
    return positions.value(positions.find(index));
  }

  /** Returns the first index after an entry that has another {@link #position}. */
  long endOfRun(long index) {
    return end(positions.find(index));
  }

  /** Returns whether the position of every entry from an index on is known. */
  boolean isComplete(long firstIndex) {
    return firstIndex == lastIndex + 1 || (positions.find(firstIndex) >= 0 && oldestSegment > 0);
  }

  /** Returns some entries, from the first one in the {@link #oldestSegment} on. */
  Range oldest() {
    int first = 0;
    while (Segment.numberAt(positions.value(first)) != oldestSegment) {
      first++;
    }
    int last = first;
    float total = bytes(first);
    while (last + 1 < Math.min(positions.size(), first + MAX_RUNS_PER_COPY) && total < SPAN_BYTES) {
      total += bytes(++last);
    }
    return new Range(positions.start(first), end(last), last - first + 1);
  }

  /**
   * Adds entries after the last one.
   *
   * @param replaces the records since the last position may have other entries with these indexes
   */
  void append(List<Entry> entries, long position, boolean replaces) {
    // Positions in different segments are further apart than any span.
    if (replaces
        || positions.size() == 0
        || position - positions.value(positions.size() - 1) >= SPAN_BYTES) {
      positions.add(lastIndex + 1, position);
      oldestSegment = Math.min(oldestSegment, Segment.numberAt(position));
    }
    for (Entry entry : entries) {
      if (terms.size() == 0 || terms.value(terms.size() - 1) != entry.getTerm()) {
        terms.add(entry.getIndex(), entry.getTerm());
      }
    }
    int run = positions.size() - 1;
    long added = bytes(entries);
    float total = bytes(run) + added;
    lastIndex += entries.size();
    positions.setWeight(run, total / (end(run) - positions.start(run)));
    bytes += added;
  }

  /** Records another position for existing entries. */
  void move(List<Entry> entries, long position) {
    long first = entries.get(0).getIndex();
    long last = first + entries.size() - 1;
    for (int from = 0, to = 1; from < entries.size(); to++) {
      long term = entries.get(from).getTerm();
      if (to == entries.size() || entries.get(to).getTerm() != term) {
        int run = terms.find(first + from);
        if (run < 0 || terms.value(run) != term || terms.find(first + to - 1) != run) {
          terms.put(first + from, first + to - 1, lastIndex, term, 0);
        }
        from = to;
      }
    }
    positions.put(first, last, lastIndex, position, (float) bytes(entries) / entries.size());
    measure();
  }

  /** Drops the entries outside a range, whose end becomes the last index. */
  void retain(long first, long last) {
    terms.retain(first, last);
    positions.retain(first, last);
    lastIndex = last;
    measure();
  }

  private void measure() {
    bytes = 0;
    oldestSegment = Integer.MAX_VALUE;
    for (int run = 0; run < positions.size(); run++) {
      bytes += (long) bytes(run);
      oldestSegment = Math.min(oldestSegment, Segment.numberAt(positions.value(run)));
    }
  }

  private long end(int run) {
    return run + 1 < positions.size() ? positions.start(run + 1) : lastIndex + 1;
  }

  private float bytes(int run) {
    return positions.weight(run) * (end(run) - positions.start(run));
  }

  private static long bytes(List<Entry> entries) {
    long bytes = 0;
    for (int i = 0; i < entries.size(); i++) {
      bytes += entries.get(i).getSerializedSize() + 2L;
    }
    return bytes;
  }
}
