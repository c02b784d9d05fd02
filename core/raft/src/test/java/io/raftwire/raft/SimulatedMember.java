// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A member of a simulated cluster: its raft node, a disk that loses writes that were not fsynced,
 * and an application whose state is a checksum of all applied entries.
 */
final class SimulatedMember {

  final long id;
  private final ClusterSimulation cluster;
  private final Random random;
  private MemoryStorage storage = new MemoryStorage();
  private HardState synced = HardState.getDefaultInstance();
  private final ArrayDeque<Ready.Append> appendWork = new ArrayDeque<>();
  private final ArrayDeque<List<Entry>> applyWork = new ArrayDeque<>();
  RawNode node;

  // The application's state.
  private long applied;
  private long checksum;
  private ConfState members = ConfState.getDefaultInstance();

  SimulatedMember(long id, ClusterSimulation cluster, Random random, Snapshot start) {
    this.id = id;
    this.cluster = cluster;
    this.random = random;
    if (start.getMetadata().getIndex() != 0) {
      storage.applySnapshot(start);
    }
    start();
  }

  long applied() {
    return applied;
  }

  RaftCore core() {
    return node.core();
  }

  /** Starts from the persisted state, restoring the application from its last snapshot. */
  void start() {
    Snapshot snapshot = storage.snapshot().orElseThrow();
    load(snapshot);
    appendWork.clear();
    applyWork.clear();
    node = new RawNode(cluster.config(id, storage, applied));
  }

  /** Discards writes that were not fsynced, and restarts. */
  void crash() {
    if (random.nextBoolean()) {
      storage.setHardState(synced);
    }
    start();
  }

  private void load(Snapshot snapshot) {
    applied = snapshot.getMetadata().getIndex();
    members = snapshot.getMetadata().getConfState();
    checksum = snapshot.getData().isEmpty() ? 0 : Long.parseLong(snapshot.getData().toStringUtf8());
  }

  /** Processes raft's pending work, or only part of it if the member crashes midway. */
  void handleReady() {
    if (!node.hasReady()) {
      return;
    }
    boolean async = core().config().asyncStorageWrites();
    Ready ready = node.ready();
    ready.readStates().forEach(cluster::checkRead);
    if (async) {
      ready.messages().forEach(cluster::send);
      if (ready.append() != null) {
        appendWork.add(ready.append());
      }
      if (!ready.committedEntries().isEmpty()) {
        applyWork.add(ready.committedEntries());
      }
      return;
    }
    save(ready.hardState(), ready.entries(), ready.snapshot(), ready.mustSync());
    if (random.nextInt(200) == 0) {
      crash();
      return;
    }
    ready.messages().forEach(cluster::send);
    apply(ready.committedEntries());
    node.advance();
  }

  void handleAppend() {
    Ready.Append work = appendWork.poll();
    if (work != null) {
      save(work.hardState(), work.entries(), work.snapshot(), true);
      respond(work);
      node.appended(work);
    }
  }

  void handleApply() {
    List<Entry> work = applyWork.poll();
    if (work != null) {
      apply(work);
      node.applied(work);
    }
  }

  private void respond(Ready.Append work) {
    for (Message response : work.responses()) {
      if (response.getTo() == id) {
        node.stepLocal(response);
      } else {
        cluster.send(response);
      }
    }
  }

  private void save(HardState state, List<Entry> entries, Snapshot snapshot, boolean sync) {
    if (snapshot != null) {
      storage.applySnapshot(snapshot);
      load(snapshot);
      cluster.checkState(id, applied, checksum);
    }
    storage.append(entries);
    cluster.checkLog(storage, entries);
    if (state != null) {
      storage.setHardState(state);
    }
    if (sync || snapshot != null) {
      synced = storage.hardState();
    }
  }

  private void apply(List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.getIndex() <= applied && core().config().asyncStorageWrites()) {
        // Superseded by a snapshot that was restored in the meantime.
        continue;
      }
      if (entry.getIndex() != applied + 1) {
        throw new AssertionError(
            id + " applies entry " + entry.getIndex() + " (expected: " + (applied + 1) + ")");
      }
      applied++;
      checksum = checksum * 31 + entry.hashCode();
      cluster.checkState(id, applied, checksum);
      if (entry.getType() != EntryType.EntryNormal) {
        try {
          members = node.applyConfChange(ConfChanges.decode(entry));
        } catch (IllegalArgumentException e) {
          // Refused by all members alike: the membership follows from the log.
        }
      }
    }
  }

  /** Saves the application's state, and drops entries that it covers, all or some. */
  void snapshot() {
    if (applied > storage.snapshot().orElseThrow().getMetadata().getIndex()) {
      storage.recordSnapshot(applied, members, ByteString.copyFromUtf8(Long.toString(checksum)));
      synced = storage.hardState();
      long first = storage.firstIndex();
      long last = applied - random.nextInt(10);
      if (last >= first) {
        storage.compact(last);
      }
    }
  }

  List<Long> voters() {
    List<Long> voters = new ArrayList<>(members.getVotersList());
    voters.addAll(members.getVotersOutgoingList());
    return voters;
  }
}
