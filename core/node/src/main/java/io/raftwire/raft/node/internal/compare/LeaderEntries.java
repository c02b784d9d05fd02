// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.compare;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.LeaderEntry;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timekeeper;
import java.util.function.LongSupplier;

/** Appends the leader's own entries, one at a time. Accessed on the Raft thread. */
public final class LeaderEntries {

  private final RaftState state;
  private final Timekeeper timekeeper;
  private final LongSupplier appliedIndex;
  private long term;
  private long index;

  public LeaderEntries(RaftState state, Timekeeper timekeeper, LongSupplier appliedIndex) {
    this.state = state;
    this.timekeeper = timekeeper;
    this.appliedIndex = appliedIndex;
  }

  /** Returns whether this member leads, and has applied all such entries of its log. */
  boolean mayAppend() {
    return state.isReadyToLead() && (term != state.term || appliedIndex.getAsLong() >= index);
  }

  /** Appends an entry, and returns false if that has to be repeated later. */
  boolean append(LeaderEntry.Builder content) {
    // A release that ignored a change of the rules would apply the next command wrongly.
    ByteString data =
        SessionCommand.ofLeader(content.build().toByteString(), !content.hasRulesVersion());
    if (!timekeeper.prepare() || state.raft.propose(data).isDropped()) {
      return false;
    }
    term = state.term;
    index = state.raft.lastIndex();
    return true;
  }
}
