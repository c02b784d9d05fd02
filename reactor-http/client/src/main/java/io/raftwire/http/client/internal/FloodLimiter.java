// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Limits a principal to about a tenth of an event loop, for the floods of frames on all its
 * connections that have had no authorized request. A principal that is denied everything could
 * otherwise keep the loop from writing the others' responses. Thread-safe.
 */
public final class FloodLimiter {

  private static final int REST_PER_WORK = 9;
  // The first read of a connection is never delayed. So a client that reconnects in a loop could
  // run up a rest that silences the others in its slot long after it has left.
  private static final long MAX_REST_NANOS = 10_000_000_000L;
  // Principals may share a slot, so that their number does not determine the memory.
  private static final int SLOTS = 256;

  private final LongSupplier clock;
  private final long origin;
  private final AtomicLongArray restsUntil = new AtomicLongArray(SLOTS);

  /** Creates a limiter with which no principal rests. */
  public FloodLimiter(LongSupplier clock) {
    this.clock = clock;
    this.origin = clock.getAsLong();
  }

  /**
   * Returns for how many nanoseconds a connection is not read, after work that has taken so long.
   */
  long restAfter(String principal, long workNanos) {
    long now = clock.getAsLong() - origin;
    int slot = Math.floorMod(principal.hashCode(), SLOTS);
    return restsUntil.updateAndGet(
            slot,
            until ->
                Math.min(Math.max(until, now) + REST_PER_WORK * workNanos, now + MAX_REST_NANOS))
        - now;
  }
}
