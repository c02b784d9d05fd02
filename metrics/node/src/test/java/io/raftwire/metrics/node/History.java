// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.IntToDoubleFunction;
import tools.jackson.databind.ObjectMapper;

/**
 * Series that are given as functions of the time, and what {@code promtool} must compute from them.
 * Each way to sample them is an instance of its own, so every expectation holds for all ways.
 */
final class History {

  /** The value of a series while it does not exist. */
  static final double ABSENT = Double.NaN;

  /**
   * How the values reach Prometheus. All times are in seconds.
   *
   * @param phase the time from an evaluation of the rules to a sample
   * @param jitter the delay of every third sample
   * @param pushed whether the end of a series is not marked, as with OTLP
   */
  record Sampling(int interval, int phase, int jitter, boolean pushed) {

    boolean samplesAt(int second) {
      int late = second / interval % 3 == 1 ? jitter : 0;
      return second % interval == phase + late;
    }

    String instance() {
      return (pushed ? "push" : "scrape") + "-" + interval + "-" + phase + "-" + jitter;
    }
  }

  private final Duration length;
  private final int resolution;
  private final List<Sampling> samplings;
  private final List<Map<String, String>> input = new ArrayList<>();
  private final List<Map<String, Object>> expectations = new ArrayList<>();

  /** Creates a history whose samples all lie on multiples of the resolution, in seconds. */
  History(Duration length, int resolution, List<Sampling> samplings) {
    this.length = length;
    this.resolution = resolution;
    this.samplings = samplings;
  }

  /**
   * Adds a series, such as {@code name} or {@code name{peer="2"}}, with its value by the second.
   */
  History series(String job, String series, IntToDoubleFunction value) {
    return series(job, "", series, value);
  }

  /** Adds a series of a second member of the same cluster. */
  History seriesOfAnother(String job, String series, IntToDoubleFunction value) {
    return series(job, "another-", series, value);
  }

  private History series(String job, String prefix, String series, IntToDoubleFunction value) {
    for (Sampling sampling : samplings) {
      String target = "{job=\"%s\",instance=\"%s\"".formatted(job, prefix + sampling.instance());
      String name =
          series.contains("{") ? series.replace("{", target + ",") : series + target + "}";
      input.add(Map.of("series", name, "values", values(sampling, value)));
    }
    return this;
  }

  private String values(Sampling sampling, IntToDoubleFunction function) {
    StringJoiner values = new StringJoiner(" ");
    boolean exists = false;
    int gap = 0;
    for (int second = 0; second <= length.toSeconds(); second += resolution) {
      if (!sampling.samplesAt(second)) {
        gap++;
        continue;
      }
      double value = function.applyAsDouble(second);
      boolean stale = exists && !sampling.pushed();
      exists = !Double.isNaN(value);
      if (exists || stale) {
        if (gap > 0) {
          values.add("_x" + gap);
        }
        values.add(exists ? Long.toString(Math.round(value)) : "stale");
        gap = 0;
      } else {
        gap++;
      }
    }
    return values.toString();
  }

  /** Expects that the samples of each instance have this sum, if it is rounded. */
  History expect(Duration at, String promql, double sum) {
    List<?> samples =
        samplings.stream()
            .map(each -> Map.of("labels", "{instance=\"" + each.instance() + "\"}", "value", sum))
            .toList();
    return add(at, "round(sum by (instance) (" + promql + "))", samples);
  }

  History expect(String promql, double sum) {
    return expect(length, promql, sum);
  }

  /** Expects that a query has no result at the end. */
  History expectNone(String promql) {
    return add(length, promql, List.of());
  }

  private History add(Duration at, String promql, List<?> samples) {
    expectations.add(
        Map.of("expr", promql, "eval_time", at.toSeconds() + "s", "exp_samples", samples));
    return this;
  }

  /** Checks the expectations without any rules. */
  void check(Path directory) throws IOException, InterruptedException {
    // promtool appends the samples of one interval at once, with the series in a random order. Its
    // storage refuses those that are over 12 hours older than the first one.
    long intervals = Math.ceilDiv(length.toSeconds(), Duration.ofHours(6).toSeconds());
    check(directory, "groups: []", length.dividedBy(intervals));
  }

  /** Checks the expectations with the alert rules, evaluated at Prometheus's default interval. */
  void checkWithAlerts(Path directory) throws IOException, InterruptedException {
    check(directory, Dashboard.resource("alerts.yml"), Duration.ofMinutes(1));
  }

  private void check(Path directory, String rules, Duration evaluationInterval)
      throws IOException, InterruptedException {
    Files.writeString(directory.resolve("rules.yml"), rules);
    Object group =
        Map.of(
            "interval", resolution + "s", "input_series", input, "promql_expr_test", expectations);
    Path file = directory.resolve("test.yml");
    new ObjectMapper()
        .writeValue(
            file.toFile(),
            Map.of(
                "rule_files", List.of("rules.yml"),
                "evaluation_interval", evaluationInterval.toSeconds() + "s",
                "tests", List.of(group)));
    assertThat(Program.run("promtool", "test", "rules", file.toString())).contains("SUCCESS");
  }
}
