// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing.simulation;

import io.raftwire.MemberId;
import io.raftwire.raft.node.ReadConsistency;
import io.raftwire.raft.node.spi.Environment.Pool;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One seed, in phases: faults; service by a healed majority while the rest stay broken; the
 * convergence of all members; and sometimes a drill, which is a single fault with a known outcome.
 */
final class Run {

  /** The time in which healthy members must serve, in election timeouts. */
  private static final int BOUND = 100;

  private final EventLoop loop;
  private final Cluster cluster;
  private final Workload workload;
  private final Operator operator;
  private final Nemesis nemesis;
  private final Set<MemberId> healthy = new TreeSet<>();
  private final Set<MemberId> served = new TreeSet<>();

  Run(EventLoop loop, Application<?, ?, ?> application) {
    this.loop = loop;
    this.cluster = new Cluster(loop, application);
    this.workload = new Workload(cluster);
    this.operator = new Operator(cluster);
    this.nemesis = new Nemesis(cluster, operator);
  }

  void execute() throws IOException {
    try {
      injectFaults();
      serveWithMajority();
      converge();
      if (!loop.failed() && loop.chance(0.25)) {
        loop.pick(
                List.<Runnable>of(
                    this::stallLeader,
                    this::stallReplication,
                    this::readSlowly,
                    this::removeUnsafely))
            .run();
      } else if (!loop.failed()) {
        new RareDrills(cluster, workload, operator, this::await).run();
      }
    } finally {
      cluster.incarnations.forEach(incarnation -> incarnation.process.kill());
      List.copyOf(cluster.incarnations).forEach(Incarnation::release);
      cluster.realFiles.close();
    }
  }

  private void injectFaults() {
    loop.note(cluster.settings.toString());
    double eager = loop.pick(List.of(0.0, 0.0, 0.0, 0.3));
    cluster.onEvent = nemesis::rareState;
    cluster.onSend = nemesis::sent;
    cluster.onStart =
        incarnation -> {
          String machine = incarnation.replica.machine.getClass().getSimpleName();
          loop.print("  priority " + incarnation.host.priority + ", " + machine);
          workload.subscribe(incarnation);
          nemesis.rareState(incarnation);
          if (nemesis.active() && loop.chance(eager)) {
            loop.after(
                loop.skewed(cluster.timeouts(1)),
                () -> incarnation.process.run(() -> operator.operate(incarnation)));
          }
        };
    for (Host host : cluster.hosts) {
      loop.after(loop.skewed(cluster.timeouts(1)), host::supervise);
    }
    loop.repeat(cluster.timeouts(1), () -> true, () -> cluster.hosts.forEach(Host::supervise));
    workload.start(nemesis::active);
    operator.start(nemesis::active);
    nemesis.start();
    loop.run(cluster.settings.duration);
    nemesis.finish();
  }

  private void serveWithMajority() {
    loop.note("healing a majority");
    cluster.network.faulty = false;
    forEachLink(cluster.hosts, link -> link.extraDelay = 0);
    healMajority();
    for (Host host : cluster.hosts) {
      if (!healthy.contains(host.id)) {
        keepBroken(host);
      }
    }
    await(
        () -> "a healthy majority " + healthy + " does not serve",
        () -> {
          healMajority();
          healthy.forEach(id -> probe(cluster.host(id)));
          return !served.isEmpty();
        });
    if (!served.isEmpty() && !healthy.containsAll(cluster.voters())) {
      loop.count(Counter.SERVED_BESIDE_BROKEN_MEMBERS);
    }
  }

  private void keepBroken(Host host) {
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
    healMajority(cluster.voters());
    for (MemberId id : List.copyOf(healthy)) {
      Incarnation current = cluster.host(id).current;
      if (current != null && current.running) {
        healMajority(cluster.voters(current.node.status().members()));
      }
    }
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

  private void heal(Host host) {
    if (healthy.add(host.id)) {
      loop.note(host.id + " is healed");
      host.heal();
      forEachLink(healthy.stream().map(cluster::host).toList(), link -> link.blocked = false);
    }
  }

  private void forEachLink(List<Host> hosts, Consumer<Network.Link> action) {
    for (Host from : hosts) {
      hosts.forEach(to -> action.accept(cluster.network.link(from.id, to.id)));
    }
  }

  /** Writes and then reads; the read must see every acknowledged write. */
  private void probe(Host host) {
    Incarnation target = host.current;
    if (target != null && target.running && !served.contains(host.id)) {
      workload.propose(
          target,
          () -> workload.read(target, ReadConsistency.LINEARIZABLE, () -> served.add(host.id)));
    }
  }

  private void converge() {
    loop.note("healing all");
    served.clear();
    await(
        () -> "only " + served + " serve after all members were healed",
        () -> {
          cluster.hosts.forEach(this::heal);
          Set<MemberId> members = cluster.consensus.latest().all().keySet();
          cluster.hosts.stream().filter(host -> members.contains(host.id)).forEach(this::probe);
          return operator.remedied() && !served.isEmpty() && served.containsAll(members);
        });
    await(() -> "requests do not terminate on " + busy(), () -> busy().isEmpty());
    await(() -> "disk use is not bounded: " + oversized(), () -> oversized().isEmpty());
  }

  /** A leader whose disk or state machine hangs must give way, even if the others still serve. */
  private void stallLeader() {
    List<MemberId> voters = cluster.voters();
    long able = voters.stream().filter(id -> cluster.host(id).priority > 0).count();
    if (able - 1 <= voters.size() / 2 || cluster.leaders().isEmpty()) {
      return;
    }
    loop.count(Counter.DRILL_STALLED_LEADER);
    Incarnation leader = cluster.leaders().get(0);
    Pool pool = loop.pick(List.of(Pool.LOG, Pool.APPLY));
    loop.note(leader.process + " hangs in " + pool);
    leader.process.scheduler(pool).hang();
    await(
        () -> leader.process + " keeps leading while it hangs in " + pool,
        () -> {
          workload.propose(leader, () -> {});
          return !leader.node.status().isLeader();
        });
  }

  /** A leader must give way if its quorum needs a snapshot that it cannot send. */
  private void stallReplication() {
    if (cluster.leaders().isEmpty() || cluster.voters().size() < 3) {
      return;
    }
    loop.count(Counter.DRILL_STUCK_REPLICATION);
    Incarnation leader = cluster.leaders().get(0);
    List<Host> others =
        loop.shuffled(cluster.voters()).stream()
            .map(cluster::host)
            .filter(host -> !host.equals(leader.host))
            .toList();
    Host behind = others.get(0);
    List<Host> unreachable = others.subList((others.size() + 1) / 2, others.size());
    loop.note(behind.id + " falls behind");
    forEachLink(List.of(leader.host, behind), link -> link.blocked = true);
    for (int i = 0; i < 40; i++) {
      workload.propose(leader, () -> {});
      loop.run(cluster.timeouts(1) / 8);
    }
    loop.note(leader.process + " hangs in IO, and depends on " + behind.id);
    leader.process.scheduler(Pool.IO).hang();
    forEachLink(List.of(leader.host, behind), link -> link.blocked = false);
    for (Host host : unreachable) {
      forEachLink(List.of(leader.host, host), link -> link.blocked = true);
    }
    served.clear();
    await(
        () -> "no member serves while " + leader.process + " cannot send a snapshot",
        () -> {
          others.forEach(this::probe);
          return !served.isEmpty();
        });
  }

  /** A follower's read must succeed although it takes longer than a heartbeat interval. */
  private void readSlowly() {
    loop.count(Counter.DRILL_SLOW_READS);
    loop.note("all links are slow");
    forEachLink(cluster.hosts, link -> link.extraDelay = cluster.settings.heartbeat / 3);
    Set<MemberId> read = new TreeSet<>();
    await(
        () -> "only " + read + " serve reads over slow links",
        () -> {
          for (Incarnation each : cluster.up()) {
            if (each.running && !read.contains(each.host.id)) {
              workload.read(each, ReadConsistency.LINEARIZABLE, () -> read.add(each.host.id));
            }
          }
          return read.containsAll(cluster.voters());
        });
  }

  /** With a minority down, a removal that leaves no running majority must be refused. */
  private void removeUnsafely() {
    // A late message would make a member that is down look active.
    if (cluster.settings.duplication > 0 || cluster.settings.reordering > 0) {
      return;
    }
    loop.run(cluster.timeouts(4));
    List<MemberId> voters = loop.shuffled(cluster.voters());
    List<MemberId> down = voters.subList(0, (voters.size() - 1) / 2);
    Incarnation via = cluster.host(voters.get(down.size())).current;
    if (down.isEmpty() || via == null) {
      return;
    }
    loop.count(Counter.DRILL_UNSAFE_REMOVAL);
    for (MemberId id : down) {
      cluster.host(id).downUntil = Long.MAX_VALUE;
      cluster.host(id).crash(false);
    }
    loop.run(cluster.timeouts(1));
    operator.replace(via, new TreeSet<>(voters.subList(2 * down.size(), voters.size())), List.of());
    await(() -> "a removal does not terminate on " + via.process, () -> via.outstanding == 0);
    List<MemberId> rest = cluster.voters();
    if (rest.stream().filter(id -> !down.contains(id)).count() <= rest.size() / 2) {
      loop.violation(
          "a removal lost the quorum: of the voters " + rest + ", " + down + " are down");
    }
  }

  private List<SimulatedProcess> busy() {
    return cluster.incarnations.stream()
        .filter(each -> each.outstanding > 0 || (each.running && each.pending > 0))
        .map(each -> each.process)
        .toList();
  }

  /** Describes the directories that exceed their limits although the cluster is idle. */
  private List<String> oversized() {
    // Compaction deletes whole segments, and a segment holds at least one whole command.
    long limit = 2 * cluster.settings.maxLogBytes + 4L * workload.largestCommand() + 4096;
    List<String> oversized = new ArrayList<>();
    for (Incarnation each : cluster.up()) {
      Inode log = each.host.disk.find(List.of(Incarnation.DIRECTORY, "log"));
      Inode snapshots =
          each.host.disk.find(List.of(Incarnation.DIRECTORY, "snapshots", "0".repeat(16)));
      long bytes = log == null ? 0 : log.files().stream().mapToLong(Inode::size).sum();
      if (each.running && bytes > limit) {
        oversized.add(each.process + " has a log of " + bytes + " bytes");
      }
      if (each.running && snapshots != null && snapshots.children.size() > 4) {
        oversized.add(each.process + " has the snapshots " + snapshots.children.keySet());
      }
    }
    return oversized;
  }

  /** Runs until a step, which is repeated every election timeout, returns true. */
  private void await(Supplier<String> violation, BooleanSupplier step) {
    for (int i = 0; !loop.failed() && !step.getAsBoolean(); i++) {
      if (i == BOUND) {
        loop.violation(
            violation.get() + " (waited for " + BOUND + " election timeouts)" + cluster.describe());
      }
      loop.run(cluster.timeouts(1));
    }
  }
}
