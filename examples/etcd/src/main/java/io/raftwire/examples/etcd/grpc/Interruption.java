// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.grpc;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Ends answers early, and cancels who makes them. */
public final class Interruption {

  private Interruption() {}

  /**
   * Answers until there is an error elsewhere, and then that error.
   *
   * @param elsewhere ends with an error or not at all
   */
  public static <T> Flux<T> on(Mono<Void> elsewhere, Flux<T> answers) {
    return Flux.defer(() -> forOneSubscriber(elsewhere, answers));
  }

  private static <T> Flux<T> forOneSubscriber(Mono<Void> elsewhere, Flux<T> answers) {
    AtomicReference<@Nullable Throwable> reason = new AtomicReference<>();
    // takeUntilOther cancels the answers only if the other one ends without an error.
    Mono<Void> signal =
        elsewhere.onErrorResume(
            error -> {
              reason.set(error);
              return Mono.empty();
            });
    return answers
        .takeUntilOther(signal)
        .concatWith(
            Mono.defer(
                () -> {
                  Throwable error = reason.get();
                  return error == null ? Mono.empty() : Mono.error(error);
                }));
  }
}
