// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.raft.RaftRole;
import java.util.Optional;

/**
 * A node's view of itself and its cluster at one moment.
 *
 * @param role its role; a node that is not running is a follower without a leader
 * @param leader the leader; empty if this member has had no contact with it for an election
 *     timeout, or the leader has had none with a quorum. A member of a foreign cluster names the
 *     leader that Raft remembers, as etcd does.
 * @param term its current term
 * @param commitIndex the highest index that it knows to be committed. It covers all results of this
 *     member, so another one sees those commands after {@link RaftReplica#awaitApplied}.
 * @param appliedIndex the highest index whose commands it has all applied. A result may precede the
 *     later commands of its entry.
 * @param condition whether reads and writes through this member would succeed now, or why not
 * @param readyToLead whether it is the leader, has applied all entries of earlier terms, and does
 *     not lead merely as a last resort with {@linkplain RaftNodeBuilder#priority priority} 0
 * @param members the configuration in effect on this node
 * @param comparison when its state was last compared with those of the others, and the outcome
 */
public record NodeStatus(
    RaftRole role,
    Optional<MemberId> leader,
    long term,
    long commitIndex,
    long appliedIndex,
    Condition condition,
    boolean readyToLead,
    Members members,
    StateComparison comparison) {

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public NodeStatus {}

  /**
   * Whether a member is ready. If there are several reasons why it is not, the first one counts.
   */
  public enum Condition {
    /** It is in contact with a leader that has a quorum, and keeps up with that leader. */
    READY("ready"),
    /**
     * Its Raft thread has stood still for three election timeouts, and for at least two seconds. A
     * logger whose output is not read can cause that. The member counts as a follower without a
     * leader, and refuses requests, until the thread has run again for as long.
     *
     * <p>Another thread notices the stall, cancels the jobs of {@link RaftReplica#whileLeader}, and
     * fails the replica's watches. Clients and the handles of a host continue on other members. A
     * request that the replica has already accepted waits until the thread runs again. A host is
     * not ready while any of its Raft threads is stalled.
     */
    STALLED("a Raft thread is stalled"),
    /** Its state differs from a majority's; see {@link StateMachine#stateDigest}. */
    STATE_DIFFERS("state differs"),
    /** It has no contact with a leader that has a quorum, or it is not running. */
    NO_LEADER("no leader"),
    /**
     * Heartbeats pass between it and its leader or quorum, but larger messages do not. If those are
     * lost only on their way to a leader, that one's own commands may still succeed.
     */
    COMMANDS_LOST("the network loses commands"),
    /**
     * It refuses commands, because it, its leader or a quorum is short of disk space, or of heap
     * for the log's index.
     */
    NO_DISK_SPACE("short of disk space"),
    /**
     * It does not apply what the leader commits within two election timeouts, or its disk hangs. Or
     * its state has yet to be compared after its start.
     */
    LAGGING("lagging"),
    /** It is a learner that is meant to vote. */
    AWAITING_PROMOTION("awaiting promotion"),
    /**
     * It no longer votes, and its removal is not complete. Repeat the removal.
     *
     * <p>A voter first becomes a learner when it is removed. If the removal was interrupted there,
     * you can also promote the member again, unless it is a host.
     */
    LEAVING("being removed");

    private final String label;

    Condition(String label) {
      this.label = label;
    }

    /** Returns the lower-case phrase used in reports. */
    public String label() {
      return label;
    }
  }

  /**
   * Returns whether reads and writes through this member would succeed now.
   *
   * <p>A member becomes ready when it applies the leader's commit index within one election
   * timeout. It stops being ready within a few election timeouts after one of the other {@linkplain
   * Condition conditions} arises. A quiescent replica stays ready while the hosts that its group
   * relies on are live.
   *
   * <p>A learner that awaits its promotion is not ready. So a rolling replacement that waits for
   * readiness keeps its quorum.
   */
  public boolean ready() {
    return condition == Condition.READY;
  }

  /** Returns whether the node is the leader. See also {@link #readyToLead}. */
  public boolean isLeader() {
    return role == RaftRole.LEADER;
  }
}
