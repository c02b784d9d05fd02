// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Bounds how long a client's event loop signals the responses that it reads before it runs its
 * tasks again. One worker signals the rest in order. Slow subscribers would otherwise delay the
 * keepalives and all later responses. Unlike the work in one of the {@link Turns}, the reading
 * itself stays on the loop.
 */
public final class ReadTurn {

  // A turn belongs to the loop, because without duplex each response has its own connection.
  private static final ThreadLocal<@Nullable ReadTurn> CURRENT = new ThreadLocal<>();

  private final long startNanos = System.nanoTime();
  private final Scheduler.Worker backlog = TransportThreads.WORKERS.createWorker();

  private ReadTurn() {}

  /** Begins a turn of the calling event loop, unless it is in one. */
  public static void begin(Executor loop) {
    if (CURRENT.get() == null) {
      loop.execute(() -> CURRENT.set(null));
      CURRENT.set(new ReadTurn());
    }
  }

  /** Signals a subscriber now, unless the calling thread is in a turn that is over. */
  static void signal(Runnable signal) {
    ReadTurn turn = CURRENT.get();
    if (turn == null || System.nanoTime() - turn.startNanos < Turns.MAX_NANOS) {
      signal.run();
    } else {
      turn.backlog.schedule(signal);
    }
  }
}
