// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.raftwire.internal.TransportThreads;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * The reference-counted meters of one recorder in a registry. A {@code MeterFilter} may drop the
 * tag that distinguishes peers, so that several peers share a meter. Such a meter stays registered
 * until the last peer releases it, and a shared gauge aggregates their values. Thread-safe.
 */
public final class SharedMeters {

  private final MeterRegistry registry;

  // Keyed by the ID after filtering. Guarded by this, as are registration and removal, so that
  // no caller acquires a meter that is being removed.
  private final Map<Meter.Id, Shared> meters = new HashMap<>();
  private final Sinks.Empty<Void> closed = Sinks.empty();

  public SharedMeters(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Acquires a {@link Counter}. */
  public synchronized Shared counter(DocumentedMeter meter, Tags tags) {
    return acquire(
        Counter.builder(meter.getName())
            .baseUnit(unit(meter))
            .description(meter.description())
            .tags(tags)
            .register(registry),
        new GaugeValues());
  }

  /** Acquires a {@link Timer}. */
  public synchronized Shared timer(DocumentedMeter meter, Tags tags) {
    Timer.Builder timer =
        Timer.builder(meter.getName()).description(meter.description()).tags(tags);
    if (!meter.buckets().isEmpty()) {
      timer.serviceLevelObjectives(meter.buckets().toArray(Duration[]::new));
    }
    return acquire(timer.register(registry), new GaugeValues());
  }

  /** Acquires a meter that reads its {@link GaugeValues}. Times are in nanoseconds. */
  public synchronized Shared gauge(DocumentedMeter meter, Tags tags) {
    GaugeValues gaugeValues = new GaugeValues();
    if (meter.getType() == Meter.Type.COUNTER) {
      return acquire(
          FunctionCounter.builder(meter.getName(), gaugeValues, GaugeValues::sum)
              .baseUnit(unit(meter))
              .description(meter.description())
              .tags(tags)
              .register(registry),
          gaugeValues);
    }
    if ("seconds".equals(unit(meter))) {
      return acquire(
          TimeGauge.builder(
                  meter.getName(), gaugeValues, TimeUnit.NANOSECONDS, GaugeValues::maxByMagnitude)
              .description(meter.description())
              .tags(tags)
              .register(registry),
          gaugeValues);
    }
    return acquire(
        Gauge.builder(meter.getName(), gaugeValues, GaugeValues::sum)
            .baseUnit(unit(meter))
            .description(meter.description())
            .tags(tags)
            .register(registry),
        gaugeValues);
  }

  private static @Nullable String unit(DocumentedMeter meter) {
    String unit = meter.getBaseUnit();
    return unit == null || unit.isEmpty() ? null : unit;
  }

  private Shared acquire(Meter meter, GaugeValues gaugeValues) {
    Shared shared = meters.get(meter.getId());
    if (shared == null || shared.meter != meter) {
      shared = new Shared(meter, gaugeValues);
      meters.put(meter.getId(), shared);
    }
    shared.references++;
    return shared;
  }

  /** Releases a meter, and removes it from the registry if this was the last reference. */
  synchronized void release(Shared shared) {
    shared.references--;
    if (shared.references == 0 && meters.remove(shared.meter.getId(), shared)) {
      registry.remove(shared.meter);
    }
  }

  /** Releases meters that no longer change, once the backends have their last values. */
  void releaseAfterLastStep(List<Shared> retired) {
    List<Meter.Id> ids = retired.stream().map(shared -> shared.meter.getId()).toList();
    LastStep step = new LastStep(registry, ids);
    Flux.interval(Duration.ofSeconds(1), TransportThreads.TIMER)
        .takeUntil(tick -> step.isOver())
        .takeUntilOther(closed.asMono())
        .doOnTerminate(() -> retired.forEach(this::release))
        .subscribe();
  }

  /** Releases the meters that wait for their last step. */
  public void close() {
    closed.tryEmitEmpty();
  }

  /** A meter that several peers may share. */
  public static final class Shared {

    public final Meter meter;
    final GaugeValues gaugeValues;
    private int references;

    private Shared(Meter meter, GaugeValues gaugeValues) {
      this.meter = meter;
      this.gaugeValues = gaugeValues;
    }
  }

  /** The values that a gauge aggregates. */
  static final class GaugeValues {

    /** The cumulative count, including that of removed peers. */
    final LongAdder counted = new LongAdder();

    /** The current value of each registered peer. */
    final List<LongSupplier> current = new CopyOnWriteArrayList<>();

    private double sum() {
      return (double) counted.sum() + current.stream().mapToLong(LongSupplier::getAsLong).sum();
    }

    // A sum of times would be meaningless.
    private double maxByMagnitude() {
      return current.stream()
          .mapToLong(LongSupplier::getAsLong)
          .reduce(0, (one, other) -> Math.abs(other) > Math.abs(one) ? other : one);
    }
  }
}
