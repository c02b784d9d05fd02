// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.SnapshotMetadata;

/** The Raft algorithm, and its state as of the last {@link Ready}. Accessed on the Raft thread. */
public final class RaftState {

  public final RawNode raft;
  public RaftRole role = RaftRole.FOLLOWER;
  public long leader;
  public long term;
  public long commitIndex;

  /** The commit index of a member that has received nothing yet; 0 once it has a snapshot. */
  public final long startIndex;

  /** The last entry or snapshot that was passed to the applier. */
  public long dispatchedIndex;

  public long dispatchedTerm;

  /** The term of the last entry that Raft knows to be applied; 0 for a new leader. */
  public long appliedTerm;

  // The dispatched commands that precede another one in their entry, and the latest entry's share.
  private long sharedCommands;
  private int lastShared;

  public RaftState(RawNode raft, HardState hardState, SnapshotMetadata snapshot) {
    this.raft = raft;
    term = hardState.getTerm();
    commitIndex = hardState.getCommit();
    startIndex = snapshot.getConfState().getVotersCount() == 0 ? snapshot.getIndex() : 0;
    dispatchedIndex = snapshot.getIndex();
    dispatchedTerm = snapshot.getTerm();
  }

  public void update(Ready ready) {
    if (ready.hardState() != null) {
      term = ready.hardState().getTerm();
      commitIndex = ready.hardState().getCommit();
    }
    if (ready.softState() != null) {
      role = ready.softState().role();
      leader = ready.softState().leader();
      // The founders' entries have the first leader's term, but only its own show it has a quorum.
      appliedTerm = isLeader() ? 0 : appliedTerm;
    }
  }

  /** Notes the number of commands in an entry that was passed to the applier. */
  public void dispatchedCommands(int count) {
    lastShared = count - 1;
    sharedCommands += lastShared;
  }

  /**
   * Returns the commit index that a log with an entry for each command would have. It assumes that
   * the entries that wait for the applier's budget are like the latest one before them.
   */
  public long committedCount() {
    return commitIndex + sharedCommands + Math.max(0, commitIndex - dispatchedIndex) * lastShared;
  }

  public boolean isLeader() {
    return role == RaftRole.LEADER;
  }

  public boolean isReadyToLead() {
    return isLeader() && appliedTerm == term;
  }
}
