// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * Limits the proposals in flight to what has recently been done in a third of the request timeout:
 * their number to what the state machine has applied, and their bytes to those of this member that
 * were committed. A command cannot be withdrawn from a connection or from the log, so a larger
 * backlog would make all later requests time out, reads included. {@link LinkWindows} limits the
 * sum of a host's groups. Accessed on the Raft thread.
 */
final class Throttle {

  private static final int MIN_WINDOW = 64;
  private static final int MIN_WINDOW_BYTES = 128 << 10;

  private record Sample(long time, long appliedCount, long committedBytes) {}

  private final NodeContext node;
  private final LongSupplier appliedCount;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>(0);
  private long committedBytes;

  Throttle(NodeContext node, LongSupplier appliedCount) {
    this.node = node;
    this.appliedCount = appliedCount;
    tick();
  }

  /** Returns the nanoseconds that are measured. The cap bounds the number of samples. */
  long period() {
    return Math.min(node.settings().requestTimeout().toNanos() / 3, 10 * node.electionNanos());
  }

  void tick() {
    long now = node.now();
    long applied = appliedCount.getAsLong();
    // Of equal samples only the latest matters, so an idle group keeps few.
    Sample last = samples.peekLast();
    if (last != null && last.appliedCount() == applied && last.committedBytes() == committedBytes) {
      samples.removeLast();
    }
    samples.add(new Sample(now, applied, committedBytes));
    while (now - samples.element().time() > period()) {
      samples.remove();
    }
  }

  void committed(int bytes) {
    committedBytes += bytes;
  }

  /**
   * Returns how many more proposals may be sent now; possibly less than 0. The counts are indexes
   * plus the commands that have shared an entry.
   */
  long capacity(long committedCount, int inFlight) {
    long applied = appliedCount.getAsLong();
    long window =
        Math.max(node.limit("window", MIN_WINDOW), applied - samples.element().appliedCount());
    return window - (committedCount - applied) - inFlight;
  }

  /** Returns the bytes in flight at which no further command is sent. */
  long windowBytes() {
    // The leader drops proposals beyond groupBytes, and several members may fill their windows.
    return Math.min(Math.max(minWindowBytes(), recentBytes()), node.settings().groupBytes() / 3);
  }

  int minWindowBytes() {
    return node.limit("window bytes", MIN_WINDOW_BYTES);
  }

  /** Returns the bytes that would be committed in some nanoseconds, at the recent rate. */
  long bytesWithin(long nanos) {
    return (long) (recentBytes() * ((double) nanos / period()));
  }

  private long recentBytes() {
    return committedBytes - samples.element().committedBytes();
  }
}
