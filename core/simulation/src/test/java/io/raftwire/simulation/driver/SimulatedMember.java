// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.driver.DriverSimulation.Probe;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Runs a member's {@link ComposedService} through its restarts, and checks what it does. */
final class SimulatedMember {

  final MemberId id;
  final SimulatedDisk disk;

  /** The last response to each context of a read, from all starts. */
  final Map<ByteString, Message> readResponses = new HashMap<>();

  ReplicatedCount state;
  SimulatedLinks transport;
  ComposedService service;
  ClusterMembers members = ClusterMembers.EMPTY;
  // Unlike those, these outlast a restart.
  ClusterMembers storedMembers = ClusterMembers.EMPTY;
  boolean removed;
  boolean emptied;
  long saveStallsUntil;
  long applyStallsUntil;
  long pausedUntil;

  private final DriverSimulation cluster;
  private final History history;
  private final int maxSaveMillis;
  private final int maxApplyMillis;
  private Threads threads;
  private boolean restoring;

  SimulatedMember(MemberId id, DriverSimulation cluster) {
    this.id = id;
    this.cluster = cluster;
    history = cluster.history;
    disk = new SimulatedDisk(id, cluster);
    state = new ReplicatedCount(id, cluster);
    maxSaveMillis = cluster.oneOf(2, 20, 150);
    maxApplyMillis = cluster.oneOf(2, 20, 150);
  }

  RaftDriver driver() {
    return service.driver;
  }

  boolean isUp() {
    return threads != null && !removed;
  }

  void start() {
    if (isUp() || removed) {
      return;
    }
    threads = new Threads();
    members = ClusterMembers.EMPTY;
    restoring = false;
    state.restart();
    disk.open();
    transport = new SimulatedLinks(this, cluster, threads);
    service = new ComposedService(this, cluster, threads);
  }

  void crash() {
    if (isUp()) {
      threads = null;
      service.crashed = true;
      disk.crash();
    }
  }

  void restartEmpty() {
    crash();
    disk.empty();
    state = new ReplicatedCount(id, cluster);
    storedMembers = ClusterMembers.EMPTY;
    emptied = true;
    start();
  }

  /** Stops all threads for a while, as a garbage collection or a frozen machine does. */
  void pause(int millis) {
    pausedUntil = Math.max(pausedUntil, cluster.now + millis);
  }

  void dial() {
    if (isUp()) {
      transport.dial();
    }
  }

  void read(Runnable onSuccess) {
    Disposable read = cluster.oneIn(2) ? query(onSuccess) : readIndex(onSuccess);
    cluster.after(10_000, read::dispose);
  }

  private Disposable query(Runnable onSuccess) {
    int before = history.size();
    ComposedService asked = service;
    boolean duringApply = asked.applying;
    return driver()
        .query(
            () -> {
              cluster.check(!asked.applying, "%s runs a query during a call of apply", id);
              return state.commands;
            })
        .single()
        .subscribe(
            seen -> {
              cluster.check(seen >= before, "%s queried %s of %s commands", id, seen, before);
              cluster.count(Probe.QUERY, true);
              cluster.count(Probe.QUERY_AFTER_WAITING_FOR_APPLY, duringApply);
              onSuccess.run();
            },
            cluster::refused);
  }

  private Disposable readIndex(Runnable onSuccess) {
    int before = history.size();
    long minIndex = history.lastCommandIndex();
    return driver()
        .readIndex()
        .subscribe(
            index -> {
              cluster.check(
                  state.commands >= before,
                  "%s read %s of %s commands",
                  id,
                  state.commands,
                  before);
              cluster.check(
                  index >= minIndex, "%s read at index %s, before %s", id, index, minIndex);
              cluster.count(Probe.READ, true);
              onSuccess.run();
            },
            cluster::refused);
  }

  // ---- what the service and the transport report ----

  void observe(RaftEvent event) {
    if (event instanceof RaftEvent.RoleTaken taken && taken.role() == RaftRole.LEADER) {
      history.elected(id, taken.term());
    }
  }

  // A crash in a system call fails the write that has made it.
  void terminated(Throwable cause) {
    if (threads != null && !(removed && cause instanceof MemberRemovedException)) {
      if (!emptied || disk.isSure() || !isLostLog(cause)) {
        cluster.fail(cause);
        return;
      }
      // Only a leader that has not known the former log accepts this member.
      cluster.count(Probe.STOPPED_AS_EMPTIED, true);
      cluster.crash(this);
      if (cluster.healed || cluster.oneIn(3)) {
        cluster.crash(cluster.leader());
      }
    }
  }

  static boolean isLostLog(Throwable cause) {
    return cause instanceof IllegalStateException
        && cause.getMessage().contains("lost acknowledged entries");
  }

  void sent(Message message) {
    cluster.check(isDurable(message), "%s sent this before its write: %s", id, message);
    cluster.count(
        Probe.SENT_EVICTED_ENTRIES,
        message.getType() == MessageType.MsgApp
            && message.getEntriesCount() > 0
            && disk.storage.isEvicted(message.getEntries(0).getIndex()));
    history.sent(message);
  }

  private boolean isDurable(Message message) {
    HardState saved = disk.synced;
    boolean sameTerm = saved.getTerm() == message.getTerm();
    return message.getReject()
        || saved.getTerm() > message.getTerm()
        || switch (message.getType()) {
          case MsgVote -> sameTerm && saved.getVote() == id.value();
          case MsgVoteResp -> sameTerm && saved.getVote() == message.getTo();
          case MsgAppResp -> sameTerm && history.matchesLeader(disk.storage, message);
          default -> true;
        };
  }

  void received(Message message) {
    cluster.founding.received(this, message);
    cluster.count(
        Probe.SNAPSHOT_DURING_RESTORE,
        restoring && message.getSnapshot().getMetadata().getIndex() > disk.storage.lastIndex());
  }

  void published(ClusterMembers next) {
    members = next;
    storedMembers = next;
    List<MemberId> refused = cluster.processes.keySet().stream().filter(next::isRemoved).toList();
    cluster.check(
        refused.isEmpty() || refused.stream().allMatch(disk.members()::isRemoved),
        "%s refuses %s before its write",
        id,
        refused);
  }

  // ---- the time that the stages take ----

  Mono<Void> save(LogWrite write) {
    Mono<Void> latency = delay(saveStallsUntil, maxSaveMillis);
    Mono<Void> save = disk.save(write);
    // A storage may show a write long before it reports the completion.
    return cluster.oneIn(3) ? save.then(latency) : latency.then(save);
  }

  Mono<Void> applyLatency(boolean restore) {
    restoring = restore;
    return delay(applyStallsUntil, restore && cluster.oneIn(3) ? 4_000 : maxApplyMillis)
        .doOnSuccess(done -> restoring = false);
  }

  Mono<Void> delay(long notBefore, int maxMillis) {
    long millis =
        Math.max(0, notBefore - cluster.now)
            + cluster.random.nextInt(cluster.healed ? 2 : maxMillis);
    cluster.count(Probe.HUNG_STAGE, millis > 5_000);
    Threads current = threads;
    return current == null
        ? Mono.never()
        : Mono.create(sink -> current.schedule(sink::success, millis, MILLISECONDS));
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
            if (equals(threads) && cluster.now < pausedUntil) {
              schedule(task, pausedUntil - cluster.now, MILLISECONDS);
            } else if (equals(threads)) {
              task.run();
            }
          });
      return Disposables.never();
    }

    @Override
    public long now(TimeUnit unit) {
      return unit.convert(cluster.now, MILLISECONDS);
    }

    @Override
    public Worker createWorker() {
      throw new UnsupportedOperationException();
    }
  }
}
