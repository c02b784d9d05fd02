// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.AbstractDoubleAssert;
import org.assertj.core.api.Assertions;
import org.awaitility.core.ThrowingRunnable;

/** The meters of one member, to compare with what a test has counted or timed itself. */
public final class Readings {

  /** Generous, for a busy machine. */
  public static final Duration WAIT = Duration.ofMinutes(1);

  public final MeterRegistry registry = new SimpleMeterRegistry();
  private final List<Meter.Id> withoutZero = new CopyOnWriteArrayList<>();

  /** Each reading fails once a peer's counter or timer was registered by its first event. */
  public Readings() {
    registry
        .config()
        .onMeterAdded(
            meter -> {
              Meter.Id id = meter.getId();
              if (id.getTag("peer") != null && !(meter instanceof Gauge) && !isDeclaration()) {
                withoutZero.add(id);
              }
            });
  }

  private static boolean isDeclaration() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().matches("declare|publish")));
  }

  public static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(WAIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(assertion);
  }

  public static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  /** Returns the sum of the matching meters, or NaN if there are none. A timer gives its count. */
  public double value(String name, String... tags) {
    Assertions.assertThat(withoutZero).as("series without a zero").isEmpty();
    Collection<Meter> meters = registry.find(name).tags(tags).meters();
    return meters.isEmpty()
        ? Double.NaN
        : meters.stream().mapToDouble(meter -> meter.measure().iterator().next().getValue()).sum();
  }

  public AbstractDoubleAssert<?> of(String name, String... tags) {
    return Assertions.assertThat(value(name, tags)).as(name + " " + String.join(" ", tags));
  }

  /** Asserts on the total time of the matching timers. */
  public AbstractDoubleAssert<?> secondsOf(String name, String... tags) {
    Collection<Timer> timers = registry.get(name).tags(tags).timers();
    return Assertions.assertThat(
            timers.stream().mapToDouble(timer -> timer.totalTime(TimeUnit.SECONDS)).sum())
        .as(name);
  }

  public void assertAbsent(String... names) {
    for (String name : names) {
      Assertions.assertThat(registry.find(name).meters()).as(name).isEmpty();
    }
  }
}
