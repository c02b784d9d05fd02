// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import java.util.Random;
import java.util.function.Consumer;

/** A test on random input, many times over. A round that fails names its seed. */
final class Rounds {

  private Rounds() {}

  /** Runs the rounds; with {@code -Draftwire.seed=N}, the first one has that seed. */
  static void run(int rounds, Consumer<Random> test) {
    long first = Long.getLong("raftwire.seed", System.nanoTime());
    for (long seed = first; seed < first + rounds; seed++) {
      try {
        test.accept(new Random(seed));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("failed with -Draftwire.seed=" + seed, e);
      }
    }
  }
}
