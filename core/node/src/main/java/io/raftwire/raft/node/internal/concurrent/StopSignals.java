// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.spi.Environment.Pool;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Signals the steps and the end of a stop, whatever the subscribers do. They may block all results
 * threads on a lock whose holder waits for the stop. Thread-safe.
 *
 * <p>A signal follows the results that are queued, so that the pending requests have failed when a
 * stop completes. If that takes a second, it overtakes them on threads that have no cap.
 */
public final class StopSignals {

  private static final Duration OVERTAKE_AFTER = Duration.ofSeconds(1);
  private static final ElasticPool.Limits LIMITS =
      new ElasticPool.Limits(1, Integer.MAX_VALUE, Duration.ofMillis(10), Duration.ofSeconds(1));

  // The threads of the results have lower numbers.
  private static final int FIRST_WORKER = 1 << 20;

  private final SupervisedEnvironment environment;
  private final ElasticPool spare;

  public StopSignals(SupervisedEnvironment environment) {
    this.environment = environment;
    this.spare = environment.newSubscriberPool(thread -> FIRST_WORKER + thread, LIMITS);
  }

  /** Like {@code publishOn(results)}, with a task for each subscriber. */
  public Mono<Void> publish(Mono<Void> signal, Scheduler results) {
    Mono<Void> turn =
        Mono.firstWithSignal(
            Mono.<Void>empty().hide().publishOn(results),
            Mono.delay(OVERTAKE_AFTER, environment.scheduler(Pool.TIMER))
                .then(Mono.<Void>create(sink -> spare.execute(sink::success))));
    return IsolatedSubscriber.protect(
        signal.onErrorResume(cause -> turn.then(Mono.error(cause))).then(turn), environment);
  }
}
