// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Drills that compare the hosts' readiness and the groups' health with what the simulator knows.
 * Each starts on a settled cluster of hosts without faults, and leaves it healed.
 */
final class SignalDrills {

  private final Cluster cluster;
  private final SimulationLoop loop;
  private final HostOperator operator;
  // The number of each group's voters, whether or not they run.
  private final Map<Group, Integer> voters = new LinkedHashMap<>();
  private int catalogVoters;
  // A host that has failed repeatedly does not vote in the catalog for a while.
  private List<Machine> catalogLearners = List.of();

  SignalDrills(Cluster cluster, HostOperator operator) {
    this.cluster = cluster;
    this.loop = cluster.loop;
    this.operator = operator;
  }

  /** Runs one of the drills, given whether it may remove a host. */
  void run(boolean mayRemove) {
    cluster.await(() -> "the placements do not settle", operator::isSettled);
    if (loop.failed()) {
      return;
    }
    countVoters();
    awaitTrueSignals();
    if (mayRemove && cluster.hosts.size() > 2 && loop.chance(0.3)) {
      removeHost();
    } else if (loop.chance(0.6)) {
      failGroupsAndHosts();
    } else {
      roll();
    }
    cluster.heal();
  }

  private void countVoters() {
    cluster.live().forEach(group -> voters.put(group, group.up().size()));
    catalogVoters = cluster.up().size();
  }

  private static RaftHost<?, ?, ?> raft(Machine host) {
    return ((HostIncarnation) Objects.requireNonNull(host.current)).raft;
  }

  /** Removes a host that stays away, so that some groups may find no other. */
  private void removeHost() {
    loop.count(HostStatistic.DRILL_HOST_STAYS_REMOVED);
    Machine host = loop.pick(cluster.hosts);
    host.downUntil = Long.MAX_VALUE;
    OperatorCommand removal = operator.remove(host, raft(host).id());
    cluster.await(() -> "the removal does not complete", removal::isDone);
    host.crash(false);
    cluster.await(
        () -> "the groups do not settle after a removal",
        () -> cluster.live().stream().allMatch(Group::isSettled));
    countVoters();
    awaitTrueSignals();
  }

  /** Fails replicas and hosts for good, and restarts one host beside them. */
  private void failGroupsAndHosts() {
    loop.count(HostStatistic.DRILL_GROUPS_FAILED);
    cluster.restarting = false;
    // The hosts of a deployment may have generated their ids.
    List<MemberId> voting =
        cluster.catalogMembers(cluster.up().get(0).host).voters().stream()
            .map(RaftHost::hostOf)
            .toList();
    catalogLearners =
        cluster.up().stream()
            .map(one -> one.host)
            .filter(host -> !voting.contains(raft(host).id()))
            .toList();
    for (Group group : cluster.live()) {
      double share = loop.pick(List.of(0.0, 0.4, 1.0));
      for (NodeInstance node : group.up()) {
        if (loop.chance(share)) {
          loop.note(node + " is killed");
          node.raft().kill().onErrorComplete().subscribe();
        }
      }
    }
    List<Machine> hosts = loop.shuffled(cluster.hosts);
    for (Machine dead : hosts.subList(1, 1 + loop.random.nextInt(hosts.size()))) {
      dead.downUntil = Long.MAX_VALUE;
      dead.crash(false);
    }
    loop.run(cluster.timeouts(1));
    awaitTrueSignals();
    // A host that starts learns its places from the catalog.
    if (catalogHasQuorum()) {
      hosts.get(0).crash(false);
      awaitReady(hosts.get(0));
      awaitTrueSignals();
    }
  }

  /** Restarts or replaces one host after the other, each as soon as the previous one is ready. */
  private void roll() {
    loop.count(HostStatistic.DRILL_ROLLING_UPDATE);
    boolean replaces =
        cluster.initialCount > 1
            && catalogVoters > 2
            && voters.values().stream().allMatch(count -> count > 2)
            && loop.chance(0.7);
    for (Machine host : loop.shuffled(cluster.hosts)) {
      Map<Long, NodeStatus> before = new LinkedHashMap<>();
      raft(host).replicas().forEach((id, node) -> before.put(id, node.status()));
      if (replaces) {
        host.loseDisk();
      } else {
        host.crash(loop.chance(0.5));
      }
      awaitReady(host);
      if (loop.failed()) {
        return;
      }
      before.forEach((id, status) -> requireVoter(host, id, status));
    }
  }

  private void requireVoter(Machine host, long group, NodeStatus before) {
    long index = before.commitIndex();
    long caughtUp = cluster.up().stream().filter(one -> votes(one.host, group, index)).count();
    // The planner moves a replica that is slow to catch up, so another host may vote in its place.
    if (!votes(host, group, index) && caughtUp < before.members().voters().size()) {
      loop.violation(
          "host %s is ready before it votes in group %s and has applied index %s: %s"
              .formatted(host.id, group, index, raft(host).replica(group).map(RaftNode::status)));
    }
  }

  private static boolean votes(Machine host, long group, long index) {
    RaftNode<?, ?, ?> node = raft(host).replica(group).orElse(null);
    return node != null
        && node.status().appliedIndex() >= index
        && node.status().members().voters().contains(node.id());
  }

  private void awaitReady(Machine host) {
    cluster.await(
        () -> "host " + host.id + " does not become ready",
        () -> {
          for (int i = 0; i < 32 && !isReady(host); i++) {
            loop.run(cluster.timeouts(1) / 16);
          }
          return isReady(host);
        });
  }

  private static boolean isReady(Machine host) {
    return host.current != null && host.current.responds() && raft(host).isReady();
  }

  private void awaitTrueSignals() {
    cluster.await(() -> "false signals: " + falseSignals(), () -> falseSignals().isEmpty());
  }

  private List<String> falseSignals() {
    List<String> found = new ArrayList<>();
    for (Machine host : cluster.hosts.stream().filter(each -> each.current != null).toList()) {
      Map<Long, Placement> placements = raft(host).catalog().placements();
      boolean serves = catalogHasQuorum();
      for (Map.Entry<Group, Integer> each : voters.entrySet()) {
        Group group = each.getKey();
        serves |= group.node(host) != null && hasQuorum(group.up().size(), each.getValue());
        GroupHealth health = health(group, each.getValue());
        Placement placement = placements.get(group.id);
        if (placement == null || placement.health() != health) {
          found.add(group + " is " + health + ", but host " + host.id + " reports " + placement);
        }
      }
      if (isReady(host) != serves) {
        found.add("host " + host.id + (serves ? " serves, but is not ready" : " is ready"));
      }
    }
    return found;
  }

  private GroupHealth health(Group group, int size) {
    int running = group.up().size();
    if (!hasQuorum(running - 1, size)) {
      return hasQuorum(running, size) ? GroupHealth.AT_RISK : GroupHealth.STOPPED;
    }
    return running < operator.replicas(group) ? GroupHealth.LACKS_REPLICA : GroupHealth.HEALTHY;
  }

  private boolean catalogHasQuorum() {
    long running = cluster.up().stream().filter(one -> !catalogLearners.contains(one.host)).count();
    return hasQuorum((int) running, catalogVoters - catalogLearners.size());
  }

  private static boolean hasQuorum(int running, int size) {
    return 2 * running > size;
  }
}
