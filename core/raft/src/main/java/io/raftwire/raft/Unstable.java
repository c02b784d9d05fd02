// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raft.internal.event.RaftEvent.SavedIgnored;
import io.raftwire.raft.internal.event.RaftEvent.SavedRefusal;
import io.raftwire.raft.internal.event.RaftEvent.UnsavedReplaced;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log suffix and the received snapshot that are not yet known to be persisted (etcd: {@code
 * unstable}). Writes of the snapshot and of a prefix of the entries may be in progress.
 */
final class Unstable {

  private final Consumer<RaftEvent> listener;
  private @Nullable Snapshot snapshot;
  private boolean snapshotInProgress;

  // entries.get(i) has index offset + i. The storage may have others at these indexes, which they
  // replace.
  private final ArrayList<Entry> entries = new ArrayList<>(0);
  private long offset;

  // Entries before this index are being written. At least offset.
  private long offsetInProgress;

  Unstable(long offset, Consumer<RaftEvent> listener) {
    this.offset = offset;
    this.offsetInProgress = offset;
    this.listener = listener;
  }

  long offset() {
    return offset;
  }

  long offsetInProgress() {
    return offsetInProgress;
  }

  int size() {
    return entries.size();
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns the snapshot, whether or not it is being written. */
  @Nullable Snapshot snapshot() {
    return snapshot;
  }

  /** Returns the snapshot, unless it is already being written. */
  @Nullable Snapshot nextSnapshot() {
    return snapshotInProgress ? null : snapshot;
  }

  /** Returns the entries that are not being written yet. */
  List<Entry> nextEntries() {
    int inProgress = (int) (offsetInProgress - offset);
    return Entries.copy(inProgress == 0 ? entries : entries.subList(inProgress, entries.size()));
  }

  boolean hasNextEntries() {
    return offsetInProgress - offset != entries.size();
  }

  /** Returns whether the log's last index is unstable, as an entry or a snapshot. */
  boolean hasLast() {
    return !entries.isEmpty() || snapshot != null;
  }

  /** Returns the log's last index; valid only if {@link #hasLast}. */
  long lastIndex() {
    return offset + entries.size() - 1;
  }

  /** Returns the term of the unstable entry or snapshot at an index. */
  OptionalLong term(long index) {
    if (Unsigned.less(index, offset)) {
      return snapshot != null && snapshot.getMetadata().getIndex() == index
          ? OptionalLong.of(snapshot.getMetadata().getTerm())
          : OptionalLong.empty();
    }
    return Unsigned.less(index - offset, entries.size())
        ? OptionalLong.of(entries.get((int) (index - offset)).getTerm())
        : OptionalLong.empty();
  }

  /** Returns a view of the entries in {@code [from, to)}, valid until the next modification. */
  List<Entry> slice(long from, long to) {
    return entries.subList((int) (from - offset), (int) (to - offset));
  }

  /** Marks all entries and the snapshot as being written. */
  void acceptInProgress() {
    offsetInProgress = offset + entries.size();
    snapshotInProgress = snapshot != null;
  }

  /** Drops the entries up to a persisted one that no write in progress will replace. */
  void stableTo(EntryId saved) {
    OptionalLong term = term(saved.index());
    SavedRefusal refusal =
        term.isEmpty()
            ? SavedRefusal.MISSING
            : Unsigned.less(saved.index(), offset)
                ? SavedRefusal.SNAPSHOT
                : term.getAsLong() != saved.term() ? SavedRefusal.REPLACED : null;
    if (refusal != null) {
      listener.accept(new SavedIgnored(refusal, saved, term.orElse(0)));
      return;
    }
    entries.subList(0, (int) (saved.index() + 1 - offset)).clear();
    offset = saved.index() + 1;
    offsetInProgress = Unsigned.max(offsetInProgress, offset);
  }

  /** Drops the snapshot if it is the one that was persisted. */
  void stableSnapshotTo(long index) {
    if (snapshot != null && snapshot.getMetadata().getIndex() == index) {
      snapshot = null;
      snapshotInProgress = false;
    }
  }

  /** Replaces the log with a snapshot. */
  void restore(Snapshot received) {
    snapshot = received;
    snapshotInProgress = false;
    entries.clear();
    offset = received.getMetadata().getIndex() + 1;
    offsetInProgress = offset;
  }

  /** Appends entries, replacing existing ones from the first new index onwards. */
  void truncateAndAppend(List<Entry> added) {
    long from = added.get(0).getIndex();
    if (from != offset + entries.size()) {
      boolean all = !Unsigned.less(offset, from);
      listener.accept(new UnsavedReplaced(from, all));
      if (all) {
        entries.clear();
        offset = from;
      } else {
        entries.subList((int) (from - offset), entries.size()).clear();
      }
      offsetInProgress = all ? from : Unsigned.min(offsetInProgress, from);
    }
    entries.addAll(added);
  }
}
