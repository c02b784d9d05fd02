// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import io.raftwire.MemberId;
import io.raftwire.raft.BacklogPacer;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.RawNode;
import io.raftwire.raftpb.Entry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Paces a leader's backlogs. When a host returns, thousands of leaders have one for it. They read
 * only what the transport has capacity for, and from the disk only on another thread, since the
 * algorithm's must not wait for it.
 */
public final class CatchUp implements BacklogPacer {

  /** The transport's queues. */
  @FunctionalInterface
  public interface Capacity {
    /** Returns whether a member's queue can take an append of this size. From any thread. */
    boolean has(MemberId member, long bytes);
  }

  // The transport sees appends only with the next Ready. Two per acknowledgement widen the window.
  private static final int MAX_UNSENT_APPENDS = 2;

  private static final int MIN_APPEND_BYTES = 32 << 10;

  private final RawNode raft;
  private final LogStorage log;
  private final BackgroundReader reader;
  private final Capacity capacity;
  private final long maxAppendBytes;
  private final Map<Long, Integer> unsent = new HashMap<>();
  private final Map<Long, BackgroundReader.Read> reads = new TreeMap<>();

  public CatchUp(
      RawNode raft,
      LogStorage log,
      BackgroundReader reader,
      Capacity capacity,
      long maxAppendBytes) {
    this.raft = raft;
    this.log = log;
    this.reader = reader;
    this.capacity = capacity;
    this.maxAppendBytes = maxAppendBytes;
  }

  @Override
  public long acquire(long to, long next, long bytes) {
    MemberId member = MemberId.of(to);
    if (reads.containsKey(to) || !capacity.has(member, bytes)) {
      return 0;
    }
    if (log.isEvicted(next)) {
      reads.put(
          to,
          reader.submit(
              // The transport may have filled while the read waited for its turn.
              () -> capacity.has(member, bytes) ? read(next, bytes) : List.of(),
              entries -> send(to, entries)));
      return 0;
    }
    return unsent.merge(to, 1, Integer::sum) <= MAX_UNSENT_APPENDS ? limitAfter(bytes) : 0;
  }

  // Slow start, so that the previous append is a fair estimate of the next.
  private long limitAfter(long bytes) {
    return Math.min(Math.max(MIN_APPEND_BYTES, 2 * bytes), maxAppendBytes);
  }

  /** Notes that the appends so far have been passed to the transport. */
  public void flushed() {
    unsent.clear();
  }

  /** Ends the reads. */
  public void release() {
    reads.values().forEach(BackgroundReader.Read::release);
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
      raft.sendBacklog(to, entries);
    }
  }
}
