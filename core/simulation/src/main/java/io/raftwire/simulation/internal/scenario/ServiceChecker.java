// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/**
 * Writes through every voter while a fault is held constant, and checks that:
 *
 * <ul>
 *   <li>if only one member exchanges commands with all others, every write succeeds in time;
 *   <li>if a majority exchanges commands, every write through some majority succeeds in time;
 *   <li>if only one member exchanges commands with a majority, the group still serves, unless the
 *       others have compacted entries that this member lacks;
 *   <li>the leadership comes to rest, and does not move at all if no member is better connected;
 *   <li>once it has, no request waits for a timer;
 *   <li>a member is ready if and only if it serves, and is not ready while it lags;
 *   <li>no command is sent twice over a live connection.
 * </ul>
 */
final class ServiceChecker {

  // All in election timeouts. The first is the documented guarantee.
  private static final int MAX_WRITE = 5;
  // A hung state machine is noticed after three, and then the leadership has to move.
  private static final int MAX_WRITE_BESIDE_HANG = 7;
  // Raft repeats an election after a split vote, which is a matter of chance.
  private static final int SPLIT_VOTE = 2;
  // Two are documented. The rest is the age of the leader's report, and the interval of the checks.
  private static final int MAX_LAG = 3;
  // A leader that reaches no quorum with its entries stays for at least this long.
  private static final int REPLICATION_STALL = 6;

  private static final int MAX_SPLIT_VOTES = 2;
  private static final int STEPS_PER_TIMEOUT = 4;

  /** One write. */
  private static final class Write {
    final NodeInstance via;
    final long sentAt;
    long succeededAt = Long.MAX_VALUE;
    long readAt = Long.MAX_VALUE;

    Write(NodeInstance via, long sentAt) {
      this.via = via;
      this.sentAt = sentAt;
    }

    boolean isServed() {
      return readAt != Long.MAX_VALUE;
    }
  }

  private final Group group;
  private final Cluster cluster;
  private final SimulationLoop loop;
  private final Workload workload;
  private final List<NodeInstance> voters;
  private final List<MemberId> voterIds;
  private final boolean leaderStays;
  private final int maxWrite;
  private final long start;
  private final long firstTerm;
  private final List<Write> writes = new ArrayList<>();
  // The highest commit index by time.
  private final NavigableMap<Long, Long> commits = new TreeMap<>();
  private boolean transferredByReach;

  /**
   * Creates the checker at the start of a fault.
   *
   * @param voters those that still run
   * @param leader the leader before the fault
   */
  ServiceChecker(Workload workload, List<NodeInstance> voters, NodeInstance leader) {
    this.group = voters.get(0).group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.workload = workload;
    this.voters = voters;
    this.voterIds = group.voters();
    this.start = loop.now();
    this.firstTerm = term();
    this.leaderStays =
        voters.contains(leader)
            && !leader.process.hangs()
            && !prefersOtherLeaders()
            && reach(leader) > voterIds.size() / 2
            && voters.stream().allMatch(node -> reach(node) <= reach(leader));
    boolean hangs = voters.stream().anyMatch(node -> node.process.hangs());
    this.maxWrite = hangs && !leaderStays ? MAX_WRITE_BESIDE_HANG : MAX_WRITE;
  }

  private boolean prefersOtherLeaders() {
    return cluster.settings.priorities || cluster.settings.balanceLeaders;
  }

  /** Checks the service during the fault, and heals it. */
  void run() {
    group.onStatus = this::checkLag;
    ResendChecker resends = new ResendChecker();
    group.onSend = (sender, message) -> resends.check(sender, message, false);
    // Mostly the group is busy from the start. Otherwise it is idle, or asleep, for a while.
    loop.run(loop.chance(0.8) ? 0 : loop.skewed(cluster.timeouts(4)));
    long first = loop.now();
    while (loop.now() - first < bound() + cluster.timeouts(1) && !loop.failed()) {
      writeForOneTimeout();
    }
    long settledAt = loop.now();
    long settledTerm = term();
    // Slow flapping, which backs off, shows only in a long run.
    for (int i = loop.chance(0.15) ? 20 : 4; i > 0 && !loop.failed(); i--) {
      writeForOneTimeout();
    }
    loop.run(cluster.timeouts(1) / 2);
    if (!loop.failed() && isUndisturbed()) {
      checkLeadership(settledAt, settledTerm);
      checkWrites(settledAt);
      if (term() == settledTerm) {
        voters.forEach(node -> checkReadiness(node, settledAt));
        voters.forEach(node -> checkLatency(node, settledAt));
      }
    }
    // A member that returns must neither be ready too early nor disturb the leader.
    group.onSend = term() == firstTerm ? this::noteTransfer : (sender, message) -> {};
    cluster.heal();
    loop.run(cluster.timeouts(2));
    group.onSend = (sender, message) -> {};
    group.onStatus = (node, status) -> {};
    if (leaderStays && isUndisturbed() && term() != firstTerm && !transferredByReach) {
      fail(
          "the leader of term "
              + firstTerm
              + " was replaced, although no member reached more others");
    }
  }

  // The links of hosts reconnect one by one, so another member may reach more others for a while.
  private void noteTransfer(NodeInstance sender, Message message) {
    if (message.getType() == MessageType.MsgTimeoutNow
        && sender.incarnation instanceof HostIncarnation) {
      transferredByReach |=
          voters.stream().anyMatch(other -> isBroken(sender, other) || isBroken(other, sender));
    }
  }

  private boolean isBroken(NodeInstance from, NodeInstance to) {
    return cluster.network.link(from.host.id, to.host.id).broken;
  }

  /** Returns false if a change of the members from the phase of random faults has come late. */
  private boolean isUndisturbed() {
    return group.voters().equals(voterIds) && group.up().containsAll(voters);
  }

  private void writeForOneTimeout() {
    for (NodeInstance via : voters) {
      loop.after(loop.between(0, cluster.timeouts(1) - 1), () -> write(via));
    }
    for (int i = 0; i < STEPS_PER_TIMEOUT; i++) {
      loop.run(cluster.timeouts(1) / STEPS_PER_TIMEOUT);
      commits.put(
          loop.now(),
          voters.stream()
              .mapToLong(node -> node.raft().status().commitIndex())
              .max()
              .orElseThrow());
      voters.forEach(node -> checkLag(node, node.raft().status()));
    }
  }

  private void write(NodeInstance via) {
    Write write = new Write(via, loop.now());
    writes.add(write);
    workload.write(
        via,
        Network.MTU,
        failure -> {
          if (failure == null) {
            write.succeededAt = loop.now();
            workload.read(via, ReadConsistency.LINEARIZABLE, () -> write.readAt = loop.now());
          }
        });
  }

  private long term() {
    return voters.stream().mapToLong(node -> node.raft().status().term()).max().orElseThrow();
  }

  /** Returns the time that a write may take, given the elections so far. */
  private long bound() {
    long term = term();
    long splitVotes =
        Math.min(MAX_SPLIT_VOTES, term - firstTerm - group.consensus.ledTerms(firstTerm, term));
    return cluster.timeouts(maxWrite + SPLIT_VOTE * splitVotes);
  }

  private void checkLag(NodeInstance node, NodeStatus status) {
    Map.Entry<Long, Long> old = commits.floorEntry(loop.now() - cluster.timeouts(MAX_LAG));
    if (old != null && status.ready() && status.appliedIndex() < old.getValue()) {
      fail(
          node
              + " is ready, although it has not applied index "
              + old.getValue()
              + ", which was committed "
              + MAX_LAG
              + " election timeouts ago");
    }
  }

  /** Threads, disks and links are far faster than a tick, so a slow request has waited for one. */
  private void checkLatency(NodeInstance node, long settledAt) {
    long[] latencies =
        writes.stream()
            .filter(
                write -> write.via.equals(node) && write.sentAt >= settledAt && write.isServed())
            .mapToLong(write -> write.readAt - write.sentAt)
            .sorted()
            .toArray();
    if (latencies.length > 2 && latencies[1] > cluster.settings.heartbeat / 4) {
      fail("a write and a read through " + node + " take " + latencies[1] / 1000 + " us or more");
    }
  }

  private void checkLeadership(long settledAt, long settledTerm) {
    // Once service is restored, the leadership may still move for the sake of priority or balance.
    long allowed = prefersOtherLeaders() ? 2 : 1;
    long changes = group.consensus.ledTerms(settledTerm, term());
    // If no member can serve, the one with the shortest timeout may try again and again.
    boolean hopeless = voters.stream().allMatch(node -> reach(node) <= voterIds.size() / 2);
    // Each of them also steps down once its replication has stalled, which is documented.
    allowed += hopeless ? (loop.now() - settledAt) / cluster.timeouts(REPLICATION_STALL) : 0;
    if (changes > allowed && !(hopeless && cluster.settings.mixed)) {
      fail("the leadership flaps: it has changed " + changes + " more times");
    }
  }

  private void checkWrites(long settledAt) {
    long bound = bound();
    Set<NodeInstance> late = new HashSet<>();
    for (Write write : writes) {
      if (Math.min(write.succeededAt, loop.now()) - write.sentAt > bound) {
        late.add(write.via);
      }
    }
    List<NodeInstance> failing =
        voters.stream().filter(node -> late.contains(node) || !serves(node, settledAt)).toList();
    String problem =
        "writes through "
            + failing
            + " do not succeed within "
            + bound / cluster.timeouts(1)
            + " election timeouts";
    List<NodeInstance> able = voters.stream().filter(node -> !node.process.hangs()).toList();
    List<NodeInstance> hubs = able.stream().filter(node -> exchangesWithAll(node, able)).toList();
    if (hubs.size() == able.size() && failing.stream().anyMatch(able::contains)) {
      fail(problem + ", although " + able + " are healthy and connected");
    } else if (hubs.size() == 1 && !failing.isEmpty()) {
      fail(problem + ", although " + hubs.get(0) + " exchanges commands with all members");
    } else if (hasConnectedMajority(able)
        && voters.size() - failing.size() <= voterIds.size() / 2) {
      fail(problem + ", although a majority exchanges commands");
    } else if (able.size() == voters.size()
        && voters.stream().noneMatch(node -> serves(node, settledAt))
        && voters.stream()
            .anyMatch(node -> reach(node) > voterIds.size() / 2 && !needsSnapshot(node))) {
      // No time is guaranteed, because that member may first have to fetch entries.
      fail("no member serves, although one exchanges commands with a majority");
    }
  }

  /**
   * Returns whether a voter that a member reaches has compacted the entry after that member's
   * commit index. The member may have the entry all the same, but its status does not show that.
   */
  private boolean needsSnapshot(NodeInstance node) {
    long next = node.raft().status().commitIndex() + 1;
    AtomicBoolean compacted = new AtomicBoolean();
    Disposable reads =
        Flux.fromIterable(voters)
            .filter(voter -> !voter.equals(node) && exchangesWithAll(node, List.of(voter)))
            .flatMap(voter -> voter.raft().log().read(next, 0))
            .subscribe(null, error -> compacted.set(error instanceof CompactedException));
    loop.run(cluster.timeouts(1));
    reads.dispose();
    return compacted.get();
  }

  /** Returns whether a write and a read have succeeded since the group should have settled. */
  private boolean serves(NodeInstance node, long since) {
    return writes.stream()
        .anyMatch(write -> write.via.equals(node) && write.sentAt >= since && write.isServed());
  }

  private void checkReadiness(NodeInstance node, long settledAt) {
    NodeStatus status = node.raft().status();
    boolean ready = status.ready();
    // A probe does not show in which direction a link loses commands.
    boolean mayBeOneWay =
        status.isLeader()
            && status.condition() == NodeStatus.Condition.COMMANDS_LOST
            && reach(node) <= voterIds.size() / 2;
    if (ready && !serves(node, settledAt)) {
      fail(node + " is ready, although no write and read through it succeed");
    } else if (!ready
        && !mayBeOneWay
        && writes.stream().allMatch(write -> !write.via.equals(node) || write.isServed())) {
      fail(node + " is not ready, although all writes and reads through it succeed");
    }
  }

  private boolean hasConnectedMajority(List<NodeInstance> nodes) {
    for (int subset = 1; subset < 1 << nodes.size(); subset++) {
      List<NodeInstance> some = new ArrayList<>();
      for (int i = 0; i < nodes.size(); i++) {
        if ((subset >> i & 1) == 1) {
          some.add(nodes.get(i));
        }
      }
      if (some.size() > voterIds.size() / 2
          && some.stream().allMatch(node -> exchangesWithAll(node, some))) {
        return true;
      }
    }
    return false;
  }

  private long reach(NodeInstance node) {
    return voters.stream().filter(other -> exchangesWithAll(node, List.of(other))).count();
  }

  private boolean exchangesWithAll(NodeInstance node, List<NodeInstance> others) {
    return others.stream()
        .allMatch(other -> other.equals(node) || (carries(node, other) && carries(other, node)));
  }

  private boolean carries(NodeInstance from, NodeInstance to) {
    return !cluster.network.link(from.host.id, to.host.id).isImpaired();
  }

  private void fail(String problem) {
    loop.violation(
        group
            + ", under a constant fault since "
            + start / 1_000_000
            + " ms: "
            + problem
            + cluster.describe());
  }
}
