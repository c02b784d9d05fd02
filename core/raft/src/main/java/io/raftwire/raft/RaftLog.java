// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raft.internal.event.RaftEvent.LogConflict;
import io.raftwire.raft.internal.event.RaftEvent.SnapshotRestoring;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The Raft log: the entries in storage, overlaid with the unstable ones (etcd: {@code raftLog}).
 * Invariant: {@code applied <= applying <= committed}.
 */
final class RaftLog {

  private final LogStorage storage;
  private final Consumer<RaftEvent> listener;
  private final Unstable unstable;
  private long committed;

  // The last index returned for applying, and the last index reported as applied.
  private long applying;
  private long applied;

  private final Applying budget;

  RaftLog(RaftConfig config) {
    storage = config.storage();
    listener = config.listener();
    unstable = new Unstable(storage.lastIndex() + 1, listener);
    budget = new Applying(config.maxApplyingBytes());
    committed = storage.firstIndex() - 1;
    applying = committed;
    applied = committed;
  }

  Unstable unstable() {
    return unstable;
  }

  long committed() {
    return committed;
  }

  long applied() {
    return applied;
  }

  long firstIndex() {
    Snapshot snapshot = unstable.snapshot();
    return snapshot != null ? snapshot.getMetadata().getIndex() + 1 : storage.firstIndex();
  }

  long lastIndex() {
    return unstable.hasLast() ? unstable.lastIndex() : storage.lastIndex();
  }

  EntryId last() {
    long index = lastIndex();
    OptionalLong term = term(index);
    if (term.isEmpty()) {
      throw new IllegalStateException(
          "the storage has no term at its last index, " + Long.toUnsignedString(index));
    }
    return new EntryId(term.getAsLong(), index);
  }

  /** Returns the term at an index, or empty if the index is compacted or beyond the log. */
  OptionalLong term(long index) {
    OptionalLong unsaved = unstable.term(index);
    if (unsaved.isPresent()) {
      return unsaved;
    }
    // The term before the first entry is retained for the log matching check.
    if (Unsigned.less(index + 1, firstIndex()) || Unsigned.less(lastIndex(), index)) {
      return OptionalLong.empty();
    }
    try {
      return OptionalLong.of(storage.term(index));
    } catch (CompactedException e) {
      return OptionalLong.empty();
    }
  }

  boolean contains(EntryId id) {
    OptionalLong term = term(id.index());
    return term.isPresent() && term.getAsLong() == id.term();
  }

  /**
   * Appends the leader's entries if the log contains the previous entry (Raft paper, section 5.3),
   * and advances the commit index up to the last matching entry.
   *
   * @return false if the log does not contain the previous entry
   */
  boolean append(EntryId previous, List<Entry> entries, long leaderCommit) {
    if (!contains(previous)) {
      return false;
    }
    int firstNew = firstNewEntry(entries);
    if (firstNew < entries.size()) {
      append(firstNew == 0 ? entries : entries.subList(firstNew, entries.size()));
    }
    commitTo(Unsigned.min(leaderCommit, previous.index() + entries.size()));
    return true;
  }

  // Returns the position of the first entry that is missing from the log or conflicts with it.
  private int firstNewEntry(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      EntryId id = EntryId.of(entries.get(i));
      if (!contains(id)) {
        if (!Unsigned.less(lastIndex(), id.index())) {
          listener.accept(new LogConflict(id.index(), term(id.index()).orElse(0), id.term()));
        }
        return i;
      }
    }
    return entries.size();
  }

  /** Appends entries, replacing existing ones from the first new index onwards. */
  void append(List<Entry> entries) {
    checkRange("new entry", entries.get(0).getIndex(), committed + 1, lastIndex() + 1);
    unstable.truncateAndAppend(entries);
  }

  /**
   * Returns the last entry at which this log may match one that has the given term at the given
   * index: the highest index up to that one whose local term is not higher. Skips whole terms.
   *
   * @return the entry's id, with term 0 if the local term is unknown
   */
  EntryId findConflict(long index, long term) {
    for (long i = index; i != 0; i--) {
      long own = term(i).orElse(0);
      if (!Unsigned.less(term, own)) {
        return new EntryId(own, i);
      }
    }
    return new EntryId(0, 0);
  }

  /** Advances the commit index, which never decreases. */
  void commitTo(long index) {
    if (Unsigned.less(committed, index)) {
      // An index beyond the last entry means that this log lost entries or the leader is faulty.
      checkRange("commit index", index, committed, lastIndex());
      committed = index;
    }
  }

  /** Restores the persisted commit index. */
  void loadCommitted(long index) {
    // With asynchronous writes, a snapshot of the applied state can be ahead of it.
    checkRange("saved commit index", index, 0, lastIndex());
    commitTo(index);
  }

  /** Restores the application's applied index at startup. */
  void loadApplied(long index) {
    checkRange("applied index", index, applied, committed);
    appliedTo(index, 0);
  }

  /** Records that entries are applied up to an index, which may be stale. */
  void appliedTo(long index, long bytes) {
    checkRange("applied index", index, 0, committed);
    applied = Unsigned.max(applied, index);
    applying = Unsigned.max(applying, applied);
    budget.release(bytes);
  }

  private static void checkRange(String name, long index, long min, long max) {
    if (Unsigned.less(index, min) || Unsigned.less(max, index)) {
      throw new IllegalStateException(
          name
              + ": "
              + Long.toUnsignedString(index)
              + " (expected: "
              + Long.toUnsignedString(min)
              + " to "
              + Long.toUnsignedString(max)
              + ")");
    }
  }

  /** Replaces all entries with a snapshot. */
  void restore(Snapshot snapshot) {
    listener.accept(
        new SnapshotRestoring(
            EntryId.of(snapshot.getMetadata()),
            committed,
            applied,
            applying,
            unstable.offset(),
            unstable.offsetInProgress(),
            unstable.size()));
    committed = snapshot.getMetadata().getIndex();
    unstable.restore(snapshot);
  }

  /** Returns the snapshot to send to a lagging member. */
  Optional<Snapshot> snapshot() {
    Snapshot unsaved = unstable.snapshot();
    return unsaved != null ? Optional.of(unsaved) : storage.snapshot();
  }

  /**
   * Returns whether there are committed entries that can be applied now.
   *
   * @param unsaved whether to include entries that are not persisted yet
   */
  boolean hasNextCommitted(boolean unsaved) {
    // A pending snapshot must be applied first.
    return !budget.isSpent()
        && unstable.snapshot() == null
        && Unsigned.less(applying, maxAppliable(unsaved))
        && (!Unsigned.less(applying + 1, unstable.offset())
            || storage.prefetch(applying + 1, maxAppliable(false) + 1, budget.left()));
  }

  /** Returns whether an entry up to an index is a configuration change that is not applied yet. */
  boolean hasUnappliedConfChange(long last, long pageBytes) {
    long from = applied + 1;
    long to = last + 1;
    long unsaved = Unsigned.max(from, Unsigned.min(to, unstable.offset()));
    try {
      return (from != unsaved && storage.hasConfChange(from, unsaved, pageBytes))
          || (unsaved != to && Entries.hasConfChange(unstable.slice(unsaved, to)));
    } catch (CompactedException e) {
      // The application has compacted entries that it has yet to report as applied.
      return true;
    }
  }

  /** Returns the next committed entries, marked as applying. See {@link #hasNextCommitted}. */
  List<Entry> takeCommitted(boolean unsaved) {
    if (!hasNextCommitted(unsaved)) {
      return List.of();
    }
    long to = maxAppliable(unsaved);
    List<Entry> entries = Entries.copy(slice(applying + 1, to + 1, budget.left()));
    // The storage may have evicted the entries since the prefetch.
    if (!entries.isEmpty()) {
      applying += entries.size();
      budget.take(Entries.encodedSize(entries), applying == to);
    }
    return entries;
  }

  void limitApplying(long bytes) {
    budget.limit = bytes;
  }

  private long maxAppliable(boolean unsaved) {
    return unsaved ? committed : Unsigned.min(committed, unstable.offset() - 1);
  }

  /**
   * Returns the entries starting at an index.
   *
   * @return a view that is valid until the log changes
   * @throws CompactedException if the first entry is compacted
   */
  List<Entry> entries(long from, long maxBytes) {
    long last = lastIndex();
    return Unsigned.less(last, from) ? List.of() : slice(from, last + 1, maxBytes);
  }

  /**
   * Returns the entries in {@code [from, to)} up to a size, but at least one if it is in memory.
   */
  List<Entry> slice(long from, long to, long maxBytes) {
    if (Unsigned.less(from, firstIndex())) {
      throw new CompactedException(from);
    }
    long offset = unstable.offset();
    if (!Unsigned.less(from, offset)) {
      return Entries.limit(unstable.slice(from, to), maxBytes);
    }
    long stableEnd = Unsigned.min(to, offset);
    List<Entry> saved = storage.entries(from, stableEnd, maxBytes);
    if (stableEnd == to || saved.size() < stableEnd - from) {
      return saved;
    }
    long size = Entries.encodedSize(saved);
    List<Entry> unsaved = Entries.limit(unstable.slice(offset, to), maxBytes - size);
    if (size >= maxBytes || size + unsaved.get(0).getSerializedSize() > maxBytes) {
      return saved;
    }
    List<Entry> all = new ArrayList<>(saved.size() + unsaved.size());
    all.addAll(saved);
    all.addAll(unsaved);
    return all;
  }

  /** Limits the bytes that are returned for applying but not yet reported as applied. */
  private static final class Applying {

    private final long max;
    private long limit = Long.MAX_VALUE;
    private long taken;
    private boolean spent;

    Applying(long max) {
      this.max = max;
    }

    boolean isSpent() {
      return spent || limit <= 0;
    }

    long left() {
      return Math.min(limit, max - taken);
    }

    void take(long bytes, boolean all) {
      taken += bytes;
      // If entries were left out, the next one did not fit into the budget.
      spent = taken >= max || !all;
    }

    void release(long bytes) {
      taken = Math.max(0, taken - bytes);
      spent = taken >= max;
    }
  }
}
