// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raftpb.Entry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import reactor.core.scheduler.Scheduler;

/**
 * Reads entries that are not cached, for all groups in turn, on the IO threads. Thread-safe.
 *
 * <p>It limits the memory of the entries that have been read and not used yet, and not the number
 * of such reads. After a restart, thousands of groups read a few entries each, and a busy Raft
 * thread takes a while to get to each result. The next read must not wait for that.
 */
public final class LogReader {

  // The heap of an entry or a result, besides the data.
  private static final int OVERHEAD_BYTES = 128;

  private final LongFunction<Scheduler> threads;
  private final int maxRunning;
  private final long maxHeldBytes;

  // Guarded by this, like the state of the reads.
  private final Set<Read> waiting = new LinkedHashSet<>();
  private int running;
  private long heldBytes;
  private final AtomicLong finishedReads = new AtomicLong();

  /** Creates a reader, given each group's IO thread. Running reads may exceed the bytes. */
  public LogReader(LongFunction<Scheduler> threads, int maxRunning, long maxHeldBytes) {
    this.threads = threads;
    this.maxRunning = maxRunning;
    this.maxHeldBytes = maxHeldBytes;
  }

  /** Returns the reader of one group. */
  public BackgroundReader forGroup(long group, Executor raftThread, Consumer<Throwable> onFailure) {
    return (work, onRead) ->
        submit(group, work, entries -> raftThread.execute(() -> onRead.accept(entries)), onFailure);
  }

  /**
   * Queues a read, which the caller must release. The callbacks run on the group's IO thread.
   *
   * @param work reads at most one batch
   */
  public synchronized Read submit(
      long group,
      Callable<List<Entry>> work,
      Consumer<List<Entry>> onRead,
      Consumer<Throwable> onFailure) {
    Read read = new Read(group, work, onRead, onFailure);
    waiting.add(read);
    dispatch();
    return read;
  }

  private void dispatch() {
    while (running < maxRunning && heldBytes < maxHeldBytes && !waiting.isEmpty()) {
      Read next = waiting.iterator().next();
      waiting.remove(next);
      running++;
      next.started = true;
      threads.apply(next.group).schedule(next::run);
    }
  }

  /** A read, from its place in the queue to the use of its entries. */
  public final class Read implements BackgroundReader.Read {

    private final long group;
    private final Callable<List<Entry>> work;
    private final Consumer<List<Entry>> onRead;
    private final Consumer<Throwable> onFailure;
    private volatile boolean started;
    private boolean released;
    private long bytes;

    private Read(
        long group,
        Callable<List<Entry>> work,
        Consumer<List<Entry>> onRead,
        Consumer<Throwable> onFailure) {
      this.group = group;
      this.work = work;
      this.onRead = onRead;
      this.onFailure = onFailure;
    }

    @Override
    public long progress() {
      return started ? 0 : finishedReads.get();
    }

    private void run() {
      List<Entry> entries;
      try {
        entries = work.call();
      } catch (Throwable e) {
        finished(0);
        onFailure.accept(e);
        return;
      }
      long size = OVERHEAD_BYTES;
      for (Entry entry : entries) {
        size += OVERHEAD_BYTES + (long) entry.getData().size();
      }
      finished(size);
      onRead.accept(entries);
    }

    private void finished(long size) {
      synchronized (LogReader.this) {
        running--;
        finishedReads.incrementAndGet();
        bytes = released ? 0 : size;
        heldBytes += bytes;
        dispatch();
      }
    }

    @Override
    public void release() {
      synchronized (LogReader.this) {
        released = true;
        waiting.remove(this);
        heldBytes -= bytes;
        bytes = 0;
        dispatch();
      }
    }
  }
}
