// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetric;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.util.function.ToDoubleFunction;

/**
 * Publishes the memory usage of a Netty allocator as {@link RaftwireMeter#BUFFER_MEMORY}. The
 * allocator is shared by the process, so bind it once regardless of the number of transports.
 *
 * <pre>{@code
 * PooledBufferMetrics.ofDefaultAllocator().bindTo(registry);
 * }</pre>
 */
public final class PooledBufferMetrics implements MeterBinder {

  private final ByteBufAllocatorMetric memory;

  private PooledBufferMetrics(ByteBufAllocatorMetric memory) {
    this.memory = memory;
  }

  /** Monitors {@link ByteBufAllocator#DEFAULT}, which transports use by default. */
  public static PooledBufferMetrics ofDefaultAllocator() {
    return of((ByteBufAllocatorMetricProvider) ByteBufAllocator.DEFAULT);
  }

  /** Monitors the given allocator. All of Netty's built-in allocators provide metrics. */
  public static PooledBufferMetrics of(ByteBufAllocatorMetricProvider allocator) {
    return new PooledBufferMetrics(allocator.metric());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    gauge(registry, "heap", ByteBufAllocatorMetric::usedHeapMemory);
    gauge(registry, "direct", ByteBufAllocatorMetric::usedDirectMemory);
  }

  private void gauge(
      MeterRegistry registry, String kind, ToDoubleFunction<ByteBufAllocatorMetric> bytes) {
    RaftwireMeter meter = RaftwireMeter.BUFFER_MEMORY;
    Gauge.builder(meter.getName(), memory, bytes)
        .baseUnit(meter.getBaseUnit())
        .description(meter.description())
        .tag(RaftwireTag.MEMORY.asString(), kind)
        .strongReference(true)
        .register(registry);
  }
}
