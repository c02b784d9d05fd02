// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.Item;
import io.raftwire.raft.node.internal.apply.Items;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proposal.Proposals;
import io.raftwire.raft.node.internal.read.Reads;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.snapshot.SnapshotManager;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Passes committed entries and received snapshots to the applier, within the host's memory budget,
 * and reports back to Raft what was applied.
 */
final class Commits {

  // The heap of a command or another entry on its way to the applier, besides its data.
  private static final int ENTRY_OVERHEAD_BYTES = 200;

  private final Executor raftThread;
  private final RaftState state;
  private final Peers peers;
  private final ReplicaLog log;
  private final Proposals proposals;
  private final Reads reads;
  private final SnapshotManager snapshots;
  private final MemberUpdates members;
  private final ClusterMode clusterMode;
  private final Applier<?, ?> applier;
  private final Items converter;
  private final HostMemory memory;
  private final MemoryBudget.Share applying;
  private boolean dispatching = true;

  Commits(
      ReplicaParts parts,
      Executor raftThread,
      RaftState state,
      Peers peers,
      ReplicaLog log,
      Proposals proposals,
      Reads reads,
      SnapshotManager snapshots,
      MemberUpdates members) {
    this.raftThread = raftThread;
    this.state = state;
    this.peers = peers;
    this.log = log;
    this.proposals = proposals;
    this.reads = reads;
    this.snapshots = snapshots;
    this.members = members;
    this.clusterMode = parts.clusterMode();
    this.applier = parts.applier();
    this.converter = new Items(clusterMode.hasTime(), clusterMode::commands, proposals::committed);
    this.memory = parts.shared().memory();
    this.applying = memory.applying().share();
  }

  /** Returns the max bytes of the entries that may be committed but not applied. */
  long allowance() {
    return memory.applyAllowance(applying.held());
  }

  /** Passes committed entries to the applier. Configuration changes take effect here already. */
  void dispatch(List<Entry> entries) {
    if (!dispatching) {
      return;
    }
    List<Item> items = new ArrayList<>(entries.size());
    long bytes = 0;
    int changes = 0;
    for (Entry entry : entries) {
      reachTerm(entry.getTerm());
      state.dispatchedIndex = entry.getIndex();
      bytes += entry.getSerializedSize();
      if (entry.getType() != EntryType.EntryNormal) {
        items.add(members.change(entry));
        changes++;
      } else {
        addItems(entry, items);
      }
    }
    boolean hasChange = changes > 0;
    if (hasChange) {
      members.publish();
    }
    long heap = memory.applyCharge(bytes + (long) ENTRY_OVERHEAD_BYTES * items.size());
    applying.add(heap);
    Runnable onApplied = () -> applied(entries, heap, hasChange);
    applier.apply(items, all -> raftThread.execute(all ? onApplied : reads::applied));
    peers.reached(state.dispatchedIndex);
    snapshots.dispatched(items.size(), bytes);
  }

  private void addItems(Entry entry, List<Item> items) {
    int commands = converter.add(entry, peers.members(), items);
    if (commands > 0) {
      state.dispatchedCommands(commands);
    }
  }

  private void applied(List<Entry> entries, long heapBytes, boolean hasChange) {
    applying.release(heapBytes);
    state.raft.applied(entries);
    log.evict();
    state.appliedTerm = entries.get(entries.size() - 1).getTerm();
    proposals.unblock();
    if (hasChange) {
      members.applied();
    }
    reads.applied();
  }

  /** Passes the leader's snapshot to the applier, once it has replaced the log on the disk. */
  void install(Snapshot snapshot) {
    state.dispatchedIndex = snapshot.getMetadata().getIndex();
    reachTerm(snapshot.getMetadata().getTerm());
    members.install(snapshot);
    snapshots.install(snapshot, reads::applied);
    // The search precedes all later entries in the applier's queue. A second copy of a command
    // that the snapshot covers could otherwise be refused as expired, and count as never applied.
    proposals.skipEntries(
        (sent, onDone) -> applier.findOutcomes(sent, () -> raftThread.execute(onDone)));
  }

  private void reachTerm(long term) {
    if (term != state.dispatchedTerm) {
      state.dispatchedTerm = term;
      proposals.reachedTerm(term);
    }
  }

  /**
   * Prepares a clean shutdown after the leadership was transferred, and calls back once or more.
   */
  void drain(Runnable onDone) {
    if (applier.isDurable() && clusterMode.hasSessions()) {
      dispatching = false;
      snapshots.finalCheckpoint(onDone);
    } else {
      onDone.run();
    }
  }

  void close() {
    applying.close();
  }
}
