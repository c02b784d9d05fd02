// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import io.raftwire.MemberId;
import io.raftwire.raft.BacklogPacer;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.LogReader;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Paces a leader's backlogs. When a host returns, thousands of leaders have one for it. They read
 * only what the transport has capacity for, and from the disk only in turn and on an IO thread,
 * since the Raft thread must not wait for it. Accessed on the Raft thread.
 */
public final class CatchUp implements BacklogPacer {

  // The transport sees appends only with the next Ready. Two per acknowledgement widen the window.
  private static final int MAX_UNSENT_APPENDS = 2;

  private static final int MIN_APPEND_BYTES = 32 << 10;

  private final NodeContext node;
  private final LogReader reader;
  private final RaftState state;
  private final Peers peers;
  private final GroupLog log;
  private final Consumer<Throwable> onFailure;
  private final Executor raftThread;
  private final Map<Long, Integer> unsent = new HashMap<>();
  private final Map<Long, LogReader.Read> reads = new TreeMap<>();

  public CatchUp(
      NodeContext node,
      LogReader reader,
      RaftState state,
      Peers peers,
      GroupLog log,
      Executor raftThread,
      Consumer<Throwable> onFailure) {
    this.reader = reader;
    this.node = node;
    this.peers = peers;
    this.log = log;
    this.onFailure = onFailure;
    this.state = state;
    this.raftThread = raftThread;
  }

  @Override
  public long acquire(long to, long next, long bytes) {
    MemberId member = MemberId.of(to);
    if (reads.containsKey(to) || !peers.hasCapacity(member, bytes)) {
      return 0;
    }
    if (log.isEvicted(next)) {
      reads.put(
          to,
          reader.submit(
              node.group(),
              // The transport may have filled while the read waited for its turn.
              () -> peers.hasCapacity(member, bytes) ? read(next, bytes) : List.of(),
              entries -> raftThread.execute(() -> send(to, entries)),
              onFailure));
      return 0;
    }

    return unsent.merge(to, 1, Integer::sum) <= MAX_UNSENT_APPENDS ? limitAfter(bytes) : 0;
  }

  // Slow start, so that the previous append is a fair estimate of the next.
  private long limitAfter(long bytes) {
    return Math.min(Math.max(MIN_APPEND_BYTES, 2 * bytes), node.settings().batchBytes());
  }

  /** Notes that the appends so far have been passed to the transport. */
  public void flushed() {
    unsent.clear();
  }

  /** Ends the reads. */
  public void release() {
    reads.values().forEach(LogReader.Read::release);
  }

  private List<Entry> read(long next, long previousBytes) {
    try {
      return log.entries(next, log.lastIndex() + 1, limitAfter(previousBytes));
    } catch (CompactedException | IllegalArgumentException e) {
      // The log was compacted or truncated meanwhile.
      return List.of();
    }
  }

  // If nothing is sent, the member's next heartbeat response leads to another read.
  private void send(long to, List<Entry> entries) {
    Objects.requireNonNull(reads.remove(to)).release();
    if (!entries.isEmpty()) {
      state.raft.sendBacklog(to, entries);
    }
  }
}
