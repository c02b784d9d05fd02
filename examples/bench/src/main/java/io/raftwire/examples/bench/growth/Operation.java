// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;

/**
 * A row of the result table.
 *
 * @param unit what the size counts, in the plural
 * @param usualSize a size that users have, and that takes long enough to be timed
 */
record Operation(String name, String unit, int usualSize, Work work) {

  /** One run of an operation. */
  interface Work {

    /** Sets up, calls the trial to measure, checks the result, and stops what it has started. */
    void run(int size, Trial trial) throws Exception;
  }

  static List<Operation> all() {
    return Stream.of(TransportOperations.ALL, NodeOperations.ALL, HostOperations.ALL)
        .flatMap(List::stream)
        .toList();
  }

  static Operation of(String name) {
    return all().stream()
        .filter(operation -> operation.name.equals(name))
        .findFirst()
        .orElseThrow(
            () -> new TypeConversionException("\"" + name + "\" (expected: one of " + all() + ")"));
  }

  @Override
  public String toString() {
    return name;
  }
}
