// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raftpb.ConfState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The {@linkplain EmptyStart sure} members that have responded to a request, and whether they
 * include a member of every quorum. Half of the voters suffice for that, so a single voter can add
 * a second one.
 */
final class Witnesses {

  private final RawNode node;
  private final Set<Long> sure = new HashSet<>();

  Witnesses(RawNode node) {
    this.node = node;
  }

  void add(long member) {
    sure.add(member);
  }

  boolean includes(long member) {
    return sure.contains(member);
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
    // A majority also meets each quorum of the next configuration (thesis, section 4.1).
    return areMajorityOf(incoming) && (outgoing.isEmpty() || areMajorityOf(outgoing));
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
