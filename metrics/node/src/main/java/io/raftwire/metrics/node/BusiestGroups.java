// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Clock;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.metrics.internal.MeterSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Ranks a host's groups by their bytes per second in one direction, when it is scraped.
 *
 * <p>A series is a rank, and the group's id is the value of a second gauge. With the id as a tag,
 * every group that was ever among the busiest would leave a series in Prometheus, which under an
 * even load is all of them, and {@code rate()} would miss a group's first interval. Thread-safe.
 */
final class BusiestGroups {

  static final int RANKS = 10;

  /** Below the common scrape intervals, so that each scrape covers the time since the last one. */
  private static final long MIN_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(4);

  /** Reads that are closer together belong to one scrape. */
  private static final long SCRAPE_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Seen only by a read that overlaps the removal of its gauge, when a group stops. */
  private static final Ranked VACANT = new Ranked(-1, 0);

  private record Ranked(long group, long bytesPerSecond) {}

  private final Collection<GroupRecorder> groups;
  private final Direction direction;
  private final Clock clock;

  // Guarded by this.
  private final List<Ranked> ranking = new ArrayList<>();
  private long rankedAtNanos;
  private long readAtNanos;

  /** Creates a ranking of a live, thread-safe view of the running groups. */
  BusiestGroups(Collection<GroupRecorder> groups, Direction direction, Clock clock) {
    this.groups = groups;
    this.direction = direction;
    this.clock = clock;
    this.rankedAtNanos = clock.monotonicTime();
    this.readAtNanos = rankedAtNanos;
  }

  /** Registers the gauges of the first ranks, and removes the others. */
  synchronized void publish(MeterSet meters, int ranks) {
    // The next read ranks again, since a new rank would have no group until then.
    ranking.clear();
    for (int i = 0; i < RANKS; i++) {
      int index = i;
      String[] tags = {direction.label(), Integer.toString(index + 1)};
      LongSupplier rate = () -> read(index).bytesPerSecond();
      meters.gaugeIfKnown(
          HostMeter.BUSIEST_GROUP, i < ranks ? () -> read(index).group() : null, tags);
      meters.gaugeIfKnown(HostMeter.BUSIEST_THROUGHPUT, i < ranks ? rate : null, tags);
    }
  }

  private synchronized Ranked read(int index) {
    long now = clock.monotonicTime();
    long window = now - rankedAtNanos;
    // Rank only when a scrape begins, so that its ids and rates match, unless reads never pause.
    boolean scrapeBegins = now - readAtNanos >= SCRAPE_GAP_NANOS;
    if (ranking.isEmpty() || window >= (scrapeBegins ? MIN_WINDOW_NANOS : 2 * MIN_WINDOW_NANOS)) {
      rank(Math.max(1, window));
      rankedAtNanos = now;
    }
    readAtNanos = now;
    return index < ranking.size() ? ranking.get(index) : VACANT;
  }

  private void rank(long windowNanos) {
    ranking.clear();
    for (GroupRecorder group : groups) {
      long bytes = (direction == Direction.SEND ? group.sent : group.received).takeRecent();
      long bytesPerSecond = Math.round(bytes * 1e9 / windowNanos);
      int index = ranking.size();
      while (index > 0 && ranking.get(index - 1).bytesPerSecond() < bytesPerSecond) {
        index--;
      }
      if (index < RANKS) {
        ranking.add(index, new Ranked(group.id, bytesPerSecond));
        if (ranking.size() > RANKS) {
          ranking.remove(RANKS);
        }
      }
    }
  }
}
