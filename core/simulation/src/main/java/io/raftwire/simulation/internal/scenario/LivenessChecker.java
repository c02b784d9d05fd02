// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.node.Members;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks throughout a run that a group with a healthy, connected majority gets a leader. */
final class LivenessChecker {

  // In election timeouts. A member whose disk has hung during its vote waits up to 24 before it
  // campaigns; see the node's ElectionPacer.
  private static final int MAX_LEADERLESS = 28;
  // In election timeouts: half the interval of a host's sweep, which would hide a lost wake-up.
  private static final int MAX_ASLEEP = 5;

  private final Group group;
  private final Cluster cluster;
  private List<NodeInstance> waiting = List.of();
  private long since;

  LivenessChecker(Group group) {
    this.group = group;
    this.cluster = group.cluster;
  }

  /** Returns whether the group has a leader or cannot have one, and fails if it takes too long. */
  boolean check() {
    if (leader() != null) {
      if (!waiting.isEmpty() && !cluster.hosts.stream().allMatch(LivenessChecker::healthy)) {
        cluster.loop.count(HostStatistic.ELECTED_DURING_FAULTS);
      }
      waiting = List.of();
    } else if (!isQuorum(waiting)) {
      waiting = quorum();
      since = cluster.loop.now();
    } else {
      require(since, MAX_LEADERLESS, "has had no leader");
      // Only the sweep repairs a message that was dropped without notice.
      if (cluster.settings.loss == 0 && cluster.settings.reordering == 0) {
        long asleep =
            waiting.stream()
                .filter(node -> voters(node).contains(node.id))
                .mapToLong(node -> node.asleepSince)
                .max()
                .orElse(Long.MAX_VALUE);
        require(Math.max(since, asleep), MAX_ASLEEP, "has slept without a leader");
      }
    }
    return waiting.isEmpty();
  }

  private void require(long start, int timeouts, String problem) {
    if (cluster.loop.now() - start > cluster.timeouts(timeouts)) {
      cluster.loop.violation(
          String.format(
              Locale.ROOT,
              "%s %s for %d election timeouts, although %s are healthy and connected%s",
              group,
              problem,
              timeouts,
              waiting,
              cluster.describe()));
    }
  }

  /** Returns the leader that a majority of its term can reach, if there is one. */
  @Nullable NodeInstance leader() {
    for (NodeInstance leader : group.leaders()) {
      long term = leader.raft().status().term();
      Predicate<NodeInstance> follows =
          node ->
              !node.process.paused()
                  && node.raft().status().term() == term
                  && !link(leader, node).blocked
                  && !link(node, leader).blocked;
      if (follows.test(leader) && isQuorum(leader.raft().status().members(), follows)) {
        return leader;
      }
    }
    return null;
  }

  /** Returns healthy, connected nodes that can elect a leader, or none. */
  List<NodeInstance> quorum() {
    List<NodeInstance> up = group.up();
    for (int subset = (1 << up.size()) - 1; subset > 0; subset--) {
      List<NodeInstance> nodes = new ArrayList<>();
      for (int i = 0; i < up.size(); i++) {
        if ((subset >> i & 1) == 1) {
          nodes.add(up.get(i));
        }
      }
      if (isQuorum(nodes)) {
        return nodes;
      }
    }
    return List.of();
  }

  /** Requires a majority of the latest configuration, and of any that one of the nodes has. */
  private boolean isQuorum(List<NodeInstance> nodes) {
    for (NodeInstance node : nodes) {
      if (!node.equals(group.node(node.host))
          || !healthy(node.host)
          || !isQuorum(node.raft().status().members(), nodes::contains)
          || nodes.stream().map(other -> link(node, other)).anyMatch(Network.Link::isImpaired)) {
        return false;
      }
    }
    return isQuorum(group.consensus.latest(), nodes::contains);
  }

  private boolean isQuorum(Members members, Predicate<NodeInstance> condition) {
    return isMajority(group.voters(members), condition)
        && (!members.isJoint() || isMajority(members.outgoing(), condition));
  }

  private boolean isMajority(List<MemberId> voters, Predicate<NodeInstance> condition) {
    int count = 0;
    for (MemberId id : voters) {
      NodeInstance node = group.node(cluster.host(id));
      count += node != null && node.id.equals(id) && condition.test(node) ? 1 : 0;
    }
    return count > voters.size() / 2;
  }

  private List<MemberId> voters(NodeInstance node) {
    return group.voters(node.raft().status().members());
  }

  private Network.Link link(NodeInstance from, NodeInstance to) {
    return cluster.network.link(from.host.id, to.host.id);
  }

  static boolean healthy(Machine host) {
    Incarnation current = host.current;
    return current != null
        && current.running
        && !current.stopping
        && !current.process.paused()
        && !current.process.hangs()
        && !current.process.isSlow()
        && !host.disk.full;
  }
}
