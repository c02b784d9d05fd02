// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.Ready;
import io.raftwire.raft.driver.DriverSimulation.Probe;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;

/** What a member's storage has after a crash. */
final class SimulatedDisk {

  /** What no crash can lose. */
  final MemoryStorage durable = new MemoryStorage();

  private final DriverSimulation cluster;
  private final List<Ready> unsynced = new ArrayList<>();

  SimulatedDisk(DriverSimulation cluster) {
    this.cluster = cluster;
  }

  void write(Ready write) {
    unsynced.add(write);
  }

  void sync() {
    unsynced.forEach(write -> durable.save(write).block());
    unsynced.clear();
  }

  /** Loses any suffix of the writes since the last fsync. */
  void crash() {
    List<Ready> lost =
        unsynced.subList(cluster.random.nextInt(unsynced.size() + 1), unsynced.size());
    cluster.count(Probe.LOST_ENTRIES, lost.stream().anyMatch(write -> !write.entries().isEmpty()));
    cluster.count(
        Probe.LOST_COMMIT_INDEX, lost.stream().anyMatch(write -> write.hardState() != null));
    lost.clear();
    sync();
  }

  /** Returns the storage for a start, with or without the entries that its snapshot covers. */
  MemoryStorage open() {
    Snapshot snapshot = durable.snapshot().orElseThrow();
    long covered = snapshot.getMetadata().getIndex();
    long compacted = cluster.oneIn(2) ? covered : durable.firstIndex() - 1;
    cluster.count(Probe.START_WITH_COVERED_ENTRIES, compacted < covered);
    cluster.count(
        Probe.START_WITH_COMMIT_BEFORE_SNAPSHOT, durable.hardState().getCommit() < covered);
    SnapshotMetadata.Builder start =
        SnapshotMetadata.newBuilder().setIndex(compacted).setTerm(durable.term(compacted));
    MemoryStorage storage = new MemoryStorage();
    storage.applySnapshot(
        compacted == covered ? snapshot : Snapshot.newBuilder().setMetadata(start).build());
    storage.append(entries(compacted, durable.lastIndex()));
    if (compacted < covered) {
      record(storage, snapshot);
    }
    storage.setHardState(durable.hardState());
    return storage;
  }

  /** Records a snapshot without compacting. */
  static void record(MemoryStorage storage, Snapshot snapshot) {
    Checkpoint at = new Checkpoint(snapshot.getMetadata(), spared -> Mono.empty());
    storage.createSnapshot(at, snapshot.getData()).block();
  }

  /** Returns the members at which a restart would arrive without a leader. */
  ClusterMembers members() {
    SnapshotMetadata snapshot = durable.snapshot().orElseThrow().getMetadata();
    ClusterMembers members = ClusterMembers.EMPTY.restore(snapshot);
    for (Entry entry : entries(snapshot.getIndex(), durable.hardState().getCommit())) {
      if (entry.getType() != EntryType.EntryNormal) {
        members = members.apply(ConfChanges.decode(entry));
      }
    }
    return members;
  }

  private List<Entry> entries(long after, long last) {
    return after < last ? durable.entries(after + 1, last + 1, Long.MAX_VALUE) : List.of();
  }
}
