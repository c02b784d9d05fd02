// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import java.util.LinkedHashMap;
import java.util.Map;
import reactor.core.publisher.MonoSink;

/**
 * Limits the bytes that enter the algorithm between two {@code Ready}s. Further inputs wait in
 * order, and their pending results back-pressure the callers. Not thread-safe.
 */
final class InputQueue {

  // Without a cost for each input, any number of empty ones would fit.
  private static final int OVERHEAD_BYTES = 256;

  /**
   * A step of the algorithm.
   *
   * @param exclusive whether it must wait while the subscriber processes a {@code Ready}
   */
  record Input(long bytes, boolean exclusive, Runnable step) {}

  private final Map<MonoSink<?>, Input> waiting = new LinkedHashMap<>();
  private final long maxBytes;
  private long admittedBytes;

  InputQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(MonoSink<?> caller, Input input) {
    waiting.put(caller, input);
  }

  void remove(MonoSink<?> caller) {
    waiting.remove(caller);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Runs the inputs that fit. The first one after a {@link #reset} fits whatever its size is. */
  void admit(boolean readyOutstanding) {
    for (var inputs = waiting.values().iterator(); inputs.hasNext(); ) {
      Input input = inputs.next();
      long total = admittedBytes + input.bytes() + OVERHEAD_BYTES;
      if ((admittedBytes > 0 && total > maxBytes) || (input.exclusive() && readyOutstanding)) {
        return;
      }
      admittedBytes = total;
      inputs.remove();
      input.step().run();
    }
  }

  /** Restores the capacity, once the algorithm has passed all its work on. */
  void reset() {
    admittedBytes = 0;
  }
}
