// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.Inode;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.CheckedDurableStateMachine;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Single faults with a known outcome, whose states random faults hardly ever reach. */
final class Drills {

  private final Cluster cluster;
  private final Group group;
  private final SimulationLoop loop;
  private final Workload workload;
  private final Operator operator;

  Drills(Group group, Workload workload, Operator operator) {
    this.group = group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.workload = workload;
    this.operator = operator;
  }

  /** Runs a drill if one suits the cluster, which must be healthy. */
  void run() {
    if (cluster.settings.priorities && loop.chance(0.3)) {
      awaitPriority();
    }
    if (cluster.settings.mixed && loop.chance(0.3)) {
      // The followers may have promised less than the leader would.
      readUntilLeaseExpires();
      return;
    }
    if (loop.chance(0.35)) {
      loop.pick(
              List.<Runnable>of(
                  this::stallLeader,
                  this::stallReplication,
                  this::readSlowly,
                  this::readUntilLeaseExpires,
                  () -> LostQuorum.run(group, false),
                  () -> SlowDisks.run(cluster, Map.of(group, workload)),
                  this::removeUnsafely))
          .run();
      return;
    }
    // Few clusters allow the others.
    List<Machine> voters = group.voters().stream().map(cluster::host).toList();
    List<NodeInstance> leaders = group.leaders();
    if (leaders.size() != 1 || !voters.contains(leaders.get(0).host)) {
      return;
    }
    NodeInstance leader = leaders.get(0);
    List<Machine> followers = new ArrayList<>(loop.shuffled(voters));
    followers.remove(leader.host);
    if (leader.replica instanceof CheckedDurableStateMachine
        && cluster.settings.memoryBytes <= 16_384
        && cluster.settings.snapshotCount > 20) {
      snapshotDuringReplay(leader);
    } else if (voters.size() == 2 && loop.chance(0.5)) {
      losePowerAfterRemoval(leader, followers.get(0));
    } else if (voters.size() >= 5
        && voters.stream().allMatch(host -> host.priority > 0)
        && loop.chance(0.25)) {
      stallFollower(leader, followers);
    } else if (voters.size() >= 3
        && cluster.settings.snapshotCatchUpEntries <= 5
        && loop.chance(0.4)) {
      retryAfterSnapshot(leader, followers.get(0));
    } else if (voters.size() >= 3 && loop.chance(0.4)) {
      restartDuringLease(leader, followers.get(0), followers.get(1));
    } else if (voters.size() >= 3 && !group.application.realFiles()) {
      loop.pick(
              List.<BiConsumer<NodeInstance, Machine>>of(
                  this::damageSnapshot,
                  this::damageSnapshot,
                  this::abandonTransfer,
                  this::rollBack,
                  this::stopBesideWriter))
          .accept(leader, followers.get(0));
    }
  }

  /** In a healthy cluster, a voter with the highest priority must come to lead. */
  private void awaitPriority() {
    loop.count(Statistic.DRILL_PRIORITY);
    cluster.await(
        () -> "the voter with the highest priority does not lead",
        () ->
            group.leaders().stream()
                .anyMatch(
                    leader ->
                        group.voters().stream()
                            .allMatch(id -> cluster.host(id).priority <= leader.host.priority)));
  }

  /** A leader whose disk or state machine hangs must give way, even if the others still serve. */
  private void stallLeader() {
    List<MemberId> voters = group.voters();
    long able = voters.stream().filter(id -> cluster.host(id).priority > 0).count();
    if (able - 1 <= voters.size() / 2 || group.leaders().isEmpty()) {
      return;
    }
    loop.count(Statistic.DRILL_STALLED_LEADER);
    NodeInstance leader = group.leaders().get(0);
    Pool pool = loop.pick(List.of(Pool.LOG, Pool.APPLY));
    loop.note(leader.process + " hangs in " + pool);
    leader.process.scheduler(pool).hang();
    cluster.await(
        () -> leader.process + " keeps leading while it hangs in " + pool,
        () -> {
          workload.propose(leader, () -> {});
          return !leader.raft().status().isLeader();
        });
  }

  /** A leader must give way if its quorum needs a snapshot that it cannot send. */
  private void stallReplication() {
    if (group.leaders().isEmpty() || group.voters().size() < 3) {
      return;
    }
    loop.count(Statistic.DRILL_STUCK_REPLICATION);
    NodeInstance leader = group.leaders().get(0);
    List<Machine> others =
        loop.shuffled(group.voters()).stream()
            .map(cluster::host)
            .filter(host -> !host.equals(leader.host))
            .toList();
    Machine behind = others.get(0);
    List<Machine> unreachable = others.subList((others.size() + 1) / 2, others.size());
    loop.note(behind.id + " falls behind");
    cluster.forEachLink(List.of(leader.host, behind), link -> link.blocked = true);
    for (int i = 0; i < 40; i++) {
      workload.propose(leader, () -> {});
      loop.run(cluster.timeouts(1) / 8);
    }
    loop.note(leader.process + " hangs in IO, and depends on " + behind.id);
    leader.process.scheduler(Pool.IO).hang();
    cluster.forEachLink(List.of(leader.host, behind), link -> link.blocked = false);
    for (Machine host : unreachable) {
      cluster.forEachLink(List.of(leader.host, host), link -> link.blocked = true);
    }
    Set<MemberId> served = new TreeSet<>();
    cluster.await(
        () -> "no member serves while " + leader.process + " cannot send a snapshot",
        () -> {
          // A learner that was promoted meanwhile may give the leader another quorum.
          group.voters().forEach(id -> workload.probe(cluster.host(id), served));
          return !served.isEmpty();
        });
  }

  /** A follower's read must succeed although it takes longer than a heartbeat interval. */
  private void readSlowly() {
    loop.count(Statistic.DRILL_SLOW_READS);
    loop.note("all links are slow");
    // A round trip must stay well below the shortest election timeout.
    long delay =
        cluster.settings.heartbeat / 3 / (cluster.settings.mixed ? RunSettings.MAX_SPEEDUP : 1);
    cluster.forEachLink(cluster.hosts, link -> link.extraDelay = delay);
    Set<MemberId> read = new TreeSet<>();
    cluster.await(
        () -> "only " + read + " serve reads over slow links",
        () -> {
          for (NodeInstance each : group.up()) {
            if (each.running && !read.contains(each.host.id)) {
              workload.read(each, ReadConsistency.LINEARIZABLE, () -> read.add(each.host.id));
            }
          }
          return read.containsAll(group.voters());
        });
  }

  /** A leader receives a late confirmation and no further one, while it serves lease reads. */
  private void readUntilLeaseExpires() {
    if (group.leaders().isEmpty()) {
      return;
    }
    loop.count(Statistic.DRILL_EXPIRING_LEASE);
    NodeInstance leader = group.leaders().get(0);
    loop.note(leader + " receives late responses, and then none");
    long step = (cluster.settings.electionTimeout - cluster.settings.heartbeat) / 8;
    cluster.hosts.forEach(
        host -> cluster.network.link(host.id, leader.host.id).extraDelay = 4 * step);
    for (int i = 0; i < 16; i++) {
      workload.read(leader, ReadConsistency.LEASE, () -> {});
      loop.run(step);
      cluster.hosts.forEach(host -> cluster.network.link(leader.host.id, host.id).blocked = true);
    }
  }

  /** With a minority down, a removal that leaves no running majority must be refused. */
  private void removeUnsafely() {
    // A late message would make a member that is down look active.
    if (cluster.network.hasLateMessages()) {
      return;
    }
    loop.run(cluster.timeouts(4));
    List<MemberId> voters = loop.shuffled(group.voters());
    List<MemberId> down = voters.subList(0, (voters.size() - 1) / 2);
    NodeInstance via = group.node(cluster.host(voters.get(down.size())));
    if (down.isEmpty() || via == null) {
      return;
    }
    loop.count(Statistic.DRILL_UNSAFE_REMOVAL);
    for (MemberId id : down) {
      cluster.host(id).downUntil = Long.MAX_VALUE;
      cluster.host(id).crash(false);
    }
    loop.run(cluster.timeouts(1));
    operator.replace(via, new TreeSet<>(voters.subList(2 * down.size(), voters.size())), List.of());
    cluster.await(
        () -> "a removal does not terminate on " + via.process, () -> via.outstanding == 0);
    List<MemberId> rest = group.voters();
    if (rest.stream().filter(id -> !down.contains(id)).count() <= rest.size() / 2) {
      loop.violation(
          "a removal lost the quorum: of the voters " + rest + ", " + down + " are down");
    }
  }

  /** The store is ahead of the log's snapshot by more entries than one batch of the replay has. */
  private void snapshotDuringReplay(NodeInstance target) {
    loop.count(Statistic.DRILL_SNAPSHOT_DURING_REPLAY);
    loop.note(target.process + " hangs in " + Pool.SNAPSHOT);
    target.process.scheduler(Pool.SNAPSHOT).hang();
    for (int i = 0; i < 10; i++) {
      for (int j = 0; j < 4; j++) {
        workload.propose(target, () -> {});
      }
      loop.run(cluster.timeouts(1) / 2);
    }
    // The request makes the state machine durable, but the snapshot is never written.
    workload.snapshot(target);
    loop.run(cluster.timeouts(1));
    cluster.onStart = next -> next.started.forEach(workload::snapshotDuringReplay);
    target.host.crash(false);
    awaitService(List.of(target.host), "after a snapshot during the replay");
  }

  /** The remaining voter must not need the removed one, even if it has lost its commit index. */
  private void losePowerAfterRemoval(NodeInstance leader, Machine removed) {
    loop.count(Statistic.DRILL_POWER_LOSS_AFTER_REMOVAL);
    Set<MemberId> remove = Set.of(removed.id);
    operator.replace(leader, remove, List.of());
    cluster.await(
        () -> "a removal does not terminate on " + leader.process, () -> leader.outstanding == 0);
    if (group.consensus.latest().removed().contains(removed.id)) {
      removed.retired = true;
      cluster.hosts.forEach(host -> host.crash(true));
      awaitService(List.of(leader.host), "after the removal of " + remove + " and a power loss");
    }
  }

  /**
   * The leader reaches a quorum only with a follower whose disk hangs, so it cannot commit. The
   * other followers are a majority, but some of them still receive its heartbeats.
   */
  private void stallFollower(NodeInstance leader, List<Machine> followers) {
    NodeInstance stalled = group.node(followers.get(0));
    if (stalled == null) {
      return;
    }
    loop.count(Statistic.DRILL_STALLED_FOLLOWER);
    loop.note(stalled.process + " hangs in " + Pool.LOG);
    stalled.process.scheduler(Pool.LOG).hang();
    for (Machine host : followers.subList((followers.size() + 1) / 2, followers.size())) {
      loop.note(leader.host.id + " x3 " + host.id + " PARTITION");
      cluster.network.link(leader.host.id, host.id).blocked = true;
      cluster.network.link(host.id, leader.host.id).blocked = true;
    }
    awaitService(
        followers.subList(1, followers.size()), "while the disk of " + stalled.process + " hangs");
  }

  /** A follower misses the entry of its own proposal, installs a snapshot, and then retries. */
  private void retryAfterSnapshot(NodeInstance leader, Machine follower) {
    NodeInstance target = group.node(follower);
    if (target == null) {
      return;
    }
    loop.count(Statistic.DRILL_RETRY_AFTER_SNAPSHOT);
    loop.note(follower.id + " receives nothing");
    cluster.hosts.forEach(host -> cluster.network.link(host.id, follower.id).blocked = true);
    Runnable retry = workload.proposeAndCancel(target, cluster.timeouts(1) / 2);
    for (int i = 0; i < 8; i++) {
      loop.run(cluster.timeouts(1) / 4);
      workload.propose(leader, () -> {});
    }
    workload.snapshot(leader);
    loop.run(cluster.timeouts(3));
    cluster.hosts.forEach(host -> cluster.network.link(host.id, follower.id).blocked = false);
    // The later proposals let the members forget the outcome of the first one.
    for (long i = loop.between(0, 2); i > 0; i--) {
      awaitService(List.of(follower), "after it has received nothing");
    }
    retry.run();
    cluster.await(() -> "a retry does not terminate on " + target, () -> target.outstanding == 0);
  }

  /** A follower restarts while a rival's pre-vote is under way, and must still keep its promise. */
  private void restartDuringLease(NodeInstance leader, Machine rival, Machine follower) {
    loop.count(Statistic.DRILL_RESTART_DURING_LEASE);
    loop.note(rival.id + " loses its leader");
    cluster.network.link(leader.host.id, rival.id).blocked = true;
    cluster.network.link(rival.id, follower.id).extraDelay =
        (cluster.settings.electionTimeout - cluster.settings.heartbeat) / 2;
    cluster.onSend =
        (sender, message) -> {
          if (message.getType() == MessageType.MsgPreVote
              && message.getFrom() == rival.id.value()) {
            cluster.onSend = (any, later) -> {};
            cluster.network.link(leader.host.id, follower.id).blocked = true;
            follower.crash(false);
            follower.restartNow();
          }
        };
    loop.run(cluster.timeouts(3));
  }

  /** A transfer or a backup finds that the leader's snapshot is damaged, and it is replaced. */
  private void damageSnapshot(NodeInstance leader, Machine follower) {
    leaveBehind(leader, follower);
    Inode root = leader.host.disk.find(List.of(Incarnation.DIRECTORY, "snapshots"));
    List<Inode> files =
        Objects.requireNonNull(root).children.values().stream()
            .flatMap(replica -> replica.children.entrySet().stream())
            .filter(entry -> entry.getKey().endsWith(".snap"))
            .flatMap(entry -> Stream.ofNullable(entry.getValue().children.get("data")))
            .flatMap(data -> data.files().stream())
            .filter(file -> file.usedBytes() > 0)
            .toList();
    if (files.isEmpty()) {
      return;
    }
    loop.note("the snapshot of " + leader + " is damaged");
    Inode file = loop.pick(files);
    file.flip(loop.random.nextInt(file.usedBytes()), loop.random.nextInt(8));
    if (loop.chance(0.5)) {
      follower.heal();
      awaitService(List.of(follower), "after the leader's snapshot was damaged");
    }
    workload.backup(leader);
    cluster.await(() -> "a backup does not terminate", () -> leader.outstanding == 0);
    follower.heal();
    awaitService(List.of(follower), "after the leader's snapshot was damaged");
  }

  /**
   * A follower restarts with an old copy of its directory, which lacks what it has acknowledged.
   */
  private void rollBack(NodeInstance leader, Machine follower) {
    Disk old = new Disk(loop);
    old.copy(follower.disk, Incarnation.DIRECTORY, Incarnation.DIRECTORY);
    long term = leader.raft().status().term();
    awaitService(List.of(follower), "before its directory is rolled back");
    if (!leader.leads() || leader.raft().status().term() != term) {
      return;
    }
    loop.note(follower.id + " gets an old copy of its directory");
    follower.crash(false);
    follower.disk = old;
    follower.damaged = true;
    follower.restartNow();
    loop.run(cluster.timeouts(3));
    awaitService(List.of(leader.host), "beside a member that has lost entries");
  }

  /** A follower dies at the start of a transfer, so the leader must stop retaining the log. */
  private void abandonTransfer(NodeInstance leader, Machine follower) {
    leaveBehind(leader, follower);
    AtomicBoolean died = new AtomicBoolean();
    cluster.network.onTransfer =
        () -> {
          if (!died.getAndSet(true)) {
            follower.downUntil = Long.MAX_VALUE;
            loop.after(0, () -> follower.crash(false));
          }
        };
    follower.heal();
    loop.run(cluster.timeouts(4));
    if (died.get()) {
      loop.run(cluster.timeouts(32));
      leaveBehind(leader, follower);
      follower.heal();
    }
    awaitService(List.of(follower), "after an abandoned transfer");
  }

  /** A stop completes although the snapshot writer does not return. */
  private void stopBesideWriter(NodeInstance leader, Machine follower) {
    awaitService(List.of(leader.host), "before a snapshot");
    loop.note(leader.process + " hangs in " + Pool.SNAPSHOT);
    leader.process.scheduler(Pool.SNAPSHOT).hang();
    workload.snapshot(leader);
    loop.run(cluster.timeouts(1));
    AtomicBoolean stopped = new AtomicBoolean();
    leader.incarnation.stop(() -> stopped.set(true));
    // The writer's grace is a second, however short the election timeout is.
    leader.host.downUntil = Long.MAX_VALUE;
    loop.run(1_000_000_000L);
    cluster.await(() -> leader.process + " does not stop beside its writer", stopped::get);
    awaitService(List.of(follower), "after the leader has stopped");
  }

  /** Kills a follower, and takes a snapshot of entries that it lacks. */
  private void leaveBehind(NodeInstance leader, Machine follower) {
    loop.note(follower.id + " falls behind");
    follower.downUntil = Long.MAX_VALUE;
    follower.crash(false);
    for (int i = 0; i < 7; i++) {
      awaitService(List.of(leader.host), "without " + follower.id);
    }
    workload.snapshot(leader);
    cluster.await(() -> "a snapshot does not terminate", () -> leader.outstanding == 0);
  }

  private void awaitService(List<Machine> hosts, String when) {
    AtomicBoolean served = new AtomicBoolean();
    cluster.await(
        () -> "none of " + hosts.stream().map(host -> host.id).toList() + " serves " + when,
        () -> {
          for (Machine host : hosts) {
            NodeInstance target = group.node(host);
            if (target != null && target.running && !served.get()) {
              workload.propose(target, () -> served.set(true));
            }
          }
          return served.get();
        });
  }
}
