// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Checks the arguments of public methods. Each error names the parameter. */
public final class Arguments {

  private Arguments() {}

  public static void checkTicks(Duration heartbeatInterval, Duration electionTimeout) {
    long ticks = electionTimeout.dividedBy(heartbeatInterval);
    check(
        ticks >= 2 && heartbeatInterval.multipliedBy(ticks).equals(electionTimeout),
        "electionTimeout",
        electionTimeout,
        "a multiple of the heartbeat interval " + heartbeatInterval + ", at least twice");
  }

  public static <T> T required(String name, @Nullable T value) {
    if (value == null) {
      throw new IllegalArgumentException(
          name + ": not set (expected: a value, there is no default)");
    }
    return value;
  }

  public static Duration checkDuration(String name, Duration value) {
    Objects.requireNonNull(value, name);
    boolean valid =
        value.compareTo(Duration.ofMillis(1)) >= 0 && value.compareTo(Duration.ofDays(1)) <= 0;
    check(valid, name, value, "1 ms to 1 day");
    return value;
  }

  public static long atLeast(long min, String name, long value) {
    check(value >= min, name, value, "at least " + min);
    return value;
  }

  public static void check(boolean valid, String name, Object value, String expected) {
    if (!valid) {
      throw new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")");
    }
  }

  /** Returns a collection that is not null and contains no null. */
  public static <T extends Collection<?>> T noNulls(String name, T values) {
    for (Object value : Objects.requireNonNull(values, name)) {
      Objects.requireNonNull(value, () -> name + " contains null");
    }
    return values;
  }

  /** Returns a map that is not null and has no null key or value. */
  public static <K, V> Map<K, V> noNulls(String name, Map<K, V> map) {
    noNulls(name, Objects.requireNonNull(map, name).keySet());
    noNulls(name, map.values());
    return map;
  }

  /** Parses a text that is not null, and adds the parameter's name to the parser's error. */
  public static <T> T parse(String name, String text, Function<String, T> parser) {
    Objects.requireNonNull(text, name);
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
    }
  }
}
