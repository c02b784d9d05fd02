// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The recent events of one member. Times are in milliseconds of a monotonic clock. Thread-safe. */
final class EventLog {

  static final int MAX_PER_KIND = 40;

  private static final long MAX_AGE_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long MERGE_MILLIS = 5_000;

  private static final class Entry {
    private final TimelineEvent first;
    private final long time;
    private long until;
    private long count;
    private long amount;

    Entry(TimelineEvent first, long time) {
      this.first = first;
      this.time = time;
    }

    String peer() {
      return first.peer();
    }

    boolean continuesWith(TimelineEvent event, long now) {
      return event.kind().merges
          && now - until <= MERGE_MILLIS
          && first.name().equals(event.name())
          && first.peer().equals(event.peer());
    }

    Map<String, Object> describe() {
      return Map.of(
          "name", first.name(),
          "peer", first.peer(),
          "time", time,
          "until", until,
          "count", count,
          "amount", amount);
    }
  }

  private final Map<TimelineEvent.Kind, Deque<Entry>> entries =
      new EnumMap<>(TimelineEvent.Kind.class);

  synchronized void add(TimelineEvent event, long now) {
    Deque<Entry> recent = entries.computeIfAbsent(event.kind(), kind -> new ArrayDeque<>());
    Entry entry =
        recent.stream()
            .filter(old -> old.continuesWith(event, now))
            .findAny()
            .orElseGet(() -> new Entry(event, now));
    entry.until = now;
    entry.count++;
    entry.amount += event.amount();
    // The order is that of the last occurrence, so that an event that goes on is not displaced.
    recent.remove(entry);
    recent.addLast(entry);
    if (recent.size() > MAX_PER_KIND) {
      // A link that flaps must not displace the events of the other peers.
      Map<String, Long> counts = recent.stream().collect(groupingBy(Entry::peer, counting()));
      recent.remove(Collections.max(recent, Comparator.comparing(old -> counts.get(old.peer()))));
    }
  }

  synchronized List<Map<String, Object>> describe(long now) {
    return entries.values().stream()
        .flatMap(Deque::stream)
        .filter(entry -> now - entry.until <= MAX_AGE_MILLIS)
        .map(Entry::describe)
        .toList();
  }
}
