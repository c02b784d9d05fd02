// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.scenario;

import com.google.protobuf.ByteString;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/** One member: its raft, its storage, and an application that strings its commands together. */
final class ScenarioNode {

  static final int ELECTION_TICKS = 3;
  static final int HEARTBEAT_TICKS = 1;

  private final int id;
  private final MemoryStorage storage = new MemoryStorage();
  private final RaftConfig config;
  private final RawNode raft;
  private final Queue<Message> appendWork = new ArrayDeque<>();
  private final Queue<Message> applyWork = new ArrayDeque<>();

  // The application's state. A snapshot for a member is always the newest one.
  private Snapshot lastSnapshot;

  ScenarioNode(int id, Snapshot start, Output output, Consumer<RaftConfig.Builder> settings) {
    this.id = id;
    this.lastSnapshot = start;
    if (start.getMetadata().getIndex() != 0) {
      storage.applySnapshot(start);
    }
    RaftConfig.Builder builder =
        RaftConfig.builder(id, new NewestSnapshot(), bound -> 0)
            .electionTicks(ELECTION_TICKS)
            .heartbeatTicks(HEARTBEAT_TICKS)
            .maxAppendBytes(RaftConfig.NO_LIMIT)
            .listener(event -> EventText.log(id, event, output));
    settings.accept(builder);
    config = builder.build();
    raft = new RawNode(config);
  }

  int id() {
    return id;
  }

  RawNode raft() {
    return raft;
  }

  MemoryStorage storage() {
    return storage;
  }

  boolean isAsync() {
    return config.asyncStorageWrites();
  }

  Queue<Message> appendWork() {
    return appendWork;
  }

  Queue<Message> applyWork() {
    return applyWork;
  }

  Snapshot lastSnapshot() {
    return lastSnapshot;
  }

  void save(HardState state, List<Entry> entries, Snapshot snapshot) {
    if (state.getTerm() != 0 || state.getVote() != 0 || state.getCommit() != 0) {
      storage.setHardState(state);
    }
    if (snapshot.getMetadata().getIndex() == 0) {
      storage.append(entries);
    } else if (entries.isEmpty()) {
      storage.applySnapshot(snapshot);
    } else {
      throw new ScenarioException("can't apply snapshot and entries at the same time");
    }
  }

  void apply(List<Entry> entries) {
    for (Entry entry : entries) {
      ByteString added = entry.getData();
      ConfState members = lastSnapshot.getMetadata().getConfState();
      if (entry.getType() != EntryType.EntryNormal) {
        ConfChangeV2 change = ConfChanges.decode(entry);
        added = change.getContext();
        members = raft.applyConfChange(change);
      }
      lastSnapshot =
          Snapshot.newBuilder()
              .setData(lastSnapshot.getData().concat(added))
              .setMetadata(
                  SnapshotMetadata.newBuilder()
                      .setIndex(entry.getIndex())
                      .setTerm(entry.getTerm())
                      .setConfState(members))
              .build();
    }
  }

  /** The storage, but for the snapshot that raft sends. */
  private final class NewestSnapshot implements LogStorage {
    @Override
    public HardState hardState() {
      return storage.hardState();
    }

    @Override
    public ConfState confState() {
      return storage.confState();
    }

    @Override
    public long firstIndex() {
      return storage.firstIndex();
    }

    @Override
    public long lastIndex() {
      return storage.lastIndex();
    }

    @Override
    public long term(long index) {
      return storage.term(index);
    }

    @Override
    public List<Entry> entries(long from, long to, long maxBytes) {
      return storage.entries(from, to, maxBytes);
    }

    @Override
    public Optional<Snapshot> snapshot() {
      return Optional.of(lastSnapshot);
    }
  }
}
