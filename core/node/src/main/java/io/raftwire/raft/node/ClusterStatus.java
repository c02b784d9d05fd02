// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * All members of a cluster at one moment, as the leader sees them. If no leader with a quorum has
 * responded, it is the view of the member that was asked.
 *
 * @param leader the leader that reported this status, or empty if none did
 * @param term the reporting member's term
 * @param commitIndex the reporting member's commit index
 * @param members the voters and learners, in the order of their ids
 */
public record ClusterStatus(
    Optional<MemberId> leader, long term, long commitIndex, Map<MemberId, MemberStatus> members) {

  /**
   * Copies the members.
   *
   * @hidden
   */
  @InternalApi
  public ClusterStatus {
    members = Collections.unmodifiableMap(new TreeMap<>(members));
  }

  /**
   * One member, as the reporting member sees it.
   *
   * @param role its role in the configuration
   * @param lag the number of committed entries that its log is not known to have; empty without a
   *     leader, and until that leader has found out where its log ends. Entries that it has stored
   *     but not applied do not count.
   * @param lastContact the time since its last message; empty if there was none since the reporting
   *     member started. Zero for the reporting member, and for a quiescent member on a live host.
   */
  public record MemberStatus(MemberRole role, OptionalLong lag, Optional<Duration> lastContact) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public MemberStatus {}
  }

  /** A member's role in the configuration. */
  public enum MemberRole {
    /** The leader. */
    LEADER,
    /** Any other voter, whether or not it is running. */
    FOLLOWER,
    /** A member that receives the log and does not vote. */
    LEARNER
  }
}
