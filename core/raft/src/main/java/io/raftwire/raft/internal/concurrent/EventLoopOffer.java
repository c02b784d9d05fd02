// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs Raft on the {@linkplain io.raftwire.RaftTransport#shareEventLoop event loop} of its
 * transport, for as long as that runs. Thread-safe.
 */
public final class EventLoopOffer {

  private final AtomicReference<@Nullable Executor> eventLoop = new AtomicReference<>();

  /** Creates an instance without an event loop. */
  public EventLoopOffer() {}

  /** Takes the event loop for the further tasks. */
  public void accept(Executor offered) {
    eventLoop.set(offered);
  }

  /** Runs a task on the event loop, or on another executor if there is none. */
  public void execute(Runnable task, Executor otherwise) {
    Executor loop = eventLoop.get();
    if (loop != null) {
      try {
        loop.execute(task);
        return;
      } catch (RejectedExecutionException stopped) {
        eventLoop.compareAndSet(loop, null);
      }
    }
    otherwise.execute(task);
  }
}
