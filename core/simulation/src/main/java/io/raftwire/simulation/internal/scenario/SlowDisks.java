// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A drill in which every write to any member's log takes longer than the election timeout, and a
 * leader dies. Each group that keeps a majority must elect a leader, which commits in its term.
 */
final class SlowDisks {

  private SlowDisks() {}

  /** Runs the drill on a healthy cluster. */
  static void run(Cluster cluster, Map<Group, Workload> groups) {
    SimulationLoop loop = cluster.loop;
    List<NodeInstance> leaders =
        groups.keySet().stream().flatMap(group -> group.leaders().stream()).toList();
    if (leaders.isEmpty()) {
      return;
    }
    loop.count(Statistic.DRILL_SLOW_DISKS);
    // The guarantee ends at eight of a member's own election timeouts, which may be ten times
    // shorter.
    long delay =
        cluster.timeouts(loop.pick(cluster.settings.mixed ? List.of(4, 7) : List.of(12, 30))) / 10;
    loop.note("all disks take " + delay / 1_000_000 + " ms");
    cluster.up().forEach(each -> each.process.scheduler(Pool.LOG).slowDown(delay));
    Machine dead = loop.pick(leaders).host;
    dead.downUntil = Long.MAX_VALUE;
    dead.crash(false);
    groups.forEach(
        (group, workload) -> {
          // Requests may time out before the disks are done, so the commit index is the measure.
          Map<Long, Long> first = new HashMap<>();
          cluster.await(
              () -> group + " has no leader that commits while all disks are slow",
              () -> !hasMajority(group) || commits(group, workload, first));
        });
  }

  private static boolean hasMajority(Group group) {
    List<MemberId> voters = group.voters();
    return voters.stream().filter(id -> group.node(group.cluster.host(id)) != null).count()
        > voters.size() / 2;
  }

  /** Returns whether a leader has committed since it was first seen ready in its term. */
  private static boolean commits(Group group, Workload workload, Map<Long, Long> first) {
    for (NodeInstance leader : group.leaders()) {
      NodeStatus status = leader.raft().status();
      if (status.readyToLead()) {
        long commit = status.commitIndex();
        if (commit > first.computeIfAbsent(status.term(), term -> commit)) {
          return true;
        }
        workload.propose(leader, () -> {});
      }
    }
    return false;
  }
}
