// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Measures how long this process takes to apply a command, and compares that with its peers.
 *
 * <p>For example, a host takes 300 ms for each command of its busiest group, and a peer 1 ms for
 * the same group. After three election timeouts the host is <i>slow</i>, and gives up its
 * leaderships. Leaders and followers apply the same commands, so a transfer does not change the
 * finding, and is not undone.
 */
public final class ApplyPace {

  // A period is slow if a command takes this many times as long as on the fastest peer, and if all
  // commands take this part of the period. Otherwise no caller would notice the difference.
  private static final int MIN_RATIO = 8;
  private static final int MIN_BUSY_PART = 10;

  // One pause of the JVM does not make a process slow, and one calm period does not make it fast.
  private static final int SLOW_PERIODS = 3;
  private static final int CALM_PERIODS = 10;

  private record Sample(long commands, long nanos) {}

  /** Counts the commands of one group. Thread-safe. */
  public final class Meter {
    private final long group;
    private long commands;
    private long nanos;

    private Meter(long group) {
      this.group = group;
    }

    /** Counts a slice of at least one command. */
    public synchronized void applied(int sliceCommands, long sliceNanos) {
      if (commands == 0) {
        period.add(this);
      }
      commands += sliceCommands;
      nanos += sliceNanos;
    }

    private synchronized Sample reset() {
      Sample sample = new Sample(commands, nanos);
      commands = 0;
      nanos = 0;
      return sample;
    }
  }

  // The groups that have applied a command in this period.
  private final Queue<Meter> period = new ConcurrentLinkedQueue<>();
  private final Map<Long, Long> commandNanos = new ConcurrentHashMap<>();

  // Accessed on the first worker.
  private long busiest;
  private int slowPeriods;
  private int calmPeriods;

  /** Creates the meter of a group's replica. */
  public Meter meter(long group) {
    return new Meter(group);
  }

  void forget(long group) {
    period.removeIf(meter -> meter.group == group);
    commandNanos.remove(group);
  }

  /**
   * Ends a period.
   *
   * @param fastestNanos the time for a command of {@link #busiest} on the fastest peer, or 0
   */
  void endPeriod(long periodNanos, long fastestNanos) {
    long compared = busiest;
    long busy = 0;
    long max = 0;
    // A meter that is queued again meanwhile belongs to the next period.
    for (int left = period.size(); left > 0; left--) {
      Meter meter = period.poll();
      if (meter != null) {
        Sample sample = meter.reset();
        commandNanos.put(meter.group, Math.max(1, sample.nanos / sample.commands));
        busy += sample.nanos;
        busiest = sample.nanos > max ? meter.group : busiest;
        max = Math.max(max, sample.nanos);
      }
    }
    if (fastestNanos > 0
        && commandNanos(compared) / MIN_RATIO >= fastestNanos
        && busy >= periodNanos / MIN_BUSY_PART) {
      slowPeriods = Math.min(SLOW_PERIODS, slowPeriods + 1);
      calmPeriods = 0;
    } else if (slowPeriods > 0 && ++calmPeriods >= CALM_PERIODS) {
      slowPeriods = 0;
    }
  }

  /** Returns the group whose commands took the most time in the last period that had any. */
  long busiest() {
    return busiest;
  }

  /** Returns the mean time for a group's command in the last period that had one, or 0. */
  long commandNanos(long group) {
    return commandNanos.getOrDefault(group, 0L);
  }

  boolean isSlow() {
    return slowPeriods == SLOW_PERIODS;
  }
}
