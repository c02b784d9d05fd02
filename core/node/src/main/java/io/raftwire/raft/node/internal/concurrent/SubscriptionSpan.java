// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import io.raftwire.raft.node.spi.RequestTracer.Span;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Ties a span to a subscription. The span ends once, and receives nothing after that, although a
 * proposal outlives its subscription and a cancellation may cross the result. Thread-safe.
 */
public final class SubscriptionSpan {

  private final Span span;

  // Guarded by this.
  private boolean ended;

  private SubscriptionSpan(Span span) {
    this.span = span;
  }

  /** Returns a request that starts a span for each subscription. */
  public static <T extends @Nullable Object> Mono<T> around(
      Function<ContextView, Span> start, Function<SubscriptionSpan, Mono<T>> request) {
    return Mono.deferContextual(
        context -> {
          SubscriptionSpan traced = new SubscriptionSpan(start.apply(context));
          return request
              .apply(traced)
              .doOnSuccess(result -> traced.end(Span::succeeded))
              .doOnError(error -> traced.end(span -> span.failed(error)))
              .doOnCancel(() -> traced.end(Span::cancelled));
        });
  }

  public synchronized void committed() {
    if (!ended) {
      span.committed();
    }
  }

  public synchronized void applied() {
    if (!ended) {
      span.applied();
    }
  }

  private void end(Consumer<Span> outcome) {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
    }
    // Outside of the lock, so that the Raft thread never waits while a span is exported.
    outcome.accept(span);
  }
}
