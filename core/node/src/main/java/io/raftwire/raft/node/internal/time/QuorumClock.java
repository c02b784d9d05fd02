// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.time;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.spi.Environment;
import java.util.Arrays;
import java.util.List;

/**
 * A reading of the wall clocks of a group's voters, in milliseconds since 1970. It is reused, so
 * that a batch of commands allocates nothing. Not thread-safe.
 */
public final class QuorumClock {

  /** By how much a clock or the replicated time may differ from the clocks of a majority. */
  public static final long TOLERANCE_MILLIS = 1000;

  private static final long UNKNOWN = Long.MIN_VALUE;

  private final HostMonitor monitor;
  private final boolean shared;
  // In ascending order, so the unknown ones come first.
  private long[] clocks = {};
  private int known;

  QuorumClock(HostConfig config, HostMonitor monitor) {
    this.monitor = monitor;
    this.shared = config.clock() instanceof Environment.SharedClock;
  }

  /** Returns this member's clock now. */
  public long own() {
    return monitor.ownClockMillis();
  }

  /** Reads the voters' clocks, and returns whether those of a majority are known. */
  public boolean read(List<MemberId> voters) {
    if (clocks.length != voters.size()) {
      clocks = new long[voters.size()];
    }
    known = 0;
    for (int i = 0; i < clocks.length; i++) {
      clocks[i] = shared ? own() : monitor.clockMillis(voters.get(i)).orElse(UNKNOWN);
      known += clocks[i] == UNKNOWN ? 0 : 1;
    }
    Arrays.sort(clocks);
    return known > clocks.length / 2;
  }

  /** Returns the latest time that a majority has reached, after a successful {@link #read}. */
  public long reached() {
    return clocks[(clocks.length - 1) / 2];
  }

  /**
   * Returns the earliest time that a majority has not passed, after a successful {@link #read}.
   * Unlike {@link #reached}, it is never that of a minority whose clocks are slow.
   */
  public long notPassed() {
    return clocks[clocks.length - known + clocks.length / 2];
  }
}
