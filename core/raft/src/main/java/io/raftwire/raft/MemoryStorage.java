// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.CheckReturnValue;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * An in-memory {@link LogStorage}, for tests and for state that need not be durable. Thread-safe,
 * so one thread may write while another drives the node.
 */
public final class MemoryStorage implements LogStorage {

  private HardState hardState = HardState.getDefaultInstance();
  private Snapshot snapshot = Snapshot.getDefaultInstance();

  // The entry before the first one: its data is compacted, but its term is still needed.
  private EntryId compacted = new EntryId(0, 0);
  private final ArrayList<Entry> entries = new ArrayList<>();

  /** Creates an empty storage for a new member. */
  public MemoryStorage() {}

  @Override
  public synchronized HardState hardState() {
    return hardState;
  }

  @Override
  public synchronized ConfState confState() {
    return snapshot.getMetadata().getConfState();
  }

  @Override
  public synchronized long firstIndex() {
    return compacted.index() + 1;
  }

  @Override
  public synchronized long lastIndex() {
    return compacted.index() + entries.size();
  }

  @Override
  public synchronized long term(long index) {
    if (index == compacted.index()) {
      return compacted.term();
    }
    return entries.get(position(index)).getTerm();
  }

  @Override
  public synchronized List<Entry> entries(long from, long to, long maxBytes) {
    int first = position(from);
    return List.copyOf(Entries.limit(entries.subList(first, first + (int) (to - from)), maxBytes));
  }

  @Override
  public synchronized Optional<Snapshot> snapshot() {
    return Optional.of(snapshot);
  }

  /** Returns a cold {@code Mono} that saves a write on the subscribing thread. */
  @CheckReturnValue
  public Mono<Void> save(LogWrite write) {
    return Mono.fromRunnable(() -> write(write));
  }

  /**
   * Like {@link #save(LogWrite)}, for a loop around a {@link RawNode}. So that loop stays correct
   * when it changes to a {@code DiskStorage}.
   */
  @CheckReturnValue
  public Mono<Void> save(Ready ready) {
    return save(LogWrite.of(ready));
  }

  private synchronized void write(LogWrite write) {
    if (write.snapshot() != null) {
      applySnapshot(write.snapshot());
    }
    append(write.entries());
    if (write.hardState() != null) {
      hardState = write.hardState();
    }
  }

  /** Saves the hard state. */
  public synchronized void setHardState(HardState state) {
    hardState = state;
  }

  /** Appends entries, replacing existing ones from the first new index onwards. */
  public synchronized void append(List<Entry> added) {
    if (added.isEmpty()) {
      return;
    }
    long from = added.get(0).getIndex();
    if (Unsigned.less(lastIndex() + 1, from)) {
      throw new IllegalArgumentException(
          "entries from index "
              + Long.toUnsignedString(from)
              + " (expected: at most "
              + Long.toUnsignedString(lastIndex() + 1)
              + ")");
    }
    long covered = Unsigned.less(from, firstIndex()) ? firstIndex() - from : 0;
    if (Long.compareUnsigned(covered, added.size()) >= 0) {
      return;
    }
    List<Entry> kept = added.subList((int) covered, added.size());
    entries.subList(position(kept.get(0).getIndex()), entries.size()).clear();
    entries.addAll(kept);
  }

  /**
   * Replaces all entries with a snapshot received from another member.
   *
   * @throws SnapshotOutOfDateException if there is one at the same index or a later one
   */
  public synchronized void applySnapshot(Snapshot received) {
    long present = snapshot.getMetadata().getIndex();
    long index = received.getMetadata().getIndex();
    if (present != 0 && !Unsigned.less(present, index)) {
      throw new SnapshotOutOfDateException(index, present);
    }
    snapshot = received;
    compacted = EntryId.of(received.getMetadata());
    entries.clear();
  }

  /**
   * Records a snapshot of the application's state. The entries that it covers are retained until
   * {@link #compact}.
   *
   * @param index unsigned; the last entry that was applied to the state
   * @param members the membership as of that entry
   * @param data the state, or empty where it is kept elsewhere
   * @throws SnapshotOutOfDateException if there is one at the same index or a later one
   */
  public synchronized Snapshot recordSnapshot(long index, ConfState members, ByteString data) {
    long present = snapshot.getMetadata().getIndex();
    if (!Unsigned.less(present, index)) {
      throw new SnapshotOutOfDateException(index, present);
    }
    snapshot =
        Snapshot.newBuilder()
            .setData(data)
            .setMetadata(
                SnapshotMetadata.newBuilder()
                    .setIndex(index)
                    .setTerm(term(index))
                    .setConfState(members))
            .build();
    return snapshot;
  }

  /**
   * Records a snapshot that travels in its message, and compacts the log as far as the checkpoint
   * allows. Entries that a lagging member needs may take a quarter of the heap.
   *
   * @param data the state as of the checkpoint
   * @return a cold {@code Mono}. It keeps the present snapshot unless the checkpoint is later.
   */
  @CheckReturnValue
  public Mono<Void> createSnapshot(Checkpoint at, ByteString data) {
    Snapshot created = Snapshot.newBuilder().setMetadata(at.metadata()).setData(data).build();
    return Mono.fromRunnable(() -> recordSnapshot(created))
        .then(at.compactable(Runtime.getRuntime().maxMemory() / 4))
        .doOnNext(this::compactUpTo)
        .then();
  }

  private synchronized void recordSnapshot(Snapshot created) {
    if (Unsigned.less(snapshot.getMetadata().getIndex(), created.getMetadata().getIndex())) {
      snapshot = created;
    }
  }

  private synchronized void compactUpTo(long index) {
    long covered = Unsigned.min(index, snapshot.getMetadata().getIndex());
    if (Unsigned.less(compacted.index(), covered)) {
      compact(covered);
    }
  }

  /**
   * Discards the entries up to and including an index, which a snapshot must cover.
   *
   * @param index unsigned; at most the applied index
   * @throws CompactedException if the index is already compacted
   */
  public synchronized void compact(long index) {
    int position = position(index);
    compacted = EntryId.of(entries.get(position));
    entries.subList(0, position + 1).clear();
  }

  private int position(long index) {
    if (!Unsigned.less(compacted.index(), index)) {
      throw new CompactedException(index);
    }
    return (int) (index - firstIndex());
  }
}
