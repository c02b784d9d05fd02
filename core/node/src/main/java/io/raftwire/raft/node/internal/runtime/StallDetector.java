// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.raft.node.spi.Environment.Pool;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Lets the status of a replica expire when its Raft thread stands still. It samples the workers
 * from another thread. It counts its samples instead of reading a clock, so a pause of the whole
 * process is no stall. Thread-safe.
 */
public final class StallDetector {

  private static final Logger log = LoggerFactory.getLogger(StallDetector.class);

  /** A Raft thread is stalled once it has stood still for this many election timeouts. */
  private static final int ELECTION_TIMEOUTS = 3;

  private static final int SAMPLES = 6;

  // With the short election timeout of a test, loading classes would otherwise count as a stall.
  private static final int MIN_STALL_NANOS = 2_000_000_000;

  private final HostConfig config;
  private final List<RaftWorker> workers;
  private final RunningGroups groups;
  private final long intervalNanos;
  private final Disposable.Swap timer = Disposables.swap();

  /** Creates a detector that is not started. */
  public StallDetector(HostConfig config, List<RaftWorker> workers, RunningGroups groups) {
    this.config = config;
    this.workers = workers;
    this.groups = groups;
    int min = config.environment().limit("min stall", MIN_STALL_NANOS);
    intervalNanos = Math.max(min, ELECTION_TIMEOUTS * config.electionTimeout().toNanos()) / SAMPLES;
  }

  /** Schedules the next sample, unless the detector has stopped. */
  public synchronized void start() {
    timer.replace(
        config
            .environment()
            .scheduler(Pool.TIMER)
            .schedule(this::sample, intervalNanos, TimeUnit.NANOSECONDS));
  }

  public void stop() {
    timer.dispose();
  }

  private void sample() {
    for (RaftWorker worker : workers) {
      if (worker.sample(SAMPLES)) {
        boolean stalled = worker.isStalled();
        groups.all().forEach(HostedGroup::publishStall);
        // The recorder or the logger may be what blocks the Raft thread, so each has its own.
        config
            .environment()
            .scheduler(Pool.TIMER, 2)
            .schedule(() -> groups.all().forEach(HostedGroup::recordStall));
        config.environment().scheduler(Pool.TIMER, 3).schedule(() -> log(stalled));
      }
    }
    // The first worker watches the other hosts for all quiescent groups. Without it, their leaders
    // would never notice that they have lost their quorum.
    if (workers.get(0).isStalled()) {
      groups.all().forEach(HostedGroup::wake);
    }
    start();
  }

  private void log(boolean stalled) {
    if (stalled) {
      log.warn(
          "{}: a Raft thread has stood still for {} ms, so this {} is not ready; a thread dump shows what blocks it, such as the logger or a recorder",
          config,
          TimeUnit.NANOSECONDS.toMillis(SAMPLES * intervalNanos),
          config.noun());
    } else {
      log.info("{}: the Raft thread runs again", config);
    }
  }
}
