// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.read;

import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.Message;

/**
 * Both sides of the leader's lease (Raft thesis, section 6.4.1). A follower promises neither to
 * vote nor to campaign for some time after each message from the leader, and after its own start,
 * when it cannot know of such a message. That time depends on its settings, so it reports the time
 * whenever it confirms a read. Once a quorum has confirmed a read, no other leader can arise for
 * the shortest of their promises after the read was requested. Accessed on the Raft thread.
 */
public final class Lease {

  private final NodeContext node;
  private final RaftState state;
  private final long promiseNanos;

  private long promisedUntil;
  // The shortest promise of a term. The latest one of each member would not do, because a response
  // from before its restart may arrive after one that reports a shorter promise.
  private long shortestInTerm;
  private long shortestNanos;
  private long heldInTerm;
  private long heldUntil;
  private long revokedInTerm;
  private long resetAt;

  /**
   * Creates the lease of a replica that starts.
   *
   * @param promiseNanos 0 for no lease
   * @param earlierNanos the longest promise that an earlier start may have made, or 0
   */
  public Lease(NodeContext node, long promiseNanos, RaftState state, long earlierNanos) {
    this.node = node;
    this.state = state;
    this.promiseNanos = promiseNanos;

    resetAt = node.now();
    promisedUntil = resetAt + earlierNanos;
  }

  /** Returns whether a received message may be processed. */
  public boolean admit(Message message, HeartbeatExtension extension, long now) {
    switch (message.getType()) {
      case MsgApp, MsgHeartbeat -> {
        if (message.getTerm() >= state.term && now + promiseNanos - promisedUntil > 0) {
          promisedUntil = now + promiseNanos;
        }
      }
      case MsgHeartbeatResp -> {
        if (message.getTerm() == state.term && !message.getContext().isEmpty()) {
          shortestNanos = Math.min(shortest(), extension.getPromiseNanos());
          shortestInTerm = state.term;
        }
      }
      case MsgPreVoteResp -> {
        node.probe("LATE_PRE_VOTE_IGNORED", !message.getReject() && isPromised());
        // A late response to an earlier pre-vote would make this member vote for itself.
        return message.getReject() || !isPromised();
      }
      case MsgVote, MsgPreVote -> {
        node.probe("VOTE_DURING_PROMISE", message.getContext().isEmpty() && isPromised());
        // A context marks a leadership transfer, for which the leader has given up its lease.
        return !message.getContext().isEmpty() || !isPromised();
      }
      default -> {}
    }
    return true;
  }

  /** Returns whether this member must neither vote nor campaign at present. */
  public boolean isPromised() {
    return promisedUntil - node.now() > 0;
  }

  /** Adds the promise to a heartbeat response, if that confirms a read. */
  public void describe(Message response, HeartbeatExtension.Builder extension) {
    if (!response.getContext().isEmpty()) {
      extension.setPromiseNanos(promiseNanos);
    }
  }

  private long shortest() {
    return shortestInTerm == state.term ? shortestNanos : promiseNanos;
  }

  /** Extends the lease with a read that this member requested as the leader of a term. */
  void confirmed(long term, long requestedAt) {
    node.probe("LEASE_PREDATES_CHANGE", term == state.term && requestedAt - resetAt <= 0);
    if (state.isLeader() && term == state.term && requestedAt - resetAt > 0) {
      heldInTerm = term;
      heldUntil = requestedAt + duration();
    }
  }

  // Allows for clocks whose rates differ by 10 %.
  private long duration() {
    return shortest() / 8 * 7;
  }

  /** Gives up the lease for this term: a {@code MsgTimeoutNow} may arrive at any later time. */
  public void revoke() {
    revokedInTerm = state.term;
  }

  /** Requires a new confirmation, since the quorum has changed. */
  public void reset() {
    heldInTerm = 0;
    resetAt = node.now();
  }

  boolean isHeld() {
    node.probe("LEASE_REVOKED", state.isLeader() && revokedInTerm == state.term);
    return state.isLeader()
        && heldInTerm == state.term
        && revokedInTerm != state.term
        // A follower that the change leaves as the only voter elects itself despite its promise.
        && !state.raft.isConfChangePending()
        && heldUntil - node.now() > 0;
  }

  boolean expiresSoon() {
    return heldUntil - node.now() < duration() / 2;
  }
}
