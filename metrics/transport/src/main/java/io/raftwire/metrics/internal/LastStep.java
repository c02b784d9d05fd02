// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal;

import static java.util.stream.Collectors.groupingBy;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.push.PushMeterRegistry;
import io.micrometer.core.instrument.step.StepCounter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides when the backends have the last values of counters that no longer change. A push registry
 * does not reveal its step. But a step counter returns the count of the previous step, so it falls
 * to 0 one step after it has published its last count. Not thread-safe.
 */
final class LastStep {

  // Two scrapes, at the longest interval that the Grafana dashboard supports by default.
  private static final Duration SCRAPED = Duration.ofSeconds(30);
  // For a push registry with cumulative counters, and for counters that were idle.
  private static final Duration PUSHED = Duration.ofMinutes(10);

  private final Clock clock;
  private final long startNanos;
  private final boolean pushes;
  private final List<StepCounter> counters = new ArrayList<>();
  private boolean counted;

  /** Starts to watch these meters of a registry. */
  LastStep(MeterRegistry registry, List<Meter.Id> ids) {
    clock = registry.config().clock();
    startNanos = clock.monotonicTime();
    pushes = Registries.leaves(registry).anyMatch(PushMeterRegistry.class::isInstance);
    Map<String, List<Meter.Id>> byName = ids.stream().collect(groupingBy(Meter.Id::getName));
    Registries.leaves(registry)
        .flatMap(leaf -> leaf.getMeters().stream())
        .forEach(
            meter -> {
              // The child of a composite may have added tags.
              if (meter instanceof StepCounter counter
                  && byName.getOrDefault(meter.getId().getName(), List.of()).stream()
                      .anyMatch(id -> meter.getId().getTags().containsAll(id.getTags()))) {
                counters.add(counter);
              }
            });
  }

  /** Returns whether the meters may go. Call it at least once in each step. */
  boolean isOver() {
    boolean counts = counters.stream().anyMatch(counter -> counter.count() > 0);
    counted |= counts;
    Duration wait = !pushes || (counted && !counts) ? SCRAPED : PUSHED;
    return clock.monotonicTime() - startNanos >= wait.toNanos();
  }
}
