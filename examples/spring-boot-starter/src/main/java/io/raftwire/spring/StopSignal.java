// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import java.time.Duration;
import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Fails the watches and feeds when the application stops. They never complete, so the web server's
 * graceful shutdown would wait for them. This lifecycle has the highest phase, and so stops first.
 */
final class StopSignal implements SmartLifecycle {

  // A subscriber that retries at once would otherwise spin on the thread that stops the context.
  private static final Duration DELAY = Duration.ofMillis(50);

  private volatile Sinks.Empty<Void> stopping = Sinks.empty();
  private volatile boolean stopped;
  private volatile boolean running;

  /** Completes when the application stops, or soon if it has stopped. */
  Mono<Void> onStop() {
    return Mono.defer(() -> stopped ? Mono.delay(DELAY).then() : stopping.asMono());
  }

  /** Returns a flux that fails with a {@link RequestException} once the application stops. */
  <T> Flux<T> guard(Flux<T> endless) {
    String message = "the application is stopping; subscribe again, on any member";
    return endless.takeUntilOther(
        onStop()
            .then(
                Mono.error(() -> new RequestException(Reason.NOT_RUNNING, false, message, null))));
  }

  /** Allows subscriptions again after a stop. A member calls it earlier than Spring would. */
  void reset() {
    if (stopped) {
      stopping = Sinks.empty();
      stopped = false;
    }
  }

  @Override
  public void start() {
    reset();
    running = true;
  }

  @Override
  public void stop() {
    running = false;
    stopped = true;
    var _ = stopping.tryEmitEmpty();
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  /** Keeps the watches while Spring pauses a cached test context, as the member keeps running. */
  @Override
  public boolean isPauseable() {
    return false;
  }
}
