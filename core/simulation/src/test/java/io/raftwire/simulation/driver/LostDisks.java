// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.simulation.driver.DriverSimulation.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Restarts members with an empty directory, at the times when that does the most harm. A majority
 * of each configuration keeps its logs, so the cluster must lose nothing, and must recover.
 */
final class LostDisks {

  private final DriverSimulation cluster;
  private final boolean enabled;

  LostDisks(DriverSimulation cluster) {
    this.cluster = cluster;
    enabled = !cluster.oneIn(4);
  }

  /** Empties any member within some time, such as that of a founding or of a change. */
  void emptyWithin(int maxMillis) {
    cluster.after(cluster.random.nextInt(maxMillis), () -> empty(cluster.anyProcess()));
  }

  /** Leaves the latest writes only on the leader and on a member that is then emptied. */
  void emptyBesideDeadLeader() {
    List<SimulatedMember> followers = cluster.shuffledFollowers();
    if (followers.size() < 2) {
      return;
    }
    List<SimulatedMember> lagging =
        followers.subList(followers.size() - followers.size() / 2, followers.size());
    lagging.forEach(member -> cluster.isolate(member, 1_000));
    cluster.calmFor(6_000);
    cluster.afterUnlessHealed(
        1_000,
        () -> {
          followers.subList(1, followers.size() - lagging.size()).forEach(this::stopForLong);
          stopForLong(cluster.leader());
          cluster.count(Probe.EMPTIED_BESIDE_DEAD_LEADER, empty(followers.get(0)));
        });
  }

  private void stopForLong(SimulatedMember member) {
    member.crash();
    cluster.after(5_000, member::start);
  }

  /**
   * Pauses a leader until it is deposed, and then lets it reach only an emptied member. That member
   * has missed the leader's election, so the leader cannot prove that it has lost entries.
   */
  void emptyBesidePausedLeader() {
    List<SimulatedMember> followers = cluster.shuffledFollowers();
    if (followers.size() < 2) {
      return;
    }
    SimulatedMember victim = followers.get(0);
    cluster.calmFor(11_000);
    cluster.isolate(victim, 3_000);
    cluster.crash(cluster.leader());
    cluster.afterUnlessHealed(2_990, () -> pauseLeader(victim));
  }

  private void pauseLeader(SimulatedMember victim) {
    SimulatedMember leader = cluster.leader();
    leader.pause(5_000);
    cluster.disconnect(leader.id, victim.id, 5_000);
    others(leader, victim).forEach(other -> cluster.disconnect(leader.id, other, 8_000));
    cluster.afterUnlessHealed(
        4_990,
        () -> {
          int away = cluster.oneOf(200, 500, 3_000);
          others(leader, victim).forEach(other -> cluster.disconnect(victim.id, other, away));
          // These entries take the places of those that the present leader has committed.
          for (int i = cluster.oneOf(0, 60); i > 0; i--) {
            cluster.after(3L * i, () -> cluster.writers.write(leader, false, () -> {}));
          }
          boolean deposed = !leader.equals(cluster.leader());
          cluster.count(Probe.EMPTIED_BESIDE_PAUSED_LEADER, empty(victim) && deposed);
        });
  }

  private Stream<MemberId> others(SimulatedMember one, SimulatedMember other) {
    return cluster.processes.keySet().stream()
        .filter(id -> !id.equals(one.id) && !id.equals(other.id));
  }

  private boolean empty(SimulatedMember victim) {
    if (!enabled || cluster.healed || victim.removed || !mayLose(victim)) {
      return false;
    }
    if (victim.disk.isSure()) {
      cluster.count(Probe.EMPTIED_DURING_FOUNDING, cluster.history.size() == 0);
      cluster.count(
          Probe.EMPTIED_DURING_CHANGE,
          cluster.history.size() > 0 && configurations().distinct().count() > 1);
    }
    cluster.founding.emptied(victim);
    victim.restartEmpty();
    return true;
  }

  /** Returns whether a change that followed a loss has left no majority with its logs. */
  boolean haveLeftNoMajority() {
    return configurations().map(ConfState::getVotersList).anyMatch(this::hasLostMajority);
  }

  private boolean hasLostMajority(List<Long> voters) {
    List<SimulatedMember> unsure =
        voters.stream()
            .map(id -> cluster.processes.get(MemberId.of(id)))
            .filter(member -> !member.disk.isSure())
            .toList();
    return 2 * unsure.size() >= voters.size() && unsure.stream().anyMatch(member -> member.emptied);
  }

  private boolean mayLose(SimulatedMember victim) {
    List<Long> founders = cluster.founding.founders.keySet().stream().map(MemberId::value).toList();
    boolean untouched = !victim.disk.isSure() && victim.disk.synced.getTerm() <= 1;
    return untouched
        || ((!cluster.founding.mayRepeat() || keepsMajority(founders, victim))
            && configurations()
                .flatMap(state -> Stream.of(state.getVotersList(), state.getVotersOutgoingList()))
                .allMatch(voters -> voters.isEmpty() || keepsMajority(voters, victim)));
  }

  /** Returns the configurations that a member uses, or may use once its log is committed. */
  private Stream<ConfState> configurations() {
    return cluster.processes.values().stream()
        .filter(member -> !member.removed && !cluster.history.members().isRemoved(member.id))
        .flatMap(member -> configurations(member).stream())
        .filter(members -> !members.equals(ClusterMembers.EMPTY))
        .map(members -> members.toSnapshot(0, 0).getConfState());
  }

  private List<ClusterMembers> configurations(SimulatedMember member) {
    ClusterMembers members = cluster.history.members();
    List<ClusterMembers> all = new ArrayList<>(List.of(member.storedMembers, members));
    try {
      for (Entry change :
          member.disk.changes.tailMap(cluster.history.lastIndex(), false).values()) {
        members = members.apply(ConfChanges.decode(change));
        all.add(members);
      }
    } catch (IllegalArgumentException e) {
      // This log contradicts the committed one, so the rest of it will be replaced.
    }
    return all;
  }

  private boolean keepsMajority(List<Long> voters, SimulatedMember victim) {
    long intact =
        voters.stream()
            .map(id -> cluster.processes.get(MemberId.of(id)))
            .filter(member -> !member.equals(victim) && !member.removed && member.disk.isSure())
            .filter(member -> cluster.founding.canReplace(member, victim))
            .count();
    return 2 * intact > voters.size();
  }
}
