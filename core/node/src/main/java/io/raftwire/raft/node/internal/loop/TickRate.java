// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.leadership.Vouching;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides which ticks a replica among many leaves out. Ticks find what is late, lost or stalled, so
 * a replica that keeps applying commands needs only one per election timeout. Any doubt brings all
 * of them back. {@link Vouching} replaces the heartbeats meanwhile.
 */
final class TickRate {

  // A stall is found this many ticks later.
  private static final int MAX_WAITING_TICKS = 2;

  // A tick costs little beside this many commands, which may also call for a snapshot.
  private static final int MAX_COMMANDS = 64;

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final Vouching vouching;
  private final Leadership leadership;
  private final LongSupplier appliedIndex;
  private final BooleanSupplier isUrgent;

  private int skippedTicks;
  private long applied;
  // The ticks since an entry was applied, and how many of the last ones had entries waiting.
  private int quietTicks;
  private int waitingTicks;

  // As of the last tick that was not left out.
  private boolean steady;
  private int settledTicks;
  private long term;
  private long commitIndex;
  private long committedCount;

  /**
   * Creates the rate of a replica that starts.
   *
   * @param isUrgent returns whether some part needs this tick; must be cheap
   */
  TickRate(
      NodeContext node,
      RaftState state,
      Peers peers,
      Vouching vouching,
      Leadership leadership,
      LongSupplier appliedIndex,
      BooleanSupplier isUrgent) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.vouching = vouching;
    this.leadership = leadership;
    this.appliedIndex = appliedIndex;
    this.isUrgent = isUrgent;
    // The first tick is never left out.
    this.skippedTicks = node.electionTicks();
  }

  /** Counts a tick, and returns whether to leave it out, given whether the group is yet to form. */
  boolean skips(boolean awaitsFounders) {
    long now = appliedIndex.getAsLong();
    boolean advanced = now != applied;
    applied = now;
    quietTicks = advanced ? 0 : quietTicks + 1;
    waitingTicks = advanced || now >= state.raft.lastIndex() ? 0 : waitingTicks + 1;
    // A new leader, or a member that has returned, needs the extensions of some heartbeats.
    if (term != state.term || !leadership.isCurrent()) {
      settledTicks = 0;
    }
    boolean skips = skippedTicks + 1 < node.electionTicks() && (awaitsFounders || isFlowing());
    skippedTicks = skips ? skippedTicks + 1 : 0;
    return skips;
  }

  private boolean isFlowing() {
    return steady
        && settledTicks >= node.electionTicks()
        && quietTicks < node.electionTicks()
        && waitingTicks <= MAX_WAITING_TICKS
        && state.committedCount() - committedCount < MAX_COMMANDS
        && (state.isLeader() || vouching.hasRecentPulse())
        && !isUrgent.getAsBoolean();
  }

  /** Notes a tick that was not left out, given whether the parts have only commands to work on. */
  void ticked(BooleanSupplier arePartsSteady) {
    settledTicks = Math.min(settledTicks + 1, node.electionTicks());
    steady =
        settledTicks == node.electionTicks()
            && (!state.isLeader() || doFollowersKeepUp())
            && arePartsSteady.getAsBoolean();
    term = state.term;
    commitIndex = state.commitIndex;
    committedCount = state.committedCount();
  }

  // The responses to heartbeats drive the replication to a member that lags.
  private boolean doFollowersKeepUp() {
    for (MemberId member : peers.ids()) {
      if (!vouching.covers(member) || state.raft.match(member.value()) < commitIndex) {
        return false;
      }
    }
    return true;
  }
}
