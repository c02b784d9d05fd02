// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.faults;

import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.Set;

/**
 * The faults that a {@link FaultyTransport} injects, independently for each outbound message.
 *
 * <pre>{@code
 * Faults.none().withDrop(0.1).withDuplicate(0.05).withDelay(Duration.ofMillis(20))
 * }</pre>
 *
 * @param drop the probability that a message is lost, 0 to 1
 * @param duplicate the probability that a message is delivered twice, 0 to 1
 * @param delay the fixed delay of each message
 * @param reorder the maximum additional random delay, which reorders messages
 * @param types the affected message types; empty for all
 * @param sizeAbove the protobuf size in bytes that a message must exceed to be affected
 */
public record Faults(
    double drop,
    double duplicate,
    Duration delay,
    Duration reorder,
    Set<MessageType> types,
    int sizeAbove) {

  private static final Faults NONE = new Faults(0, 0, Duration.ZERO, Duration.ZERO, Set.of(), 0);

  /**
   * Validates the values.
   *
   * @throws IllegalArgumentException if a probability or duration is out of range
   * @hidden
   */
  @InternalApi
  public Faults {
    checkProbability("drop", drop);
    checkProbability("duplicate", duplicate);
    checkTime("delay", delay);
    checkTime("reorder", reorder);
    types = Set.copyOf(types);
  }

  /** Returns an instance that injects no faults. */
  public static Faults none() {
    return NONE;
  }

  /** Returns a copy that drops messages with the given probability. */
  @CheckReturnValue
  public Faults withDrop(double probability) {
    return new Faults(probability, duplicate, delay, reorder, types, sizeAbove);
  }

  /** Returns a copy that duplicates messages with the given probability. */
  @CheckReturnValue
  public Faults withDuplicate(double probability) {
    return new Faults(drop, probability, delay, reorder, types, sizeAbove);
  }

  /** Returns a copy that delays each message by the given duration, preserving order. */
  @CheckReturnValue
  public Faults withDelay(Duration time) {
    return new Faults(drop, duplicate, time, reorder, types, sizeAbove);
  }

  /** Returns a copy that adds a random delay of up to the given duration, reordering messages. */
  @CheckReturnValue
  public Faults withReorder(Duration within) {
    return new Faults(drop, duplicate, delay, within, types, sizeAbove);
  }

  /** Returns a copy that affects only the given message types. */
  @CheckReturnValue
  public Faults withTypes(MessageType... affected) {
    return new Faults(drop, duplicate, delay, reorder, Set.of(affected), sizeAbove);
  }

  /** Returns a copy that affects only messages above a size in bytes, as a wrong MTU does. */
  @CheckReturnValue
  public Faults withSizeAbove(int bytes) {
    return new Faults(drop, duplicate, delay, reorder, types, bytes);
  }

  private static void checkProbability(String name, double probability) {
    if (!(probability >= 0 && probability <= 1)) {
      throw new IllegalArgumentException(name + ": " + probability + " (expected: 0 to 1)");
    }
  }

  private static void checkTime(String name, Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException(name + ": " + time + " (expected: 0 or more)");
    }
  }
}
