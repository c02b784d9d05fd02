// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import com.google.protobuf.ByteString;
import io.raftwire.RaftBinding;
import io.raftwire.RaftTransport;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.Entry;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Composes the algorithm, the log and the transport (Go: {@code raftNode} in {@code raft.go}). */
final class RaftLoop {

  private static final Logger log = LoggerFactory.getLogger(RaftLoop.class);

  static final int SNAPSHOT_INTERVAL = 100;

  private final RaftDriver raft;
  private final DiskStorage storage;
  private final RaftTransport transport;
  private final KeyValueStore store;
  private final Sinks.Many<ByteString> applied = Sinks.many().multicast().directBestEffort();
  private ClusterMembers members = ClusterMembers.EMPTY;
  private ClusterMembers snapshotMembers = ClusterMembers.EMPTY;

  RaftLoop(RaftDriver raft, DiskStorage storage, RaftTransport transport, KeyValueStore store) {
    this.raft = raft;
    this.storage = storage;
    this.transport = transport;
    this.store = store;
  }

  /** Runs the member until it is removed. */
  Mono<Void> run() {
    RaftBinding binding = raft.bind(transport);
    return transport
        .start()
        .then(
            Mono.when(
                binding.send(raft.messages()),
                raft.saveWith(storage::save),
                raft.applyBlocking(this::apply),
                raft.snapshotWith(this::isSnapshotDue, this::snapshot),
                stopAfterRemoval()));
  }

  /** Completes when an entry with this data is applied. Subscribe before proposing the entry. */
  Mono<Void> whenApplied(ByteString data) {
    return applied.asFlux().any(data::equals).then();
  }

  private void apply(Committed work) {
    if (work.snapshot().isPresent()) {
      log.info("{}: restoring the snapshot at {}", transport.id(), work.index());
      store.restore(work.snapshot().get().read());
    }
    for (Entry entry : work.commands()) {
      store.apply(Put.decode(entry.getData()));
      applied.tryEmitNext(entry.getData());
    }
    members = work.members();
  }

  // A new Go member rejects each snapshot from before its addition, so a change needs a new one.
  private boolean isSnapshotDue(long commands) {
    return commands >= SNAPSHOT_INTERVAL || !members.equals(snapshotMembers);
  }

  private Mono<Void> snapshot(Checkpoint at) {
    snapshotMembers = members;
    return store.snapshot().flatMap(data -> storage.createSnapshot(at, data));
  }

  // Go's members never refuse a removed one. Until they know of the commit, they may need its vote.
  private Mono<Void> stopAfterRemoval() {
    return raft.members()
        .any(now -> now.isRemoved(transport.id()))
        .delayElement(Duration.ofSeconds(5))
        .then(raft.stop())
        .onErrorComplete();
  }
}
