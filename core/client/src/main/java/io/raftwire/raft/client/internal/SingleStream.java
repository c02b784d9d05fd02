// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * One call of {@code proposeAll}. Its producer has one subscriber at a time, and none after the one
 * that has taken a command. A cold producer would repeat that command, and a hot one would continue
 * without it, even if it was not applied. Thread-safe.
 */
final class SingleStream {

  private enum Subscription {
    WAITING,
    HAS_COMMAND,
    LEFT
  }

  private static final String REFUSAL =
      "this call of proposeAll has had another subscriber (expected: one; to resume, read the"
          + " state, and call proposeAll again with the commands that it lacks)";

  private final AtomicBoolean claimed = new AtomicBoolean();
  // After a retry, the caller would otherwise never see why the stream has failed.
  private volatile @Nullable Throwable failure;

  /** Returns the results for one subscription, or its refusal as {@code refuse} signals it. */
  <C, R> Flux<R> claim(
      Flux<C> producer, Function<Flux<C>, Flux<R>> exchange, Function<Throwable, Flux<R>> refuse) {
    if (!claimed.compareAndSet(false, true)) {
      return refuse.apply(new RequestException(Reason.RESULT_UNAVAILABLE, true, REFUSAL, failure));
    }
    var own = new AtomicReference<>(Subscription.WAITING);
    Runnable leave =
        () -> {
          if (own.compareAndSet(Subscription.WAITING, Subscription.LEFT)) {
            claimed.set(false);
          }
        };
    // A command can still arrive after a cancellation, when the next subscriber has begun.
    Flux<C> taken =
        producer.takeWhile(
            _ ->
                own.compareAndExchange(Subscription.WAITING, Subscription.HAS_COMMAND)
                    != Subscription.LEFT);
    return exchange
        .apply(taken)
        .doOnError(cause -> failure = cause)
        .doOnTerminate(leave)
        .doOnCancel(leave);
  }
}
