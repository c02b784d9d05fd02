// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The delay before the next dial: etcd's minimum interval plus an exponential backoff. The backoff
 * has jitter, so that members do not dial in lockstep.
 */
final class ReconnectBackoff {

  /** The minimum delay. As in etcd, there are at most ten dials per second. */
  static final Duration MIN_DELAY = Duration.ofMillis(100);

  private static final int MAX_DOUBLINGS = 4;

  private final long maxBaseNanos;
  private int failures;

  /** Creates a backoff that adds at most half of the stall timeout. */
  ReconnectBackoff(Duration stallTimeout) {
    this.maxBaseNanos = stallTimeout.toNanos() / 3;
  }

  void succeeded() {
    failures = 0;
  }

  void failed() {
    failures = Math.min(failures + 1, MAX_DOUBLINGS);
  }

  /** Returns the delay to add to the minimum: at most 2.25 s. */
  Duration next() {
    long baseNanos = Math.min(maxBaseNanos, MIN_DELAY.toNanos() * ((1L << failures) - 1));
    return Duration.ofNanos(baseNanos + ThreadLocalRandom.current().nextLong(baseNanos / 2 + 1));
  }
}
