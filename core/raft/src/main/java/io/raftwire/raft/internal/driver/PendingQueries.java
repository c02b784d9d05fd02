// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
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

  // The apply stage's thread takes from this too, so it is guarded by itself.
  private final Map<Requester<?>, Query<?>> waiting =
      Collections.synchronizedMap(new LinkedHashMap<>());
  private volatile boolean ticked;
  private boolean hadTurn;

  <T> void add(Requester<T> requester, Callable<? extends @Nullable T> function) {
    waiting.put(requester, new Query<>(requester, function));
  }

  void remove(Requester<?> requester) {
    waiting.remove(requester);
  }

  private @Nullable Query<?> poll() {
    synchronized (waiting) {
      return waiting.isEmpty() ? null : waiting.remove(waiting.keySet().iterator().next());
    }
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
      Query<?> query = poll();
      if (query != null) {
        query.run();
      }
    }
  }

  void fail(Throwable cause) {
    for (Query<?> query; (query = poll()) != null; ) {
      query.requester().error(cause);
    }
  }
}
