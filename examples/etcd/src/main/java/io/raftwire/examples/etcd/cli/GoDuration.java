// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations like Go's time.ParseDuration, such as 1h30m or 0.5s. */
final class GoDuration {

  /** Longer durations are shortened to this, so that deadlines in nanoseconds do not overflow. */
  static final Duration MAX = Duration.ofDays(100 * 365);

  private static final String PART = "([0-9]+\\.?[0-9]*|\\.[0-9]+)(h|ms|m|s|[uµμ]s|ns)";
  private static final Pattern PARTS = Pattern.compile(PART);

  private GoDuration() {}

  /**
   * Parses a duration, which may be negative.
   *
   * @param flag the flag to name in the error message
   * @throws StartupException if the text is not a valid duration
   */
  static Duration parse(String flag, String text) {
    if (!text.matches("[+-]?(0|(" + PART + ")+)")) {
      throw unexpected(flag, text);
    }
    BigDecimal nanos = BigDecimal.ZERO;
    for (Matcher part = PARTS.matcher(text); part.find(); ) {
      BigDecimal unit = BigDecimal.valueOf(unit(part.group(2)).toNanos());
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unit));
    }
    if (nanos.toBigInteger().bitLength() > 63) {
      throw unexpected(flag, text);
    }
    long sign = text.startsWith("-") ? -1 : 1;
    return Duration.ofNanos(sign * Math.min(nanos.longValue(), MAX.toNanos()));
  }

  /** Returns a duration if it is positive, otherwise the fallback. */
  static Duration positiveOr(Duration duration, Duration fallback) {
    return duration.compareTo(Duration.ZERO) > 0 ? duration : fallback;
  }

  private static StartupException unexpected(String flag, String text) {
    return new StartupException(flag + " " + text + " (expected: a time, such as 5m or 1h30m)");
  }

  private static Duration unit(String name) {
    return switch (name) {
      case "h" -> Duration.ofHours(1);
      case "m" -> Duration.ofMinutes(1);
      case "s" -> Duration.ofSeconds(1);
      case "ms" -> Duration.ofMillis(1);
      case "ns" -> Duration.ofNanos(1);
      default -> Duration.ofNanos(1_000);
    };
  }
}
