// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.step.StepCounter;
import io.raftwire.metrics.internal.Registries;
import io.raftwire.metrics.internal.report.JsonText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the meters that the page shows. It knows their names but not their meaning, which is in the
 * page's scripts. Not thread-safe.
 */
final class MeterSampler {

  /** Bounds the history at 15 MB, or 23 MB if meters keep changing. A peer has about 55 series. */
  static final int MAX_SERIES = 6000;

  /** The meters whose changes are listed in the timeline, beside the events in the reports. */
  private static final Set<String> TIMELINE =
      Set.of(
          "raftwire.member.voter",
          "raftwire.node.events",
          "raftwire.host.failed.groups",
          "raftwire.host.stopped.groups",
          "raftwire.host.at.risk.groups");

  private static final Set<String> OTHERS =
      Set.of(
          "raftwire.sent.wire.bytes",
          "raftwire.compression.saved.bytes",
          "raftwire.sent.messages",
          "raftwire.sent.bytes",
          "raftwire.received.wire.bytes",
          "raftwire.received.messages",
          "raftwire.received.bytes",
          "raftwire.dropped.messages",
          "raftwire.queue.bytes",
          "raftwire.queue.messages",
          "raftwire.queue.time",
          "raftwire.peer.active",
          "raftwire.peer.rtt",
          "raftwire.client.requests",
          "raftwire.client.used",
          "raftwire.client.limit",
          "raftwire.member.local",
          "raftwire.member.leader",
          "raftwire.member.lag",
          "raftwire.member.last.contact",
          "raftwire.driver.stage.duration",
          "raftwire.driver.stage.active",
          "raftwire.driver.backlog",
          "raftwire.node.ready",
          "raftwire.node.term",
          "raftwire.node.log.size",
          "raftwire.node.proposal.duration",
          "raftwire.host.groups",
          "raftwire.host.leaders",
          "raftwire.host.leaderless.groups",
          "raftwire.host.quiescent.groups",
          "raftwire.host.busiest.group",
          "raftwire.host.busiest.bytes.per.second",
          "etcd.server.proposals.committed",
          "etcd.server.proposals.applied",
          "etcd.server.proposals.pending",
          "etcd.server.proposals.failed",
          "etcd.disk.wal.fsync.duration");

  /** Other events can occur every second, and would displace the rest of the timeline. */
  private static final String TIMELINE_EVENTS =
      "snapshot_(taken|installed|failed)|stalled|leadership_transfer|members_changed";

  /**
   * One value of a meter. A timer has two, whose names end with {@code .count} and {@code .sum}.
   *
   * @param key the JSON members {@code name} and {@code tags}
   * @param keyAfterRemoval the key with the peer {@code removed}, or null without a peer
   */
  record Series(
      String key, boolean cumulative, boolean inTimeline, @Nullable String keyAfterRemoval) {}

  /**
   * The values of all series at one moment. Times are in seconds, and NaN is an unknown value.
   *
   * @param gone the totals whose counters are no longer in the registry
   * @param stepwise whether counters advance only once per step of the registry
   * @param omitted the number of series beyond {@link #MAX_SERIES}
   */
  @SuppressWarnings("ArrayRecordComponent") // Boxing would triple the history's size.
  record Reading(
      List<Series> series,
      double[] values,
      Map<Series, Double> gone,
      boolean stepwise,
      int omitted) {}

  private record Source(Series series, DoubleSupplier value) {}

  private final MeterRegistry registry;
  private final Totals totals = new Totals();

  // Rebuilt only when meters are added or removed, so that the readings share their series.
  private List<Meter> meters = List.of();
  private Set<Meter.Id> used = Set.of();
  private List<Source> sources = List.of();
  private List<Series> series = List.of();
  private int omitted;

  MeterSampler(MeterRegistry registry) {
    this.registry = registry;
  }

  Reading read() {
    // A composite's meter reads an arbitrary child. The best child has values, and never resets.
    List<Meter> found =
        Registries.leaves(registry)
            .map(this::shownMeters)
            .filter(list -> !list.isEmpty())
            .max(
                Comparator.comparing(MeterSampler::unknownValues, Comparator.reverseOrder())
                    .thenComparing(list -> !isStepwise(list))
                    .thenComparing(List::size))
            .orElse(List.of());
    if (!isSame(found, meters)) {
      List<Source> all = found.stream().flatMap(MeterSampler::sources).toList();
      meters = found;
      used = found.stream().map(Meter::getId).collect(toSet());
      sources = List.copyOf(all.subList(0, Math.min(all.size(), MAX_SERIES)));
      // The history would otherwise hold a copy of all keys for each sample with a new meter.
      Map<Series, Series> known = new HashMap<>();
      series.forEach(one -> known.put(one, one));
      series =
          sources.stream().map(Source::series).map(one -> known.getOrDefault(one, one)).toList();
      omitted = all.size() - sources.size();
    }
    double[] values = values();
    boolean stepwise = isStepwise(found);
    if (stepwise) {
      // If a step ends during the first pass, that pass has values of two steps.
      double[] again = values();
      boolean torn = false;
      for (int i = 0; i < values.length; i++) {
        torn |= series.get(i).cumulative() && Double.compare(values[i], again[i]) != 0;
      }
      values = torn ? values() : again;
    }
    Map<Series, Double> gone = totals.accumulate(series, values, stepwise);
    return new Reading(series, values, gone, stepwise, omitted);
  }

  private double[] values() {
    double[] values = new double[sources.size()];
    Arrays.setAll(values, i -> sources.get(i).value().getAsDouble());
    return values;
  }

  private List<Meter> shownMeters(MeterRegistry leaf) {
    List<Meter> shown = new ArrayList<>();
    leaf.forEachMeter(
        meter -> {
          String name = meter.getId().getName();
          if ((OTHERS.contains(name) || TIMELINE.contains(name)) && !isUnused(meter)) {
            shown.add(meter);
          }
        });
    return shown;
  }

  // Most counters by class or reason stay at zero, and would triple the series. A step registry
  // resets them.
  private boolean isUnused(Meter meter) {
    return meter instanceof Counter counter
        && (meter.getId().getTag("class") != null || meter.getId().getTag("reason") != null)
        && !used.contains(meter.getId())
        && counter.count() == 0;
  }

  // A registry that only exports, as OpenTelemetry's bridge, returns NaN.
  private static long unknownValues(List<Meter> meters) {
    return meters.stream()
        .flatMap(MeterSampler::sources)
        .filter(source -> Double.isNaN(source.value().getAsDouble()))
        .count();
  }

  private static boolean isStepwise(List<Meter> meters) {
    return meters.stream().anyMatch(StepCounter.class::isInstance);
  }

  @SuppressWarnings("ReferenceEquality") // A meter equals the removed one that it has replaced.
  private static boolean isSame(List<Meter> some, List<Meter> others) {
    boolean same = some.size() == others.size();
    for (int i = 0; same && i < some.size(); i++) {
      same = some.get(i) == others.get(i);
    }
    return same;
  }

  private static Stream<Source> sources(Meter meter) {
    if (meter instanceof Timer timer) {
      return Stream.of(
          source(meter, ".count", timer::count),
          source(meter, ".sum", () -> timer.totalTime(TimeUnit.SECONDS)));
    } else if (meter instanceof TimeGauge gauge) {
      return Stream.of(source(meter, "", () -> gauge.value(TimeUnit.SECONDS)));
    } else if (meter instanceof Gauge gauge) {
      return Stream.of(source(meter, "", gauge::value));
    } else if (meter instanceof Counter counter) {
      return Stream.of(source(meter, "", counter::count));
    } else if (meter instanceof FunctionCounter counter) {
      return Stream.of(source(meter, "", counter::count));
    }
    return Stream.empty();
  }

  private static Source source(Meter meter, String suffix, DoubleSupplier value) {
    Meter.Id id = meter.getId();
    String event = id.getTag("event");
    return new Source(
        new Series(
            key(id, suffix),
            !(meter instanceof Gauge),
            TIMELINE.contains(id.getName()) && (event == null || event.matches(TIMELINE_EVENTS)),
            id.getTag("peer") == null ? null : key(id.withTag(Tag.of("peer", "removed")), suffix)),
        value);
  }

  private static String key(Meter.Id id, String suffix) {
    String tags =
        id.getTags().stream()
            .map(tag -> JsonText.write(tag.getKey()) + ":" + JsonText.write(tag.getValue()))
            .collect(joining(",", "{", "}"));
    return "\"name\":" + JsonText.write(id.getName() + suffix) + ",\"tags\":" + tags;
  }
}
