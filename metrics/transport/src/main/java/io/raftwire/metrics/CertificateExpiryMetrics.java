// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the remaining validity of an application's certificate as {@link
 * RaftwireMeter#CERTIFICATE_EXPIRY}. A {@link MicrometerRecorder} publishes that of its transport,
 * under the name {@code peer}.
 *
 * <pre>{@code
 * CertificateExpiryMetrics.of("client", () -> tls.expiry().orElse(null)).bindTo(registry);
 * }</pre>
 */
public final class CertificateExpiryMetrics implements MeterBinder {

  private final String name;
  private final Supplier<? extends @Nullable Instant> notAfter;
  private final Clock clock;

  private CertificateExpiryMetrics(
      String name, Supplier<? extends @Nullable Instant> notAfter, Clock clock) {
    this.name = Objects.requireNonNull(name, "name");
    this.notAfter = Objects.requireNonNull(notAfter, "notAfter");
    this.clock = clock;
  }

  /**
   * Monitors an expiry time that the application supplies.
   *
   * @param name the value of the tag {@code certificate}
   * @param notAfter the expiry time, or null if it is unknown, which makes the gauge NaN; called on
   *     the scraping thread each time the gauge is read
   */
  public static CertificateExpiryMetrics of(
      String name, Supplier<? extends @Nullable Instant> notAfter) {
    return of(name, notAfter, Clock.systemUTC());
  }

  /** Uses the given clock, for tests. */
  static CertificateExpiryMetrics of(
      String name, Supplier<? extends @Nullable Instant> notAfter, Clock clock) {
    return new CertificateExpiryMetrics(name, notAfter, clock);
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    RaftwireMeter meter = RaftwireMeter.CERTIFICATE_EXPIRY;
    TimeGauge.builder(meter.getName(), this::remainingSeconds, TimeUnit.SECONDS)
        .description(meter.description())
        .tag(RaftwireTag.CERTIFICATE.asString(), name)
        .strongReference(true)
        .register(registry);
  }

  private double remainingSeconds() {
    Instant end = notAfter.get();
    return end == null ? Double.NaN : Duration.between(clock.instant(), end).toSeconds();
  }
}
