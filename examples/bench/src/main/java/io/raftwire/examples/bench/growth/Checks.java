// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

/** Fails a row whose operation has a wrong result. */
final class Checks {

  private Checks() {}

  static void expect(String name, long value, long expected) {
    if (value != expected) {
      throw new IllegalStateException(name + ": " + value + " (expected: " + expected + ")");
    }
  }
}
