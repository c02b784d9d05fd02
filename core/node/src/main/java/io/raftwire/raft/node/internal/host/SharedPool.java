// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.host;

import io.raftwire.raft.node.internal.support.HostConfig;
import io.raftwire.raft.node.spi.Environment;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Runs tasks in the order of their arrival on whichever worker of a pool is free. It is for
 * application code, which may block: a group that was pinned would wait for its neighbour.
 *
 * <p>While tasks wait, a worker that has been in the same task for half an election timeout no
 * longer counts towards the size, and a spare one takes its place. Since the waiting tasks may
 * block too, a few more are started for each, so that the first hundreds are passed in a few
 * election timeouts.
 */
public final class SharedPool implements Executor {

  private static final int PROBES_PER_BLOCKED = 3;

  // Beyond this, workers are only replaced one by one. A slow disk makes every task look blocked,
  // and would otherwise start a thread for each of thousands of groups.
  private static final int MAX_PROBED = 256;

  private final HostConfig config;
  private final Environment.Pool pool;
  private final int size;
  private final int maxSize;

  // Guarded by this. The sets hold workers; the suspects were busy at the last inspection.
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final BitSet busy = new BitSet();
  private final BitSet suspects = new BitSet();
  private final BitSet blocked = new BitSet();
  private int probes;
  private long completed;
  private boolean inspecting;

  /** Creates a pool that never has more spare workers than there can be groups to use them. */
  public SharedPool(HostConfig config, Environment.Pool pool, int size, int maxGroups) {
    this.config = config;
    this.pool = pool;
    this.size = size;
    this.maxSize = Math.max(size, maxGroups);
  }

  /** Runs a task. An error that it throws terminates the host. */
  @Override
  public synchronized void execute(Runnable task) {
    waiting.add(task);
    dispatch();
  }

  /** Returns the number of tasks that have returned. */
  public synchronized long completed() {
    return completed;
  }

  private void dispatch() {

    while (!waiting.isEmpty()
        && busy.cardinality() < Math.min(maxSize, size + blocked.cardinality() + probes)) {
      int worker = busy.nextClearBit(0);
      Runnable task = waiting.element();
      config.environment().scheduler(pool, worker).schedule(() -> run(worker, task));
      // The state changes last, so that a failure to schedule loses neither worker nor task.
      busy.set(worker);
      waiting.remove();
    }
    if (waiting.isEmpty()) {
      probes = 0;
    } else if (!inspecting && busy.cardinality() < maxSize) {
      inspecting = true;
      config
          .environment()
          .scheduler(Environment.Pool.RAFT)
          .schedule(this::inspect, config.electionTimeout().toNanos() / 2, TimeUnit.NANOSECONDS);
    }
  }

  private void run(int worker, Runnable task) {
    try {
      task.run();
    } finally {
      finished(worker);
    }
  }

  private synchronized void finished(int worker) {
    completed++;
    busy.clear(worker);
    suspects.clear(worker);
    blocked.clear(worker);
    dispatch();
  }

  private synchronized void inspect() {
    inspecting = false;
    int before = blocked.cardinality();
    blocked.or(suspects);
    int after = blocked.cardinality();
    probes = Math.min(Math.max(0, MAX_PROBED - after), PROBES_PER_BLOCKED * (after - before));
    dispatch();
    suspects.or(busy);
  }
}
