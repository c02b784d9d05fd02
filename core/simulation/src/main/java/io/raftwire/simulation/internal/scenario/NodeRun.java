// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.node.Members;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * One seed, in phases: faults; service by a healed majority while the rest stay broken; the
 * convergence of all members; and sometimes one of the {@link Drills} or {@link LastingFaults}.
 */
final class NodeRun {

  private final SimulationLoop loop;
  private final Cluster cluster;
  private final Group group;
  private final Workload workload;
  private final Operator operator;
  private final Nemesis nemesis;
  private final Set<MemberId> healthy = new TreeSet<>();
  private final Set<MemberId> served = new TreeSet<>();

  NodeRun(SimulationLoop loop, Application<?, ?, ?> application) {
    this.loop = loop;
    RunSettings settings = new RunSettings(loop, !application.realFiles());
    // Lasting faults test the node rather than a state machine, and need padded commands.
    this.cluster =
        new Cluster(
            loop, application.realFiles() ? settings.mix(loop) : settings.vary(loop), false);
    this.group = new Group(cluster, 0, application, cluster.hosts);
    this.workload = new Workload(group);
    this.operator = new Operator(group);
    this.nemesis = new Nemesis(cluster);
    nemesis.enable(new Damage(group, nemesis, operator).faults());
  }

  void execute() throws IOException {
    try {
      boolean builtIn = !group.application.realFiles();
      if (builtIn) {
        SmallVolumes.limitSometimes(cluster);
      }
      Deadlines deadlines = new Deadlines(group, workload);
      Watchers watchers = new Watchers(group);
      FeedSubscribers feeds = new FeedSubscribers(group, workload);
      startFaults();
      if (builtIn) {
        feeds.start(nemesis::active);
      }
      boolean timed = !builtIn || loop.chance(0.4);
      if (timed) {
        deadlines.start(nemesis::active);
        watchers.start(nemesis::active);
      }
      boolean upgrades = builtIn ? loop.seed() % 8 == 6 : group.application.nextRelease() != null;
      if (upgrades) {
        group.history.expectUpgrade();
        Upgrade.start(cluster, nemesis::active);
      }
      loop.run(cluster.settings.duration);
      nemesis.finish();
      if (upgrades) {
        Upgrade.finish(cluster);
      }
      serveWithMajority();
      converge();
      boolean usedFeeds = feeds.finish();
      boolean usedHandles = workload.finishHandles();
      if (timed) {
        deadlines.finish();
        watchers.finish();
      }
      if (usedFeeds || usedHandles || timed) {
        converge();
      }
      if (builtIn && loop.chance(0.3)) {
        new FeedDrills(group).restart();
        converge();
      }
      if (cluster.settings.lowLimits > 0 && loop.chance(0.5)) {
        Burst.run(group, workload);
      }
      if (cluster.settings.lastingFaults) {
        LastingFaults.run(group, workload);
        converge();
      } else if (!loop.failed() && builtIn && loop.chance(0.07)) {
        SmallVolumes.run(group, workload);
      } else if (!loop.failed() && builtIn && loop.chance(0.05)) {
        PoisonCommand.run(group, workload);
        converge();
      } else if (!loop.failed()) {
        new Drills(group, workload, operator).run();
      }
    } finally {
      cluster.close();
    }
  }

  private void startFaults() {
    loop.note(cluster.settings.toString());
    double eager = loop.pick(List.of(0.0, 0.0, 0.0, 0.3));
    cluster.onStart =
        incarnation -> {
          NodeInstance node = incarnation.started.get(0);
          String machine = node.replica.machine.getClass().getSimpleName();
          loop.print("  priority " + incarnation.host.priority + ", " + machine);
          workload.subscribe(node);
          nemesis.rareState(incarnation);
          if (nemesis.active() && loop.chance(eager)) {
            loop.after(
                loop.skewed(cluster.timeouts(1)),
                () -> incarnation.process.run(() -> operator.operate(node)));
          }
        };
    cluster.onRunning =
        node -> {
          if (nemesis.active()) {
            workload.reconnect(node);
          }
        };
    cluster.supervise();
    // After a lost directory, a further command might rightly found a second cluster.
    OperatorCommand.found(
        cluster, () -> nemesis.active() && cluster.hosts.stream().noneMatch(host -> host.wiped));
    ReadinessChecker.start(cluster);
    int requests =
        cluster.settings.lastingFaults ? 10 : loop.pick(List.of(10, 30, 30, 60, 60, 150));
    long interval = cluster.settings.duration / requests;
    workload.useHandles(loop.pick(List.of(0.0, 0.0, 0.3, 0.6)));
    workload.start(interval, nemesis::active);
    operator.start(nemesis::active);
    nemesis.start();
  }

  private void serveWithMajority() {
    loop.note("healing a majority");
    cluster.network.faulty = false;
    cluster.forEachLink(cluster.hosts, Network.Link::restoreQuality);
    healMajority();
    for (Machine host : cluster.hosts) {
      if (!healthy.contains(host.id)) {
        keepBroken(host);
      }
    }
    cluster.await(
        () -> "a healthy majority " + healthy + " does not serve",
        () -> {
          healMajority();
          healthy.forEach(id -> workload.probe(cluster.host(id), served));
          return !served.isEmpty();
        });
    if (!served.isEmpty() && !healthy.containsAll(group.voters())) {
      loop.count(Statistic.SERVED_BESIDE_BROKEN_MEMBERS);
    }
  }

  private void keepBroken(Machine host) {
    Incarnation current = host.current;
    if (current != null) {
      switch (loop.random.nextInt(5)) {
        case 0 -> nemesis.hangDisk(current);
        case 1 -> nemesis.hangStateMachine(current);
        case 2 -> nemesis.isolate(current);
        case 3 -> host.crash(true);
        default -> {}
      }
    }
    host.downUntil = Long.MAX_VALUE;
  }

  /** Heals a majority of the latest configuration, and of any that a healthy member still has. */
  private void healMajority() {
    healMajority(group.consensus.latest());
    if (!canAdmit()) {
      group.initialMembers.keySet().forEach(id -> heal(cluster.host(id)));
    }
    // If the founders have been removed, a voter that has never joined needs a leader to do so.
    if (!canAdmit()) {
      group.voters().forEach(id -> heal(cluster.host(id)));
    }
    for (MemberId id : List.copyOf(healthy)) {
      NodeInstance current = group.node(cluster.host(id));
      if (current != null && current.running) {
        healMajority(current.raft().status().members());
      }
    }
  }

  private boolean canAdmit() {
    return group.canAdmit(healthy.stream().filter(id -> !cluster.host(id).retired).toList());
  }

  // A joint configuration also needs a majority of its former voters.
  private void healMajority(Members members) {
    healMajority(group.voters(members));
    healMajority(members.outgoing());
  }

  private void healMajority(List<MemberId> voters) {
    List<MemberId> able = new ArrayList<>(loop.shuffled(voters));
    able.removeIf(id -> cluster.host(id).damaged || cluster.host(id).retired);
    for (MemberId id : able) {
      if (able.stream().filter(healthy::contains).count() <= voters.size() / 2) {
        heal(cluster.host(id));
      }
    }
  }

  private void heal(Machine host) {
    if (healthy.add(host.id)) {
      loop.note(host.id + " is healed");
      host.heal();
      cluster.forEachLink(
          healthy.stream().map(cluster::host).toList(), link -> link.blocked = false);
    }
  }

  private void converge() {
    loop.note("healing all");
    served.clear();
    cluster.await(
        () -> "only " + served + " serve after all members were healed",
        () -> {
          cluster.hosts.forEach(this::heal);
          Set<MemberId> members = group.consensus.latest().all().keySet();
          cluster.hosts.stream()
              .filter(host -> members.contains(host.id))
              .forEach(host -> workload.probe(host, served));
          return operator.remedied() && !served.isEmpty() && served.containsAll(members);
        });
    cluster.await(() -> unready() + " do not become ready", () -> unready().isEmpty());
    cluster.await(
        () -> "the members do not see each other's application versions",
        () ->
            group.up().stream()
                .filter(node -> group.consensus.latest().all().containsKey(node.id))
                .allMatch(cluster::seesVersions));
    cluster.awaitIdle(workload.largestCommand());
  }

  private List<NodeInstance> unready() {
    Set<MemberId> members = group.consensus.latest().all().keySet();
    return group.up().stream()
        .filter(
            node ->
                members.contains(node.id)
                    && !Objects.requireNonNull(group.consensus.latest().all().get(node.id))
                        .leaving())
        .filter(node -> !node.raft().status().ready())
        .toList();
  }
}
