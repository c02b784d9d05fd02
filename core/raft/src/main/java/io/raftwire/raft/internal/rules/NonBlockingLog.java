// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import io.raftwire.raft.CompactedException;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.internal.rules.BackgroundReader.Read;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The log as the algorithm sees it, which never reads the disk. Committed entries that are not
 * cached, as after a restart, are read on another thread, one batch at a time. {@link CatchUp} does
 * the same for lagging members.
 */
public final class NonBlockingLog implements LogStorage {

  private final LogStorage log;
  private final BackgroundReader reader;
  private @Nullable Read load;

  // The entries are kept only until the end of the burst, so a group whose applier is stuck holds
  // no memory here.
  private List<Entry> loaded = List.of();
  private @Nullable Read finished;

  public NonBlockingLog(LogStorage log, BackgroundReader reader) {
    this.log = log;
    this.reader = reader;
  }

  @Override
  public boolean prefetch(long from, long to, long maxBytes) {
    if (isLoaded(from) || !log.isEvicted(from)) {
      return true;
    }
    if (load == null) {
      load = reader.submit(() -> read(from, to, maxBytes), this::finish);
    }
    return false;
  }

  private List<Entry> read(long from, long to, long maxBytes) {
    try {
      return log.entries(from, to, maxBytes);
    } catch (CompactedException e) {
      // The leader's snapshot has replaced the entries meanwhile.
      return List.of();
    }
  }

  private void finish(List<Entry> entries) {
    flushed();
    finished = load;
    load = null;
    loaded = entries;
  }

  private boolean isLoaded(long from) {
    return !loaded.isEmpty() && loaded.get(0).getIndex() == from;
  }

  @Override
  public List<Entry> entries(long from, long to, long maxBytes) {
    if (!isLoaded(from)) {
      return log.cachedEntries(from, to, maxBytes);
    }
    int count = 1;
    long bytes = loaded.get(0).getSerializedSize();
    for (; count < Math.min(loaded.size(), to - from); count++) {
      bytes += loaded.get(count).getSerializedSize();
      if (bytes > maxBytes) {
        break;
      }
    }
    return loaded.subList(0, count);
  }

  /** Discards the loaded entries, which the algorithm has had the chance to take. */
  public void flushed() {
    if (finished != null) {
      finished.release();
      finished = null;
      loaded = List.of();
    }
  }

  /** Returns whether a read has completed since the last call of {@link #flushed}. */
  public boolean hasLoaded() {
    return finished != null;
  }

  public boolean isIdle() {
    return load == null;
  }

  /** Returns a count that changes as the read comes closer to its turn, or -1 without a read. */
  public long readProgress() {
    return load == null ? -1 : load.progress();
  }

  /** Ends the read, if there is one. */
  public void release() {
    flushed();
    if (load != null) {
      load.release();
      load = null;
    }
  }

  @Override
  public HardState hardState() {
    return log.hardState();
  }

  @Override
  public ConfState confState() {
    return log.confState();
  }

  @Override
  public long firstIndex() {
    return log.firstIndex();
  }

  @Override
  public long lastIndex() {
    return log.lastIndex();
  }

  @Override
  public long term(long index) {
    return log.term(index);
  }

  @Override
  public boolean hasConfChange(long from, long to, long pageBytes) {
    return log.hasConfChange(from, to, pageBytes);
  }

  @Override
  public Optional<Snapshot> snapshot() {
    return log.snapshot();
  }
}
