// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Terminates a response stream early and cancels its source. */
public final class Interruption {

  private Interruption() {}

  /**
   * Relays the responses until {@code interrupt} fails, then signals that error.
   *
   * @param interrupt either fails or never terminates; subscribed to at the first request
   */
  public static <T> Flux<T> on(Mono<Void> interrupt, Flux<T> responses) {
    return Flux.defer(() -> forOneSubscriber(interrupt, responses));
  }

  private static <T> Flux<T> forOneSubscriber(Mono<Void> interrupt, Flux<T> responses) {
    AtomicReference<@Nullable Throwable> reason = new AtomicReference<>();
    // takeUntilOther could otherwise signal the error while onSubscribe is still on its way.
    Sinks.Empty<Void> requested = Sinks.empty();
    // takeUntilOther cancels the source only if the other publisher terminates without an error.
    Mono<Void> signal =
        requested
            .asMono()
            .then(interrupt)
            .onErrorResume(
                error -> {
                  reason.set(error);
                  return Mono.empty();
                });
    return responses
        .takeUntilOther(signal)
        .concatWith(
            Mono.defer(
                () -> {
                  Throwable error = reason.get();
                  return error == null ? Mono.empty() : Mono.error(error);
                }))
        .doOnRequest(n -> requested.tryEmitEmpty());
  }
}
