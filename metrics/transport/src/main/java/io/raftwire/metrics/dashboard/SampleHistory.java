// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.dashboard;

import static java.util.stream.Collectors.joining;

import io.raftwire.metrics.dashboard.MeterSampler.Reading;
import io.raftwire.metrics.dashboard.MeterSampler.Series;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;

/** The latest samples, and the latest changes for the timeline. Not thread-safe. */
final class SampleHistory {

  static final int SAMPLES = 301;
  static final int CHANGES = 200;

  private static final long PERIOD_MILLIS = 1000;
  private static final Reading MISSED = new Reading(List.of(), new double[0], Map.of(), false, 0);

  private record Sample(long millis, Reading reading) {}

  private record Change(long millis, Series series, double from, double to) {}

  /** Lets a browser notice that the process has restarted. */
  private final int run = ThreadLocalRandom.current().nextInt();

  private final Deque<Sample> samples = new ArrayDeque<>();
  private final Deque<Change> changes = new ArrayDeque<>();
  private Map<Series, Double> watched = Map.of();

  /** Adds a sample, at a monotonic time since the dashboard's start. */
  void add(long millis, Reading reading) {
    // After a pause of the process, the scheduler runs the missed samples in a burst.
    if (!samples.isEmpty() && millis - samples.getLast().millis() < PERIOD_MILLIS / 2) {
      return;
    }
    Map<Series, Double> now = new LinkedHashMap<>();
    for (int i = 0; i < reading.values().length; i++) {
      Series series = reading.series().get(i);
      if (series.inTimeline()) {
        double value = reading.values()[i];
        now.put(series, Double.isNaN(value) ? watched.getOrDefault(series, value) : value);
      }
    }
    if (!samples.isEmpty()) {
      Map<Series, Double> gone = new HashMap<>(watched);
      gone.keySet().removeAll(now.keySet());
      gone.forEach((series, from) -> change(millis, series, from, Double.NaN));
      now.forEach(
          (series, to) -> {
            double absent = series.cumulative() ? 0 : Double.NaN;
            change(millis, series, watched.getOrDefault(series, absent), to);
          });
      // A chart would otherwise draw a line across a pause of the process, or a failed reading.
      long missed = Math.min(SAMPLES, (millis - samples.getLast().millis()) / PERIOD_MILLIS - 1);
      for (; missed > 0; missed--) {
        append(samples, new Sample(millis - missed * PERIOD_MILLIS, MISSED), SAMPLES);
      }
    }
    watched = now;
    append(samples, new Sample(millis, reading), SAMPLES);
  }

  private void change(long millis, Series series, double from, double to) {
    if (Double.compare(from, to) != 0) {
      append(changes, new Change(millis, series, from, to), CHANGES);
    }
  }

  private static <T> void append(Deque<T> queue, T element, int max) {
    queue.addLast(element);
    if (queue.size() > max) {
      queue.removeFirst();
    }
  }

  /**
   * Returns the latest samples in the format that meters.js describes.
   *
   * @param count the number of samples; with {@link #SAMPLES}, the older changes are included too
   * @param originMillis the wall time of the monotonic time 0
   */
  String toJson(int count, long originMillis) {
    List<Sample> latest = samples.stream().skip(Math.max(0, samples.size() - count)).toList();
    Map<Series, double[]> rows = new LinkedHashMap<>();
    // Newest first, so that the series of removed peers are the ones that exceed the limit.
    for (int column = latest.size() - 1; column >= 0; column--) {
      Reading reading = latest.get(column).reading();
      for (int i = 0; i < reading.values().length; i++) {
        row(rows, reading.series().get(i), latest.size())[column] = reading.values()[i];
      }
      for (Map.Entry<Series, Double> gone : reading.gone().entrySet()) {
        row(rows, gone.getKey(), latest.size())[column] = gone.getValue();
      }
    }
    Reading last = latest.isEmpty() ? MISSED : samples.getLast().reading();
    StringJoiner series = new StringJoiner(",", "[", "]");
    rows.forEach(
        (one, row) -> {
          String gone = last.gone().containsKey(one) ? ",\"gone\":true" : "";
          series.add("{" + one.key() + gone + ",\"values\":" + values(row) + "}");
        });
    long since = count == SAMPLES || latest.isEmpty() ? 0 : latest.get(0).millis();
    StringJoiner listed = new StringJoiner(",", "[", "]");
    for (Change change : changes) {
      if (change.millis() >= since) {
        listed.add(
            "{%s,\"time\":%s,\"from\":%s,\"to\":%s}"
                .formatted(
                    change.series().key(),
                    change.millis(),
                    number(change.from()),
                    number(change.to())));
      }
    }
    return ("{\"run\":%s,\"origin\":%s,\"stepwise\":%s,\"omitted\":%s,"
            + "\"times\":%s,\"series\":%s,\"changes\":%s}")
        .formatted(
            run,
            originMillis,
            last.stepwise(),
            last.omitted(),
            latest.stream().map(Sample::millis).toList(),
            series,
            listed);
  }

  /** Returns the row of a series. One that exceeds the limit is not kept. */
  private static double[] row(Map<Series, double[]> rows, Series series, int length) {
    double[] row = rows.get(series);
    if (row == null) {
      row = new double[length];
      Arrays.fill(row, Double.NaN);
      if (rows.size() < MeterSampler.MAX_SERIES) {
        rows.put(series, row);
      }
    }
    return row;
  }

  /** Most series are constant, and those are written as a single value. */
  private static String values(double[] row) {
    return Arrays.stream(row).allMatch(value -> Double.compare(value, row[0]) == 0)
        ? number(row[0])
        : Arrays.stream(row).mapToObj(SampleHistory::number).collect(joining(",", "[", "]"));
  }

  private static String number(double value) {
    if (!Double.isFinite(value)) {
      return "null";
    }
    return value == Math.rint(value) && Math.abs(value) < 1e18
        ? Long.toString((long) value)
        : Double.toString(Math.rint(value * 1e9) / 1e9);
  }
}
