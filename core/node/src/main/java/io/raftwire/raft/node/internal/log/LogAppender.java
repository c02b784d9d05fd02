// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import io.raftwire.raft.Ready;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes a group's {@link Ready.Append}s to the host's log, and returns them in order once they are
 * durable. A change of only the commit index waits for the next write, or for a tick interval
 * without one. Accessed on the Raft thread.
 */
public final class LogAppender {

  // The heap of a message besides its entries.
  private static final int OVERHEAD_BYTES = 256;
  private static final int MAX_WAITING_MESSAGES = 1024;

  /** A write in progress, and the actions that wait for it. */
  private static final class Pending {
    final List<Runnable> actions = new ArrayList<>(2);
    long bytes;
  }

  private final LogWriter writer;
  private final GroupLog log;
  private final Executor raftThread;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>(1);
  private final MemoryBudget.Share pendingBytes;
  private HardState hardState;
  private boolean commitChanged;
  // The commit index that is durable once the pending writes are. A node starts with a durable log.
  private long syncedCommit;
  private boolean wroteEntries;

  public LogAppender(LogWriter writer, MemoryBudget unwritten, GroupLog log, Executor raftThread) {
    this.writer = writer;
    this.log = log;
    this.pendingBytes = unwritten.share();
    this.raftThread = raftThread;
    this.hardState = log.hardState();
    this.syncedCommit = hardState.getCommit();
  }

  public void append(Ready.Append append, Runnable onDurable) {
    boolean mustSync = !append.entries().isEmpty() || append.snapshot() != null;
    if (append.hardState() != null) {
      mustSync |= changesTermOrVote(append.hardState());
      hardState = append.hardState();
      commitChanged = true;
    }
    if (mustSync) {
      wroteEntries = true;
      HardState state = takeHardState();
      syncedCommit = hardState.getCommit();
      submit(() -> write(append, state), append.entries().size(), true);
    } else if (pending.isEmpty()) {
      onDurable.run();
      return;
    }
    long bytes = OVERHEAD_BYTES;
    for (Entry entry : append.entries()) {
      bytes += entry.getSerializedSize();
    }
    pendingBytes.add(bytes);
    pending.getLast().bytes += bytes;
    pending.getLast().actions.add(onDurable);
  }

  private void write(Ready.Append append, @Nullable HardState state) throws IOException {
    Snapshot snapshot = append.snapshot();
    if (snapshot != null) {
      long index = snapshot.getMetadata().getIndex();
      log.install(snapshot, state == null ? null : state.toBuilder().setCommit(index).build());
    }
    log.append(append.entries(), state);
  }

  /** Sends a message once the entries appended so far are durable, or drops it if the disk lags. */
  public void afterWrites(Runnable send) {
    if (pending.isEmpty()) {
      send.run();
    } else if (pending.getLast().actions.size() < MAX_WAITING_MESSAGES) {
      pending.getLast().actions.add(send);
    }
  }

  /** Calls back once the durable commit index is at least the given one. Writes only if needed. */
  public void syncCommit(long index, Runnable onDurable) {
    if (index > syncedCommit) {
      HardState state = takeHardState();
      syncedCommit = hardState.getCommit();
      submit(() -> log.append(List.of(), state), 0, true);
    }
    if (pending.isEmpty()) {
      onDurable.run();
    } else {
      pending.getLast().actions.add(onDurable);
    }
  }

  /** Writes the commit index, unless the next entries are likely to carry it. */
  public void tick() {
    if (!wroteEntries) {
      flush();
    }
    wroteEntries = false;
  }

  /** Writes the commit index, without an fsync. */
  public void flush() {
    if (commitChanged) {
      HardState state = takeHardState();
      submit(() -> log.append(List.of(), state), 0, false);
    }
  }

  public void compact(Snapshot snapshot, long keepFrom, Runnable onDurable) {
    submit(() -> log.compact(snapshot, keepFrom), 0, true);
    pending.getLast().actions.add(onDurable);
  }

  private @Nullable HardState takeHardState() {
    HardState changed = commitChanged ? hardState : null;
    commitChanged = false;
    return changed;
  }

  private void submit(LogWriter.Write write, int entries, boolean sync) {
    pending.add(new Pending());
    writer.write(write, entries, sync, () -> raftThread.execute(this::written));
  }

  private void written() {
    Pending done = pending.remove();
    pendingBytes.release(done.bytes);
    done.actions.forEach(Runnable::run);
  }

  public boolean isIdle() {
    return pending.isEmpty() && !commitChanged;
  }

  /** Returns whether the disk is so far behind that messages from the leader should be dropped. */
  public boolean isFull() {
    return pendingBytes.isFull();
  }

  /** Returns the memory to the host. */
  public void release() {
    pendingBytes.close();
  }

  public boolean isWriting() {
    return !pending.isEmpty();
  }

  private boolean changesTermOrVote(HardState next) {
    return next.getTerm() != hardState.getTerm() || next.getVote() != hardState.getVote();
  }
}
