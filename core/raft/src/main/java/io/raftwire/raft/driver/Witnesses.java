// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raftpb.ConfState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The members that have responded to a request, and whether the {@linkplain Recovery sure} ones
 * among them include a member of every quorum. Half of the voters suffice for that, so a single
 * voter can add a second one.
 */
final class Witnesses {

  private final RawNode node;
  private final Set<Long> sure = new HashSet<>();
  private final Set<Long> unsure = new TreeSet<>();

  Witnesses(RawNode node) {
    this.node = node;
  }

  void add(long member, boolean isSure) {
    (isSure ? sure : unsure).add(member);
  }

  /** Returns whether a member has responded as a sure one. */
  boolean includes(long member) {
    return sure.contains(member);
  }

  Set<Long> unsure() {
    return unsure;
  }

  boolean meetEveryQuorum() {
    RaftStatus status = node.status();
    ConfState members = status.members();
    List<Long> incoming = members.getVotersList();
    List<Long> outgoing = members.getVotersOutgoingList();
    // Without a commit in this term, it is unknown whether others have applied a further change.
    boolean knowsMembers =
        node.termAt(status.commit()).orElse(0) == status.term() || !node.hasPendingConfChange();
    if (knowsMembers) {
      return areHalfOf(incoming) || areHalfOf(outgoing);
    }
    // A majority also meets each quorum of the next configuration (thesis, section 4.1). After a
    // joint one, that has the incoming voters. If all of them respond, so does an intact majority.
    return (areMajorityOf(incoming) && (outgoing.isEmpty() || areMajorityOf(outgoing)))
        || (areHalfOf(outgoing) && incoming.stream().allMatch(this::hasResponded));
  }

  private boolean hasResponded(long member) {
    return sure.contains(member) || unsure.contains(member);
  }

  private boolean areHalfOf(List<Long> voters) {
    return !voters.isEmpty() && 2 * count(voters) >= voters.size();
  }

  private boolean areMajorityOf(List<Long> voters) {
    return 2 * count(voters) > voters.size();
  }

  private long count(List<Long> voters) {
    return voters.stream().filter(sure::contains).count();
  }
}
