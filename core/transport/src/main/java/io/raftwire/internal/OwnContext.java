// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Calls the application with the thread-local values of its own subscriber, if Reactor's automatic
 * context propagation is on. A thread or a task that serves many subscribers has the values of the
 * one that woke it. Reactor's {@code contextWrite} replaces those, also by none.
 */
public final class OwnContext {

  private OwnContext() {}

  /** Returns a source that has those values in each subscription, request and cancellation. */
  public static <T> Publisher<T> source(Publisher<T> source) {
    return Hooks.isAutomaticContextPropagationEnabled()
        ? Flux.from(source).contextWrite(Function.identity())
        : source;
  }

  /** Passes an item to the discard hook of a subscriber's context. */
  public static void discard(Object item, Context context) {
    Mono.fromRunnable(() -> Operators.onDiscard(item, context)).contextWrite(context).subscribe();
  }
}
