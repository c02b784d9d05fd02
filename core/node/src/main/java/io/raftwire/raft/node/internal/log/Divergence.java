// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import io.raftwire.MemberId;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.internal.rules.LogCheck;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;

/**
 * Stops a member whose log contradicts its leader's, as {@link LogCheck}, a read index or a skipped
 * command proves. Accessed on the Raft thread.
 */
public final class Divergence {

  private final NodeContext node;
  private final RaftState state;
  private final Applier<?, ?> applier;
  // If etcd's leader is the only voter, its read index may be too low after a restart.
  private final boolean trustsReadIndex;
  private long commitAtReport;
  private boolean leaderLags;

  public Divergence(
      NodeContext node, RaftState state, Applier<?, ?> applier, boolean trustsReadIndex) {
    this.applier = applier;
    this.node = node;
    this.state = state;
    this.trustsReadIndex = trustsReadIndex;
  }

  /** Throws if a message contradicts the log. Raft has processed it, but not responded yet. */
  public void check(Message message, StepResult result) {
    String fault = LogCheck.findFault(state.raft, state.term, state.commitIndex, message, result);
    if (fault != null) {
      node.probe("ACKNOWLEDGED_ENTRIES_LOST", message.getType() == MessageType.MsgHeartbeat);
      throw node.refusal(fault);
    }
  }

  /** Adds to a leader's heartbeat which command it has last skipped. */
  public void describe(HeartbeatExtension.Builder report) {
    report.setSkippedPosition(applier.skippedPosition());
  }

  /**
   * Notes the leader's heartbeat, and throws if only one of the two members has skipped a command.
   * A low commit index proves nothing, because the report may be old, but it is a reason to request
   * a read index.
   */
  public void reported(HeartbeatExtension report) {
    // Appends often overtake one heartbeat, so the comparison is with the time of the previous one.
    leaderLags = report.getReadIndex() != 0 && report.getReadIndex() < commitAtReport;
    commitAtReport = state.commitIndex;
    long applied = Math.min(applier.appliedIndex(), report.getAppliedIndex());
    long own = applier.skippedPosition();
    long last = Math.max(own, report.getSkippedPosition());
    if (own != report.getSkippedPosition() && Positions.entryIndex(last) <= applied) {
      throw node.refusal(
          "it has %s the command at position %d, unlike its leader"
              .formatted(own == last ? "skipped" : "applied", last));
    }
  }

  /** Returns whether to request a read index although no read is waiting. */
  public boolean needsReadIndex() {
    return leaderLags && !state.isLeader();
  }

  /** Throws unless a read index covers all that was committed here before it was requested. */
  public void checkReadIndex(long readIndex, long commitAtRequest) {
    leaderLags = false;
    if (trustsReadIndex && readIndex < commitAtRequest) {
      throw node.refusal(
          ("the log contradicts that of leader %s (commit index %d, expected by the leader: at"
                  + " most %d)")
              .formatted(MemberId.of(state.leader), commitAtRequest, readIndex));
    }
  }
}
