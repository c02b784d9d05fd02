// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.GroupRecordOrBuilder;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the catalog's record of a group says about its members and their hosts. */
public final class GroupRecords {

  private GroupRecords() {}

  /** Returns a group's health, given the hosts on which its replicas run. */
  public static GroupHealth health(GroupRecord group, Predicate<MemberId> runs) {
    // Only a majority can remove the lost voters, and their successors do not vote until then.
    if (group.getLostVoters() >= group.getVotersCount() + group.getLeavingCount()) {
      return GroupHealth.STOPPED;
    }
    // Until the new members vote, the former ones decide. A new one that was given up never has.
    List<Long> changing =
        group.getJoiningCount() > 0 ? formerVoters(group) : group.getLeavingList();
    int running = count(changing, runs);
    int voting = changing.size();
    // The leader may have removed a member that nothing replaces, which then no longer runs.
    if (group.getJoiningCount() > 0) {
      voting = Math.max(running, Math.min(voting, group.getJoiningCount()));
    }
    return GroupHealth.of(
        group.getReplicas(),
        group.getVotersCount() + voting,
        count(group.getVotersList(), runs) + running);
  }

  /** Returns the members that voted before the present change, and are leaving or wanted back. */
  static List<Long> formerVoters(GroupRecord group) {
    return Stream.concat(group.getLeavingList().stream(), group.getJoiningList().stream())
        .filter(member -> member >>> Catalog.HOST_BITS <= group.getSettledIncarnation())
        .toList();
  }

  private static int count(List<Long> members, Predicate<MemberId> hosts) {
    return (int) members.stream().map(GroupRecords::hostOf).filter(hosts).count();
  }

  /** Returns the member that a group should have on a host, or 0. */
  public static long wantedOn(GroupRecord group, MemberId host) {
    return wanted(group).filter(member -> hostOf(member).equals(host)).findAny().orElse(0L);
  }

  /** Returns the members that a group has or should have. */
  public static Stream<Long> members(GroupRecordOrBuilder group) {
    return Stream.concat(wanted(group), group.getLeavingList().stream());
  }

  /** Returns the members that a group should have. */
  public static Stream<Long> wanted(GroupRecordOrBuilder group) {
    return Stream.concat(group.getVotersList().stream(), group.getJoiningList().stream());
  }

  /** Returns the host on which a member runs. */
  public static MemberId hostOf(long member) {
    return RaftHost.hostOf(MemberId.of(member));
  }

  /** Returns the hosts on which some members run. */
  public static Set<MemberId> hostsOf(List<Long> members) {
    return members.stream().map(GroupRecords::hostOf).collect(Collectors.toSet());
  }

  /** Returns whether a group has or should have a member on a host. */
  public static boolean isOn(GroupRecordOrBuilder group, MemberId host) {
    return members(group).anyMatch(member -> hostOf(member).equals(host));
  }

  /** Returns whether a force has ended a cluster, and has kept the given member of it. */
  public static boolean forces(GroupRecord group, long cluster, MemberId member) {
    return cluster != 0
        && group.getReplaces() == cluster
        && members(group).anyMatch(id -> id == member.value());
  }
}
