// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.NodeContext;

/**
 * Lets the hosts' reports stand in for the heartbeats of a group that is awake, like CockroachDB's
 * store liveness. A host with many groups puts a {@linkplain HostMonitor#pulse pulse} into its
 * reports. Between two such hosts, each pulse restarts the election timers of the other's
 * followers. So they expire as soon after a host's failure as they would with heartbeats. Accessed
 * on the Raft thread.
 *
 * <p>A pulse shows nothing about one replica. So a host vouches for a member only for two election
 * timeouts after that member's own last message, and not after its call or its farewell.
 *
 * <p>To Raft, this is a slow clock. A pulse confirms no read, and extends no lease.
 */
public final class Vouching {

  // In election timeouts. A leader that commits nothing resumes its heartbeats after one.
  private static final int MAX_SILENCE = 2;

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final HostMonitor monitor;
  private long leadersPulse;
  private int ticksWithoutPulse;

  public Vouching(NodeContext node, RaftState state, Peers peers, HostMonitor monitor) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.monitor = monitor;
  }

  /** Returns whether this replica's host has a pulse. The catalog keeps its heartbeats. */
  public boolean isEnabled() {
    return monitor.own().getPulse() != 0 && node.group() >= 0;
  }

  /** Returns whether a member's host vouches for it. */
  public boolean covers(MemberId member) {
    return pulseFor(member) != 0;
  }

  private long pulseFor(MemberId member) {
    return isEnabled()
            && peers.hasSentWithin(member, MAX_SILENCE * node.electionNanos())
            && !peers.isCampaigning(member)
        ? monitor.pulse(member)
        : 0;
  }

  /** Returns whether a member's host vouches for what that member has stated at some time. */
  boolean extendsTo(MemberId member, long time) {
    return node.now() - time <= MAX_SILENCE * node.electionNanos() && covers(member);
  }

  /** Precedes each tick, and returns whether a pulse has restarted the election timer. */
  public boolean tick() {
    long pulse = state.isLeader() || state.leader == 0 ? 0 : pulseFor(MemberId.of(state.leader));
    boolean isNew = pulse != 0 && pulse != leadersPulse;
    leadersPulse = pulse;
    ticksWithoutPulse = isNew ? 0 : ticksWithoutPulse + 1;
    if (isNew) {
      state.raft.restartElectionTimer();
    }
    return isNew;
  }

  /** Returns whether a pulse keeps this follower's election timer far from its expiry. */
  public boolean hasRecentPulse() {
    return leadersPulse != 0 && ticksWithoutPulse < node.electionTicks() - 2;
  }

  /** Notes a member's call, with which a leader shows that it has stepped down. */
  public void called(long member) {
    if (member == state.leader && isEnabled()) {
      peers.stopped(member);
    }
  }
}
