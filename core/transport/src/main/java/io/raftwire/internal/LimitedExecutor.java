// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/** Passes a limited number of tasks at a time to another executor, and queues the others. */
final class LimitedExecutor implements Executor {

  private final Executor executor;

  // Guarded by this.
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int free;

  LimitedExecutor(Executor executor, int limit) {
    this.executor = executor;
    this.free = limit;
  }

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      if (free == 0) {
        waiting.add(task);
        return;
      }
      free--;
    }
    executor.execute(() -> run(task));
  }

  private void run(Runnable task) {
    try {
      task.run();
    } finally {
      Runnable next;
      synchronized (this) {
        free++;
        next = waiting.poll();
      }
      if (next != null) {
        execute(next);
      }
    }
  }
}
