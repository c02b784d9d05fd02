// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Operators;
import reactor.netty.Connection;
import reactor.util.context.Context;

/**
 * Handles errors and responses that arrive after their stream or request was cancelled. The cause
 * of the cancellation has already been reported, so Reactor's default of logging dropped errors at
 * error level would be noise. The body of a dropped response would stay buffered for a subscriber,
 * even after its connection is closed.
 */
public final class LateSignals {

  private static final Logger log = LoggerFactory.getLogger(LateSignals.class);

  // Reactor has no public API for these two hooks, except for the whole JVM. The keys are
  // undocumented, so LateSignalsTest fails if a version of Reactor stops honouring them.
  private static final String ON_ERROR_DROPPED = "reactor.onErrorDropped.local";
  private static final String ON_NEXT_DROPPED = "reactor.onNextDropped.local";

  private static final Consumer<Throwable> TO_DEBUG =
      cause -> log.debug("dropped an error after cancellation: {}", cause.toString());

  private static final Consumer<Object> RELEASE =
      value -> {
        if (value instanceof Connection connection) {
          connection.inbound().receive().onErrorComplete().subscribe().dispose();
        }
      };

  private static final Context CONTEXT =
      Operators.enableOnDiscard(
          Context.of(ON_ERROR_DROPPED, TO_DEBUG, ON_NEXT_DROPPED, RELEASE), RELEASE);

  private LateSignals() {}

  /**
   * Returns a subscriber context that logs dropped errors at debug level and releases the bodies of
   * dropped responses.
   */
  public static Context context() {
    return CONTEXT;
  }
}
