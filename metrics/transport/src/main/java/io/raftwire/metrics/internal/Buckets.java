// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Histogram bucket boundaries. */
public final class Buckets {

  private Buckets() {}

  /** Returns boundaries that are given in milliseconds. */
  public static List<Duration> millis(double... bounds) {
    return Arrays.stream(bounds).mapToObj(ms -> Duration.ofNanos((long) (ms * 1e6))).toList();
  }

  /** Returns {@code count} boundaries that start at {@code first} and grow by {@code factor}. */
  public static List<Duration> exponential(Duration first, int factor, int count) {
    return Stream.iterate(first, bound -> bound.multipliedBy(factor)).limit(count).toList();
  }
}
