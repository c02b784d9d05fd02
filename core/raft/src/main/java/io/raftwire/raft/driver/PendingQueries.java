// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** The queries whose read index is applied, and which wait for the apply stage's thread. */
final class PendingQueries {

  private record Query<T>(Requester<T> requester, Callable<? extends @Nullable T> function) {
    void run() {
      try {
        requester.success(function.call());
      } catch (Throwable e) {
        requester.error(e);
      }
    }
  }

  private final Queue<Query<?>> waiting = new ConcurrentLinkedQueue<>();
  private volatile boolean ticked;
  private boolean hadTurn;

  <T> void add(Requester<T> requester, Callable<? extends @Nullable T> function) {
    waiting.add(new Query<>(requester, function));
  }

  <T> void remove(Requester<T> requester, Callable<? extends @Nullable T> function) {
    waiting.remove(new Query<>(requester, function));
  }

  void tick() {
    ticked = true;
  }

  /**
   * Returns whether the queries run next. They take turns with the commands, so neither starves.
   */
  boolean takeTurn(boolean commandsWait) {
    hadTurn = !waiting.isEmpty() && !(hadTurn && commandsWait);
    return hadTurn;
  }

  /** Runs the waiting queries until the next tick, since a long turn would look like a hang. */
  void run() {
    ticked = false;
    for (int left = waiting.size(); left > 0 && !ticked; left--) {
      Query<?> query = waiting.poll();
      if (query != null) {
        query.run();
      }
    }
  }

  void fail(Throwable cause) {
    for (Query<?> query; (query = waiting.poll()) != null; ) {
      query.requester().error(cause);
    }
  }
}
