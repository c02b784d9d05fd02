// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** The values of one quantity, one per round or trial. */
public final class Samples {

  private final double[] values;

  /** Consumes the values, of which there must be at least one. */
  public Samples(DoubleStream values) {
    this.values = values.toArray();
  }

  /** Returns the median. */
  public double median() {
    double[] sorted = Arrays.stream(values).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  /** Returns all values in their order, separated by spaces. */
  String format(String format) {
    return Arrays.stream(values)
        .mapToObj(value -> String.format(Locale.ROOT, format, value))
        .collect(Collectors.joining(" "));
  }
}
