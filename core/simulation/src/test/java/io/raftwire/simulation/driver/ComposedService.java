// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import com.google.protobuf.ByteString;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import java.io.IOException;
import java.nio.file.Files;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** One start of a member's application, which composes the driver, the storage and a transport. */
final class ComposedService {

  final RaftDriver driver;

  private final SimulatedMember member;
  private final DriverSimulation cluster;
  private final DiskStorage storage;
  private final ReplicatedCount state;

  ComposedService(SimulatedMember member, DriverSimulation cluster, Scheduler threads) {
    this.member = member;
    this.cluster = cluster;
    storage = member.disk.storage;
    state = member.state;
    RaftDriver.Builder builder =
        RaftDriver.builder(member.id, storage)
            .scheduler(threads)
            .snapshotCatchUpEntries(cluster.catchUpEntries)
            .config(this::configure);
    boolean founder = cluster.founders.containsKey(member.id);
    driver = (founder ? builder.bootstrap(cluster.founders) : builder).build();
    driver.bind(member.transport).send(driver.messages()).subscribe(null, member::terminated);
    driver.members().subscribe(member::published, error -> {});
    driver.saveWith(member::save).subscribe(null, member::terminated);
    driver
        .applyWith(this::apply)
        .onBackpressureLatest()
        .concatMap(snapshot -> snapshot, 0)
        .subscribe(null, member::terminated);
  }

  private void configure(RaftConfig.Builder config) {
    config
        .electionJitter(cluster.random::nextInt)
        .piggyback(cluster.piggyback)
        .listener(member::observe);
    if (cluster.oneIn(3)) {
      config.maxAppendBytes(cluster.oneOf(1, 100)).maxApplyingBytes(cluster.oneOf(1, 1 << 20));
    }
  }

  /** Returns the writing of a snapshot, if one is due. */
  private Mono<Mono<Void>> apply(Committed work) {
    return member
        .applyLatency(work.snapshot().isPresent())
        .then(
            Mono.fromCallable(
                () ->
                    change(work) && cluster.isSnapshotDue() ? snapshot(work.checkpoint()) : null));
  }

  private boolean change(Committed work) throws IOException {
    if (state.skips(work.index())) {
      return false;
    }
    if (work.snapshot().isPresent()) {
      state.restore(work.snapshot().get().read());
    }
    state.apply(work.commands(), work.index(), work.members());
    return true;
  }

  private Mono<Void> snapshot(Checkpoint at) {
    ByteString data = state.serialize();
    return Mono.defer(() -> member.delay(0, cluster.oneOf(2, 2_000)))
        .then(
            cluster.oneIn(5)
                ? storage.createSnapshot(at, data)
                : storage.createSnapshot(at, file -> Files.write(file, data.toByteArray())));
  }
}
