// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One seed on hosts with many groups, in phases: faults, requests and operations; leaders and
 * service while the faults stay; recovery; and one more fault once the groups are idle.
 */
final class HostRun {

  private final SimulationLoop loop;
  private final HostDriver hosts;
  private final Cluster cluster;
  private final Nemesis nemesis;
  // Whether hosts lose their disks, which only groups of at least three replicas survive.
  private final boolean losesDisks;
  private boolean removedHost;
  // The checks of deadlines and watches that follow the recovery.
  private final List<Runnable> timeChecks = new ArrayList<>();
  private final List<FeedSubscribers> feeds = new ArrayList<>();

  HostRun(HostDriver hosts) {
    this.hosts = hosts;
    this.loop = hosts.loop;
    this.cluster = hosts.cluster;
    this.nemesis = new Nemesis(cluster);
    this.losesDisks = loop.chance(0.35);
  }

  /** Gives all hosts the newest version, because no replica moves to a host with an older one. */
  private void updateHosts() {
    if (cluster.settings.versions) {
      cluster.updated = true;
      for (Machine host : cluster.hosts) {
        if (host.version != Machine.MAX_VERSION) {
          host.crash(false);
        }
      }
    }
  }

  void execute() {
    SmallVolumes.limitSometimes(cluster);
    injectFaults();
    serveBesideFaults();
    cluster.heal();
    updateHosts();
    feeds.forEach(FeedSubscribers::finish);
    hosts.groups.values().forEach(each -> each.workload().finishHandles());
    recover();
    timeChecks.forEach(Runnable::run);
    if (loop.failed() || hosts.live().isEmpty()) {
      return;
    }
    if (loop.chance(0.2)) {
      new FeedDrills(hosts.live().get(0).group()).restart();
      recover();
    }
    if (cluster.settings.lowLimits > 0 && loop.chance(0.3)) {
      HostDriver.Hosted busy = loop.pick(hosts.live());
      Burst.run(busy.group(), busy.workload());
      hosts.awaitConvergence();
    }
    if (cluster.settings.lastingFaults) {
      holdFault();
    } else if (loop.chance(0.07)) {
      HostDriver.Hosted filled = loop.pick(hosts.live());
      SmallVolumes.run(filled.group(), filled.workload());
    } else if (loop.chance(0.07)) {
      HostDriver.Hosted poisoned = loop.pick(hosts.live());
      PoisonCommand.run(poisoned.group(), poisoned.workload());
      hosts.awaitConvergence();
    } else if (loop.chance(0.25)) {
      new SignalDrills(cluster, hosts.operator).run(!removedHost);
      hosts.awaitConvergence();
    } else if (loop.chance(0.25)) {
      hosts.stopCleanly(loop.pick(cluster.hosts));
    } else if (loop.chance(0.15)) {
      Map<Group, Workload> groups = new LinkedHashMap<>();
      hosts.live().forEach(each -> groups.put(each.group(), each.workload()));
      SlowDisks.run(cluster, groups);
    } else if (cluster.settings.quiescence && loop.chance(0.3)) {
      hosts.awaitSleep();
      cluster.restarting = false;
      LostQuorum.run(loop.pick(hosts.live()).group(), loop.chance(0.4));
      cluster.heal();
      hosts.awaitConvergence();
    } else if (cluster.settings.quiescence) {
      disturbSleep();
    }
  }

  private void injectFaults() {
    ReadinessChecker.start(cluster);
    if (loop.chance(0.8)) {
      cluster.network.faulty = false;
      cluster.await(() -> "the hosts are not founded", cluster::isReady);
      cluster.network.faulty = true;
    }
    nemesis.enable(List.of(this::breakConnection));
    cluster.onStart = nemesis::rareState;
    cluster.onRunning =
        node -> {
          if (nemesis.active()) {
            hosts.group(node.group.id).workload().reconnect(node);
          }
        };
    // Few events may trigger a fault: the events of many groups would keep a host from running.
    cluster.onEvent =
        target -> {
          if (loop.chance(1.0 / (1 + hosts.groups.size()))) {
            nemesis.rareState(target);
          }
        };
    cluster.onRemoval =
        target -> {
          if (nemesis.active() && loop.chance(0.2)) {
            loop.after(0, () -> target.host.crash(true));
          }
        };
    long groups =
        cluster.settings.lastingFaults
            ? loop.between(1, 3)
            : loop.chance(0.15) ? loop.between(7, 11) : loop.between(3, 5);
    for (long i = groups; i > 0; i--) {
      create();
    }
    // Mostly let the groups form first; faults during their creation are one case among many.
    loop.run(loop.chance(0.8) ? cluster.timeouts(4) : 0);
    int operations = loop.pick(List.of(0, 2, 5, 10));
    if (operations > 0) {
      loop.repeat(cluster.settings.duration / operations, nemesis::active, this::operate);
    }
    nemesis.start();
    if (loop.chance(0.4)) {
      startTime(loop.pick(hosts.live()));
    }
    loop.run(cluster.settings.duration);
    nemesis.finish();
  }

  private void startTime(HostDriver.Hosted hosted) {
    Deadlines deadlines = new Deadlines(hosted.group(), hosted.workload());
    Watchers watchers = new Watchers(hosted.group());
    deadlines.start(nemesis::active);
    watchers.start(nemesis::active);
    timeChecks.add(
        () -> {
          if (!hosted.group().deleted) {
            deadlines.finish();
            watchers.finish();
            recover();
          }
        });
  }

  /** Creates a group; the first is hot, and the others are hot, lukewarm or idle. */
  private void create() {
    int index = hosts.groups.size();
    int picked = loop.pick(List.of(1, 2, 3, 3, 3, 3, 3, 3, 4, 5));
    int min = index == 0 && cluster.settings.lastingFaults ? 5 : losesDisks ? 3 : 1;
    int size = Math.min(cluster.hosts.size(), Math.max(picked, min));
    long id = loop.chance(0.1) ? Long.MAX_VALUE - index : index;
    HostDriver.Hosted hosted = hosts.create(id, loop.shuffled(cluster.hosts).subList(0, size));
    int requests = loop.pick(index == 0 ? List.of(20, 40, 80) : List.of(0, 0, 3, 3, 6, 20));
    if (requests > 0) {
      hosted.workload().useHandles(loop.pick(List.of(0.0, 0.3, 0.5, 0.8)));
      hosted.workload().start(cluster.settings.duration / requests, nemesis::active);
      if (index == 0 || loop.chance(0.3)) {
        FeedSubscribers subscribers = new FeedSubscribers(hosted.group(), hosted.workload());
        subscribers.start(nemesis::active);
        feeds.add(subscribers);
      }
    }
  }

  private void operate() {
    int kind = loop.random.nextInt(14);
    if (hosts.live().isEmpty() || (kind == 0 && hosts.groups.size() < 12)) {
      create();
      return;
    }
    // Mostly the same few, so that replicas also move back.
    Group group = hosts.live().get((int) loop.skewed(hosts.live().size() - 1)).group();
    Machine host = loop.pick(cluster.hosts);
    boolean idle = hosts.operator.isIdle();
    if (losesDisks && idle && hosts.operator.mayReplace() && loop.chance(0.5)) {
      loop.count(HostStatistic.HOST_WIPED);
      host.loseDisk();
    } else if (kind == 1 && idle) {
      hosts.operator.delete(loop.pick(hosts.live()).group());
    } else if (kind == 2 && idle) {
      hosts.operator.createAgain(loop.pick(List.copyOf(cluster.groups.values())));
    } else if (kind == 3 && !removedHost && cluster.hosts.size() > (losesDisks ? 3 : 2)) {
      removedHost = true;
      hosts.operator.remove(host, host.id);
    } else if (kind == 6) {
      hosts.operator.unpin(group);
    } else if (kind > 5) {
      hosts.operator.move(group, kind > 11 && !losesDisks);
    } else if (group.node(host) != null && host.current instanceof HostIncarnation via) {
      via.call(
          "stopGroup(" + group.id + ")",
          via.raft.stopGroup(group.id),
          error -> false,
          () -> loop.count(HostStatistic.GROUP_STOPPED));
    }
  }

  private void breakConnection(Incarnation target) {
    cluster.network.link(target.host.id, loop.pick(cluster.hosts).id).broken = true;
  }

  private void serveBesideFaults() {
    loop.note("keeping the faults");

    cluster.forEachLink(cluster.hosts, Network.Link::restoreQuality);
    for (Machine host : cluster.hosts) {
      if (host.current == null && loop.chance(0.5)) {
        host.downUntil = Long.MAX_VALUE;
      }
    }
    hosts.awaitLeaders();
    hosts.awaitService();
  }

  private void recover() {
    cluster.heal();
    hosts.awaitLeaders();

    hosts.awaitConvergence();
    hosts.awaitService();
    hosts.awaitIdle();
    hosts.operator.placement.awaitRest();
    if (cluster.settings.balanceLeaders) {
      hosts.awaitBalance();
    }
  }

  /** Holds a fault constant around the largest group. */
  private void holdFault() {
    HostDriver.Hosted largest =
        Collections.max(
            hosts.live(), Comparator.comparingInt(each -> each.group().voters().size()));
    LastingFaults.run(largest.group(), largest.workload());
    hosts.awaitConvergence();
  }

  /** Injects a lasting fault while groups fall asleep or sleep, which no request reveals. */
  private void disturbSleep() {
    if (loop.chance(0.8)) {
      hosts.awaitSleep();
    }
    loop.count(HostStatistic.FAULT_DURING_SLEEP);
    cluster.network.faulty = true;
    if (loop.chance(0.3)) {
      Machine dead = loop.pick(cluster.hosts);
      dead.downUntil = Long.MAX_VALUE;
      dead.crash(loop.chance(0.5));
      hosts.awaitSleep();
      loop.count(HostStatistic.ASLEEP_BESIDE_DEAD_HOST);
    } else if (loop.chance(0.25)) {
      // The host's reports go on, so they do not reveal it.
      cluster.restarting = false;
      hosts.live().forEach(each -> each.group().leaders().forEach(this::stopAbruptly));
      loop.run(cluster.timeouts(1));
      hosts.awaitLeaders();
    } else {
      do {
        nemesis.injectAny();
        loop.run(loop.skewed(cluster.timeouts(4)));
      } while (loop.chance(0.4));
      cluster.forEachLink(cluster.hosts, Network.Link::restoreQuality);
      hosts.awaitLeaders();
    }
    if (loop.chance(0.5)) {
      hosts.awaitService();
    }
    cluster.heal();
    hosts.awaitConvergence();
  }

  private void stopAbruptly(NodeInstance node) {
    loop.note(node + " is killed");
    node.raft().kill().onErrorComplete().subscribe();
  }
}
