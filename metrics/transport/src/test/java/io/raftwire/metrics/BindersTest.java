// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class BindersTest {

  private static final Instant NOW = Instant.parse("2026-11-20T00:00:00Z");

  private final MeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void bufferMemoryMatchesTheAllocator() {
    PooledByteBufAllocator allocator = new PooledByteBufAllocator(true);
    PooledBufferMetrics.of(allocator).bindTo(registry);
    assertThat(memory("direct")).isZero();
    ByteBuf buffer = allocator.directBuffer(1000);
    assertThat(memory("direct"))
        .isEqualTo((double) allocator.metric().usedDirectMemory())
        .isPositive();
    assertThat(memory("heap")).isZero();
    buffer.release();
  }

  @Test
  void defaultAllocatorIsTheOneThatChannelsUse() {
    PooledBufferMetrics.ofDefaultAllocator().bindTo(registry);
    ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(1 << 20);
    try {
      assertThat(memory("direct")).isGreaterThanOrEqualTo(1 << 20);
    } finally {
      buffer.release();
    }
  }

  @Test
  void expiryIsTheRemainingValidity() {
    CertificateExpiryMetrics.of("peer", () -> NOW.plusSeconds(90), Clock.fixed(NOW, ZoneOffset.UTC))
        .bindTo(registry);
    assertThat(expiry()).isEqualTo(90);
  }

  @Test
  void aTransportsRecorderPublishesTheLatestExpiry() {
    MicrometerRecorder recorder = MicrometerRecorder.builder(registry).build();
    assertThat(registry.find("raftwire.certificate.expiry").gauge()).isNull();
    recorder.certificateExpires(Instant.now().minus(Duration.ofDays(1)), Duration.ofDays(1));
    assertThat(expiry()).isBetween(days(-1.1), days(-0.9));
    recorder.certificateExpires(Instant.now().plus(Duration.ofDays(60)), Duration.ofDays(90));
    assertThat(registry.get("raftwire.certificate.validity").gauge().value()).isEqualTo(days(90));
    assertThat(expiry()).as("renewed").isBetween(days(59.9), days(60.1));
    recorder.certificateExpires(Instant.parse("9999-12-31T23:59:59Z"), Duration.ofDays(3_000_000));
    assertThat(expiry()).isGreaterThan(days(100_000));
    recorder.close();
    assertThat(registry.getMeters()).isEmpty();
  }

  private static double days(double days) {
    return days * 86_400;
  }

  private double memory(String kind) {
    return registry.get("raftwire.buffer.memory").tag("memory", kind).gauge().value();
  }

  private double expiry() {
    return registry.get("raftwire.certificate.expiry").tag("certificate", "peer").gauge().value();
  }
}
