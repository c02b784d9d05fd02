// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.read;

import io.raftwire.raft.client.ReadConsistency;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Bounds the age of a replica's state. A linearizable read proves that the state has each command
 * that completed before the read began. A heartbeat proves nothing, since it may have been delayed
 * for any time. So this needs only the replica's own clock. Thread-safe.
 */
public final class Freshness {

  private final LongSupplier clock;
  private final Supplier<Mono<?>> readIndex;
  private final AtomicBoolean renewing = new AtomicBoolean();

  // Guarded by this. When the latest linearizable read began that has completed.
  private long provenAt;
  private boolean proven;

  /** Creates an instance without a proof, given a monotonic clock in nanoseconds. */
  public Freshness(LongSupplier clock, Supplier<Mono<?>> readIndex) {
    this.clock = clock;
    this.readIndex = readIndex;
  }

  /** Returns whether the state has each command that completed at least some nanoseconds ago. */
  public synchronized boolean isWithin(long maxAgeNanos) {
    return proven && clock.getAsLong() - provenAt < maxAgeNanos;
  }

  /** Runs a read as a stale one if the state is young enough, and otherwise linearizably. */
  public <T> Mono<T> read(long maxAgeNanos, Function<ReadConsistency, Mono<T>> read) {
    return Mono.defer(
        () -> {
          if (!isWithin(maxAgeNanos)) {
            return proving(read.apply(ReadConsistency.LINEARIZABLE));
          }
          // A steady reader then never waits for the leader.
          if (!isWithin(maxAgeNanos / 2) && renewing.compareAndSet(false, true)) {
            proving(readIndex.get())
                .onErrorComplete()
                .doFinally(signal -> renewing.set(false))
                .subscribe();
          }
          return read.apply(ReadConsistency.STALE);
        });
  }

  private <T> Mono<T> proving(Mono<T> linearizable) {
    long start = clock.getAsLong();
    return linearizable.doOnSuccess(result -> prove(start));
  }

  private synchronized void prove(long start) {
    provenAt = proven && provenAt - start > 0 ? provenAt : start;
    proven = true;
  }
}
