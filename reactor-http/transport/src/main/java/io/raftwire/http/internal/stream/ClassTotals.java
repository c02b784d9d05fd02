// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.raftwire.MessageClass;

/**
 * Sums the messages of a batch by class, so that a stream calls its recorder once per class instead
 * of once per message. Not thread-safe.
 */
public final class ClassTotals {

  private static final MessageClass[] CLASSES = MessageClass.values();

  /** Receives the totals of one class. */
  @FunctionalInterface
  public interface Sink {

    /** Called with the number of messages, which is positive, and their protobuf size. */
    void accept(MessageClass messageClass, long messages, long messageBytes);
  }

  // For each class, the number of messages and then their size.
  private final long[] totals = new long[2 * CLASSES.length];

  /** Creates empty totals. */
  public ClassTotals() {}

  /** Adds one message. */
  @SuppressWarnings("EnumOrdinal") // The index never leaves this object.
  public void add(MessageClass messageClass, long messageBytes) {
    int at = 2 * messageClass.ordinal();
    totals[at]++;
    totals[at + 1] += messageBytes;
  }

  /** Passes on and resets the totals of each class that has messages. Returns whether any had. */
  public boolean drain(Sink sink) {
    boolean any = false;
    for (int at = 0; at < totals.length; at += 2) {
      if (totals[at] > 0) {
        sink.accept(CLASSES[at / 2], totals[at], totals[at + 1]);
        totals[at] = 0;
        totals[at + 1] = 0;
        any = true;
      }
    }
    return any;
  }
}
