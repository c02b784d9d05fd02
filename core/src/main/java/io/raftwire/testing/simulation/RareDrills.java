// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.simulation;

import io.raftwire.MemberId;
import io.raftwire.raft.node.spi.Environment.Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Drills that only few clusters allow, and whose states random faults hardly ever reach. */
final class RareDrills {

  private final Cluster cluster;
  private final EventLoop loop;
  private final Workload workload;
  private final Operator operator;
  private final BiConsumer<Supplier<String>, BooleanSupplier> await;

  /**
   * Creates the drills of a run.
   *
   * @param await repeats a step until it returns true, or else reports the violation
   */
  RareDrills(
      Cluster cluster,
      Workload workload,
      Operator operator,
      BiConsumer<Supplier<String>, BooleanSupplier> await) {
    this.cluster = cluster;
    this.loop = cluster.loop;
    this.workload = workload;
    this.operator = operator;
    this.await = await;
  }

  /** Runs a drill if one suits the cluster, which must be healthy. */
  void run() {
    List<Host> voters = cluster.voters().stream().map(cluster::host).toList();
    List<Incarnation> leaders = cluster.leaders();
    if (leaders.size() != 1 || !voters.contains(leaders.get(0).host)) {
      return;
    }
    Incarnation leader = leaders.get(0);
    List<Host> followers = new ArrayList<>(loop.shuffled(voters));
    followers.remove(leader.host);
    if (leader.replica instanceof DurableReplica
        && cluster.settings.memoryBytes <= 16_384
        && cluster.settings.snapshotCount > 20) {
      snapshotDuringReplay(leader);
    } else if (voters.size() == 2 && loop.chance(0.5)) {
      losePowerAfterRemoval(leader, followers.get(0));
    } else if (voters.size() >= 5
        && voters.stream().allMatch(host -> host.priority > 0)
        && loop.chance(0.25)) {
      stallFollower(leader, followers);
    }
  }

  /** The store is ahead of the log's snapshot by more entries than one batch of the replay has. */
  private void snapshotDuringReplay(Incarnation target) {
    loop.count(Counter.DRILL_SNAPSHOT_DURING_REPLAY);
    loop.note(target.process + " hangs in " + Pool.SNAPSHOT);
    target.process.scheduler(Pool.SNAPSHOT).hang();
    for (int i = 0; i < 10; i++) {
      for (int j = 0; j < 4; j++) {
        workload.propose(target, () -> {});
      }
      loop.run(cluster.timeouts(1) / 2);
    }
    // This syncs the store, but the snapshot is never written.
    workload.snapshot(target);
    loop.run(cluster.timeouts(1));
    cluster.onStart = workload::snapshotDuringReplay;
    target.host.crash(false);
    awaitService(List.of(target.host), "after a snapshot during the replay");
  }

  /** The remaining voter must not need the removed one, even if it has lost its commit index. */
  private void losePowerAfterRemoval(Incarnation leader, Host removed) {
    loop.count(Counter.DRILL_POWER_LOSS_AFTER_REMOVAL);
    Set<MemberId> remove = Set.of(removed.id);
    operator.replace(leader, remove, List.of());
    await.accept(
        () -> "a removal does not terminate on " + leader.process, () -> leader.outstanding == 0);
    if (cluster.consensus.latest().removed().contains(removed.id)) {
      removed.retired = true;
      cluster.hosts.forEach(host -> host.crash(true));
      awaitService(List.of(leader.host), "after the removal of " + remove + " and a power loss");
    }
  }

  /**
   * The leader reaches a quorum only with a follower whose disk hangs, so it cannot commit. The
   * other followers are a majority, but some of them still receive its heartbeats.
   */
  private void stallFollower(Incarnation leader, List<Host> followers) {
    Incarnation stalled = followers.get(0).current;
    if (stalled == null) {
      return;
    }
    loop.count(Counter.DRILL_STALLED_FOLLOWER);
    loop.note(stalled.process + " hangs in " + Pool.LOG);
    stalled.process.scheduler(Pool.LOG).hang();
    for (Host host : followers.subList((followers.size() + 1) / 2, followers.size())) {
      loop.note(leader.host.id + " x3 " + host.id + " PARTITION");
      cluster.network.link(leader.host.id, host.id).blocked = true;
      cluster.network.link(host.id, leader.host.id).blocked = true;
    }
    awaitService(
        followers.subList(1, followers.size()), "while the disk of " + stalled.process + " hangs");
  }

  private void awaitService(List<Host> hosts, String when) {
    AtomicBoolean served = new AtomicBoolean();
    await.accept(
        () -> "none of " + hosts.stream().map(host -> host.id).toList() + " serves " + when,
        () -> {
          for (Host host : hosts) {
            Incarnation target = host.current;
            if (target != null && target.running && !served.get()) {
              workload.propose(target, () -> served.set(true));
            }
          }
          return served.get();
        });
  }
}
