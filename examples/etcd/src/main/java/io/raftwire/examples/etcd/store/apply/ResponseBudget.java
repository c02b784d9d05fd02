// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import io.raftwire.examples.etcd.store.mvcc.Footprint;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the memory and time spent on the response to one request. Every member must make the same
 * changes whatever its heap and speed, so when the budget of an entry is exhausted, only the work
 * for its response stops.
 */
final class ResponseBudget {

  /** About the time after which the proposal has timed out anyway. */
  private static final long MAX_MILLIS = 5_000;

  private final LongConsumer memory;
  private final LongSupplier clock;
  private long heldBytes;
  private long spentMillis;
  private boolean exhausted;

  /**
   * Creates the budget of a read that bypasses the log.
   *
   * @param memory receives each change in the bytes held; throws to abort the read
   */
  ResponseBudget(LongConsumer memory) {
    this.memory = memory;
    this.clock = () -> 0;
  }

  /**
   * Creates the budget of an entry.
   *
   * @param awaited whether a client may be waiting on this member
   * @param clock a monotonic clock in milliseconds
   */
  ResponseBudget(boolean awaited, LongSupplier clock) {
    this.memory = this::hold;
    this.clock = clock;
    this.exhausted = !awaited;
  }

  private void hold(long bytes) {
    heldBytes += bytes;
    if (heldBytes > Footprint.MAX_RESPONSE_BYTES || spentMillis > MAX_MILLIS) {
      throw new ExhaustedException();
    }
  }

  /**
   * Builds a part of the response, unless the budget is exhausted.
   *
   * @param part must not change the store, and reports the memory it holds to its argument
   */
  void spend(Consumer<LongConsumer> part) {
    if (exhausted) {
      return;
    }
    long start = clock.getAsLong();
    try {
      part.accept(memory);
    } catch (ExhaustedException e) {
      exhausted = true;
    }
    spentMillis += clock.getAsLong() - start;
  }

  /** Returns whether parts of the response are missing. */
  boolean isExhausted() {
    return exhausted;
  }

  private static final class ExhaustedException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }
}
