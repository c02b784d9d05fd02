// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.Volume;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import org.jspecify.annotations.Nullable;

/**
 * Keeps single commands that do not fit off the {@link Volume}. Whether a group accepts commands at
 * all is decided from the members' reports, which may be a heartbeat interval old. Accessed on the
 * Raft thread.
 */
public final class SpaceGuard {

  // In election timeouts.
  private static final int RESEND_PAUSE = 3;

  private final NodeContext node;
  private final Volume volume;
  private final HostMemory memory;
  private final RaftState state;
  private final boolean exempt;

  private long admittedBytes;
  private long ignoresGapsUntil;

  public SpaceGuard(NodeContext node, Volume volume, HostMemory memory, RaftState state) {
    this.node = node;
    this.ignoresGapsUntil = node.now();
    this.volume = volume;
    this.memory = memory;
    this.state = state;
    this.exempt = !node.needsSpace();
  }

  /** Returns why a pending command of this member does not fit, or null if it does. */
  public @Nullable String findRefusal() {
    long pendingBytes = memory.requests().usedBytes() + memory.unwritten().usedBytes();
    return exempt || volume.hasSpaceFor(pendingBytes) ? null : volume.describe();
  }

  /** Returns whether the commands of a received append or proposal fit on the volume. */
  public boolean admit(Message message) {
    boolean isAppend = message.getType() == MessageType.MsgApp;
    // The rejection of an append after a gap makes the leader send all that was dropped again.
    if (isAppend
        && message.getIndex() > state.raft.lastIndex()
        && node.now() - ignoresGapsUntil < 0) {
      return false;
    }
    long bytes = 0;
    for (Entry entry : message.getEntriesList()) {
      boolean isCommand = entry.getType() == EntryType.EntryNormal && !entry.getData().isEmpty();
      bytes += isCommand && !exempt ? entry.getSerializedSize() : 0;
    }
    // The commands that were accepted before the report arrived are still admitted, since no
    // membership change could be committed after a dropped one.
    boolean fits = bytes == 0 || volume.tryAdmit(bytes, memory.unwritten().usedBytes());
    admittedBytes += fits ? bytes : 0;
    if (isAppend && !fits) {
      ignoresGapsUntil = node.now() + RESEND_PAUSE * node.electionNanos();
    }
    return fits;
  }

  /** Notes that the admitted commands have been passed to the log or dropped. */
  public void flushed() {
    if (admittedBytes > 0) {
      volume.release(admittedBytes);
      admittedBytes = 0;
    }
  }
}
