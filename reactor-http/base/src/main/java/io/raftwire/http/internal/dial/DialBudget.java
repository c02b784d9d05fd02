// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits a transport's requests to addresses that only a caller has named, since those may belong
 * to a third party. A request that a member of the cluster accepts is refunded. Thread-safe.
 */
final class DialBudget {

  static final int BURST = 64;
  static final int BURST_PER_ADDRESS = 8;

  private static final long REFILL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_DOUBLINGS = 6;
  private static final int MAX_ADDRESSES = 256;

  private record Attempts(int count, long lastNanos) {
    boolean allowAnother(long now) {
      int excess = count - BURST_PER_ADDRESS;
      return excess < 0 || now - lastNanos >= REFILL_NANOS << excess;
    }
  }

  private final LongSupplier nanoTime;
  private final Map<String, Attempts> addresses = new LinkedHashMap<>(16, 0.75f, true);

  // The time at which all permits are available again.
  private long fullAtNanos;

  DialBudget(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.fullAtNanos = nanoTime.getAsLong();
  }

  /** Returns whether a request may be sent now, and charges it if so. */
  synchronized boolean tryAcquire(String address) {
    long now = nanoTime.getAsLong();
    long debtNanos = Math.max(0, fullAtNanos - now) + REFILL_NANOS;
    Attempts attempts = addresses.getOrDefault(address, new Attempts(0, now));
    if (debtNanos > BURST * REFILL_NANOS || !attempts.allowAnother(now)) {
      return false;
    }
    fullAtNanos = now + debtNanos;
    int count = Math.min(attempts.count() + 1, BURST_PER_ADDRESS + MAX_DOUBLINGS);
    addresses.put(address, new Attempts(count, now));
    if (addresses.size() > MAX_ADDRESSES) {
      addresses.remove(addresses.keySet().iterator().next());
    }
    return true;
  }

  /** Notes that a member of the cluster has accepted a request. */
  synchronized void refund(String address) {
    addresses.remove(address);
    fullAtNanos -= REFILL_NANOS;
  }
}
