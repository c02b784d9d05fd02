// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * {@link Flux#takeUntilOther} for a publisher that signals on another thread. That operator may
 * complete before its {@code onSubscribe} has arrived. A following {@code concatWith} then requests
 * from the wrong source, and never terminates.
 */
public final class TakeUntil {

  private TakeUntil() {}

  /** Returns an operator that subscribes to the other publisher at the first request. */
  public static <T> Function<Flux<T>, Flux<T>> other(Publisher<?> other) {
    return source ->
        Flux.defer(
            () -> {
              Sinks.Empty<Void> requested = Sinks.empty();
              return source
                  .doOnRequest(count -> requested.tryEmitEmpty())
                  .takeUntilOther(requested.asMono().thenMany(other));
            });
  }
}
