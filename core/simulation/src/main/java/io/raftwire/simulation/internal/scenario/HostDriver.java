// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Hosts with many groups, as {@link HostRun} and scripted tests drive them. Safety and {@link
 * LivenessChecker} are checked throughout. Only {@link #awaitService} sends requests, which wake a
 * group.
 */
final class HostDriver {

  final SimulationLoop loop;
  final Cluster cluster;
  final HostOperator operator;
  final Map<Long, Hosted> groups = new TreeMap<>();

  /** A group with its clients and its checker. */
  record Hosted(Group group, Workload workload, LivenessChecker liveness) {}

  /** Starts and founds the hosts. They are restarted whenever they are down and due. */
  HostDriver(SimulationLoop loop, RunSettings settings) {
    this.loop = loop;
    this.cluster = new Cluster(loop, settings, true);
    this.operator = new HostOperator(cluster);
    loop.note(settings.toString());
    cluster.supervise();
    OperatorCommand.found(cluster, () -> cluster.network.faulty);
    loop.repeat(
        cluster.timeouts(1), () -> true, () -> live().forEach(each -> each.liveness.check()));
  }

  /** Returns a host, from 1. */
  Machine host(int id) {
    return cluster.host(MemberId.of(id));
  }

  Hosted group(long group) {
    return Objects.requireNonNull(groups.get(group), "a group that was never created");
  }

  /** Returns the groups that are not deleted. */
  List<Hosted> live() {
    return groups.values().stream().filter(each -> !each.group.deleted).toList();
  }

  /** Adds a group, and begins to create it. */
  Hosted create(long id, List<Machine> initial) {
    return create(id, initial, Application.builtIn(loop.random));
  }

  /** Like {@link #create(long, List)}, for a given application. */
  Hosted create(long id, List<Machine> initial, Application<?, ?, ?> application) {
    Group group = new Group(cluster, id, application, initial);
    Hosted added = new Hosted(group, new Workload(group), new LivenessChecker(group));
    groups.put(id, added);
    operator.create(added.group);
    return added;
  }

  /** Runs until all groups meet a condition at the same time. */
  void await(String violation, Predicate<Hosted> condition) {
    List<Group> failing = new ArrayList<>();
    cluster.await(
        () -> failing + ": " + violation,
        () -> {
          failing.clear();
          live().stream().filter(condition.negate()).forEach(each -> failing.add(each.group));
          return failing.isEmpty();
        });
  }

  /** Runs until each group that has a healthy, connected majority has a leader. */
  void awaitLeaders() {
    loop.note("awaiting leaders");
    await("no stable leader", hosted -> hosted.liveness.check());
  }

  /** Runs until each group that has a healthy, connected majority has served a write and a read. */
  void awaitService() {
    loop.note("awaiting service");
    Map<Hosted, Set<MemberId>> served = new HashMap<>();
    await(
        "a healthy majority does not serve",
        hosted -> {
          Set<MemberId> by = served.computeIfAbsent(hosted, key -> new TreeSet<>());
          List<NodeInstance> quorum = by.isEmpty() ? hosted.liveness.quorum() : List.of();
          if (!quorum.isEmpty()) {
            hosted.workload.probe(loop.pick(quorum).host, by);
          }
          return quorum.isEmpty();
        });
  }

  /** Runs until all moves are complete and all replicas have caught up. Needs healthy hosts. */
  void awaitConvergence() {
    loop.note("awaiting convergence");
    cluster.await(() -> "the placements do not settle", operator::isSettled);
    await(
        "the replicas do not converge",
        hosted -> {
          NodeInstance leader = hosted.liveness.leader();
          return leader != null
              && hosted.group.isSettled()
              && hosted.group.up().stream().allMatch(node -> follows(node, leader));
        });
  }

  private boolean follows(NodeInstance node, NodeInstance leader) {
    NodeStatus status = leader.raft().status();
    return status.readyToLead()
        && cluster.seesVersions(node)
        && node.raft().status().ready()
        && node.raft().status().leader().equals(status.leader())
        && node.raft().status().appliedIndex() == status.commitIndex();
  }

  /** Runs until each group that has a leader sleeps. Hosts may be down, but otherwise healthy. */
  void awaitSleep() {
    loop.note("awaiting sleep");
    await(
        "an idle group does not sleep",
        hosted ->
            hosted.liveness.check()
                && (hosted.liveness.leader() == null
                    || hosted.group.up().stream().allMatch(NodeInstance::asleep)));
  }

  /** Runs until no leader could go to a host that would then still lead fewer groups. */
  void awaitBalance() {
    loop.note("awaiting balance");
    await(
        "the leaders are not balanced",
        hosted -> {
          NodeInstance leader = hosted.liveness.leader();
          return leader != null
              && hosted.group.up().stream()
                  .allMatch(node -> leaders(leader.host) <= leaders(node.host) + 1);
        });
  }

  private long leaders(Machine host) {
    return host.current == null
        ? 0
        : host.current.nodes.values().stream().filter(NodeInstance::leads).count();
  }

  /** Runs until nothing is in progress and the directories are within their limits. */
  void awaitIdle() {
    cluster.awaitIdle(
        groups.values().stream().mapToInt(each -> each.workload.largestCommand()).max().orElse(0));
  }

  /** Stops a healthy host cleanly, which must leave no group without a leader for long. */
  void stopCleanly(Machine host) {
    loop.count(HostStatistic.DRILL_CLEAN_STOP);
    Map<Hosted, Long> lastLed = new HashMap<>();
    host.downUntil = Long.MAX_VALUE;
    Objects.requireNonNull(host.current).stop(() -> {});
    long end = loop.now() + cluster.timeouts(3);
    while (loop.now() < end && !loop.failed()) {
      for (Hosted hosted : live()) {
        if (hosted.liveness.leader() != null || hosted.liveness.quorum().isEmpty()) {
          lastLed.remove(hosted);
        } else if (loop.now() - lastLed.computeIfAbsent(hosted, key -> loop.now())
            >= cluster.timeouts(1)) {
          loop.violation(
              hosted.group
                  + " has no leader for an election timeout after a clean stop"
                  + cluster.describe());
        }
      }
      loop.run(cluster.timeouts(1) / 4);
    }
  }
}
