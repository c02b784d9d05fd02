// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.raft.RaftStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The state of a {@link RaftDriver} at one tick, as {@link RaftDriver#statuses} and its {@link
 * DriverRecorder} get it. Immutable.
 */
public final class DriverStatus {

  /** Whether a member is ready. If there are several reasons why it is not, the first counts. */
  public enum Condition {
    /** The driver has terminated. */
    STOPPED,
    /**
     * The algorithm's thread has stood still for the {@linkplain #lifetime lifetime} of its last
     * status, so the role and the leader are outdated. A recorder never gets this condition.
     */
    STALLED,
    /** This member has stopped applying; see {@link UpgradeRequiredException}. */
    UPGRADE_REQUIRED,
    /** The save stage hangs, as {@link RaftDriver} defines it. */
    SAVE_STAGE_HANGS,
    /** The apply stage hangs, or the read of the entries that it is to get. */
    APPLY_STAGE_HANGS,
    /**
     * No leader is known, it has sent nothing for two election timeouts, or no subscriber takes the
     * messages to it.
     */
    NO_LEADER,
    /**
     * The application has yet to restore a snapshot, to apply an entry of the current term, or to
     * apply what was committed when this member got in contact with the leader, or two election
     * timeouts ago. A member that has started empty also has this condition until it completes
     * quorums.
     */
    CATCHING_UP,
    /** This member is in contact with a leader that has a quorum, and keeps up with it. */
    READY
  }

  private final RaftStatus raft;
  private final Condition condition;
  private final Duration lifetime;
  private final long backlogBytes;
  private final Map<MemberId, Long> lags;
  private final Set<MemberId> senders;

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public DriverStatus(
      RaftStatus raft,
      Condition condition,
      Duration lifetime,
      long backlogBytes,
      Map<MemberId, Long> lags,
      Set<MemberId> senders) {
    this.raft = raft;
    this.condition = condition;
    this.lifetime = lifetime;
    this.backlogBytes = backlogBytes;
    this.lags = Map.copyOf(lags);
    this.senders = Set.copyOf(senders);
  }

  /** Returns the algorithm's status, as {@link RaftDriver#status} does. */
  public RaftStatus raft() {
    return raft;
  }

  /** Returns whether this member should get traffic: its commands and queries would succeed now. */
  public boolean ready() {
    return condition == Condition.READY;
  }

  /** Returns whether this member is ready, or why it is not. */
  public Condition condition() {
    return condition;
  }

  /**
   * Returns two election timeouts. If no further status follows within them, the algorithm's thread
   * stands still, and this member is neither ready nor a leader.
   */
  public Duration lifetime() {
    return lifetime;
  }

  /**
   * Returns the size of the entries that were appended since the start and are not applied yet,
   * with 128 bytes of overhead for each. Proposals wait while it is 16 MiB or more. After {@link
   * Condition#UPGRADE_REQUIRED}, it omits the entries that wait for the upgrade.
   */
  public long backlogBytes() {
    return backlogBytes;
  }

  /**
   * Returns the number of committed entries that each member's log lacks. It is empty unless this
   * member leads, and omits a member that has not responded to an append of this term.
   */
  public Map<MemberId, Long> lags() {
    return lags;
  }

  /** Returns the members from which a message has arrived since the previous status. */
  public Set<MemberId> senders() {
    return senders;
  }
}
