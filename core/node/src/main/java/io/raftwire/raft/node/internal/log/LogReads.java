// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import io.raftwire.raft.CompactedException;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.LogAccess;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

/** The pending calls of {@link LogAccess#read}. Accessed on the Raft thread. */
public final class LogReads {

  private record Read(Request<List<Entry>> request, long from, long maxBytes) {}

  private final NodeContext node;
  private final GroupLog log;
  private final Consumer<Throwable> onFailure;
  private final Queue<Read> waiting = new PriorityQueue<>(1, Comparator.comparingLong(Read::from));

  public LogReads(NodeContext node, GroupLog log, Consumer<Throwable> onFailure) {
    this.node = node;
    this.log = log;
    this.onFailure = onFailure;
  }

  public void add(Request<List<Entry>> request, long from, long maxBytes) {
    waiting.add(new Read(request, from, maxBytes));
  }

  public void serve(long committedIndex) {
    while (!waiting.isEmpty() && waiting.element().from() <= committedIndex) {
      Read read = waiting.remove();
      if (!read.request().isDone()) {
        node.scheduler(Environment.Pool.IO).schedule(() -> read(read, committedIndex));
      }
    }
  }

  /** Discards the reads that were cancelled. */
  public void tick() {
    waiting.removeIf(read -> read.request().isDone());
  }

  private void read(Read read, long committedIndex) {
    try {
      read.request().complete(log.entries(read.from(), committedIndex + 1, read.maxBytes()));
    } catch (CompactedException e) {
      read.request().fail(e);
    } catch (RuntimeException e) {
      onFailure.accept(e);
    }
  }
}
