// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.raftwire.internal.ContextFreeScheduler;
import io.raftwire.internal.TransportThreads;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The thread for a transport's reconnect timers and link state, which no application work can
 * delay. It starts with the first task. Unlike {@code Schedulers.newSingle}, it finishes the tasks
 * that are due when it is closed, without waiting for its timers.
 */
final class LinkThread extends ScheduledThreadPoolExecutor {

  private final Sinks.Empty<Void> terminated = Sinks.empty();

  LinkThread(String name) {
    super(1, task -> TransportThreads.newThread(task, name));
    setRemoveOnCancelPolicy(true);
    setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  Scheduler asScheduler() {
    return new ContextFreeScheduler(this);
  }

  Mono<Void> stop() {
    // On the thread itself, because shutdown() waits for locks, which an event loop must not do.
    return Mono.fromRunnable(() -> execute(this::shutdown))
        .onErrorComplete(RejectedExecutionException.class)
        .then(terminated.asMono());
  }

  @Override
  protected void terminated() {
    terminated.tryEmitEmpty();
  }
}
