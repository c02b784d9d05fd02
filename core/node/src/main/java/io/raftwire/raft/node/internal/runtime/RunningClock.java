// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.internal.LogLimiter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A clock that stands still while the process is paused, so that a pause is not attributed to the
 * disk or the thread that was at work when it began.
 *
 * <p>Each {@link Ticker} reads this clock once per heartbeat interval. A much longer time in which
 * no thread has read it is therefore a pause. The first thread that reads it afterwards deducts and
 * logs the pause, so the order in which the threads resume does not matter. Thread-safe.
 */
public final class RunningClock {

  private static final Logger log = LoggerFactory.getLogger(RunningClock.class);

  // A busy machine causes shorter pauses, which are deducted without a log line.
  private static final long LOGGED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final HostConfig config;
  private final LogLimiter pauses;
  private final long resolutionNanos;

  // Guarded by this.
  private int tickers;
  private long lastRead;
  private long pausedNanos;

  public RunningClock(HostConfig config) {
    this.config = config;
    this.pauses = new LogLimiter(5, LogLimiter.INTERVAL, config.environment()::nanoTime);
    this.resolutionNanos =
        config.heartbeatInterval().toNanos()
            + Math.min(LOGGED_NANOS, config.electionTimeout().toNanos()) / 2;
  }

  /** Returns the longest pause that may go unnoticed. */
  long resolutionNanos() {
    return resolutionNanos;
  }

  /** Counts a ticker that starts (1) or stops (-1). Without one, no pause can be detected. */
  synchronized void countTicker(int change) {
    lastRead = config.environment().nanoTime();
    tickers += change;
  }

  /** Returns the nanoseconds for which the process has run, with an arbitrary origin. */
  synchronized long nanoTime() {
    long now = config.environment().nanoTime();
    long gap = now - lastRead;
    lastRead = now;
    if (tickers > 0 && gap > resolutionNanos) {
      pausedNanos += gap;
      if (gap > LOGGED_NANOS) {
        pauses.warn(
            log,
            "{}: the process was paused for about {} ms; look for garbage collection, swapping, a lack of CPU time, a stopped process or virtual machine, or a recorder that blocks the Raft thread",
            config,
            TimeUnit.NANOSECONDS.toMillis(gap));
      }
    }
    return now - pausedNanos;
  }
}
