// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import com.google.protobuf.ByteString;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.Command;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.Entry;
import io.raftwire.simulation.driver.DriverSimulation.Probe;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Set;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** One start of a member's application, which composes the driver, the storage and a transport. */
final class ComposedService {

  final RaftDriver driver;

  /** Null with the plain propose. A command is its id, and its result is its position. */
  final Commands<Integer, Integer> commands;

  /** The number of commands in the state when the latest call of apply completed. */
  int completedCommands;

  boolean applying;
  boolean crashed;

  private final SimulatedMember member;
  private final DriverSimulation cluster;
  private final DiskStorage storage;
  private final ReplicatedCount state;
  private boolean stateIsAhead;

  ComposedService(SimulatedMember member, DriverSimulation cluster, Scheduler threads) {
    this.member = member;
    this.cluster = cluster;
    storage = member.disk.storage;
    state = member.state;
    driver =
        RaftDriver.builder(member.id, storage)
            .scheduler(threads)
            .snapshotCatchUpEntries(cluster.catchUpEntries)
            .config(this::configure)
            .build();
    Writers writers = cluster.writers;
    commands = writers.useCommands ? Commands.create(driver, Writers::idOf, writers.timeout) : null;
    cluster.founding.start(member, driver);
    driver.bind(member.transport).send(driver.messages()).subscribe(null, member::terminated);
    driver.members().subscribe(member::published, error -> {});
    driver.saveWith(member::save).subscribe(null, member::terminated);
    driver.applyWith(this::apply).subscribe(null, member::terminated);
    driver
        .snapshotWith(count -> !stateIsAhead && cluster.isSnapshotDue(), this::snapshot)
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
    if (cluster.founding.needsTinyAppends(member.id)) {
      config.maxAppendBytes(1);
    }
  }

  // The state changes at the start of the call or at its end.
  private Mono<Void> apply(Committed work) {
    cluster.check(!applying, "%s has two calls of apply at once", member.id);
    applying = true;
    boolean restore = work.snapshot().isPresent();
    Mono<Void> latency = member.applyLatency(restore);
    Mono<Void> change = Mono.fromRunnable(() -> change(work));
    return (!restore && cluster.oneIn(2) ? change.then(latency) : latency.then(change))
        .doOnSuccess(
            done -> {
              applying = false;
              completedCommands = state.commands;
            });
  }

  private void change(Committed work) {
    stateIsAhead = state.skips(work.index());
    if (stateIsAhead) {
      return;
    }
    work.snapshot().ifPresent(snapshot -> state.restore(snapshot.read()));
    if (commands == null) {
      for (Entry entry : work.commands()) {
        if (!state.includes(entry.getIndex())) {
          state.apply(entry.getIndex(), Writers.idOf(entry.getData()));
        }
      }
    } else {
      applyCommands(work);
    }
    state.reach(work.index(), work.members());
  }

  private void applyCommands(Committed work) {
    Set<Long> indexes = new HashSet<>();
    for (Command<Integer, Integer> command : commands.in(work)) {
      cluster.count(Probe.SHARED_ENTRY, !indexes.add(command.index()));
      if (!state.includes(command.index())) {
        command.complete(state.apply(command.index(), command.value()));
      }
    }
    work.commands().stream()
        .filter(entry -> !indexes.contains(entry.getIndex()))
        .forEach(cluster.writers::skipped);
  }

  private Mono<Void> snapshot(Checkpoint at) {
    cluster.check(
        !applying && at.index() == state.applied,
        "%s takes a snapshot at index %s of its state at %s",
        member.id,
        at.index(),
        state.applied);
    ByteString data = state.serialize();
    return Mono.defer(() -> member.delay(0, cluster.oneOf(2, 2_000)))
        .then(
            cluster.oneIn(5)
                ? storage.createSnapshot(at, data)
                : storage.createSnapshot(at, file -> Files.write(file, data.toByteArray())))
        // The stage would only log this error.
        .doOnError(member::terminated);
  }
}
