// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import io.raftwire.metrics.dashboard.MeterSampler.Series;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Adds up the counters of a step registry, which report only the count of the last complete step.
 * Micrometer does not reveal when a step ends, so a change of any counter is taken as the sign. A
 * step in which every counter equals that of the previous step is missed. Not thread-safe.
 */
final class StepTotals {

  private record Count(double step, double total) {}

  private static final Count ZERO = new Count(0, 0);

  private Map<Series, Count> counts = Map.of();

  /**
   * Replaces the counters' values with their totals if a step has ended, and otherwise with NaN.
   */
  double[] accumulate(List<Series> series, double[] values) {
    boolean ended = false;
    for (int i = 0; i < values.length; i++) {
      Series one = series.get(i);
      ended |= one.cumulative() && values[i] != counts.getOrDefault(one, ZERO).step();
    }
    Map<Series, Count> next = new HashMap<>();
    for (int i = 0; i < values.length; i++) {
      Series one = series.get(i);
      if (one.cumulative()) {
        double total = counts.getOrDefault(one, ZERO).total() + (ended ? values[i] : 0);
        next.put(one, new Count(values[i], total));
        values[i] = ended || !counts.containsKey(one) ? total : Double.NaN;
      }
    }
    counts = next;
    return values;
  }
}
