// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.metrics.node.History.ABSENT;

import io.raftwire.metrics.node.History.Sampling;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the range queries of panels as Grafana does, over an hour and over 30 days, with samples
 * every 15 s and every minute.
 */
@Tag("interop")
class PanelRangesInteropTest {

  private static final List<Sampling> SAMPLINGS =
      List.of(
          new Sampling(15, 0, 0, false),
          new Sampling(60, 15, 15, false),
          new Sampling(60, 30, 0, true));

  private static final String JOB = "job";
  private static final String LINK = "{local=\"1\",peer=\"2\"";

  @TempDir private Path directory;

  @BeforeAll
  static void needsPrometheus() {
    Prometheus.require();
  }

  @Test
  void overAnHour() throws Exception {
    new Scenario(TimeRange.HOUR, 60).check(directory);
  }

  @Test
  void overAMonth() throws Exception {
    new Scenario(TimeRange.MONTH, 3600).check(directory);
  }

  /**
   * The same events in either range. They happen between the points, within the last 60 steps.
   * Earlier steps have no samples, which keeps the test quick.
   */
  private static final class Scenario {
    private final TimeRange range;
    private final int step;
    private final int start;
    private final History history;

    Scenario(TimeRange range, int step) {
      this.range = range;
      this.step = step;
      this.start = (int) range.length().toSeconds() - 60 * step;
      this.history = new History(range.length(), 15, SAMPLINGS);
    }

    void check(Path directory) throws IOException, InterruptedException {
      eachEventIsCountedOnce();
      ratesAddUpToTheirCounters();
      onlyNewEntriesCountAsThroughput();
      aBusyGroupHasAWholeLine();
      shortFaultsShow();
      onlyLastingFaultsAreRed();
      history.check(directory);
    }

    private void eachEventIsCountedOnce() throws IOException {
      // Ten events, of which the last four come after a restart. Later, a scrape fails.
      IntToDoubleFunction events =
          t -> {
            if (within(t, at(30), 45) || within(t, at(50) + step / 2 - 30, 60)) {
              return ABSENT;
            }
            IntStream steps =
                t < at(30) ? IntStream.of(5, 6, 6, 12, 20, 25) : IntStream.of(35, 40, 50, 55);
            return steps.filter(each -> t >= at(each)).count();
          };
      counts("Leader changes", "etcd_server_leader_changes_seen_total", events);
      counts("Disconnects by reason", "raftwire_peer_disconnects_total" + LINK + "}", events);
      counts("Reconnects", "raftwire_opened_streams_total" + LINK + "}", events);
      counts("Streams closed by reason", "raftwire_closed_streams_total" + LINK + "}", events);
      counts(
          "Snapshot failures by reason", "raftwire_snapshot_failures_total" + LINK + "}", events);
      counts("Certificate reloads", "raftwire_certificate_reloads_total", events);
      counts("Node events", "raftwire_node_events_total{event=\"snapshot_taken\"}", events);
    }

    private void counts(String title, String counter, IntToDoubleFunction events)
        throws IOException {
      series(counter, events);
      history.expect("sum_over_time(" + points(title, 0) + ")", 10);
    }

    private void ratesAddUpToTheirCounters() throws IOException {
      series("raftwire_sent_wire_bytes_total" + LINK + ",channel=\"msgapp\"}", t -> 1000.0 * t);
      series(
          "raftwire_received_wire_bytes_total" + LINK + ",channel=\"snapshot\"}",
          t -> t < at(20) ? 1e8 : 1e8 + 30e6);
      String sent = points("Bytes sent by peer", 0);
      String megabytes =
          "sum_over_time(%s) * %d / 1e6".formatted(points("Bytes received by peer", 0), step);
      history
          .expect("count_over_time(" + sent + ") >= bool 58", 1)
          .expect("quantile_over_time(0.5, " + sent + ")", 1000)
          .expect("abs(" + megabytes + " - 30) < bool 3", 1);
    }

    /** Each member gets 10 entries a second, and its index also moves in another way. */
    private void onlyNewEntriesCountAsThroughput() throws IOException {
      int event = at(30);
      IntToDoubleFunction index = t -> 5e7 + 10.0 * t;
      for (String name : List.of("committed", "applied")) {
        String meter = "etcd_server_proposals_" + name + "_total{case=\"%s\"}";
        series(
            meter.formatted("replay"),
            t -> index.applyAsDouble(t) - (within(t, event, 75) ? 300 : 0));
        series(
            meter.formatted("slow start"), t -> within(t, event, 75) ? 0 : index.applyAsDouble(t));
        series(
            meter.formatted("join"),
            t -> t < event ? ABSENT : t < event + 150 ? 0 : index.applyAsDouble(t));
        series(meter.formatted("force"), t -> index.applyAsDouble(t) + (t < event ? 0 : 1L << 32));
        series(
            meter.formatted("snapshot"), t -> index.applyAsDouble(t) - (t < at(45) + 90 ? 4e7 : 0));
      }
      series(
          "raftwire_snapshot_duration_seconds_count{direction=\"receive\"}",
          t -> t < at(45) ? 0 : 1);
      for (int target = 0; target < 2; target++) {
        String rates = points("Commit and apply rate", target);
        history
            .expectNone("max_over_time(" + rates + ") > 13")
            .expect("last_over_time(" + rates + ")", 5 * 10);
      }
    }

    private void aBusyGroupHasAWholeLine() throws IOException {
      for (String direction : List.of("send", "receive")) {
        String labels = "{direction=\"" + direction + "\",rank=\"1\"}";
        series("raftwire_host_busiest_group" + labels, t -> 7);
        series("raftwire_host_busiest_bytes_per_second" + labels, t -> 1000);
      }
      for (String verb : List.of("sent", "received")) {
        String line = points("Bytes " + verb + " by the busiest groups", 0);
        history.expect("count_over_time(" + line + ") >= bool 60", 1);
      }
    }

    private void shortFaultsShow() throws IOException {
      series("raftwire_host_stopped_groups", t -> within(t, at(10), 75) ? 3 : 0);
      series("raftwire_member_lag_entries" + LINK + "}", t -> within(t, at(10), 75) ? 500 : 0);
      series("raftwire_member_lag_entries{local=\"1\",peer=\"3\"}", t -> t < at(20) ? 1e11 : 0);
      history
          .expect("max_over_time(" + points("Stopped groups", 0) + ")", 3)
          // A line whose labels change would have two entries in the legend.
          .expect("count_over_time(" + points("Stopped groups", 0) + ") > bool 0", 1)
          .expect("max_over_time(" + points("Follower lag", 0) + ")", 500);
    }

    private void onlyLastingFaultsAreRed() throws IOException {
      String peer = "raftwire_peer_active{peer=\"%s\"}";
      series(peer.formatted("restarted"), t -> within(t, at(10), 45) ? 0 : 1);
      series(peer.formatted("added"), t -> t < at(10) ? ABSENT : t < at(10) + 45 ? 0 : 1);
      series(peer.formatted("removed"), t -> t < at(10) ? 1 : t < at(10) + 45 ? 0 : ABSENT);
      series(peer.formatted("dead"), t -> t < at(10) ? 1 : 0);
      String worst = "min_over_time(" + points("Peer active", 0) + ")";
      history.expect("count by (instance) (" + worst + " == 0.5)", 3);
      history.expect("count by (instance) (" + worst + " == 0)", 1);
    }

    /** Returns the time in the middle of a step. */
    private int at(int steps) {
      return start + steps * step + step / 2;
    }

    private static boolean within(int t, int start, int seconds) {
      return start <= t && t < start + seconds;
    }

    private void series(String series, IntToDoubleFunction value) {
      history.series(JOB, series, t -> t < start ? ABSENT : value.applyAsDouble(t));
    }

    private String points(String title, int target) throws IOException {
      return range.points(Dashboard.panel(title).at("/targets/" + target));
    }
  }
}
