// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import java.time.Duration;
import tools.jackson.databind.JsonNode;

/**
 * A time range of the dashboard, from which Grafana derives the step and the windows of a query.
 */
record TimeRange(Duration length) {

  static final TimeRange HOUR = new TimeRange(Duration.ofHours(1));
  static final TimeRange MONTH = new TimeRange(Duration.ofDays(30));

  private static final int PIXELS = 720;

  /** The scrape interval that a data source assumes by default. */
  private static final Duration DATA_SOURCE_INTERVAL = Duration.ofSeconds(15);

  /** Returns the seconds between two points, which is also {@code $__interval}. */
  long step(JsonNode target) {
    return Math.max(length.toSeconds() / PIXELS, minStep(target));
  }

  /** Returns a target's query for all members of the job {@code job}, and the given peers. */
  String query(JsonNode target, String peers) {
    long rateInterval = Math.max(step(target) + minStep(target), 4 * minStep(target));
    return target
        .at("/expr")
        .asString()
        .replace("$job", "job")
        .replace("$instance", ".*")
        .replace("$peer", peers)
        .replace("$__rate_interval", rateInterval + "s")
        .replace("$__interval", step(target) + "s");
  }

  /** Returns a subquery with all points of a target, which is evaluated like a range query. */
  String points(JsonNode target) {
    return "(%s)[%ds:%ds]".formatted(query(target, ".*"), length.toSeconds(), step(target));
  }

  // Grafana takes a query's min step, but not a panel's min interval, for the scrape interval.
  private static long minStep(JsonNode target) {
    return (target.has("interval")
            ? Duration.parse("PT" + target.at("/interval").asString())
            : DATA_SOURCE_INTERVAL)
        .toSeconds();
  }
}
