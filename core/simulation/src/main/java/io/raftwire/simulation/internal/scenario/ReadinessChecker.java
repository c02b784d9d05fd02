// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a member that is cut off, awake or asleep, is not ready, names no leader and gives up
 * the role of the leader. One check uses the messages that the member has received, and so holds
 * under every fault. The other uses the state of the links, and so also covers the followers of a
 * leader that is cut off.
 */
final class ReadinessChecker {

  // In election timeouts: one each for the hosts to notice, for the leader, and for its followers,
  // and the rest for delayed messages and wake-ups.
  private static final int MAX_CUT_OFF = 5;
  // In election timeouts: a leader's quorum check has a period of one, and may have just passed.
  private static final int MAX_LEADING = 3;
  private static final int SAMPLES_PER_TIMEOUT = 4;

  // A new term shows that a quorum has met, possibly between two samples.
  private record NodeInTerm(NodeInstance node, long term) {}

  private final Cluster cluster;
  private Map<NodeInTerm, Integer> samples = new HashMap<>();

  private ReadinessChecker(Cluster cluster) {
    this.cluster = cluster;
  }

  static void start(Cluster cluster) {
    new ReadinessChecker(cluster).check();
  }

  private void check() {
    Map<NodeInTerm, Integer> next = new HashMap<>();
    for (Group group : cluster.groups.values()) {
      for (NodeInstance node : group.up()) {
        if (!node.running || node.process.raftBlockedUntil() > cluster.loop.now()) {
          continue;
        }
        checkContact(node);
        if (isCutOff(node)) {
          // A member cannot distinguish a late heartbeat from a current one.
          // And it is cut off from its current voters only since it has had them.
          long previous = cluster.loop.now() - cluster.timeouts(1) / SAMPLES_PER_TIMEOUT;
          boolean fresh =
              cluster.network.hasLateMessagesAfter(previous) || node.membersChangedAt > previous;
          NodeStatus status = node.raft().status();
          NodeInTerm key = new NodeInTerm(node, status.term());
          int count = fresh ? 0 : samples.getOrDefault(key, 0) + 1;
          next.put(key, count);
          if (count > MAX_CUT_OFF * SAMPLES_PER_TIMEOUT
              && (status.ready() || status.leader().isPresent())) {
            node.violation("is cut off from every quorum, but reports " + status);
          }
        }
      }
    }
    samples = next;
    cluster.loop.after(cluster.timeouts(1) / SAMPLES_PER_TIMEOUT, this::check);
  }

  private void checkContact(NodeInstance node) {
    NodeStatus status = node.raft().status();
    // A timeout is noticed at a tick, and a host's silence takes another tick to reach its groups.
    long limit = cluster.timeouts(1) * 5 / 4 + 3 * cluster.settings.heartbeat;
    long maxLeading = limit + cluster.timeouts(MAX_LEADING);
    if (status.condition() == NodeStatus.Condition.STALLED) {
      long running = cluster.loop.now() - node.process.raftBlockedUntil();
      if (running > cluster.timeouts(5) && !node.process.hangs()) {
        node.violation("reports a stall, although its Raft thread runs");
      }
    } else if (status.isLeader()) {
      // A change of the voters can also cost the quorum, which the next tick notices.
      boolean ticked = cluster.loop.now() - node.membersChangedAt > 2 * cluster.settings.heartbeat;
      if (status.ready() && ticked && !hasQuorum(node, limit)) {
        node.violation("has no messages from a quorum, but reports " + status);
      } else if (cluster.loop.now() - node.membersChangedAt > maxLeading
          && !hasQuorum(node, maxLeading)) {
        node.violation("keeps its role without messages from a quorum: " + status);
      }
    } else if (status.leader().filter(id -> silence(node, id) > limit).isPresent()) {
      node.violation("has no messages from its leader, but reports " + status);
    }
  }

  private boolean hasQuorum(NodeInstance leader, long maxSilence) {
    List<MemberId> voters = leader.group.voters(leader.raft().status().members());
    return voters.stream().filter(id -> silence(leader, id) <= maxSilence).count()
        > voters.size() / 2;
  }

  /**
   * Returns for how long a node has run without a message from a member, or from its host while
   * that vouches for it.
   */
  private long silence(NodeInstance node, MemberId member) {
    long now = cluster.loop.now();
    if (member.equals(node.id)) {
      return 0;
    }
    MemberId from = cluster.host(member).id;
    long direct = cluster.network.lastReceived(from, node.host.id, node.group.id);
    long host = cluster.network.lastReceived(from, node.host.id, Network.REPORTS);
    // A node that wakes counts a host that it has not given up yet as a contact at that time.
    long atWakeUp =
        Math.min(host + cluster.timeouts(1) * 5 / 4, node.wokeAt) + cluster.settings.heartbeat;
    long covered = node.asleep() ? Math.max(host, atWakeUp) : atWakeUp;
    if (cluster.settings.isLowered("many groups")) {
      covered = Math.max(covered, Math.min(host, direct + cluster.timeouts(1)));
    }
    return now - Math.max(Math.max(direct, covered), node.process.raftBlockedUntil());
  }

  /**
   * Returns whether no member that reaches a node is itself reached by a majority of its voters.
   */
  private boolean isCutOff(NodeInstance node) {
    return node.group.up().stream()
        .filter(leader -> reaches(leader.id, node))
        .noneMatch(
            leader -> {
              List<MemberId> voters = leader.raft().status().members().voters();
              return voters.stream().filter(id -> reaches(id, leader)).count() > voters.size() / 2;
            });
  }

  private boolean reaches(MemberId from, NodeInstance to) {
    return from.equals(to.id)
        || (from.value() != 0
            && cluster.host(from).current != null
            && !cluster.network.link(cluster.host(from).id, to.host.id).blocked);
  }
}
