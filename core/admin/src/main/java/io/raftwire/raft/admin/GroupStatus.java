// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.StateComparison;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A cluster of nodes or of hosts, or one group of the hosts, as one of its members reports it.
 * Immutable.
 *
 * @param group the group's id; 0 for a single node, and negative for the cluster of hosts
 * @param cluster the cluster's id; 0 while the responder waits for a cluster, or has no replica
 * @param responder the member that was asked
 * @param running whether the responder takes part in Raft; otherwise it knows no members
 * @param leader the leader whose view this is. If empty, no leader with a quorum has responded, and
 *     the view is the responder's.
 * @param term the term in that view
 * @param commitIndex the commit index in that view
 * @param members the voters and learners, in the order of their ids
 * @param placement where the catalog places the group; only from {@link RaftAdmin#groups}
 */
public record GroupStatus(
    long group,
    ClusterId cluster,
    MemberId responder,
    boolean running,
    Optional<MemberId> leader,
    long term,
    long commitIndex,
    List<MemberDetail> members,
    Optional<Placement> placement) {

  /**
   * Copies the members.
   *
   * @hidden
   */
  @InternalApi
  public GroupStatus {
    members = List.copyOf(members);
  }

  /**
   * One member.
   *
   * @param id its id
   * @param urls where its peers reach it
   * @param applicationVersion the version that it has published, as far as the responder knows
   * @param status its role, lag and last contact in the view
   * @param own what it reports about itself; empty if it was not asked or not reached
   */
  public record MemberDetail(
      MemberId id,
      PeerUrls urls,
      int applicationVersion,
      ClusterStatus.MemberStatus status,
      Optional<OwnState> own) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public MemberDetail {}
  }

  /**
   * What a member reports about itself; see {@link NodeStatus}.
   *
   * @param ready whether a linearizable read on it would succeed, and it awaits no promotion. In
   *     the cluster of hosts, {@code RaftHost.isReady}.
   * @param reason why it is not ready, such as the label of its {@link NodeStatus.Condition}, or
   *     empty
   * @param commitIndex the highest index that it knows to be committed
   * @param appliedIndex the highest index that it has applied
   * @param unreadyGroups in the cluster of hosts, the first 1,000 groups that have a place for this
   *     host, but no ready voter in it. A negative id is the catalog.
   * @param draining in the cluster of hosts, whether this host's removal has begun
   * @param wrongClockMillis its clock minus those of its peers, if the difference to a majority has
   *     exceeded a second for an election timeout
   * @param timeAheadMillis by how much the replicated time, on a host that of any group, is ahead
   *     of the clocks of a majority, if that exceeds a second; see {@link RaftAdmin#resetTime}
   * @param endedPeers the URLs at which members of a cluster that a force has ended, or of another
   *     successor of it, still respond
   * @param initialMembersRemoved whether all initial members in its settings were removed, so that
   *     it could not join again with an empty directory
   * @param comparison how its state has compared with those of the others
   * @param divergedGroups in the cluster of hosts, the first 1,000 groups whose comparison on this
   *     host {@linkplain StateComparison#needsOperator needs an operator}, in order
   */
  public record OwnState(
      boolean ready,
      String reason,
      long commitIndex,
      long appliedIndex,
      List<Long> unreadyGroups,
      boolean draining,
      OptionalLong wrongClockMillis,
      OptionalLong timeAheadMillis,
      List<PeerUrls> endedPeers,
      boolean initialMembersRemoved,
      StateComparison comparison,
      Map<Long, StateComparison> divergedGroups) {

    /**
     * Copies the collections.
     *
     * @hidden
     */
    @InternalApi
    public OwnState {
      unreadyGroups = List.copyOf(unreadyGroups);
      endedPeers = List.copyOf(endedPeers);
      divergedGroups = Collections.unmodifiableMap(new TreeMap<>(divergedGroups));
    }
  }

  /** Returns the lowest application version of the members, or 0 if there are none. */
  public int minApplicationVersion() {
    return members.stream().mapToInt(MemberDetail::applicationVersion).min().orElse(0);
  }

  /** Returns the member that has one of the URLs. */
  public Optional<MemberDetail> memberAt(PeerUrls urls) {
    return members.stream()
        .filter(member -> !Collections.disjoint(member.urls().urls(), urls.urls()))
        .findFirst();
  }

  /**
   * Returns the member with a hexadecimal id, such as {@code 8e9e}, or with a URL.
   *
   * @throws IllegalArgumentException if there is none; the message lists the members
   */
  public MemberDetail member(String idOrUrl) {
    Optional<MemberDetail> found =
        idOrUrl.contains(":")
            ? memberAt(PeerUrls.parse(idOrUrl))
            : members.stream()
                .filter(member -> member.id().equals(MemberId.parse(idOrUrl)))
                .findFirst();
    return found.orElseThrow(
        () ->
            new IllegalArgumentException(
                "member: %s (expected: an id or URL of %s)"
                    .formatted(
                        idOrUrl,
                        members.stream()
                            .map(member -> member.id() + "=" + member.urls())
                            .toList())));
  }
}
