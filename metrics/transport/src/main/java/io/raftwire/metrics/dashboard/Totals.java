// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import io.raftwire.metrics.dashboard.MeterSampler.Series;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Turns the values of counters into totals. Not thread-safe.
 *
 * <p>A peer's total never falls. It outlasts its counter, and continues if the counter returns.
 * Once it has stood still for a whole history, it is added to that of the peer {@code removed}, so
 * the number of series stays bounded.
 *
 * <p>A step registry reports only the count of the last complete step. Micrometer does not reveal
 * when a step ends, so a change of any counter is taken as the sign. A step in which every counter
 * equals that of the previous step is missed.
 */
final class Totals {

  /** A counter's last value, its total, and the number of samples that have lacked it. */
  private record Count(double value, double total, int absences) {}

  private static final Count ZERO = new Count(0, 0, 0);

  private Map<Series, Count> counts = Map.of();

  /**
   * Replaces the counters' values with their totals.
   *
   * @return the totals whose counters are no longer in the registry
   */
  Map<Series, Double> accumulate(List<Series> series, double[] values, boolean stepwise) {
    boolean ended = false;
    for (int i = 0; i < values.length; i++) {
      Series one = series.get(i);
      ended |= one.cumulative() && values[i] != counts.getOrDefault(one, ZERO).value();
    }
    Map<Series, Count> next = new HashMap<>();
    for (int i = 0; i < values.length; i++) {
      Series one = series.get(i);
      double value = values[i];
      if (one.cumulative() && (stepwise || one.keyAfterRemoval() != null) && !Double.isNaN(value)) {
        Count last = counts.getOrDefault(one, ZERO);
        double increase = value < last.value() ? value : value - last.value();
        values[i] = last.total() + (stepwise && ended ? value : increase);
        next.put(one, new Count(value, values[i], 0));
      }
    }
    Set<Series> registered = Set.copyOf(next.keySet());
    Map<Series, Double> gone = new HashMap<>();
    counts.forEach(
        (one, last) -> {
          String key = one.keyAfterRemoval();
          if (key != null && last.total() > 0 && !registered.contains(one)) {
            Series kept =
                last.absences() < SampleHistory.SAMPLES ? one : new Series(key, true, false, key);
            double total = gone.merge(kept, last.total(), Double::sum);
            next.put(kept, new Count(0, total, last.absences() + 1));
          }
        });
    counts = next;
    return gone;
  }
}
