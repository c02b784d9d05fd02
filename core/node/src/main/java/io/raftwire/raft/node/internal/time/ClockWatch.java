// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.time;

import static io.raftwire.raft.node.internal.time.QuorumClock.TOLERANCE_MILLIS;

import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.HostedGroup;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a wrong clock, and a replicated time that is ahead of the clocks. It decides nothing.
 *
 * <p>It measures once per election timeout. Only two measurements in a row count, because the
 * peers' reports may be late, for example after a pause. Methods may be called from any thread.
 */
public final class ClockWatch {

  private static final Logger log = LoggerFactory.getLogger(ClockWatch.class);

  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(5);

  private final HostConfig config;
  private final HostMonitor monitor;
  private final RunningGroups groups;
  private final LogLimiter clockWarnings;
  private final LogLimiter timeWarnings;
  private volatile long wrongMillis;
  private volatile boolean ahead;

  // Accessed on the first worker.
  private long ticks;
  private boolean wasWrong;
  private boolean wasAhead;

  public ClockWatch(HostConfig config, HostMonitor monitor, RunningGroups groups) {
    this.config = config;
    this.monitor = monitor;
    this.groups = groups;
    this.clockWarnings = new LogLimiter(1, WARNING_INTERVAL, config.environment()::nanoTime);
    this.timeWarnings = new LogLimiter(1, WARNING_INTERVAL, config.environment()::nanoTime);
  }

  /** Returns by how much this member's clock is ahead (or slow, if negative), if it is wrong. */
  public OptionalLong wrongClockMillis() {
    long millis = wrongMillis;
    return millis == 0 ? OptionalLong.empty() : OptionalLong.of(millis);
  }

  /** Returns by how much the time of a group is ahead at most, if that exceeds the tolerance. */
  public OptionalLong timeAheadMillis() {
    // It is measured again, so that a check passes right after a reset.
    long millis = ahead ? measureAhead(offsets()) : 0;
    return millis == 0 ? OptionalLong.empty() : OptionalLong.of(millis);
  }

  /** Called once per heartbeat interval, on the first worker. */
  public void tick() {
    if (ticks++ % config.electionTimeout().dividedBy(config.heartbeatInterval()) != 0) {
      return;
    }
    List<Long> offsets = offsets();
    long offset = offsets.get(offsets.size() / 2);
    boolean wrong = Math.abs(offset) > TOLERANCE_MILLIS;
    wrongMillis = wrong && wasWrong ? offset : 0;
    wasWrong = wrong;
    if (wrongMillis != 0) {
      clockWarnings.warn(
          log,
          "{}: the clock is {} ms {} than those of its peers (expected: at most {} ms); synchronize the clocks",
          config,
          Math.abs(offset),
          offset > 0 ? "later" : "earlier",
          TOLERANCE_MILLIS);
    }
    long aheadMillis = measureAhead(offsets);
    ahead = aheadMillis > 0 && wasAhead;
    wasAhead = aheadMillis > 0;
    if (ahead) {
      warnAhead(aheadMillis);
    }
    config
        .recorder()
        .clocks(
            offsets.size() > 1 ? Optional.of(Duration.ofMillis(offset)) : Optional.empty(),
            Duration.ofMillis(ahead ? aheadMillis : 0));
  }

  /** Warns, within a rate limit, that the time of a group is ahead. */
  public void warnAhead(long aheadMillis) {
    timeWarnings.warn(
        log,
        "{}: the replicated time is {} ms ahead of the clocks of a majority (expected: at most {} ms); if the clocks are right, run the admin tool's \"reset-time\", and see core/docs/runbooks-node.md#wrong-clocks",
        config,
        aheadMillis,
        TOLERANCE_MILLIS);
  }

  /** Returns a reading of the clocks for use on one thread. */
  public QuorumClock newQuorumClock() {
    return new QuorumClock(config, monitor);
  }

  /** Returns this member's clock minus each known one, including itself, by magnitude. */
  private List<Long> offsets() {
    long own = monitor.ownClockMillis();
    LongStream peers =
        monitor.liveHosts().keySet().stream().flatMapToLong(id -> monitor.clockMillis(id).stream());
    return LongStream.concat(LongStream.of(own), peers)
        .mapToObj(clock -> own - clock)
        .sorted(Comparator.comparingLong(Math::abs))
        .toList();
  }

  /** Returns the maximum by which a group's time is ahead, or 0 if that is within the tolerance. */
  private long measureAhead(List<Long> offsets) {
    QuorumClock clocks = newQuorumClock();
    long earliest = clocks.own() - Collections.max(offsets);
    long max = 0;
    for (HostedGroup group : groups.all()) {
      long time = group.timeMillis();
      // The first condition keeps thousands of quiescent groups cheap.
      if (time - earliest > TOLERANCE_MILLIS && clocks.read(group.status().members().voters())) {
        max = Math.max(max, time - clocks.notPassed());
      }
    }
    return max > TOLERANCE_MILLIS ? max : 0;
  }
}
