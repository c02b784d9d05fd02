// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.driver.DriverSimulation.Probe;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** How a simulated cluster is founded, and the faults that interrupt the founding. */
final class Founding {

  // The number of entries that found writes for several founders.
  private static final int ENTRIES = 3;

  final Map<MemberId, PeerUrls> founders = new TreeMap<>();

  private final DriverSimulation cluster;
  private final boolean bootstrap;
  // The founders on which an operator calls found, at each start until the call has returned.
  private final Set<MemberId> pending = new HashSet<>();
  private final boolean twice;
  private final boolean atEachStart;
  // The last entry that a member gets before it loses its link to the leader, or 0.
  private final int interruptedAfter;
  private final Set<MemberId> interrupted = new HashSet<>();
  private final Set<MemberId> called = new HashSet<>();

  Founding(DriverSimulation cluster, int size) {
    this.cluster = cluster;
    for (int id = 1; id <= size; id++) {
      founders.put(MemberId.of(id), DriverSimulation.urls(MemberId.of(id)));
    }
    bootstrap = cluster.oneIn(5);
    for (int i = bootstrap ? 0 : cluster.oneOf(1, 1, 2); i > 0; i--) {
      pending.add(MemberId.of(1 + cluster.random.nextInt(size)));
    }
    twice = pending.size() > 1;
    atEachStart = cluster.oneIn(4);
    interruptedAfter = bootstrap || size == 1 ? 0 : cluster.oneOf(0, 0, 0, 1, 2, 3, 3);
  }

  /** Returns whether an entry may be one of the founding. */
  boolean includes(long index) {
    return index <= Math.max(ENTRIES, founders.size());
  }

  /** Returns whether the members may differ at an index. Each founder's entries start with it. */
  boolean mayDifferAt(long index) {
    return twice && index < ENTRIES;
  }

  boolean needsTinyAppends(MemberId id) {
    return interruptedAfter > 0 && pending.contains(id);
  }

  /**
   * Returns whether a member preserves what an emptied one has lost. One that has founded the
   * cluster and has no entry of a leader does not: it would found the cluster again.
   */
  boolean canReplace(SimulatedMember member, SimulatedMember emptied) {
    boolean founds = bootstrap || called.contains(member.id) || called.contains(emptied.id);
    return member.disk.hasEntryOfLeader || !founds;
  }

  /** Returns whether an emptied founder may found again, which a majority of them must prevent. */
  boolean mayRepeat() {
    return bootstrap || atEachStart || cluster.history.size() == 0 || !pending.isEmpty();
  }

  /** The operator calls found again if the founding may be lost, or out of habit. */
  void emptied(SimulatedMember member) {
    if (called.contains(member.id) && mayRepeat()) {
      pending.add(member.id);
    }
  }

  /** Does what the application and its operator do before a member's transport starts. */
  void start(SimulatedMember member, RaftDriver driver) {
    if (bootstrap) {
      bootstrap(member, driver);
    } else if (pending.contains(member.id)) {
      found(member, driver);
    }
  }

  private void bootstrap(SimulatedMember member, RaftDriver driver) {
    founders.keySet().stream()
        .filter(id -> !id.equals(member.id))
        .forEach(id -> member.transport.addPeer(id, founders.get(id)));
    if (founders.containsKey(member.id)) {
      driver
          .bootstrap(founders.keySet())
          .subscribe(null, cluster::refused, () -> cluster.count(Probe.BOOTSTRAP, true));
    }
  }

  private void found(SimulatedMember member, RaftDriver driver) {
    cluster.count(Probe.FOUNDED_AGAIN_AFTER_CRASH, !called.add(member.id));
    if (cluster.oneIn(4)) {
      member.disk.crashSoon(3, () -> cluster.crash(member));
    }
    driver
        .found(founders)
        .doOnSuccess(
            done -> {
              cluster.count(Probe.FOUNDED_BY_TWO, twice && pending.size() == 1);
              cluster.check(
                  !member.disk.members().voters().isEmpty(),
                  "%s has founded the cluster before its write",
                  member.id);
            })
        .subscribe(null, cluster::refused, () -> pending.remove(member.id));
  }

  /** Leaves a member with only the first entries for a while, if this seed does that. */
  void received(SimulatedMember member, Message message) {
    if (interruptedAfter > 0
        && !cluster.healed
        && message.getType() == MessageType.MsgApp
        && message.getEntriesCount() > 0
        && message.getIndex() + message.getEntriesCount() == interruptedAfter
        && interrupted.add(member.id)) {
      cluster.count(Probe.INTERRUPTED_FOUNDING, true);
      cluster.disconnect(member.id, MemberId.of(message.getFrom()), 5_000);
      cluster.lostDisks.emptyWithin(3_000);
    }
  }
}
