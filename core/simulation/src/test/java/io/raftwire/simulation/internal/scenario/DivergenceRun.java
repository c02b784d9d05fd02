// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.StateComparison.Outcome;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import reactor.core.publisher.Flux;

/**
 * One seed in which the rules change and one member's state goes wrong, among crashes, partitions,
 * snapshots and moves. The fault shows only in the digest, so all other checks stay in force.
 */
final class DivergenceRun {

  /** A fault of the comparison itself, which the checks must catch. */
  enum Planted {
    NOTHING,
    FALSE_ALARM,
    MISS
  }

  enum Seen {
    MEMBER_STOPPED,
    NO_MAJORITY,
    FAULT_COPIED,
    FAULT_GONE,
    RULES_CHANGED
  }

  private final SimulationLoop loop;
  private final Cluster cluster;
  private final Group group;
  private final Workload workload;
  private final Planted planted;
  private final Nemesis nemesis;
  // The machines that have had the wrong state, which a snapshot may have given them.
  private final Set<Machine> faulty = new HashSet<>();
  private boolean outvoted;

  private DivergenceRun(Group group, Workload workload, Planted planted) {
    this.group = group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.workload = workload;
    this.planted = planted;
    this.nemesis = new Nemesis(cluster);
  }

  /** Even seeds have nodes, and odd ones hosts. */
  static void execute(SimulationLoop loop, Planted planted) throws IOException {
    boolean hosted = loop.seed() % 2 == 1;
    RunSettings settings = hosted ? RunSettings.forHosts(loop) : new RunSettings(loop, true);
    settings.size = hosted ? settings.size : loop.pick(List.of(3, 3, 4, 5));
    settings.versions = false;
    settings.digests = true;
    HostDriver hosts = hosted ? new HostDriver(loop, settings) : null;
    Cluster cluster = hosted ? hosts.cluster : new Cluster(loop, settings, false);
    try {
      cluster.network.faulty = false;
      if (hosted) {
        onHosts(hosts, planted);
      } else {
        onNodes(cluster, planted);
      }
    } finally {
      cluster.close();
    }
  }

  private static void onNodes(Cluster cluster, Planted planted) {
    Group group = new Group(cluster, 0, Application.builtIn(cluster.loop.random), cluster.hosts);
    cluster.supervise();
    OperatorCommand.found(cluster, () -> false);
    cluster.await(() -> "the nodes are not founded", cluster::isReady);
    new DivergenceRun(group, new Workload(group), planted).run(() -> {});
  }

  private static void onHosts(HostDriver hosts, Planted planted) {
    Cluster cluster = hosts.cluster;
    cluster.await(() -> "the hosts are not founded", cluster::isReady);
    HostDriver.Hosted hosted = hosts.create(0, hosts.loop.shuffled(cluster.hosts).subList(0, 3));
    hosts.awaitConvergence();
    new DivergenceRun(hosted.group(), hosted.workload(), planted)
        .run(() -> hosts.operator.move(hosted.group(), false));
  }

  private void run(Runnable move) {
    group.mayDiverge = true;
    group.onStatus = this::checkAccusation;
    injectFaults(move);
    cluster.heal();
    Upgrade.finish(cluster);
    awaitWrite();
    awaitFinding();
    recover();
  }

  private void injectFaults(Runnable move) {
    long duration = cluster.settings.duration;
    cluster.network.faulty = true;
    nemesis.enable(List.of());
    nemesis.start();
    workload.useHandles(loop.pick(List.of(0.0, 0.3)));
    workload.start(duration / loop.pick(List.of(10, 30, 60)), nemesis::active);
    Upgrade.start(cluster, nemesis::active);
    loop.repeat(duration / loop.between(1, 3), nemesis::active, move);
    loop.after(loop.between(0, duration - 1), this::corruptOne);
    loop.run(duration);
    nemesis.finish();
  }

  private void corruptOne() {
    List<NodeInstance> running = group.up().stream().filter(node -> node.running).toList();
    if (!running.isEmpty()) {
      NodeInstance victim = loop.pick(running);
      loop.note("the state of " + victim + " goes wrong");
      victim.replica.setCorrupt(true);
      group.digestMissesCorruption = planted == Planted.MISS;
    }
  }

  private boolean isFaulty(NodeInstance node) {
    return node.replica.isCorrupt() && planted != Planted.FALSE_ALARM;
  }

  private void checkAccusation(NodeInstance node, NodeStatus status) {
    group.up().stream().filter(this::isFaulty).forEach(one -> faulty.add(one.host));
    // Snapshots can spread a fault to all voters before it is found. Then it is the agreed state.
    List<MemberId> voters = status.members().voters();
    outvoted |= !voters.isEmpty() && voters.stream().map(cluster::host).allMatch(faulty::contains);
    Outcome outcome = status.comparison().outcome();
    if (outcome == Outcome.DIFFERS && !faulty.contains(node.host) && !outvoted) {
      node.violation("is healthy, but accused: " + status);
    } else if (outcome == Outcome.NO_MAJORITY && faulty.isEmpty()) {
      node.violation("raises an alarm, although all members are healthy: " + status);
    } else if (outcome == Outcome.DIFFERS && (status.ready() || status.readyToLead())) {
      node.violation("differs, but is ready: " + status);
    }
  }

  private List<NodeInstance> members() {
    return group.up().stream()
        .filter(node -> group.consensus.latest().all().containsKey(node.id))
        .toList();
  }

  private static Outcome outcome(NodeInstance node) {
    return node.raft().status().comparison().outcome();
  }

  /** Writes until a command has followed the new rules, unless no member serves. */
  private void awaitWrite() {
    cluster.await(
        () -> "no command follows the new rules",
        () -> {
          members().forEach(node -> workload.probe(node.host, new HashSet<>()));
          return group.history.rulesVersion() == 1
              || (outvoted
                  && members().stream().allMatch(node -> outcome(node) == Outcome.DIFFERS));
        });
    loop.count(Seen.RULES_CHANGED);
  }

  /** Without further commands, each member that is still wrong must be found. */
  private void awaitFinding() {
    cluster.await(
        () -> "a difference is not found: " + members().stream().map(this::describe).toList(),
        () -> outvoted || members().stream().filter(this::isFaulty).allMatch(this::isFound));
    List<NodeInstance> wrong = members().stream().filter(this::isFaulty).toList();
    if (faulty.size() > 1) {
      loop.count(Seen.FAULT_COPIED);
    }
    if (wrong.isEmpty()) {
      loop.count(Seen.FAULT_GONE);
    }
    for (NodeInstance node : outvoted ? List.<NodeInstance>of() : wrong) {
      boolean stopped = outcome(node) == Outcome.DIFFERS;
      loop.count(stopped ? Seen.MEMBER_STOPPED : Seen.NO_MAJORITY);
      if (stopped) {
        checkServesNothing(node);
      }
    }
  }

  // A snapshot excuses the lack of a majority, because its receiver and its sender count as one.
  private boolean isFound(NodeInstance node) {
    boolean copied = loop.countOf(Event.SNAPSHOT_SENT) + loop.countOf(Event.SNAPSHOT_INSTALLED) > 0;
    return outcome(node) == Outcome.DIFFERS
        || (outcome(node) == Outcome.NO_MAJORITY && (copied || faulty.size() > 1));
  }

  private String describe(NodeInstance node) {
    return node + (isFaulty(node) ? " (wrong) " : " ") + node.raft().status().comparison();
  }

  private void checkServesNothing(NodeInstance node) {
    Flux.merge(
            node.raft().read(ReadConsistency.STALE, _ -> "a read").onErrorComplete(),
            node.raft().watch(_ -> "a watch").onErrorComplete(),
            node.raft().snapshot().thenReturn("a snapshot").onErrorComplete())
        .subscribe(served -> node.violation("differs, but serves " + served));
    cluster.await(
        () -> node + " differs, but keeps leading", () -> !node.leads() || faulty.size() > 1);
    loop.run(cluster.timeouts(1));
  }

  /** Corrects the states, as a rollback would, after which all members must serve again. */
  private void recover() {
    if (outvoted) {
      return;
    }
    Set<MemberId> served = new TreeSet<>();
    cluster.await(
        () -> "only " + served + " serve again: " + members().stream().map(this::describe).toList(),
        () -> {
          group.up().forEach(node -> node.replica.setCorrupt(false));
          // A member that differs is compared again after a further command.
          if (members().stream()
              .anyMatch(node -> node.raft().status().comparison().needsOperator())) {
            served.clear();
          }
          members().forEach(node -> workload.probe(node.host, served));
          return members().stream()
              .allMatch(
                  node ->
                      served.contains(node.host.id)
                          && !node.raft().status().comparison().needsOperator());
        });
  }
}
