// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import io.raftwire.simulation.driver.DriverSimulation.Probe;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * A member's {@link DiskStorage}, on a file system that loses unsynced writes with the power. Each
 * of the storage's steps runs at once, so only a crash in a system call interrupts one.
 */
final class SimulatedDisk {

  static final ClusterId CLUSTER_ID = ClusterId.of(1);

  /** The storage of the latest start. */
  DiskStorage storage;

  /** The hard state that no crash may lose. */
  HardState synced = HardState.getDefaultInstance();

  /** Whether the durable log has more than the founding entries. */
  boolean hasEntryOfLeader;

  /** The changes of members that were passed to the storage and not replaced, by index. */
  final NavigableMap<Long, Entry> changes = new TreeMap<>();

  private final MemberId id;
  private final DriverSimulation cluster;
  // Supplies only the disk's randomness, and runs no events.
  private final SimulationLoop chance;
  private final RunSettings settings;
  private Disk disk;
  private SimulatedProcess process;
  private SimulatedFileSystem files;
  private LogWrite unfinished;

  SimulatedDisk(MemberId id, DriverSimulation cluster) {
    this.id = id;
    this.cluster = cluster;
    chance = new SimulationLoop(cluster.random.nextLong(), null);
    settings = new RunSettings(chance, true);
    disk = new Disk(chance);
  }

  void open() {
    DiskStorage former = storage;
    release();
    process = new SimulatedProcess(chance, id.toString(), settings);
    files = new SimulatedFileSystem(disk, process);
    try {
      storage = DiskStorage.recover(files.getPath("/data"), id, CLUSTER_ID, Schedulers.immediate());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (former != null) {
      checkRecovery(former);
    }
    unfinished = null;
    synced = storage.hardState();
    hasEntryOfLeader = storage.term(storage.lastIndex()) > 1;
  }

  private void checkRecovery(DiskStorage former) {
    HardState found = storage.hardState();
    boolean sameVote = found.getTerm() == synced.getTerm() && found.getVote() == synced.getVote();
    cluster.check(
        found.getCommit() >= synced.getCommit()
            && (unfinished == null
                ? sameVote && storage.lastIndex() == former.lastIndex()
                : found.getTerm() >= synced.getTerm()),
        "%s has lost a write that was complete",
        id);
    if (unfinished != null) {
      List<Entry> entries = unfinished.entries();
      HardState written = unfinished.hardState();
      cluster.count(
          Probe.LOST_ENTRIES,
          !entries.isEmpty() && entries.get(entries.size() - 1).getIndex() > storage.lastIndex());
      cluster.count(
          Probe.LOST_COMMIT_INDEX, written != null && written.getCommit() > found.getCommit());
    }
    long covered = snapshot().getIndex();
    cluster.count(Probe.START_WITH_COVERED_ENTRIES, former.firstIndex() <= covered);
    cluster.count(Probe.START_WITH_COMMIT_BEFORE_SNAPSHOT, synced.getCommit() < covered);
  }

  Mono<Void> save(LogWrite write) {
    List<Entry> entries = write.entries();
    cluster.count(
        Probe.REPLACED_ENTRIES,
        !entries.isEmpty() && entries.get(0).getIndex() <= storage.lastIndex());
    for (int i = 1; i < entries.size(); i++) {
      long index = entries.get(i).getIndex();
      long previous = entries.get(i - 1).getIndex();
      cluster.check(index == previous + 1, "%s saves entry %s after %s", id, index, previous);
    }
    if (!entries.isEmpty()) {
      changes.tailMap(entries.get(0).getIndex()).clear();
    }
    entries.stream()
        .filter(entry -> entry.getType() != EntryType.EntryNormal)
        .forEach(entry -> changes.put(entry.getIndex(), entry));
    unfinished = write;
    return storage
        .save(write)
        .doOnSuccess(
            done -> {
              unfinished = null;
              synced = storage.hardState();
              hasEntryOfLeader = storage.term(storage.lastIndex()) > 1;
            });
  }

  /** Runs the crash in place of one of the next system calls, unless the faults are over. */
  void crashSoon(int maxCalls, Runnable crash) {
    files.crashAt(
        1 + cluster.random.nextInt(maxCalls),
        () -> {
          if (!cluster.healed) {
            cluster.count(Probe.CRASH_IN_SYSTEM_CALL, true);
            crash.run();
          }
        });
  }

  /** Kills the process, mostly with a power loss. */
  void crash() {
    process.kill();
    if (!cluster.oneIn(4)) {
      disk.losePower();
    }
  }

  /** Replaces the disk of a crashed process by an empty one. */
  void empty() {
    release();
    storage = null;
    changes.clear();
    disk = new Disk(chance);
  }

  /** Returns whether the member completes quorums. Until then, it stores a reserved vote. */
  boolean isSure() {
    return synced.getTerm() > 0 && synced.getVote() != RawNode.LOCAL_APPEND_THREAD;
  }

  /** Releases the lock that the latest start holds in this JVM, without a further write. */
  void release() {
    if (storage != null) {
      process.kill();
      storage.close().onErrorComplete(IOException.class).block();
    }
  }

  /** Returns the members at which a restart would arrive without a leader. */
  ClusterMembers members() {
    ClusterMembers members = ClusterMembers.EMPTY.restore(snapshot());
    for (long next = snapshot().getIndex() + 1; next <= synced.getCommit(); ) {
      for (Entry entry : storage.entries(next, synced.getCommit() + 1, Long.MAX_VALUE)) {
        if (entry.getType() != EntryType.EntryNormal) {
          members = members.apply(ConfChanges.decode(entry));
        }
        next++;
      }
    }
    return members;
  }

  private SnapshotMetadata snapshot() {
    return storage.snapshot().orElse(Snapshot.getDefaultInstance()).getMetadata();
  }
}
