// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.replica;

import io.raftwire.raft.node.internal.host.LogWriter;
import io.raftwire.raft.node.internal.support.MemoryBudget;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.storage.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes a group's {@code MsgStorageAppend}s to the host's log, and returns them in order once they
 * are durable. A change of only the commit index waits for the next write, or for a tick interval
 * without one. Accessed on the Raft thread.
 */
final class LogAppender {

  // The heap of a message besides its entries.
  private static final int OVERHEAD_BYTES = 256;
  private static final int MAX_WAITING_MESSAGES = 1024;

  /** A write in progress, and the actions that wait for it. */
  private static final class Pending {
    final List<Runnable> actions = new ArrayList<>(2);
    long bytes;
  }

  private final NodeContext node;
  private final LogWriter writer;
  private final GroupLog log;
  private final Executor raftThread;
  private final ArrayDeque<Pending> pending = new ArrayDeque<>();
  private final MemoryBudget.Share pendingBytes;
  private HardState hardState;
  private boolean commitChanged;
  // The commit index that is durable once the pending writes are. A node starts with a durable log.
  private long syncedCommit;
  private boolean wroteEntries;
  private long lastProgress;

  LogAppender(
      NodeContext node,
      LogWriter writer,
      MemoryBudget unwritten,
      GroupLog log,
      Executor raftThread) {
    this.node = node;
    this.writer = writer;
    this.log = log;
    this.pendingBytes = unwritten.share();
    this.raftThread = raftThread;
    this.hardState = log.hardState();
    this.syncedCommit = hardState.getCommit();
  }

  void append(Message message, Runnable onDurable) {
    boolean mustSync = message.getEntriesCount() > 0 || message.hasSnapshot();
    if (message.hasTerm()) {
      mustSync |=
          message.getTerm() != hardState.getTerm() || message.getVote() != hardState.getVote();
      hardState =
          HardState.newBuilder()
              .setTerm(message.getTerm())
              .setVote(message.getVote())
              .setCommit(message.getCommit())
              .build();
      commitChanged = true;
    }
    if (mustSync) {
      wroteEntries = true;
      HardState state = takeHardState();
      syncedCommit = hardState.getCommit();
      submit(() -> write(message, state), message.getEntriesCount(), true);
    } else if (pending.isEmpty()) {
      onDurable.run();
      return;
    }
    long bytes = OVERHEAD_BYTES;
    for (Entry entry : message.getEntriesList()) {
      bytes += entry.getSerializedSize();
    }
    pendingBytes.add(bytes);
    pending.getLast().bytes += bytes;
    pending.getLast().actions.add(onDurable);
  }

  private void write(Message message, @Nullable HardState state) throws IOException {
    if (message.hasSnapshot()) {
      long index = message.getSnapshot().getMetadata().getIndex();
      log.install(
          message.getSnapshot(), state == null ? null : state.toBuilder().setCommit(index).build());
    }
    log.append(message.getEntriesList(), state);
  }

  /** Sends a message once the entries appended so far are durable, or drops it if the disk lags. */
  void afterWrites(Runnable send) {
    if (pending.isEmpty()) {
      send.run();
    } else if (pending.getLast().actions.size() < MAX_WAITING_MESSAGES) {
      pending.getLast().actions.add(send);
    }
  }

  /** Calls back once the durable commit index is at least the given one. Writes only if needed. */
  void syncCommit(long index, Runnable onDurable) {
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
  void tick() {
    if (!wroteEntries) {
      flush();
    }
    wroteEntries = false;
  }

  /** Writes the commit index, without an fsync. */
  void flush() {
    if (commitChanged) {
      HardState state = takeHardState();
      submit(() -> log.append(List.of(), state), 0, false);
    }
  }

  void compact(Snapshot snapshot, long keepFrom, Runnable onDurable) {
    submit(() -> log.compact(snapshot, keepFrom), 0, true);
    pending.getLast().actions.add(onDurable);
  }

  private @Nullable HardState takeHardState() {
    HardState changed = commitChanged ? hardState : null;
    commitChanged = false;
    return changed;
  }

  private void submit(LogWriter.Write write, int entries, boolean sync) {
    if (pending.isEmpty()) {
      lastProgress = node.now();
    }
    pending.add(new Pending());
    writer.write(write, entries, sync, () -> raftThread.execute(this::written));
  }

  private void written() {
    Pending done = pending.remove();
    pendingBytes.release(done.bytes);
    lastProgress = node.now();
    done.actions.forEach(Runnable::run);
  }

  boolean isIdle() {
    return pending.isEmpty() && !commitChanged;
  }

  /** Returns whether the disk is so far behind that messages from the leader should be dropped. */
  boolean isFull() {
    return pendingBytes.isFull();
  }

  /** Returns the memory to the host. */
  void release() {
    pendingBytes.close();
  }

  /** Returns for how many nanoseconds no pending write has completed, beyond the allowance. */
  long stalledNanos() {
    return pending.isEmpty() ? 0 : Math.max(0, node.now() - lastProgress - writer.allowanceNanos());
  }

  /** Returns how long a write may take at the disk's recent speed. */
  long allowanceNanos() {
    return writer.allowanceNanos();
  }

  /** Like {@link #stalledNanos}, but also for the writes of the host's other groups. */
  long logStalledNanos() {
    return Math.max(stalledNanos(), writer.stalledNanos());
  }

  /** Returns whether a message holds a vote that has not been written yet. */
  boolean isNewVote(Message message) {
    return message.getVote() != 0
        && (message.getTerm() != hardState.getTerm() || message.getVote() != hardState.getVote());
  }
}
