// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.raft.EntryId;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.Stage.Job;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Batches the committed entries and snapshots that wait for the apply stage. */
final class ApplyQueue {

  /** Either an entry or a snapshot, with the members as of it. */
  private record Item(
      @Nullable Entry entry, @Nullable Snapshot snapshot, ClusterMembers members, long addedAt) {}

  private final RawNode node;
  private final Committed.Source source;
  private final Deque<Item> items = new ArrayDeque<>();
  private final int electionTicks;
  private final BatchSize batchSize;
  private ToIntFunction<Entry> commandCount = entry -> 1;
  private Consumer<Committed> onApplied = work -> {};
  private long now;
  private long applied;
  private long appliedTerm;

  ApplyQueue(RawNode node, int electionTicks, Committed.Source source) {
    this.electionTicks = electionTicks;
    this.batchSize = new BatchSize(electionTicks);
    this.node = node;
    this.source = source;
  }

  void add(Entry entry, ClusterMembers members) {
    items.add(new Item(entry, null, members, now));
  }

  void add(Snapshot snapshot, ClusterMembers members) {
    items.add(new Item(null, snapshot, members, now));
  }

  /** Counts the entries as those of {@link Commands}, and reports each completed call to those. */
  void use(CommandQueue<?> commands) {
    commandCount = CommandEntry::count;
    onApplied = commands::applied;
  }

  /** Returns how many commands an entry may have, since no call can apply a part of one. */
  long maxCommandsInEntry() {
    return batchSize.maxCommands();
  }

  /** Returns whether an entry has waited for the apply stage for an election timeout. */
  boolean hasLastingBacklog() {
    return !items.isEmpty() && now - items.getFirst().addedAt() > electionTicks;
  }

  void tick() {
    now++;
    batchSize.tick();
  }

  boolean isEmpty() {
    return items.isEmpty();
  }

  /**
   * Returns the application's applied index. {@link RawNode} counts a snapshot once it is saved.
   */
  long applied() {
    return applied;
  }

  /** Returns the term at that index. */
  long appliedTerm() {
    return appliedTerm;
  }

  /** Removes the next snapshot, or the next batch of entries. */
  Job<Committed> take() {
    ClusterMembers members = items.getFirst().members();
    Snapshot snapshot = items.getFirst().snapshot();
    if (snapshot != null) {
      items.removeFirst();
      EntryId last =
          new EntryId(snapshot.getMetadata().getTerm(), snapshot.getMetadata().getIndex());
      return job(new Committed(last, List.of(), 0, snapshot, members, source), last, List.of());
    }
    List<Entry> entries = new ArrayList<>();
    List<Entry> commands = new ArrayList<>();
    int count = 0;
    while (count < batchSize.maxCommands() && !items.isEmpty()) {
      Entry entry = items.getFirst().entry();
      if (entry == null) {
        break;
      }
      members = items.removeFirst().members();
      entries.add(entry);
      if (entry.getType() == EntryType.EntryNormal && !entry.getData().isEmpty()) {
        commands.add(entry);
        count += commandCount.applyAsInt(entry);
      }
    }
    Entry entry = entries.get(entries.size() - 1);
    EntryId last = new EntryId(entry.getTerm(), entry.getIndex());
    return job(
        new Committed(last, Collections.unmodifiableList(commands), count, null, members, source),
        last,
        entries);
  }

  private Job<Committed> job(Committed work, EntryId last, List<Entry> entries) {
    Runnable measure = batchSize.start(work.commandCount());
    return new Job<>(
        work,
        (double) work.commandCount() / BatchSize.MAX_COMMANDS,
        () -> {
          applied = last.index();
          appliedTerm = last.term();
          node.applied(entries);
          measure.run();
          onApplied.accept(work);
        });
  }
}
