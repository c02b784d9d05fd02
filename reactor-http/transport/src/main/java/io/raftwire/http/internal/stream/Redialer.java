// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.netty.LateSignals;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** Repeats an attempt to connect, with the backoff of a stream. Thread-safe. */
final class Redialer {

  private final RaftHttpConfig config;
  private final Scheduler timer;
  private final ReconnectBackoff backoff;
  private final Disposable.Swap running = Disposables.swap();
  private volatile Sinks.Empty<Void> wakeSignal = Sinks.empty();

  /** Creates a redialer that is not started. */
  Redialer(RaftHttpConfig config, Scheduler timer) {
    this.config = config;
    this.timer = timer;
    this.backoff = new ReconnectBackoff(config.stallTimeout());
  }

  /**
   * Mirrors the first request that gets a response. The first one may take two link timeouts, which
   * a slow peer or a cold TLS handshake needs, and its failure is the result. Its connection may
   * also be dead, so a second request runs meanwhile, which starts over after each stall timeout.
   *
   * @param request connects on each subscription, and emits when it has a response
   */
  <T> Flux<T> firstResponse(Flux<T> request) {
    Duration stall = config.stallTimeout();
    Flux<T> patient = within(config.linkTimeout().multipliedBy(2), request);
    if (stall.equals(config.linkTimeout())) {
      return patient;
    }
    Flux<T> repeated = within(stall, request.onErrorResume(cause -> Mono.never())).retry();
    return Flux.firstWithSignal(patient, repeated.delaySubscription(stall, timer));
  }

  private <T> Flux<T> within(Duration timeout, Flux<T> request) {
    return request.timeout(
        Mono.delay(timeout, timer),
        response -> Mono.never(),
        Mono.error(() -> new TimeoutException("no response")));
  }

  /**
   * Makes the first attempt now.
   *
   * @param attempt emits whether the backoff starts over, and never fails
   */
  void start(Supplier<Mono<Boolean>> attempt) {
    running.update(
        Mono.defer(
                () -> {
                  wakeSignal = Sinks.empty();
                  return attempt.get();
                })
            .flatMap(this::pause)
            .repeat()
            .contextWrite(LateSignals.context())
            .subscribe());
  }

  /** Shortens the pause after the current attempt to the minimum. */
  void wake() {
    wakeSignal.tryEmitEmpty();
  }

  /** Cancels the current attempt, and makes no other. */
  void stop() {
    running.dispose();
  }

  private Mono<Void> pause(boolean succeeded) {
    if (succeeded) {
      backoff.succeeded();
    } else {
      backoff.failed();
    }
    return Mono.delay(ReconnectBackoff.MIN_DELAY, timer)
        .then(Mono.firstWithSignal(wakeSignal.asMono(), Mono.delay(backoff.next(), timer).then()));
  }
}
