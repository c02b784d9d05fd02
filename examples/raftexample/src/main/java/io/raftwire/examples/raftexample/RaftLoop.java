// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import static io.raftwire.examples.raftexample.KeyValueStore.REMOVED;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeRemoveNode;
import static io.raftwire.raftpb.EntryType.EntryNormal;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrls;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.Ready;
import io.raftwire.raft.SnapshotOutOfDateException;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Snapshot;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Composes the algorithm, the log and the transport (Go: {@code raftNode} in {@code raft.go}). */
final class RaftLoop {

  private record Checkpoint(long index, ConfState members, Mono<ByteString> data) {}

  private static final Logger log = LoggerFactory.getLogger(RaftLoop.class);

  private static final int SNAPSHOT_INTERVAL = 100;
  private static final int CATCH_UP_ENTRIES = 50;

  private final RaftDriver raft;
  private final DiskStorage storage;
  private final RaftTransport transport;
  private final RaftBinding binding;
  private final KeyValueStore store;
  private final Sinks.Many<ByteString> applied = Sinks.many().multicast().directBestEffort();

  RaftLoop(RaftDriver raft, DiskStorage storage, RaftTransport transport, KeyValueStore store) {
    this.raft = raft;
    this.storage = storage;
    this.transport = transport;
    this.store = store;
    this.binding = raft.bind(transport);
  }

  /** Runs the member until it is stopped or removed. */
  Mono<Void> run() {
    return Mono.justOrEmpty(storage.snapshot())
        .flatMap(this::restore)
        .then(transport.start())
        .thenMany(raft.readies())
        .concatMap(this::process)
        // Inside the loop, a large snapshot would hold up the heartbeats.
        .onBackpressureLatest()
        .concatMap(this::saveSnapshot, 0)
        .then();
  }

  /** Saves, sends, applies and advances. Emits the state if a snapshot is due. */
  private Flux<Checkpoint> process(Ready ready) {
    return storage
        .save(ready)
        .then(binding.send(Flux.fromIterable(ready.messages())))
        .then(Mono.justOrEmpty(ready.snapshot()).flatMap(this::restore))
        .thenMany(Flux.fromIterable(ready.committedEntries()).concatMap(this::apply))
        .then(checkpointIfDue(ready.committedEntries()))
        .concatWith(raft.advance().then(Mono.empty()));
  }

  /** Completes when an entry with this data is applied. Subscribe before proposing the entry. */
  Mono<Void> whenApplied(ByteString data) {
    return applied.asFlux().any(data::equals).then();
  }

  private Mono<Void> apply(Entry entry) {
    if (entry.getType() != EntryNormal) {
      return applyConfChange(entry);
    }
    // Each new leader appends an empty entry.
    if (!entry.getData().isEmpty()) {
      store.apply(Put.decode(entry.getData()));
      applied.tryEmitNext(entry.getData());
    }
    return Mono.empty();
  }

  private Mono<Void> applyConfChange(Entry entry) {
    ConfChangeV2 change = ConfChanges.decode(entry);
    MemberId id = MemberId.of(change.getChanges(0).getNodeId());
    return raft.applyConfChange(change)
        .doOnNext(
            members -> {
              if (change.getChanges(0).getType() == ConfChangeRemoveNode) {
                store.setUrl(id, REMOVED);
              } else if (!change.getContext().isEmpty()) {
                store.setUrl(id, PeerUrls.of(change.getContext().toStringUtf8()).toString());
              }
              applied.tryEmitNext(entry.getData());
            })
        // A failure here would stop every member at this entry, and again after each restart.
        .doOnError(e -> log.warn("entry {} is invalid: {}", entry.getIndex(), e.getMessage()))
        .onErrorComplete(IllegalArgumentException.class)
        .then();
  }

  private Mono<Checkpoint> checkpointIfDue(List<Entry> entries) {
    // A new member rejects each snapshot from before its addition, so a change needs a new one.
    if (entries.stream()
        .noneMatch(e -> e.getIndex() % SNAPSHOT_INTERVAL == 0 || e.getType() != EntryNormal)) {
      return Mono.empty();
    }
    long index = entries.get(entries.size() - 1).getIndex();
    return raft.status().map(status -> new Checkpoint(index, status.members(), store.snapshot()));
  }

  private Mono<Void> saveSnapshot(Checkpoint state) {
    return state
        .data()
        .flatMap(data -> storage.createSnapshot(state.index(), state.members(), data))
        // The leader's snapshot may have overtaken this one.
        .onErrorComplete(SnapshotOutOfDateException.class)
        .then(storage.compact(Math.max(1, state.index() - CATCH_UP_ENTRIES)))
        .then(Mono.fromRunnable(this::updatePeers))
        .then(Mono.defer(() -> isRemoved(transport.id()) ? raft.stop() : Mono.empty()));
  }

  private Mono<Void> restore(Snapshot snapshot) {
    log.info("{}: restoring the snapshot at {}", transport.id(), snapshot.getMetadata().getIndex());
    return store.restore(snapshot.getData()).then(Mono.fromRunnable(this::updatePeers));
  }

  /** Makes the transport's peers follow the latest snapshot's members. */
  private void updatePeers() {
    transport.peers().stream().map(Peer::id).filter(this::isRemoved).forEach(transport::removePeer);
    for (long voter : storage.confState().getVotersList()) {
      MemberId id = MemberId.of(voter);
      String url = store.url(id).orElse(REMOVED);
      if (!id.equals(transport.id()) && !url.equals(REMOVED)) {
        transport.addPeer(id, PeerUrls.of(url));
        transport.updatePeer(id, PeerUrls.of(url));
      }
    }
    if (isRemoved(transport.id())) {
      log.info("{}: this member was removed from the cluster", transport.id());
    }
  }

  // The voters alone do not suffice: a new member replays a log that does not list it yet.
  private boolean isRemoved(MemberId id) {
    return store.url(id).filter(REMOVED::equals).isPresent()
        && !storage.confState().getVotersList().contains(id.value());
  }
}
