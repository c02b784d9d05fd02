// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import io.raftwire.MemberId;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.ClusterStatus.MemberRole;
import io.raftwire.raft.node.ClusterStatus.MemberStatus;
import io.raftwire.raft.node.internal.proto.ClusterView;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Converts a member's view of its cluster. */
public final class ClusterViews {

  private ClusterViews() {}

  /** Returns the public form of a view. */
  public static ClusterStatus toStatus(ClusterView view) {
    Map<MemberId, MemberStatus> members = new TreeMap<>();
    for (ClusterView.Row row : view.getMembersList()) {
      MemberRole role = row.getVoter() ? MemberRole.FOLLOWER : MemberRole.LEARNER;
      members.put(
          MemberId.of(row.getId()),
          new MemberStatus(
              row.getId() == view.getLeader() ? MemberRole.LEADER : role,
              row.hasLag() ? OptionalLong.of(row.getLag()) : OptionalLong.empty(),
              row.hasSilentNanos()
                  ? Optional.of(Duration.ofNanos(row.getSilentNanos()))
                  : Optional.empty()));
    }
    Optional<MemberId> leader =
        view.getLeader() == 0 ? Optional.empty() : Optional.of(MemberId.of(view.getLeader()));
    return new ClusterStatus(leader, view.getTerm(), view.getCommitIndex(), members);
  }
}
