// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.EntryId;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.SnapshotData;
import io.raftwire.raft.internal.driver.Stage.Job;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Batches the committed entries and snapshots that wait for the apply stage. */
final class ApplyQueue {

  /** Either an entry or a snapshot, with the members as of it. */
  private record Item(
      @Nullable Entry entry, @Nullable Snapshot snapshot, ClusterMembers members, long addedAt) {}

  private final RawNode node;
  private final DriverSettings settings;
  private final Stages stages;
  private final BiFunction<EntryId, ClusterMembers, Checkpoint> checkpoints;
  private final Deque<Item> items = new ArrayDeque<>();
  private final int electionTicks;
  private final BatchSize batchSize;
  private long now;
  private long applied;
  private long appliedTerm;
  private long passed;

  ApplyQueue(
      RawNode node,
      int electionTicks,
      DriverSettings settings,
      Stages stages,
      BiFunction<EntryId, ClusterMembers, Checkpoint> checkpoints) {
    this.electionTicks = electionTicks;
    this.batchSize = new BatchSize(electionTicks);
    this.node = node;
    this.settings = settings;
    this.stages = stages;
    this.checkpoints = checkpoints;
  }

  void add(Entry entry, ClusterMembers members) {
    items.add(new Item(entry, null, members, now));
  }

  void add(Snapshot snapshot, ClusterMembers members) {
    items.add(new Item(null, snapshot, members, now));
  }

  /** Returns how many commands a new entry may have, since no call can apply a part of one. */
  long maxCommandsInEntry() {
    // Callers that time out would otherwise add slow commands to the log faster than they are
    // applied.
    boolean lags = !items.isEmpty() && now - items.getFirst().addedAt() > electionTicks;
    return lags ? 0 : batchSize.maxCommands();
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

  /**
   * Returns the last index that has passed the stage. After a halt, that is not the applied one.
   */
  long passed() {
    return passed;
  }

  /** Returns the algorithm's status, with the application's applied index. */
  RaftStatus status() {
    RaftStatus status = node.status();
    return new RaftStatus(
        status.id(),
        status.term(),
        status.vote(),
        status.softState(),
        status.commit(),
        applied,
        status.leadTransferee(),
        status.members(),
        status.progress());
  }

  /** Removes the next snapshot, or the next batch of entries. */
  Job<Committed> take(EntryQueue format) {
    ClusterMembers members = items.getFirst().members();
    Snapshot snapshot = items.getFirst().snapshot();
    if (snapshot != null) {
      items.removeFirst();
      EntryId last =
          new EntryId(snapshot.getMetadata().getTerm(), snapshot.getMetadata().getIndex());
      SnapshotData state =
          new SnapshotData(snapshot.getData(), settings.snapshotFile(snapshot).orElse(null));
      return job(new Committed(last, List.of(), 0, state, members, checkpoints), List.of(), format);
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
        commands.add(format.prepare(entry));
        count += format.count(entry);
      }
    }
    Entry entry = entries.get(entries.size() - 1);
    EntryId last = new EntryId(entry.getTerm(), entry.getIndex());
    return job(
        new Committed(
            last, Collections.unmodifiableList(commands), count, null, members, checkpoints),
        entries,
        format);
  }

  private Job<Committed> job(Committed work, List<Entry> entries, EntryQueue format) {
    Runnable measure = batchSize.start(work.commandCount());
    return new Job<>(
        work,
        (double) work.commandCount() / BatchSize.MAX_COMMANDS,
        () -> {
          passed = work.index();
          node.applied(entries);
          measure.run();
          if (stages.halted() == null) {
            applied = work.index();
            appliedTerm = work.term();
            format.applied(work);
          }
        });
  }
}
