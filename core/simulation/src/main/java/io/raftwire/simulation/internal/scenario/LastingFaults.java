// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Holds one fault constant in a healthy group, while a {@link ServiceChecker} or {@link ThinLinks}
 * checks the service. The partial cuts include the three scenarios of the Omni-Paxos paper.
 */
final class LastingFaults {

  /** How a link fails. */
  private enum Cut {
    BOTH_WAYS,
    OUTBOUND,
    INBOUND,
    LARGE_BOTH_WAYS,
    LARGE_OUTBOUND,
    LARGE_INBOUND
  }

  private final Group group;
  private final Cluster cluster;
  private final SimulationLoop loop;
  private final Workload workload;
  private final NodeInstance leader;
  private final List<NodeInstance> followers;
  private final List<NodeInstance> voters = new ArrayList<>();

  private LastingFaults(Workload workload, NodeInstance leader, List<NodeInstance> followers) {
    this.group = leader.group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.workload = workload;
    this.leader = leader;
    this.followers = followers;
    voters.add(leader);
    voters.addAll(followers);
  }

  /** Runs one fault, if a healed group has at least three voters that may lead. Heals it again. */
  static void run(Group group, Workload workload) {
    Cluster cluster = group.cluster;
    Runnable slowDown = cluster.settings.speedUp();
    // The reports of earlier losses, and the tasks that were slow, are over after this.
    cluster.loop.run(cluster.timeouts(2));
    cluster.await(() -> "late messages keep arriving", () -> !cluster.network.hasLateMessages());
    List<NodeInstance> voters = new ArrayList<>(cluster.loop.shuffled(group.up()));
    voters.removeIf(node -> !group.voters().contains(node.id));
    List<NodeInstance> leaders = group.leaders();
    if (cluster.loop.failed()
        || voters.size() < 3
        || voters.size() != group.voters().size()
        || !voters.stream().allMatch(node -> node.host.priority > 0 && node.raft().status().ready())
        || leaders.size() != 1
        || !voters.remove(leaders.get(0))) {
      slowDown.run();
      return;
    }
    new LastingFaults(workload, leaders.get(0), voters).run();
    group.onSend = (sender, message) -> {};
    cluster.heal();
    slowDown.run();
  }

  private void run() {
    NodeInstance any = loop.chance(0.5) ? leader : followers.get(0);
    switch (loop.random.nextInt(16)) {
      case 0, 1 -> chain();
      case 2 -> loseQuorum();
      case 3, 13 -> constrainElection();
      case 4, 5 -> cutMinority(any);
      case 6 -> cutAtRandom();
      case 7, 8, 9 -> hang(any);
      case 10 -> crash(any);
      case 11 -> stopLeader();
      case 12, 14 -> new ThinLinks(workload, voters).sendLargeEntry(any);
      default -> new ThinLinks(workload, voters).overload(any);
    }
  }

  /** The followers lose the leader, except for one. With three members, that is a chain. */
  private void chain() {
    begin(Statistic.LASTING_CHAIN);
    Cut cut = anyCut();
    followers
        .subList(0, (int) loop.between(1, followers.size() - 1))
        .forEach(each -> cut(leader, each, cut));
    checkService();
  }

  /** Only the links of one follower remain. */
  private void loseQuorum() {
    begin(Statistic.LASTING_QUORUM_LOSS);
    cutAllBut(followers.get(0));
    checkService();
  }

  /** Only the links of a follower with an outdated log remain, and it has lost the leader too. */
  private void constrainElection() {
    begin(Statistic.LASTING_CONSTRAINED_ELECTION);
    NodeInstance hub = followers.get(0);
    cut(leader, hub, Cut.BOTH_WAYS);
    workload.write(leader, 0, reason -> {});
    loop.run(cluster.timeouts(1) / 4);
    cutAllBut(hub);
    checkService();
  }

  private void cutAllBut(NodeInstance hub) {
    cutPairs((one, other) -> !one.equals(hub) && !other.equals(hub), Cut.BOTH_WAYS);
  }

  private void cutMinority(NodeInstance first) {
    begin(Statistic.LASTING_MINORITY_CUT);
    List<NodeInstance> minority =
        voters.size() >= 5 && loop.chance(0.5) ? List.of(first, followers.get(1)) : List.of(first);
    Cut cut = anyCut();
    for (NodeInstance inside : minority) {
      voters.stream()
          .filter(each -> !minority.contains(each))
          .forEach(each -> cut(inside, each, cut));
    }
    checkService();
  }

  private void cutAtRandom() {
    begin(Statistic.LASTING_RANDOM_CUTS);
    cutPairs((one, other) -> loop.chance(0.2), anyCut());
    cutPairs((one, other) -> loop.chance(0.2), anyCut());
    checkService();
  }

  private void hang(NodeInstance victim) {
    begin(Statistic.LASTING_HANG);
    Pool pool =
        loop.pick(List.of(Pool.LOG, Pool.LOG, Pool.APPLY, Pool.APPLY, Pool.SNAPSHOT, Pool.IO));
    loop.note(victim.process + " hangs in " + pool);
    for (int worker = 0; worker < (pool == Pool.LOG ? 1 : cluster.settings.threads); worker++) {
      victim.process.scheduler(pool, worker).hang();
    }
    checkService();
  }

  private void crash(NodeInstance victim) {
    begin(Statistic.LASTING_CRASH);
    victim.host.downUntil = Long.MAX_VALUE;
    victim.host.crash(loop.chance(0.5));
    voters.remove(victim);
    checkService();
  }

  /** A leader that stops cleanly transfers the leadership, so no write waits for a timeout. */
  private void stopLeader() {
    begin(Statistic.LASTING_CLEAN_STOP);
    leader.host.downUntil = Long.MAX_VALUE;
    leader.incarnation.stop(() -> {});
    List<NodeInstance> waiting = new ArrayList<>(followers);
    for (NodeInstance via : followers) {
      workload.write(
          via, 0, failure -> waiting.removeIf(each -> failure == null && each.equals(via)));
    }
    loop.run(cluster.timeouts(1) * 3 / 4);
    if (!waiting.isEmpty()
        && group.voters().size() == voters.size()
        && group.up().containsAll(followers)) {
      loop.violation(
          "writes through "
              + waiting
              + " wait for an election after a clean stop"
              + cluster.describe());
    }
  }

  private void begin(Statistic fault) {
    loop.count(fault);
    loop.note(fault + " in " + group + ", led by " + leader);
  }

  private void checkService() {
    new ServiceChecker(workload, voters, leader).run();
  }

  private Cut anyCut() {
    return loop.chance(0.3) ? Cut.BOTH_WAYS : loop.pick(List.of(Cut.values()));
  }

  private void cutPairs(BiPredicate<NodeInstance, NodeInstance> condition, Cut cut) {
    for (int i = 0; i < voters.size(); i++) {
      for (NodeInstance other : voters.subList(i + 1, voters.size())) {
        if (condition.test(voters.get(i), other)) {
          cut(voters.get(i), other, cut);
        }
      }
    }
  }

  private void cut(NodeInstance one, NodeInstance other, Cut cut) {
    loop.note(one.host.id + " x " + other.host.id + " " + cut);
    Network.Link out = cluster.network.link(one.host.id, other.host.id);
    Network.Link in = cluster.network.link(other.host.id, one.host.id);
    out.blocked |= cut == Cut.BOTH_WAYS || cut == Cut.OUTBOUND;
    in.blocked |= cut == Cut.BOTH_WAYS || cut == Cut.INBOUND;
    out.losesLarge |= cut == Cut.LARGE_BOTH_WAYS || cut == Cut.LARGE_OUTBOUND;
    in.losesLarge |= cut == Cut.LARGE_BOTH_WAYS || cut == Cut.LARGE_INBOUND;
  }
}
