// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import static java.lang.Long.compareUnsigned;
import static java.lang.Long.toUnsignedString;
import static java.util.Objects.requireNonNull;

import io.raftwire.raft.CompactedException;
import io.raftwire.raft.storage.internal.identity.ReplicaRecord;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What is known about a group's log without reading it: its state, an {@link EntryIndex}, and the
 * cached tail. Thread-safe; its lock is never held during I/O. Indexes are unsigned.
 */
public final class GroupIndex {

  /**
   * Where to read next: from the cache if {@code cached} has entries. Otherwise the group's records
   * from a position on, within its segment, have consecutive entries until {@code end}, exclusive.
   *
   * @param generation changes when entries are replaced
   */
  record Source(long generation, List<Entry> cached, long position, long end) {}

  private final EntryIndex stored = new EntryIndex();

  // The indexes of the configuration changes, which a candidate looks for without reading the disk.
  private final NavigableSet<Long> confChanges = new TreeSet<>(Long::compareUnsigned);

  // The entries up to lastIndex; the slots before cacheHead are evicted.
  private final ArrayList<@Nullable Entry> cache = new ArrayList<>();
  private int cacheHead;

  private HardState hardState = HardState.getDefaultInstance();
  private Snapshot snapshot = Snapshot.getDefaultInstance();
  private long compactedIndex;
  private long compactedTerm;
  private ReplicaRecord replica = ReplicaRecord.NONE;
  private long generation;
  // Of the latest State record; 0 if there is none.
  private int stateSegment;
  private int stateBytes;

  public synchronized LogRecord.State state() {
    return new LogRecord.State(
        compactedIndex, compactedTerm, lastIndex(), hardState, snapshot, replica);
  }

  public synchronized ReplicaRecord replica() {
    return replica;
  }

  /** Returns the segment with the latest state, or 0 if the group has written nothing. */
  synchronized int stateSegment() {
    return stateSegment;
  }

  synchronized long firstIndex() {
    return compactedIndex + 1;
  }

  synchronized long lastIndex() {
    return stored.lastIndex();
  }

  synchronized long term(long index) {
    if (index == compactedIndex) {
      return compactedTerm;
    }
    checkRange(index, index + 1);
    return stored.term(index);
  }

  /** Returns the oldest segment that the group needs. */
  synchronized int oldestSegment() {
    return Math.min(stateSegment, stored.oldestSegment());
  }

  /** Returns entries to rewrite, or null if a segment and the older ones have none. */
  synchronized EntryIndex.@Nullable Range entriesUpTo(int segment) {
    return stored.oldestSegment() <= segment ? stored.oldest() : null;
  }

  /** Returns about the size that the group would have if it were rewritten. */
  synchronized long liveBytes() {
    return stateBytes + (stored.bytes() == 0 ? 0 : 2 * Segment.HEADER_BYTES + stored.bytes());
  }

  synchronized long indexBytes() {
    return stored.heapBytes();
  }

  synchronized long entryBytes() {
    return stored.bytes();
  }

  /** Returns whether the state and the position of every entry are known. */
  synchronized boolean isComplete() {
    return stateSegment != 0 && stored.isComplete(compactedIndex + 1);
  }

  synchronized long firstCached() {
    return lastIndex() + 1 - (cache.size() - cacheHead);
  }

  synchronized boolean hasConfChange(long from, long to) {
    return !confChanges.subSet(from, to).isEmpty();
  }

  private void noteConfChanges(List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.getType() != EntryType.EntryNormal) {
        confChanges.add(entry.getIndex());
      }
    }
  }

  /** Locates entries; of cached ones it returns those that fit into a size, but at least one. */
  synchronized Source locate(long from, long to, long maxBytes) {
    checkRange(from, to);
    long firstCached = firstCached();
    if (from == to || compareUnsigned(from, firstCached) >= 0) {
      List<Entry> found = new ArrayList<>((int) Math.min(to - from, 256));
      long left = Math.max(maxBytes, 0);
      for (long index = from; index != to; index++) {
        Entry entry = requireNonNull(cache.get(cacheHead + (int) (index - firstCached)));
        left -= entry.getSerializedSize();
        if (left < 0 && index != from) {
          break;
        }
        found.add(entry);
      }
      return new Source(generation, found, 0, to);
    }
    long end = min(min(stored.endOfRun(from), to), firstCached);
    return new Source(generation, List.of(), stored.position(from), end);
  }

  synchronized void checkAppend(List<Entry> entries) {
    if (entries.isEmpty()) {
      return;
    }
    long index = entries.get(0).getIndex();
    long covered = snapshot.getMetadata().getIndex();
    if (compareUnsigned(index, covered) <= 0 || compareUnsigned(index - 1, lastIndex()) > 0) {
      throw outOfRange("index of the first entry", index, covered + 1, lastIndex() + 1);
    }
    for (Entry entry : entries) {
      if (entry.getIndex() != index) {
        throw outOfRange("index of an entry", entry.getIndex(), index, index);
      }
      index++;
    }
  }

  /**
   * Applies a record without caching its entries, during recovery.
   *
   * @throws IllegalArgumentException if it does not fit the earlier ones
   */
  synchronized void replay(LogRecord record, long position) {
    List<Entry> entries = record.entries();
    if (record instanceof LogRecord.State state) {
      reset(state, position);
    } else if (record instanceof LogRecord.Append append) {
      if (stateSegment == 0 && lastIndex() == 0 && !entries.isEmpty()) {
        // The group's earlier records were in deleted segments.
        stored.retain(1, entries.get(0).getIndex() - 1);
      }
      checkAppend(entries);
      append(append, position);
    } else if (!entries.isEmpty()) {
      long first = entries.get(0).getIndex();
      if (compareUnsigned(first, compactedIndex) <= 0) {
        throw outOfRange("index of a copy", first, compactedIndex + 1, lastIndex());
      }
      checkRange(first, first + entries.size());
      move(entries, position);
    }
  }

  /** Reads entries from their copy from now on, which must be in the file. */
  synchronized void move(List<Entry> entries, long position) {
    stored.move(entries, position);
    noteConfChanges(entries);
  }

  private void append(LogRecord.Append record, long position) {
    List<Entry> entries = record.entries();
    if (!entries.isEmpty()) {
      long first = entries.get(0).getIndex();
      boolean replaces = first != lastIndex() + 1;
      if (replaces) {
        truncate(first - 1);
      }
      stored.append(entries, position, replaces);
      noteConfChanges(entries);
    }
    HardState next = record.hardState();
    if (record.last()) {
      setHardState(next == null ? hardState : next);
    }
  }

  /** Applies the parts of one write atomically, and caches their entries. */
  synchronized void append(List<LogRecord.Append> parts, long[] partPositions) {
    for (int i = 0; i < parts.size(); i++) {
      append(parts.get(i), partPositions[i]);
      cache.addAll(parts.get(i).entries());
    }
  }

  synchronized void reset(LogRecord.State state, long position) {
    if (state.lastIndex() != lastIndex()) {
      // An installed snapshot, a removal, or the first record that recovery finds.
      evict(lastIndex());
      generation++;
    }
    compactedIndex = state.compactedIndex();
    compactedTerm = state.compactedTerm();
    snapshot = state.snapshot();
    replica = state.replica();
    stateSegment = Segment.numberAt(position);
    stateBytes = Segment.recordBytes(state.bodyBytes());
    stored.retain(compactedIndex + 1, state.lastIndex());
    confChanges.headSet(compactedIndex, true).clear();
    confChanges.tailSet(state.lastIndex(), false).clear();
    evict(compactedIndex);
    setHardState(state.hardState());
  }

  /** Removes the entries up to an index from the cache. They must be in the file. */
  synchronized void evict(long index) {
    long kept = lastIndex() - min(index, lastIndex());
    while (compareUnsigned(cache.size() - cacheHead, kept) > 0) {
      cache.set(cacheHead++, null);
    }
    if (cacheHead > cache.size() / 2) {
      cache.subList(0, cacheHead).clear();
      cacheHead = 0;
      if (cache.isEmpty()) {
        cache.trimToSize();
      }
    }
  }

  private void truncate(long last) {
    int dropped = (int) min(lastIndex() - last, cache.size() - cacheHead);
    cache.subList(cache.size() - dropped, cache.size()).clear();
    stored.retain(compactedIndex + 1, last);
    confChanges.tailSet(last, false).clear();
    generation++;
  }

  private void setHardState(HardState next) {
    long covered = snapshot.getMetadata().getIndex();
    long commit =
        compareUnsigned(next.getCommit(), covered) < 0
            ? covered
            : min(next.getCommit(), lastIndex());
    hardState = commit == next.getCommit() ? next : next.toBuilder().setCommit(commit).build();
  }

  private void checkRange(long from, long to) {
    if (compareUnsigned(from, compactedIndex) <= 0) {
      throw new CompactedException(from);
    }
    if (compareUnsigned(from - 1, to - 1) > 0 || compareUnsigned(to - 1, lastIndex()) > 0) {
      throw outOfRange("last index to read", to - 1, from - 1, lastIndex());
    }
  }

  static IllegalArgumentException outOfRange(String name, long value, long min, long max) {
    return new IllegalArgumentException(
        "%s: %s (expected: %s to %s)"
            .formatted(
                name, toUnsignedString(value), toUnsignedString(min), toUnsignedString(max)));
  }

  private static long min(long one, long other) {
    return compareUnsigned(one, other) < 0 ? one : other;
  }
}
