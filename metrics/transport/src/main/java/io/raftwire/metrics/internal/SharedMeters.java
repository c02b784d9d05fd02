// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.raftwire.metrics.docs.DocumentedMeter;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * A recorder's access to the reference-counted meters of a registry. Two recorders share a meter if
 * its tags are the same, and so do two peers if a {@code MeterFilter} drops the tag that
 * distinguishes them. Micrometer would read only the first one's gauge, and remove it for both.
 * Here a gauge aggregates their values, and a meter stays until the last one releases it.
 * Thread-safe.
 */
public final class SharedMeters {

  // Longer than a push registry's step and a scrape's interval, which are both unknown here.
  private static final Duration RETENTION = Duration.ofMinutes(10);

  // A timer of ours would keep its thread for that long after the transport has stopped.
  private static final Scheduler TIMER = Schedulers.fromExecutorService(ForkJoinPool.commonPool());

  // The values are weak too, because a gauge's supplier may refer to the registry.
  private static final Map<MeterRegistry, WeakReference<Map<Meter.Id, Shared>>> BY_REGISTRY =
      new WeakHashMap<>();

  private final MeterRegistry registry;

  // Keyed by the ID after filtering. Its lock also guards registration and removal, so that no
  // caller acquires a meter that is being removed.
  private final Map<Meter.Id, Shared> meters;
  private final Sinks.Empty<Void> closed = Sinks.empty();

  public SharedMeters(MeterRegistry registry) {
    this.registry = registry;
    synchronized (BY_REGISTRY) {
      WeakReference<Map<Meter.Id, Shared>> known = BY_REGISTRY.get(registry);
      meters = Objects.requireNonNullElseGet(known == null ? null : known.get(), HashMap::new);
      BY_REGISTRY.put(registry, new WeakReference<>(meters));
    }
  }

  /** Acquires a {@link Counter}. */
  public Shared counter(DocumentedMeter meter, Tags tags) {
    return acquire(
        Counter.builder(meter.getName())
                .baseUnit(unit(meter))
                .description(meter.description())
                .tags(tags)
            ::register,
        new GaugeValues());
  }

  /** Acquires a {@link Timer}. */
  public Shared timer(DocumentedMeter meter, Tags tags) {
    Timer.Builder timer =
        Timer.builder(meter.getName()).description(meter.description()).tags(tags);
    if (!meter.buckets().isEmpty()) {
      timer.serviceLevelObjectives(meter.buckets().toArray(Duration[]::new));
    }
    return acquire(timer::register, new GaugeValues());
  }

  /** Acquires a meter that reads its {@link GaugeValues}. Times are in nanoseconds. */
  public Shared gauge(DocumentedMeter meter, Tags tags) {
    GaugeValues gaugeValues = new GaugeValues();
    if (meter.getType() == Meter.Type.COUNTER) {
      return acquire(
          FunctionCounter.builder(meter.getName(), gaugeValues, GaugeValues::sum)
                  .baseUnit(unit(meter))
                  .description(meter.description())
                  .tags(tags)
              ::register,
          gaugeValues);
    }
    if ("seconds".equals(unit(meter))) {
      return acquire(
          TimeGauge.builder(
                      meter.getName(),
                      gaugeValues,
                      TimeUnit.NANOSECONDS,
                      GaugeValues::maxByMagnitude)
                  .description(meter.description())
                  .tags(tags)
              ::register,
          gaugeValues);
    }
    return acquire(
        Gauge.builder(meter.getName(), gaugeValues, GaugeValues::sum)
                .baseUnit(unit(meter))
                .description(meter.description())
                .tags(tags)
            ::register,
        gaugeValues);
  }

  private static @Nullable String unit(DocumentedMeter meter) {
    String unit = meter.getBaseUnit();
    return unit == null || unit.isEmpty() ? null : unit;
  }

  private Shared acquire(Function<MeterRegistry, Meter> register, GaugeValues gaugeValues) {
    synchronized (meters) {
      Meter meter = register.apply(registry);
      Shared shared = meters.get(meter.getId());
      if (shared == null || shared.meter != meter) {
        shared = new Shared(meter, gaugeValues);
        meters.put(meter.getId(), shared);
      }
      shared.references++;
      return shared;
    }
  }

  /** Releases a meter, and removes it from the registry if this was the last reference. */
  void release(Shared shared) {
    synchronized (meters) {
      shared.references--;
      if (shared.references == 0 && meters.remove(shared.meter.getId(), shared)) {
        registry.remove(shared.meter);
      }
    }
  }

  /** Releases meters that no longer change, once the backends have their last values. */
  void releaseLater(List<Shared> retired) {
    Clock clock = registry.config().clock();
    long start = clock.monotonicTime();
    Flux.interval(Duration.ofSeconds(1), TIMER)
        .takeUntil(tick -> clock.monotonicTime() - start >= RETENTION.toNanos())
        .takeUntilOther(closed.asMono())
        .doOnTerminate(() -> retired.forEach(this::release))
        .subscribe();
  }

  /** Releases at once the meters that this recorder would release later. */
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
