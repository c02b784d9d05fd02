// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raft.Ready;
import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raft.internal.rules.CatchUp;
import io.raftwire.raft.internal.rules.NonBlockingLog;
import io.raftwire.raft.node.internal.log.LogAppender;
import io.raftwire.raft.node.internal.log.SpaceGuard;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Message;
import java.util.concurrent.Executor;

/**
 * The log of one replica: it writes and reads entries without blocking, and refuses those for which
 * the host has no memory or disk space.
 */
final class ReplicaLog {

  private final NodeContext node;
  private final RaftState state;
  private final NonBlockingLog reader;
  private final HostMemory memory;
  private final GroupLog storage;
  private final LogAppender appender;
  private final CatchUp catchUp;
  private final SpaceGuard space;

  ReplicaLog(
      NodeContext node,
      ReplicaParts parts,
      RaftState state,
      Peers peers,
      NonBlockingLog reader,
      BackgroundReader backlogs,
      Executor raftThread) {
    this.node = node;
    this.state = state;
    this.reader = reader;
    SharedParts shared = parts.shared();
    this.memory = shared.memory();
    this.storage = parts.recovered().log();
    this.appender = new LogAppender(shared.log(), memory.unwritten(), storage, raftThread);
    this.catchUp =
        new CatchUp(
            state.raft, storage, backlogs, peers::hasCapacity, node.settings().batchBytes());
    this.space = new SpaceGuard(node, shared.log().volume(), memory, state);
    state.raft.paceBacklogs(catchUp);
  }

  LogAppender appender() {
    return appender;
  }

  SpaceGuard space() {
    return space;
  }

  long lastIndex() {
    return storage.lastIndex();
  }

  boolean mayAppend() {
    return !state.isLeader() || !appender.isFull();
  }

  boolean admitEntries(Message message) {
    boolean hasMemory = !appender.isFull();
    if (!hasMemory && message.getEntriesCount() > 0) {
      memory.appendDropped(node);
    }
    return hasMemory && space.admit(message);
  }

  /** Frees the cached entries that Raft no longer needs. */
  void evict() {
    storage.evict(state.raft.releasableIndex());
  }

  /**
   * Notes that Raft has no further {@link Ready}, so that the reservations of this burst are over.
   */
  void flushed() {
    space.flushed();
    catchUp.flushed();
    reader.flushed();
  }

  /** Returns the reserved disk space and the permits for reads to the host. */
  void releaseReservations() {
    space.flushed();
    catchUp.release();
    reader.release();
  }
}
