// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftwire.metrics.docs.DocumentedMeter;
import io.raftwire.metrics.internal.SharedMeters.Shared;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The meters of one peer, or of the transport itself. Each meter is registered when it is declared
 * or first used, and {@link #close} releases them all. Thread-safe.
 *
 * <p>A set that is not published has no series: its gauges are absent, and its counters and timers
 * are those of its fallback.
 *
 * <p>Callers pass the values of the meter's documented tags in declaration order, omitting those
 * that are fixed for the whole set.
 */
public final class MeterSet implements AutoCloseable {

  private record Key(DocumentedMeter meter, List<String> values) {}

  private static final class Gauge implements LongSupplier {
    volatile LongSupplier value;
    @Nullable Shared registered;

    Gauge(LongSupplier value) {
      this.value = value;
    }

    @Override
    public long getAsLong() {
      return value.getAsLong();
    }
  }

  private final SharedMeters registry;
  private final Tags common;
  private final Map<KeyName, String> fixed;
  private final @Nullable MeterSet fallback;
  // The counters and timers.
  private final Map<Key, Shared> cached = new ConcurrentHashMap<>();
  private final Map<Key, AtomicLong> gaugeValues = new ConcurrentHashMap<>();

  // Guarded by this.
  private final Set<Key> declared = new HashSet<>();
  private final List<Shared> acquired = new ArrayList<>();
  private final Map<Key, Gauge> gauges = new HashMap<>();
  private boolean published;
  private boolean retired;

  /**
   * Creates an empty set that is published.
   *
   * @param common the tags added to every meter besides its documented tags
   * @param fixed the values of the documented tags that are the same for the whole set
   */
  public MeterSet(SharedMeters registry, Tags common, Map<KeyName, String> fixed) {
    this(registry, common, fixed, null);
    published = true;
  }

  /** Creates an empty set that is not published yet. Without a fallback, nothing counts. */
  public MeterSet(
      SharedMeters registry, Tags common, Map<KeyName, String> fixed, @Nullable MeterSet fallback) {
    this.registry = registry;
    this.common = common;
    this.fixed = fixed;
    this.fallback = fallback;
  }

  /**
   * Registers a counter or timer at zero, once the set is published. Prometheus's {@code rate}
   * misses what a series has counted before its first scrape.
   */
  public synchronized void declare(DocumentedMeter meter, String... values) {
    Key key = new Key(meter, List.of(values));
    if (published) {
      find(key);
    } else {
      declared.add(key);
    }
  }

  public Counter counter(DocumentedMeter meter, String... values) {
    return (Counter) find(new Key(meter, List.of(values))).meter;
  }

  public Timer timer(DocumentedMeter meter, String... values) {
    return (Timer) find(new Key(meter, List.of(values))).meter;
  }

  /** Returns the value of a counter that must be registered as a gauge. */
  public LongAdder count(DocumentedMeter meter, String... values) {
    return find(new Key(meter, List.of(values))).gaugeValues.counted;
  }

  private Shared find(Key key) {
    Shared found = cached.get(key);
    return found == null ? register(key) : found;
  }

  private synchronized Shared register(Key key) {
    return cached.computeIfAbsent(key, this::acquire);
  }

  private Shared acquire(Key key) {
    if (!published && fallback != null) {
      return fallback.find(key);
    }
    SharedMeters from = published ? registry : new SharedMeters(new CompositeMeterRegistry());
    Shared shared =
        switch (key.meter.getType()) {
          case TIMER -> from.timer(key.meter, tags(key));
          case COUNTER -> from.counter(key.meter, tags(key));
          default -> from.gauge(key.meter, tags(key));
        };
    if (published) {
      acquired.add(shared);
    }
    return shared;
  }

  /** Returns the value of a gauge, initially 0. Times are in nanoseconds. */
  public AtomicLong gaugeValue(DocumentedMeter meter, String... values) {
    Key key = new Key(meter, List.of(values));
    AtomicLong found = gaugeValues.get(key);
    return found == null ? newGaugeValue(key) : found;
  }

  private synchronized AtomicLong newGaugeValue(Key key) {
    AtomicLong value = gaugeValues.computeIfAbsent(key, missing -> new AtomicLong());
    setGauge(key, value::get);
    return value;
  }

  /** Registers a gauge that calls the supplier on each read. Times are in nanoseconds. */
  public void gauge(DocumentedMeter meter, LongSupplier gaugeValue, String... values) {
    setGauge(new Key(meter, List.of(values)), gaugeValue);
  }

  /**
   * Registers or replaces a gauge, or removes it if its value is unknown, so that it is absent
   * instead of stale. Times are in nanoseconds.
   */
  public void gaugeIfKnown(
      DocumentedMeter meter, @Nullable LongSupplier gaugeValue, String... values) {
    setGauge(new Key(meter, List.of(values)), gaugeValue);
  }

  private synchronized void setGauge(Key key, @Nullable LongSupplier value) {
    Gauge known = gauges.get(key);
    if (value == null) {
      if (known != null) {
        gauges.remove(key, known);
        unbind(known);
      }
    } else if (known != null) {
      // Micrometer would log a warning if the gauge were registered again.
      known.value = value;
    } else {
      Gauge gauge = new Gauge(value);
      gauges.put(key, gauge);
      bind(key, gauge);
    }
  }

  private void bind(Key key, Gauge gauge) {
    if (published) {
      Shared shared = registry.gauge(key.meter, tags(key));
      shared.gaugeValues.current.add(gauge);
      gauge.registered = shared;
    }
  }

  private void unbind(Gauge gauge) {
    Shared shared = gauge.registered;
    if (shared != null) {
      registry.release(shared);
      shared.gaugeValues.current.remove(gauge);
      gauge.registered = null;
    }
  }

  /** Registers the gauges and the declared meters, unless the set is retired. Idempotent. */
  public synchronized void publish() {
    if (!published && !retired) {
      published = true;
      cached.clear();
      declared.forEach(this::find);
      declared.clear();
      gauges.forEach(this::bind);
    }
  }

  /**
   * Removes the gauges at once. The counters and timers stay for ten minutes, so that each backend
   * gets their last values. Idempotent.
   */
  public synchronized void retire() {
    for (Gauge gauge : gauges.values()) {
      // A counter that reads a supplier goes on reading it.
      if (gauge.registered != null && gauge.registered.meter instanceof FunctionCounter) {
        acquired.add(gauge.registered);
        gauge.registered = null;
      }
    }
    unpublish();
    if (!acquired.isEmpty()) {
      registry.releaseLater(List.copyOf(acquired));
      acquired.clear();
    }
  }

  /** Releases all meters at once. Later updates through retained references are not published. */
  @Override
  public synchronized void close() {
    unpublish();
    acquired.forEach(registry::release);
    acquired.clear();
  }

  private void unpublish() {
    published = false;
    retired = true;
    cached.clear();
    gauges.values().forEach(this::unbind);
  }

  private Tags tags(Key key) {
    Iterator<String> next = key.values.iterator();
    Tags tags = common;
    for (KeyName name : key.meter.getKeyNames()) {
      String same = fixed.get(name);
      tags = tags.and(name.asString(), same == null ? next.next() : same);
    }
    return tags;
  }
}
