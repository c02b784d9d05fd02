// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.InternalApi;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * The read-only view that {@link RawNode} has of the persisted state (etcd: {@code Storage}). The
 * application persists the contents of each {@link Ready}, after which these methods must reflect
 * them.
 *
 * <p>Methods are called on the thread that drives the node, possibly while another thread saves.
 * They must not wait for that write, which would delay the heartbeats. Any undocumented exception
 * propagates to the caller of the node, which must not be used afterwards.
 */
public interface LogStorage {

  /** Returns the last persisted term, vote and commit index, or the default instance. */
  HardState hardState();

  /** Returns the configuration of the latest snapshot, or the default instance. */
  ConfState confState();

  /**
   * Returns the unsigned index of the first available entry, or of the next entry if the log is
   * empty. Earlier entries are covered by a snapshot.
   */
  long firstIndex();

  /** Returns the unsigned index of the last entry, or of the snapshot if no entry follows it. */
  long lastIndex();

  /**
   * Returns the unsigned term of an entry from {@code firstIndex() - 1} to {@code lastIndex()}. The
   * term at {@code firstIndex() - 1} is retained after compaction; at index 0 it is 0.
   *
   * @throws CompactedException if the index has been compacted in the meantime
   */
  long term(long index);

  /**
   * Returns the entries in the range {@code [from, to)}, limited to a total size.
   *
   * @param maxBytes the maximum sum of the entries' {@code getSerializedSize()}; at least one entry
   *     is returned regardless of its size. A storage may return fewer than would fit, to bound the
   *     time that a call takes.
   * @return a list that is not modified afterwards
   * @throws CompactedException if {@code from} is before {@code firstIndex()}
   */
  List<Entry> entries(long from, long to, long maxBytes);

  /**
   * Returns whether {@link #entries} would wait for the disk if it started at this unsigned index.
   * A {@code RaftDriver} then calls it on another thread, possibly beside other calls, so that a
   * slow read delays no heartbeat. The default is false.
   */
  default boolean isEvicted(long index) {
    return false;
  }

  /**
   * Like {@link #entries}, but returns none instead of reading from the disk.
   *
   * @hidden
   */
  @InternalApi
  default List<Entry> cachedEntries(long from, long to, long maxBytes) {
    return isEvicted(from) ? List.of() : entries(from, to, maxBytes);
  }

  /**
   * Returns whether the first of the committed entries in {@code [from, to)} can be read now. A
   * storage that must not block returns false, loads up to {@code maxBytes} on another thread, and
   * then has the application call {@link RawNode#hasReady} again. Its {@link #entries} returns none
   * if the first entry is not in memory; a {@link BacklogPacer} must then read it for a lagging
   * member.
   *
   * @hidden
   */
  @InternalApi
  default boolean prefetch(long from, long to, long maxBytes) {
    return true;
  }

  /**
   * Returns whether an entry in {@code [from, to)} is a configuration change. The default reads the
   * entries, so a storage that overrides {@link #prefetch} must override this too.
   *
   * @param pageBytes the size to read at a time
   * @hidden
   */
  @InternalApi
  default boolean hasConfChange(long from, long to, long pageBytes) {
    for (long next = from; next != to; ) {
      List<Entry> page = entries(next, to, pageBytes);
      if (Entries.hasConfChange(page)) {
        return true;
      }
      next += page.size();
    }
    return false;
  }

  /**
   * Returns whether the algorithm may read this storage on an event loop, because only the read of
   * an evicted entry blocks.
   *
   * @hidden
   */
  @InternalApi
  default boolean suitsEventLoop() {
    return false;
  }

  /**
   * Returns the latest snapshot, to be sent to a lagging member. Its data may be empty if it is
   * transferred out of band. The metadata must be complete, with the fields that etcd lacks.
   *
   * @return empty if the snapshot is temporarily unavailable; the node retries later
   */
  Optional<Snapshot> snapshot();
}
