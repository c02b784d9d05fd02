// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.raft.internal.concurrent.Broadcast;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A value that subscribers follow, each at its own pace. Thread-safe. */
final class LatestValue<T> {

  private final Broadcast<T> changes = new Broadcast<>();
  private final Scheduler results;
  private final Function<T, ?> key;
  private volatile @Nullable T latest;
  private volatile @Nullable Mono<T> ending;

  /**
   * Creates an empty holder.
   *
   * @param key returns the part of a value whose changes the subscribers get
   */
  LatestValue(Executor results, Function<T, ?> key) {
    this.results = Schedulers.fromExecutor(results);
    this.key = key;
  }

  @Nullable T get() {
    return latest;
  }

  synchronized void set(T value) {
    T before = latest;
    latest = value;
    // Each tick sets a status, and would otherwise visit all subscribers.
    if (before == null || !key.apply(before).equals(key.apply(value))) {
      changes.emit(value);
    }
  }

  /** Sets a value, unless another one has followed the expected one. */
  synchronized void replace(T expected, T value) {
    if (expected.equals(latest)) {
      set(value);
    }
  }

  /** Terminates the subscribers as the {@code Mono} does, after the latest value. */
  synchronized void close(Mono<T> last) {
    ending = last;
    changes.close();
  }

  /** Emits the present value on the subscriber's thread, and then the changes as results. */
  Flux<T> flux() {
    return Flux.defer(this::fromNow)
        .distinctUntilChanged(key)
        .concatWith(Mono.defer(() -> requireNonNull(ending)))
        .onBackpressureLatest();
  }

  // Without the lock, the sink might still replay a value that precedes the latest one.
  private synchronized Flux<T> fromNow() {
    // A subscriber that retries after the end spins on one thread, where it is logged.
    return ending != null ? changes.flux() : later().startWith(Mono.justOrEmpty(latest));
  }

  private Flux<T> later() {
    return changes.flux().onBackpressureLatest().publishOn(results, 1);
  }
}
