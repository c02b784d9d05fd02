// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.raftwire.TransportStoppedException;
import io.raftwire.internal.TransportThreads;
import io.raftwire.internal.linkage.Linkage;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.netty.resources.LoopResources;

/**
 * Starts a transport's own event loops from a thread without context. Reactor Netty takes no thread
 * factory, and creates a loop's thread on the thread that submits the first task. The loop would
 * keep that caller's inheritable thread-local values and context class loader. Thread-safe.
 */
public final class LoopStarter {
  private final LoopResources loops;
  private final Mono<Void> started =
      Mono.<Void>create(
              sink -> TransportThreads.newThread(() -> start(sink), "raftwire-starter").start())
          .cache();

  // Guarded by this. Reactor Netty would create loops even after they were disposed.
  private boolean closed;

  public LoopStarter(LoopResources loops) {
    this.loops = loops;
  }

  /** Completes when every loop has its thread. The first subscription starts them. */
  public Mono<Void> started() {
    return started;
  }

  private void start(MonoSink<Void> sink) {
    try {
      startUnlessClosed();
    } catch (RuntimeException | Error e) {
      sink.error(Linkage.explain(e));
      return;
    }
    sink.success();
  }

  private synchronized void startUnlessClosed() {
    if (closed) {
      throw new TransportStoppedException("start the event loops");
    }
    loops.onServer(LoopResources.DEFAULT_NATIVE).forEach(loop -> loop.execute(() -> {}));
  }

  /** Prevents a later start, so that the caller can dispose the loops. */
  public synchronized void close() {
    closed = true;
  }
}
