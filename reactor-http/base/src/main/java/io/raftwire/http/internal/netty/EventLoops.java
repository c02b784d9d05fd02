// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.channel.EventLoop;
import io.raftwire.http.config.RaftHttpConfig;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.netty.resources.LoopResources;

/**
 * The event loops of a transport: one group for streams, another for request-response exchanges.
 * Loops supplied by the application serve both purposes, and the application disposes them. The
 * connector starts the loops for requests, and those start the loops for streams when they move a
 * connection, so no thread inherits a caller's context.
 */
public final class EventLoops {

  private final @Nullable LoopResources provided;
  private final LoopResources requests;
  private final LoopResources streams;
  private final LinkThread links;
  private volatile @Nullable EventLoop shared;
  private boolean closed;

  public EventLoops(RaftHttpConfig config) {
    this.provided = config.loopResources();
    int loops = OwnLoops.defaultThreads();
    String name = "raftwire-" + config.id();
    this.requests = provided != null ? provided : new OwnLoops(name + "-http", loops);
    this.streams = provided != null ? provided : new OwnLoops(name + "-stream", loops);
    this.links = new LinkThread(name + "-link");
  }

  public Scheduler linkScheduler() {
    return links.asScheduler();
  }

  public LoopResources requests() {
    return requests;
  }

  public EventLoop nextForStream() {
    EventLoop only = shared;
    return only != null ? only : streams.onServer(LoopResources.DEFAULT_NATIVE).next();
  }

  /** Puts all further streams on one loop. The application's loops may be busy with other work. */
  public synchronized Optional<Executor> share() {
    // Reactor Netty would create the loops again.
    if (provided != null || closed) {
      return Optional.empty();
    }
    EventLoop loop = nextForStream();
    shared = loop;
    // The thread would otherwise inherit the context of whichever caller has the first task.
    loop.execute(() -> {});
    return Optional.of(task -> execute(loop, task));
  }

  private static void execute(EventLoop loop, Runnable task) {
    if (loop.isShuttingDown()) {
      throw new RejectedExecutionException("the transport has stopped");
    } else if (!loop.inEventLoop()) {
      executeFromOutside(loop, task);
      return;
    }
    // With execute, a chain of tasks would keep the loop from reading its streams. A loop that
    // shuts down cancels its scheduled tasks, however.
    loop.schedule(task, 0, TimeUnit.NANOSECONDS)
        .addListener(
            scheduled -> {
              if (scheduled.isCancelled()) {
                task.run();
              }
            });
  }

  // Netty accepts a task that it will never run if the loop shuts down during the call.
  private static void executeFromOutside(EventLoop loop, Runnable task) {
    AtomicBoolean claimed = new AtomicBoolean();
    loop.execute(
        () -> {
          if (!claimed.getAndSet(true)) {
            task.run();
          }
        });
    if (loop.isShutdown() && !claimed.getAndSet(true)) {
      throw new RejectedExecutionException("the transport has stopped");
    }
  }

  public Mono<Void> close() {
    // Streams first: Reactor Netty is notified of a stream's close on its request's event loop.
    return provided != null
        ? links.stop()
        : Flux.concatDelayError(links.stop(), streams.disposeLater(), requests.disposeLater())
            .doFirst(this::refuseSharing)
            .then();
  }

  private synchronized void refuseSharing() {
    closed = true;
  }
}
