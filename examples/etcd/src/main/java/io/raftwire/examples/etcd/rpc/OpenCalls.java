// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** Tracks the open calls to wait for or to notify when their server stops. Thread-safe. */
public final class OpenCalls {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** Not a shared sink, which would copy its subscriber array on every subscription. */
  private final Set<MonoSink<Void>> calls = ConcurrentHashMap.newKeySet();

  private final Set<BooleanSupplier> inFlight = ConcurrentHashMap.newKeySet();

  private volatile boolean stopped;

  /**
   * Registers a call that a graceful stop waits for.
   *
   * @param pending whether the call needs waiting for right now; one instance per call
   * @return unregisters the call
   */
  public Runnable register(BooleanSupplier pending) {
    inFlight.add(pending);
    return () -> inFlight.remove(pending);
  }

  /** Completes when no registered call is pending, or after the timeout. */
  public Mono<Void> drain(Duration timeout) {
    return Mono.fromSupplier(() -> inFlight.stream().noneMatch(BooleanSupplier::getAsBoolean))
        .filter(drained -> drained)
        .repeatWhenEmpty(attempts -> attempts.delayElements(POLL_INTERVAL))
        .take(timeout)
        .then();
  }

  /** Fails with etcd's "server stopped" when the server stops, and never completes. */
  public Mono<Void> onStop() {
    // Avoids call.error(), which logs an error if the call has just been cancelled.
    return Mono.<Void>create(
            call -> {
              calls.add(call);
              call.onDispose(() -> calls.remove(call));
              if (stopped) {
                call.success();
              }
            })
        .then(Mono.error(() -> new EtcdException(EtcdError.STOPPED)));
  }

  /** Fails all current and future calls. */
  public void stop() {
    stopped = true;
    calls.forEach(MonoSink::success);
  }
}
