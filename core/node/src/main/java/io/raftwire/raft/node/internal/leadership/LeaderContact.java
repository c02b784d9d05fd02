// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import io.raftwire.MemberId;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.node.internal.log.Divergence;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Observes whether this member is in contact with a leader that has a quorum, and keeps up with its
 * log. A linearizable read would then succeed. Raft never depends on the result. Accessed on the
 * Raft thread.
 *
 * <p>Raft's heartbeat is not enough: its commit index is capped at what the recipient has, and a
 * leader also sends it without a quorum. So the leader adds a {@link HeartbeatExtension}. In a
 * foreign cluster, the commit indexes of Raft's own messages stand in for it.
 *
 * <p>Under load, the applied index always trails the commit index. So lag is measured in time: this
 * class notes the leader's commit index, as a read would, and times how long it takes to apply it.
 */
public final class LeaderContact {

  // In election timeouts. A member becomes ready at a lag of one, so that it does not flap.
  private static final int MAX_LAG = 2;

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final HostMonitor monitor;
  private final Vouching vouching;
  private final Divergence divergence;
  private final LongSupplier applied;
  private final boolean extended;

  // The last message from a leader, and what its last heartbeat stated.
  private long contactTerm;
  private long contactAt;
  private boolean leaderHasQuorum;
  private long readIndex;
  private long readIndexAt;

  private long ledTerm;
  private long commitAtElection;
  // What each follower has stated in its last response to a heartbeat.
  private final Map<Long, HeartbeatExtension> responses = HashMap.newHashMap(2);

  private boolean asleep;
  private long sleptInTerm = -1;
  private long wokeAt;

  // The index that is being timed, or 0.
  private long target;
  private long targetAt;
  private boolean caughtUp;

  public LeaderContact(
      NodeContext node,
      RaftState state,
      Peers peers,
      HostMonitor monitor,
      Divergence divergence,
      LongSupplier applied,
      boolean extended) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.monitor = monitor;
    this.vouching = new Vouching(node, state, peers, monitor);
    this.divergence = divergence;
    this.applied = applied;
    this.extended = extended;
  }

  public Vouching vouching() {
    return vouching;
  }

  /** Adds the leader's part to a heartbeat for a member. */
  public void describe(long to, HeartbeatExtension.Builder extension) {
    boolean quorum = leadsQuorum();
    extension
        .setNoQuorum(!quorum)
        .setReadIndex(quorum && isInContact(MemberId.of(to)) ? ownReadIndex() : 0);
    divergence.describe(extension);
  }

  /** Notes a received message, if it is from a current leader or responds to a heartbeat. */
  public void received(Message message, HeartbeatExtension extension, long now) {
    MessageType type = message.getType();
    if (type == MessageType.MsgHeartbeatResp) {
      responses.put(message.getFrom(), extension);
    }
    boolean fromLeader =
        type == MessageType.MsgHeartbeat
            || type == MessageType.MsgApp
            || type == MessageType.MsgSnap;
    if (!fromLeader || message.getTerm() < state.term) {
      return;
    }
    if (message.getTerm() != contactTerm) {
      contactTerm = message.getTerm();
      leaderHasQuorum = true;
      readIndex = 0;
    }
    contactAt = now;
    if (!extended) {
      long snapshot = message.getSnapshot().getMetadata().getIndex();
      readIndex = Math.max(readIndex, Math.max(message.getCommit(), snapshot));
      readIndexAt = now;
    } else if (type == MessageType.MsgHeartbeat && !RawNode.isCommitNotice(message)) {
      leaderHasQuorum = !extension.getNoQuorum();
      readIndex = extension.getReadIndex();
      divergence.reported(extension);
      readIndexAt = now;
    } else if (RawNode.isCommitNotice(message)
        || (readIndex != 0 && message.getCommit() > readIndex)) {
      // A leader that omits heartbeats has just committed. A notice also shows that it has received
      // this member's response, and an append that its last heartbeat still holds.
      leaderHasQuorum = true;
      readIndex = message.getCommit();
      readIndexAt = now;
    }
  }

  /** Notes that Raft has a new leader or term. */
  public void leaderChanged() {
    if (state.isLeader() && ledTerm != state.term) {
      ledTerm = state.term;
      commitAtElection = state.commitIndex;
      responses.clear();
    }
  }

  public void setAsleep(boolean now) {
    asleep = now;
    sleptInTerm = state.term;
    wokeAt = node.now();
  }

  /** Returns whether this member is the leader, and in contact with a quorum. */
  public boolean leadsQuorum() {
    return state.isLeader() && peers.isQuorum(this::isInContact);
  }

  /** Returns whether this member is in contact with a leader that has a quorum, or is one. */
  public boolean hasLeader() {
    if (state.isLeader()) {
      return leadsQuorum();
    }
    return leaderHasQuorum
        && state.leader != 0
        && contactTerm == state.term
        && (holds(contactAt) || isCoveredByHost(state.leader));
  }

  /** Times the lag, given the result of {@link #hasLeader}. */
  public void update(boolean hasLeader) {
    long appliedIndex = applied.getAsLong();
    long index = !hasLeader ? 0 : state.isLeader() ? ownReadIndex() : leadersReadIndex();
    long now = node.now();
    if (index == 0 || appliedIndex >= index) {
      caughtUp = index != 0;
      target = 0;
    } else if (appliedIndex >= target) {
      caughtUp |= target != 0 && isRecent(targetAt);
      target = index;
      targetAt = now;
    } else if (now - targetAt > MAX_LAG * node.electionNanos()) {
      caughtUp = false;
    }
  }

  /** Returns whether this member kept up with a leader at the last {@link #update}. */
  public boolean isCaughtUp() {
    return caughtUp;
  }

  /** Returns whether a follower has responded to a heartbeat of this leader. */
  public boolean hasResponded(MemberId follower) {
    return responses.containsKey(follower.value());
  }

  /** Returns whether a follower of this leader has reported that it does not keep up. */
  public boolean isLagging(MemberId follower) {
    return lastResponse(follower).getLagging();
  }

  /** Returns the applied index that a follower of this leader has reported, or 0. */
  public long appliedIndex(MemberId follower) {
    return lastResponse(follower).getAppliedIndex();
  }

  private HeartbeatExtension lastResponse(MemberId follower) {
    return responses.getOrDefault(follower.value(), HeartbeatExtension.getDefaultInstance());
  }

  // A leader confirms reads once it has committed an entry of its own term.
  private long ownReadIndex() {
    return state.commitIndex > commitAtElection ? state.commitIndex : 0;
  }

  private long leadersReadIndex() {
    // A follower only falls asleep at the leader's commit index.
    if ((readIndex != 0 && holds(readIndexAt)) || isCoveredByHost(state.leader)) {
      return Math.max(readIndex, state.commitIndex);
    }
    return 0;
  }

  /** Returns whether a member has sent a message recently, or its host vouches for it. */
  public boolean isInContact(MemberId member) {
    return peers.isActive(member) || isCoveredByHost(member.value()) || vouching.covers(member);
  }

  // The hosts' reports stand in for the group's heartbeats during sleep, and until those have
  // resumed.
  private boolean isCoveredByHost(long member) {
    return (asleep || (sleptInTerm == state.term && isRecent(wokeAt)))
        && monitor.generation(member) != 0;
  }

  /** Returns whether what the leader has stated at some time still holds. */
  private boolean holds(long time) {
    return isRecent(time) || vouching.extendsTo(MemberId.of(state.leader), time);
  }

  private boolean isRecent(long time) {
    return node.now() - time <= node.electionNanos();
  }
}
