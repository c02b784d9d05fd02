// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftEvent;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.Ready;
import io.raftwire.raft.driver.DriverSimulation.Probe;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A member's driver and application, through their restarts. The application's state is the number
 * of commands that it has applied, which stands for that prefix of the {@link History}.
 */
final class SimulatedProcess {

  final MemberId id;
  RaftDriver driver;
  ClusterMembers members = ClusterMembers.EMPTY;
  boolean removed;
  long applied;
  long saveStallsUntil;
  long applyStallsUntil;

  private final DriverSimulation cluster;
  private final History history;
  private final SimulatedDisk disk;
  private final boolean hasDurableState;
  private final int maxSaveMillis;
  private final int maxApplyMillis;
  private Threads threads;
  private MemoryStorage storage;
  private int commands;

  SimulatedProcess(MemberId id, DriverSimulation cluster) {
    this.id = id;
    this.cluster = cluster;
    history = cluster.history;
    disk = new SimulatedDisk(cluster);
    hasDurableState = cluster.oneIn(2);
    maxSaveMillis = cluster.oneOf(2, 20, 150);
    maxApplyMillis = cluster.oneOf(2, 20, 150);
  }

  boolean isUp() {
    return threads != null && !removed;
  }

  void start() {
    if (isUp() || removed) {
      return;
    }
    threads = new Threads();
    storage = disk.open();
    members = ClusterMembers.EMPTY;
    if (!hasDurableState) {
      applied = 0;
      commands = 0;
    }
    RaftDriver.Builder builder =
        RaftDriver.builder(id, storage)
            .scheduler(threads)
            .snapshotCatchUpEntries(0)
            .config(this::configure);
    driver =
        (cluster.founders.containsKey(id) ? builder.bootstrap(cluster.founders) : builder).build();
    driver.messages().subscribe(this::send, cluster::fail);
    driver.members().subscribe(this::publish, error -> {});
    driver.saveWith(this::save).subscribe(null, this::terminated);
    driver
        .applyWith(this::apply)
        .onBackpressureLatest()
        .concatMap(snapshot -> snapshot, 0)
        .subscribe(null, this::terminated);
  }

  private void configure(RaftConfig.Builder config) {
    config
        .electionJitter(cluster.random::nextInt)
        .piggyback(cluster.piggyback)
        .listener(this::observe);
    if (cluster.oneIn(3)) {
      config.maxAppendBytes(cluster.oneOf(1, 100)).maxApplyingBytes(cluster.oneOf(1, 1 << 20));
    }
  }

  private void observe(RaftEvent event) {
    if (event instanceof RaftEvent.RoleTaken taken && taken.role() == RaftRole.LEADER) {
      history.elected(id, taken.term());
    }
  }

  private void terminated(Throwable cause) {
    if (!(removed && cause instanceof MemberRemovedException)) {
      cluster.fail(cause);
    }
  }

  void crash() {
    if (isUp()) {
      threads = null;
      disk.crash();
    }
  }

  void stopAsRemoved() {
    cluster.count(Probe.STOPPED_AS_REMOVED, true);
    removed = true;
    driver.reportError(new MemberRemovedException(id));
  }

  void read(Runnable onSuccess) {
    int before = history.size();
    driver
        .readIndex()
        .subscribe(
            index -> {
              cluster.check(commands >= before, "%s read %s of %s commands", id, commands, before);
              cluster.count(Probe.READ, true);
              onSuccess.run();
            },
            cluster::refused);
  }

  private void send(Message message) {
    cluster.check(isDurable(message), "%s sent this before its write: %s", id, message);
    history.sent(message);
    cluster.send(this, message);
  }

  private boolean isDurable(Message message) {
    HardState saved = disk.durable.hardState();
    boolean sameTerm = saved.getTerm() == message.getTerm();
    return message.getReject()
        || saved.getTerm() > message.getTerm()
        || switch (message.getType()) {
          case MsgVote -> sameTerm && saved.getVote() == id.value();
          case MsgVoteResp -> sameTerm && saved.getVote() == message.getTo();
          case MsgAppResp -> sameTerm && history.matchesLeader(disk.durable, message);
          default -> true;
        };
  }

  private void publish(ClusterMembers next) {
    members = next;
    ClusterMembers saved = disk.members();
    for (MemberId other : cluster.processes.keySet()) {
      cluster.check(
          !next.isRemoved(other) || saved.isRemoved(other),
          "%s refuses %s before its write",
          id,
          other);
    }
  }

  private Mono<Void> save(Ready write) {
    cluster.count(
        Probe.REPLACED_ENTRIES,
        !write.entries().isEmpty() && write.entries().get(0).getIndex() <= storage.lastIndex());
    for (int i = 1; i < write.entries().size(); i++) {
      long index = write.entries().get(i).getIndex();
      long previous = write.entries().get(i - 1).getIndex();
      cluster.check(index == previous + 1, "%s saves entry %s after %s", id, index, previous);
    }
    disk.write(write);
    Mono<Void> latency = delay(saveStallsUntil, maxSaveMillis);
    // A storage may show a write before it is durable.
    return (cluster.oneIn(2)
            ? storage.save(write).then(latency)
            : latency.then(storage.save(write)))
        .then(write.mustSync() ? Mono.fromRunnable(disk::sync) : Mono.empty());
  }

  /** Returns the writing of a snapshot, if one is due. */
  private Mono<Mono<Void>> apply(Committed work) {
    return delay(applyStallsUntil, maxApplyMillis)
        .then(
            Mono.fromSupplier(
                () ->
                    change(work) && cluster.oneIn(cluster.snapshotRarity)
                        ? snapshot(work.checkpoint())
                        : null));
  }

  private boolean change(Committed work) {
    if (work.index() <= applied) {
      cluster.check(hasDurableState, "%s got the index %s again", id, work.index());
      cluster.count(Probe.SKIPPED_BY_DURABLE_STATE, true);
      return false;
    }
    work.snapshot()
        .ifPresent(
            snapshot ->
                commands =
                    Integer.parseInt(Mono.fromCallable(snapshot::read).block().toStringUtf8()));
    cluster.count(Probe.RESTORED_LEADERS_SNAPSHOT, work.snapshot().isPresent() && applied > 0);
    for (Entry command : work.commands()) {
      if (!hasDurableState || command.getIndex() > applied) {
        history.applied(commands++, command);
      }
    }
    applied = work.index();
    history.reached(applied, commands, work.members());
    return true;
  }

  // A snapshot becomes durable on its own, so it can overtake the commit index.
  private Mono<Void> snapshot(Checkpoint at) {
    ByteString state = ByteString.copyFromUtf8(Integer.toString(commands));
    Snapshot snapshot = Snapshot.newBuilder().setMetadata(at.metadata()).setData(state).build();
    return Mono.defer(() -> delay(0, cluster.oneOf(2, 2_000)))
        .then(Mono.fromRunnable(() -> SimulatedDisk.record(disk.durable, snapshot)))
        .then(storage.createSnapshot(at, state));
  }

  private Mono<Void> delay(long notBefore, int maxMillis) {
    long millis =
        Math.max(0, notBefore - cluster.now)
            + cluster.random.nextInt(cluster.healed ? 2 : maxMillis);
    cluster.count(Probe.HUNG_STAGE, millis > 5_000);
    Threads current = threads;
    return Mono.create(sink -> current.schedule(sink::success, millis, MILLISECONDS));
  }

  /** The threads of one start. They lag at times, so that tasks form bursts. A crash stops them. */
  private final class Threads implements Scheduler {
    @Override
    public Disposable schedule(Runnable task) {
      return schedule(task, cluster.oneIn(8) ? cluster.random.nextInt(10) : 0, MILLISECONDS);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
      cluster.after(
          unit.toMillis(delay),
          () -> {
            if (equals(threads)) {
              task.run();
            }
          });
      return Disposables.never();
    }

    @Override
    public Worker createWorker() {
      throw new UnsupportedOperationException();
    }
  }
}
