// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.host;

import java.util.concurrent.atomic.LongAdder;

/**
 * Measures how long this process takes to apply a command, and compares that with its peers.
 *
 * <p>For example, a host takes 300 ms for each command, and a peer 1 ms. After three election
 * timeouts the host is <i>slow</i>, and gives up its leaderships. Leaders and followers apply the
 * same commands, so a transfer does not change the finding, and is not undone.
 */
public final class ApplyPace {

  // A period is slow if a command takes this many times as long as on the fastest peer, and if the
  // commands take this part of the period. Otherwise no caller would notice the difference.
  private static final int MIN_RATIO = 8;
  private static final int MIN_BUSY_PART = 10;

  // One pause of the JVM does not make a process slow, and one calm period does not make it fast.
  private static final int SLOW_PERIODS = 3;
  private static final int CALM_PERIODS = 10;

  private final LongAdder nanos = new LongAdder();
  private final LongAdder commands = new LongAdder();

  // Accessed on the first worker.
  private long commandNanos;
  private int slowPeriods;
  private int calmPeriods;

  /** Counts a slice of commands. From any thread. */
  public void applied(int count, long elapsedNanos) {
    nanos.add(elapsedNanos);
    commands.add(count);
  }

  /** Ends a period, given the time for a command on the fastest peer, or 0 if that is unknown. */
  void endPeriod(long periodNanos, long fastestNanos) {
    long busy = nanos.sumThenReset();
    long count = commands.sumThenReset();
    commandNanos = count == 0 ? commandNanos : Math.max(1, busy / count);
    if (fastestNanos > 0
        && commandNanos / MIN_RATIO >= fastestNanos
        && busy >= periodNanos / MIN_BUSY_PART) {
      slowPeriods = Math.min(SLOW_PERIODS, slowPeriods + 1);
      calmPeriods = 0;
    } else if (slowPeriods > 0 && ++calmPeriods >= CALM_PERIODS) {
      slowPeriods = 0;
    }
  }

  /** Returns the mean time for a command in the last period that had any, or 0. */
  long commandNanos() {
    return commandNanos;
  }

  boolean isSlow() {
    return slowPeriods == SLOW_PERIODS;
  }
}
