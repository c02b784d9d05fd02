// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftwire.metrics.docs.DocumentedMeter;
import io.raftwire.metrics.internal.SharedMeters.Shared;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The meters of one peer, or of the transport itself. Each meter is registered on first use, and
 * {@link #close} releases them all; meters requested after that are no-ops. Thread-safe.
 *
 * <p>Callers pass the values of the meter's documented tags in declaration order, omitting those
 * that are fixed for the whole set.
 */
public final class MeterSet implements AutoCloseable {

  private final Tags common;
  private final Map<KeyName, String> fixed;
  private final Map<Key, Object> cached = new ConcurrentHashMap<>();

  // Guarded by this.
  private SharedMeters registry;
  private final List<Runnable> releaseActions = new ArrayList<>();
  private final Map<Key, Known> optional = new HashMap<>();

  /**
   * Creates an empty set.
   *
   * @param common the tags added to every meter besides its documented tags
   * @param fixed the values of the documented tags that are the same for the whole set
   */
  public MeterSet(SharedMeters registry, Tags common, Map<KeyName, String> fixed) {
    this.registry = registry;
    this.common = common;
    this.fixed = fixed;
  }

  public Counter counter(DocumentedMeter meter, String... values) {
    return cached(meter, values, tags -> (Counter) track(registry.counter(meter, tags)).meter);
  }

  public Timer timer(DocumentedMeter meter, String... values) {
    return cached(meter, values, tags -> (Timer) track(registry.timer(meter, tags)).meter);
  }

  /** Returns the value of a counter that must be registered as a gauge. */
  public LongAdder count(DocumentedMeter meter, String... values) {
    return cached(meter, values, tags -> track(registry.gauge(meter, tags)).gaugeValues.counted);
  }

  /** Returns the value of a gauge, initially 0. Times are in nanoseconds. */
  public AtomicLong gaugeValue(DocumentedMeter meter, String... values) {
    return cached(
        meter,
        values,
        tags -> {
          AtomicLong gaugeValue = new AtomicLong();
          releaseActions.add(bind(gaugeValue::get, registry.gauge(meter, tags)));
          return gaugeValue;
        });
  }

  /** Registers a gauge that calls the supplier on each read. Times are in nanoseconds. */
  public synchronized void gauge(DocumentedMeter meter, LongSupplier gaugeValue, String... values) {
    releaseActions.add(bind(gaugeValue, registry.gauge(meter, tags(meter, List.of(values)))));
  }

  /**
   * Registers or replaces a gauge, or removes it if its value is unknown, so that it is absent
   * instead of stale. Times are in nanoseconds.
   */
  public synchronized void gaugeIfKnown(
      DocumentedMeter meter, @Nullable LongSupplier gaugeValue, String... values) {
    Key key = new Key(meter, List.of(values));
    Known known = optional.get(key);
    if (gaugeValue == null) {
      if (known != null) {
        optional.remove(key, known);
        known.release.run();
      }
    } else if (known != null) {
      // Micrometer would log a warning if the gauge were registered again.
      known.value.set(gaugeValue);
    } else {
      AtomicReference<LongSupplier> value = new AtomicReference<>(gaugeValue);
      Shared gauge = registry.gauge(meter, tags(meter, key.values));
      LongSupplier current = () -> Objects.requireNonNull(value.get()).getAsLong();
      optional.put(key, new Known(value, bind(current, gauge)));
    }
  }

  /** Releases all meters. Later updates through retained references are not published. */
  @Override
  public synchronized void close() {
    releaseActions.forEach(Runnable::run);
    releaseActions.clear();
    optional.values().forEach(known -> known.release.run());
    optional.clear();
    cached.clear();
    registry = new SharedMeters(new CompositeMeterRegistry());
  }

  @SuppressWarnings("unchecked") // each meter is always requested through the same accessor
  private <T> T cached(DocumentedMeter meter, String[] values, Function<Tags, T> register) {
    Key key = new Key(meter, List.of(values));
    Object found = cached.get(key);
    return (T) (found == null ? register(key, register) : found);
  }

  private synchronized Object register(Key key, Function<Tags, ?> register) {
    return cached.computeIfAbsent(key, missing -> register.apply(tags(key.meter, key.values)));
  }

  private Tags tags(DocumentedMeter meter, List<String> values) {
    Iterator<String> next = values.iterator();
    Tags tags = common;
    for (KeyName key : meter.getKeyNames()) {
      String same = fixed.get(key);
      tags = tags.and(key.asString(), same == null ? next.next() : same);
    }
    return tags;
  }

  private Shared track(Shared shared) {
    SharedMeters from = registry;
    releaseActions.add(() -> from.release(shared));
    return shared;
  }

  /** Returns what releases the gauge. */
  private Runnable bind(LongSupplier gaugeValue, Shared gauge) {
    SharedMeters from = registry;
    gauge.gaugeValues.current.add(gaugeValue);
    return () -> {
      from.release(gauge);
      gauge.gaugeValues.current.remove(gaugeValue);
    };
  }

  private record Known(AtomicReference<LongSupplier> value, Runnable release) {}

  private record Key(DocumentedMeter meter, List<String> values) {}
}
