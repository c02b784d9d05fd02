// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Limits a principal to about a tenth of an event loop, for the floods of frames on all its
 * connections that have had no authorized request. A principal that is denied everything could
 * otherwise keep the loop from writing the others' responses. Thread-safe.
 */
public final class FloodLimiter {

  private static final int REST_PER_WORK = 9;
  // Principals may share a slot, so that their number does not determine the memory.
  private static final int SLOTS = 256;

  private final long origin = System.nanoTime();
  private final AtomicLongArray restsUntil = new AtomicLongArray(SLOTS);

  /** Creates a limiter with which no principal rests. */
  public FloodLimiter() {}

  /**
   * Returns for how many nanoseconds a connection is not read, after work that has taken so long.
   */
  long restAfter(String principal, long workNanos) {
    long now = System.nanoTime() - origin;
    int slot = Math.floorMod(principal.hashCode(), SLOTS);
    return restsUntil.updateAndGet(slot, until -> Math.max(until, now) + REST_PER_WORK * workNanos)
        - now;
  }
}
