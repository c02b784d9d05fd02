// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.List;

/**
 * A drill in which a leader loses its quorum for good, and no request reveals that. The leader must
 * give up its role, and the followers that it still reaches must not stay ready.
 */
final class LostQuorum {

  // In election timeouts: one to notice, two for the quorum check, and one each for the followers
  // and for delays.
  private static final int BOUND = 5;

  private LostQuorum() {}

  /**
   * Runs the drill on a healthy cluster.
   *
   * @param stopReplicas whether the other replicas stop while their hosts go on; nothing may
   *     restart them
   */
  static void run(Group group, boolean stopReplicas) {
    Cluster cluster = group.cluster;
    SimulationLoop loop = cluster.loop;
    List<NodeInstance> leaders = group.leaders();
    List<MemberId> voters = group.voters();
    if (leaders.size() != 1 || voters.size() < 2 || cluster.network.hasLateMessages()) {
      return;
    }
    NodeInstance leader = leaders.get(0);
    loop.count(Statistic.DRILL_LOST_QUORUM);
    if (leader.asleep()) {
      loop.count(HostStatistic.QUORUM_LOST_DURING_SLEEP);
    }
    loop.note(leader + " loses its quorum");
    List<Machine> lost =
        loop.shuffled(voters).stream()
            .filter(id -> !id.equals(leader.id))
            .limit((voters.size() + 1) / 2)
            .map(cluster::host)
            .toList();
    List<NodeInstance> rest =
        group.up().stream()
            .filter(node -> !lost.contains(node.host) && voters.contains(node.id))
            .toList();
    boolean crash = loop.chance(0.3);
    boolean oneWay = loop.chance(0.5);
    for (Machine host : lost) {
      NodeInstance node = group.node(host);
      if (stopReplicas && node != null) {
        node.raft().kill().onErrorComplete().subscribe();
      } else if (crash || stopReplicas) {
        host.downUntil = Long.MAX_VALUE;
        host.crash(false);
      } else {
        for (NodeInstance other : rest) {
          cluster.network.link(host.id, other.host.id).blocked = true;
          cluster.network.link(other.host.id, host.id).blocked = !oneWay;
        }
      }
    }
    loop.run(cluster.timeouts(BOUND));
    for (NodeInstance node : rest) {
      NodeStatus status = node.raft().status();
      boolean current = node.running && group.voters().equals(voters);
      if (current && (status.isLeader() || status.ready())) {
        node.violation(
            "has had no quorum for " + BOUND + " election timeouts, but reports " + status);
      }
    }
  }
}
