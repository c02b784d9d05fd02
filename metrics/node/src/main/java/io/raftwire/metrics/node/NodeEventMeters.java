// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftwire.metrics.MemberMeter;
import io.raftwire.metrics.internal.Buckets;
import io.raftwire.metrics.internal.SharedMeters;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The meters that count the events of one node, or of all groups of a host. Thread-safe. */
final class NodeEventMeters {

  // As in etcd's server/storage/wal/metrics.go.
  private static final List<Duration> SYNC_BUCKETS =
      Buckets.exponential(Duration.ofMillis(1), 2, 14);

  final Counter leaderChanges;
  final Counter failedProposals;
  final Timer fsyncs;
  final Timer proposals;
  private final Map<Event, Counter> events = new EnumMap<>(Event.class);

  NodeEventMeters(MeterRegistry registry) {
    for (Event event : Event.values()) {
      events.put(
          event,
          Counter.builder("raftwire.node.events")
              .description("Infrequent events of the Raft node")
              .tag("event", event.name().toLowerCase(Locale.ROOT))
              .register(registry));
    }
    SharedMeters shared = new SharedMeters(registry);
    this.leaderChanges = (Counter) shared.counter(MemberMeter.LEADER_CHANGES, Tags.empty()).meter;
    this.failedProposals =
        Counter.builder("etcd.server.proposals.failed")
            .description("Failed proposals of this member")
            .register(registry);
    this.proposals = (Timer) shared.timer(NodeMeter.PROPOSAL_DURATION, Tags.empty()).meter;
    this.fsyncs =
        Timer.builder("etcd.disk.wal.fsync.duration")
            .description("Latency of write-ahead log fsyncs")
            .serviceLevelObjectives(SYNC_BUCKETS.toArray(Duration[]::new))
            .register(registry);
  }

  void count(Event event) {
    Objects.requireNonNull(events.get(event)).increment();
  }
}
