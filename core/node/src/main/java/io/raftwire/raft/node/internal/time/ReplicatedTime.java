// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.time;

import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.time.Instant;

/**
 * The time of the applied entries, and how it continues while the clocks are earlier.
 *
 * <p>If it then stood still, no deadline would fire until the clocks had caught up. So it advances
 * with the monotonic clock, a tenth slower. Every replica follows this, so that a change of the
 * leader loses no time. Changed on the apply thread, and read on any thread.
 */
public final class ReplicatedTime {

  // The nanoseconds per millisecond of extrapolated time.
  private static final long SLOW_MILLISECOND = 1_111_111;

  /** A time in the log, and the monotonic time at which it was applied. */
  private record Anchor(long millis, long nanos) {
    long at(long now) {
      return millis + (now - nanos) / SLOW_MILLISECOND;
    }
  }

  private final NodeContext node;
  private volatile Instant applied = Instant.EPOCH;
  private volatile Anchor anchor;

  public ReplicatedTime(NodeContext node) {
    this.node = node;
    this.anchor = new Anchor(0, node.now());
  }

  public Instant applied() {
    return applied;
  }

  /** Applies an entry's timestamp, unless that is earlier. */
  public void advance(long millis) {
    if (millis > applied.toEpochMilli()) {
      applied = Instant.ofEpochMilli(millis);
      long now = node.now();
      // An extrapolated timestamp is applied late. As an anchor, it would lose that delay for good.
      if (millis > anchor.at(now)) {
        anchor = new Anchor(millis, now);
      }
    }
  }

  /** Applies the time of a snapshot or a reset. */
  public void set(long millis) {
    applied = Instant.ofEpochMilli(millis);
    anchor = new Anchor(millis, node.now());
  }

  /** Returns the milliseconds since 1970 that the time has reached without the help of a clock. */
  public long extrapolatedMillis() {
    // A test's clock may stand still.
    return node.settings().clock() != null ? applied.toEpochMilli() : anchor.at(node.now());
  }
}
