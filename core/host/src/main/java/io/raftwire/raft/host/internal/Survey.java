// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.proto.GroupReport;
import io.raftwire.raft.node.internal.proto.MembersRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Some replicas of one group, as their hosts have reported them. The voters are taken from these
 * reports, because the catalog does not know how far a group has got with a move.
 */
record Survey(List<Replica> replicas) {

  /** A report, and where it has come from. */
  record Replica(MemberId host, PeerUrl url, GroupReport report) {}

  /** Returns the member with the most up-to-date log (Raft thesis, section 3.6.1). */
  Optional<Replica> best() {
    return replicas.stream()
        .filter(
            one ->
                one.report.getLastMembers().getMembersList().stream()
                    .anyMatch(member -> member.getId() == one.report.getMember()))
        .max(
            Comparator.comparingLong((Replica one) -> one.report.getLastTerm())
                .thenComparingLong(one -> one.report.getLastIndex())
                // Two concurrent forces would otherwise each make the other's choice a follower.
                .thenComparing(one -> one.report.getMember(), Comparator.reverseOrder()));
  }

  List<MemberId> members() {
    return replicas.stream().map(one -> MemberId.of(one.report.getMember())).sorted().toList();
  }

  /** Returns the hosts outside this survey that run, or that a host within it has not seen fail. */
  List<MemberId> otherHosts(MemberId running) {
    Set<MemberId> others = new TreeSet<>(Set.of(running));
    replicas.forEach(
        one -> one.report.getLivePeersList().forEach(id -> others.add(MemberId.of(id))));
    replicas.forEach(one -> others.remove(one.host));
    return List.copyOf(others);
  }

  /** Returns the replicas of a cluster, without those that have stopped after their removal. */
  Survey in(long cluster) {
    return new Survey(
        replicas.stream()
            .filter(one -> one.report.getClusterId() == cluster)
            .filter(
                one ->
                    one.report.getRunning()
                        || !one.report
                            .getLastMembers()
                            .getRemovedList()
                            .contains(one.report.getMember()))
            .toList());
  }

  Survey running() {
    return new Survey(replicas.stream().filter(one -> one.report.getRunning()).toList());
  }

  /** Returns whether some members are a majority, both before and after a pending change. */
  boolean isMajority(List<MemberId> members) {
    return best().filter(best -> isMajority(members, best.report.getLastMembers())).isPresent()
        && replicas.stream()
            .map(Replica::report)
            .max(Comparator.comparingLong(GroupReport::getAppliedIndex))
            .filter(latest -> isMajority(members, latest.getMembers()))
            .isPresent();
  }

  // A replica that is stopped, or has applied nothing yet, reports no members.
  private static boolean isMajority(List<MemberId> members, MembersRecord of) {
    Members configuration = NativeMemberFormat.toMembers(of);
    return Stream.of(configuration.voters(), configuration.outgoing())
        .allMatch(
            voters ->
                voters.isEmpty()
                    || voters.stream().filter(members::contains).count() > voters.size() / 2);
  }
}
