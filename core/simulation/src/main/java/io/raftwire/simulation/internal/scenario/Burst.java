// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.raft.node.NodeStatus;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.List;

/**
 * A drill without faults, in which requests follow each other faster than messages travel. Batches
 * fill, and reads overlap with commits. No write may be lost until its timeout, which the clients
 * of a run with faults would have to accept.
 */
final class Burst {

  private static final int REQUESTS = 48;

  private Burst() {}

  /** Runs the drill on a healthy group. */
  static void run(Group group, Workload workload) {
    Cluster cluster = group.cluster;
    SimulationLoop loop = cluster.loop;
    List<NodeInstance> ready =
        group.up().stream().filter(node -> node.running && node.raft().status().ready()).toList();
    if (ready.isEmpty() || loop.failed()) {
      return;
    }
    loop.count(Statistic.DRILL_BURST);
    Runnable slowDown = cluster.settings.speedUp();
    // The tasks and messages that were slow are over after this.
    loop.run(cluster.timeouts(2));
    loop.note("a burst of requests in " + group);
    // A member that is short of memory or space drops entries, and recovers only with its timers.
    boolean exact =
        cluster.settings.memoryBytes >= 1 << 20
            && cluster.settings.requestTimeout > cluster.timeouts(1)
            && !cluster.network.hasLateMessages()
            && cluster.hosts.stream().allMatch(host -> host.disk.capacity == Disk.UNLIMITED);
    NodeInstance via = ready.get(0);
    for (int i = 0; i < REQUESTS; i++) {
      via = loop.chance(0.3) ? loop.pick(ready) : via;
      if (loop.chance(0.5)) {
        write(workload, via, exact);
      } else {
        workload.readIndex(via);
      }
      if (loop.chance(0.5)) {
        loop.run(loop.skewed(2 * cluster.settings.networkLatency));
      }
    }
    cluster.await(
        () -> "a burst of requests does not terminate",
        () -> ready.stream().allMatch(node -> node.outstanding == 0));
    slowDown.run();
  }

  private static void write(Workload workload, NodeInstance via, boolean exact) {
    NodeStatus before = via.raft().status();
    long deadline = via.process.loop.now() + via.group.cluster.settings.requestTimeout * 9 / 10;
    workload.write(
        via,
        0,
        failure -> {
          NodeStatus now = via.raft().status();
          if (exact
              && via.process.loop.now() > deadline
              && before.ready()
              && now.ready()
              && now.term() == before.term()) {
            via.violation("a write has taken until its timeout, although the cluster is healthy");
          }
        });
  }
}
