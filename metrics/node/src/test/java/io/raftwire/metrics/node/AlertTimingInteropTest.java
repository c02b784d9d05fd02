// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.metrics.node.History.ABSENT;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.metrics.node.History.Sampling;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks when the alerts fire, with samples every 15 s and every minute, in several phases. Each
 * scenario is a job of its own.
 */
@Tag("interop")
class AlertTimingInteropTest {

  private static final List<Sampling> SAMPLINGS =
      List.of(
          new Sampling(15, 0, 0, false),
          new Sampling(15, 5, 5, false),
          new Sampling(60, 0, 0, false),
          new Sampling(60, 0, 5, false),
          new Sampling(60, 5, 0, false),
          new Sampling(60, 30, 5, false),
          new Sampling(60, 55, 0, false),
          new Sampling(60, 10, 5, true),
          new Sampling(60, 50, 5, true));

  // Times in seconds.
  private static final int START = 300;
  private static final int FAULT_END = START + 20 * 60;
  private static final int RESTART = 115;

  private static final String FIRING = "ALERTS{alertstate='firing'}";
  private static final String ACTIVE = "raftwire_peer_active{peer=\"2\"}";
  private static final String LAG = "raftwire_member_lag_entries{peer=\"2\"}";
  private static final String HOST_LAG = "raftwire_node_follower_lag_entries";
  private static final String AT_RISK = "raftwire_host_at_risk_groups";
  private static final String HAS_LEADER = "etcd_server_has_leader";
  private static final String UNREADY = "raftwire_node_unready_time_seconds";
  private static final String DROPS = "raftwire_dropped_messages_total{reason=\"full\"}";
  private static final String APPENDS = "raftwire_node_events_total{event=\"append_dropped\"}";
  private static final String PROBES = "raftwire_probe_failures_total";
  private static final String SNAPSHOTS =
      "raftwire_snapshot_failures_total{peer=\"2\",reason=\"broken\"}";
  private static final String TRANSFERS = "raftwire_snapshot_duration_seconds_count{peer=\"2\"}";
  private static final String SENDING =
      "raftwire_snapshot_inflight_transfers{peer=\"2\",direction=\"send\"}";
  private static final String RECEIVING =
      "raftwire_snapshot_inflight_transfers{direction=\"receive\"}";

  private final History history = new History(ofMinutes(45), 5, SAMPLINGS);
  private final History longHistory = new History(ofMinutes(80), 5, SAMPLINGS);
  private final Set<String> alerts = new HashSet<>();

  @TempDir private Path directory;

  @BeforeAll
  static void needsPrometheus() {
    Prometheus.require();
  }

  @Test
  void everyAlertFiresDuringItsFaultAndResolvesAfterIt() throws Exception {
    IntToDoubleFunction count = counts(START, FAULT_END);
    fault("PeerInactive", ACTIVE, during(1, 0));
    fault("PeerFlapping", "raftwire_opened_streams_total", count);
    fault("MessagesDropped", DROPS, count);
    fault("QueueSlow", "raftwire_queue_time_seconds_bucket{le=\"2.5\"}", t -> 0);
    fault("QueueSlow", "raftwire_queue_time_seconds_bucket{le=\"+Inf\"}", count);
    fault("RoundTripSlow", "raftwire_probe_rtt_seconds_bucket{le=\"2.0\"}", t -> 0);
    fault("RoundTripSlow", "raftwire_probe_rtt_seconds_bucket{le=\"+Inf\"}", count);
    fault("ProbesFailing", PROBES, count);
    fault("ClocksDiffer", "raftwire_clock_difference_seconds", during(0, -2));
    // Each transfer takes five minutes to fail.
    fault("SnapshotsFailing", SNAPSHOTS, t -> Math.floor(count.applyAsDouble(t) / 300));
    fault("InboundStalled", "raftwire_inbound_stalled", during(0, 1));
    fault("CertificateExpires", "raftwire_certificate_expiry_seconds", during(1e6, 1e3));
    fault(
        "CertificateReloadFailing",
        "raftwire_certificate_reloads_total{outcome=\"failure\"}",
        count);
    fault("GroupsWithoutLeader", "raftwire_host_leaderless_time_seconds", age(START, FAULT_END));
    fault("GroupsFailed", "raftwire_host_failed_groups", during(0, 1));
    fault("GroupsStopped", "raftwire_host_stopped_groups", during(0, 1));
    fault("GroupsAtRisk", AT_RISK, during(0, 1));
    fault("MoveBlocked", "raftwire_host_moves_blocked", during(0, 1));
    fault("NotReady", UNREADY, age(START, FAULT_END));
    self(history, "NotReady", t -> 1);
    fault("NotReady", HAS_LEADER, during(1, 0));
    fault("FollowerLagging", LAG, during(0, 20_000));
    fault("LogLarge", "raftwire_node_log_size_bytes", during(1, 200));
    fault("LogLarge", "raftwire_node_log_limit_bytes", t -> 100);
    fault("DiskSpaceLow", "raftwire_node_disk_free_bytes", during(1000, 150));
    fault("DiskSpaceLow", "raftwire_node_disk_required_bytes", t -> 100);
    fault("ClockWrong", "raftwire_node_clock_offset_seconds", during(0, 2));
    fault("TimeAhead", "raftwire_node_time_ahead_seconds", during(0, 2));
    fault("StateDiverged", "raftwire_node_state_diverged", during(0, 1));
    fault("StateDiverged", "raftwire_node_state_agreed_position", t -> 5000);
    fault("SnapshotOverdue", "raftwire_node_snapshot_age_seconds", during(0, 4000));
    fault("SnapshotOverdue", "raftwire_node_events_total{event=\"snapshot_failed\"}", count);
    fault("AppendsDropped", APPENDS, count);
    assertThat(alerts)
        .isEqualTo(Scrapes.matches("- alert: Raftwire(\\w+)", Dashboard.resource("alerts.yml")));

    for (String alert : alerts) {
      // At both evaluations, so an alert that flickers fails too.
      String firing = "ALERTS{alertstate='firing',alertname='Raftwire%s',job='%1$s'}[90s]";
      history.expect(
          ofSeconds(FAULT_END - 60), "count_over_time(" + firing.formatted(alert) + ")", 2);
    }
    history.expectNone(FIRING).checkWithAlerts(directory);
  }

  @Test
  void aLearnerThatIsNeverPromotedIsReported() throws Exception {
    self(history, "job", t -> 0);
    history
        .series("job", UNREADY, t -> t)
        .series("job", HAS_LEADER, t -> 1)
        .expect(FIRING, 1)
        .checkWithAlerts(directory);
  }

  @Test
  void anOutageOfAnHourKeepsFiringAlthoughItLooksLikeAPlannedChange() throws Exception {
    IntToDoubleFunction unready = age(START, Integer.MAX_VALUE);
    IntToDoubleFunction growing = from(START, t -> 50_000 + 20 * t);
    IntToDoubleFunction atRisk = t -> t < START ? 0 : 5;

    self(longHistory, "voter-in-a-snapshot-loop", t -> 1);
    for (String job : List.of("voter-in-a-snapshot-loop", "host-in-a-snapshot-loop")) {
      outage(job, "NotReady").series(job, UNREADY, unready).series(job, RECEIVING, every(3, 2));
    }
    outage("its-leader", "FollowerLagging")
        .series("its-leader", LAG, growing)
        .series("its-leader", SENDING, every(3, 2));
    outage("other-snapshots", "FollowerLagging")
        .series("other-snapshots", HOST_LAG, growing)
        .series("other-snapshots", SENDING, every(9, 1));
    outage("never-catches-up", "FollowerLagging")
        .series("never-catches-up", LAG, from(START, t -> 50_000 + 100 * (t % 480)));
    outage("dead-after-a-force", "FollowerLagging")
        .series("dead-after-a-force", LAG, from(START, t -> 1e11));
    outage("crash-loop", "PeerInactive", "GroupsAtRisk")
        .series("crash-loop", AT_RISK, atRisk)
        .series("crash-loop", ACTIVE, t -> 1 - every(3, 2).applyAsDouble(t));
    outage("slow-crash-loop", "PeerInactive", "GroupsAtRisk")
        .series("slow-crash-loop", AT_RISK, atRisk)
        .series("slow-crash-loop", ACTIVE, t -> 1 - every(9, 2).applyAsDouble(t));
    outage("rare-success", "SnapshotsFailing")
        .series("rare-success", SNAPSHOTS, t -> Math.floorDiv(Math.max(0, t - START), 60))
        .series("rare-success", TRANSFERS, t -> Math.floorDiv(t, 14 * 60));

    // Only the other members' view distinguishes a learner that is cut off from a removed member.
    for (String job : List.of("learner", "removed")) {
      self(longHistory, job, t -> 0);
      longHistory
          .series(job, UNREADY, unready)
          .series(job, HAS_LEADER, t -> t < START ? 1 : 0)
          .series(job, ACTIVE, t -> t < START ? 1 : 0)
          .seriesOfAnother(job, HAS_LEADER, t -> 1)
          .seriesOfAnother(
              job,
              "raftwire_member_local{peer=\"1\"}",
              t -> job.equals("learner") || t < START ? 0 : ABSENT);
    }
    outage("learner", "NotReady");
    longHistory
        .series("remaining", ACTIVE, t -> t < START ? 1 : t < START + 50 ? 0 : ABSENT)
        .expectNone("count_over_time(ALERTS{alertstate='firing',job=~'removed|remaining'}[2h])")
        .checkWithAlerts(directory);
  }

  /** Expects alerts at every evaluation once the outage has lasted for an hour. */
  private History outage(String job, String... names) {
    for (String name : names) {
      String firing = "ALERTS{alertstate='firing',alertname='Raftwire%s',job='%s'}[930s]";
      longHistory.expect("count_over_time(" + firing.formatted(name, job) + ")", 16);
    }
    return longHistory;
  }

  @Test
  void plannedChangesAndSingleBurstsFireNothing() throws Exception {
    interruption("burst", 5);
    interruption("restart", RESTART);
    rollingRestartOfHosts();
    joins();
    removals();
    history.expectNone("count_over_time(" + FIRING + "[1h])").checkWithAlerts(directory);
  }

  /** Shows all that a member sees while its peer is down. */
  private void interruption(String job, int seconds) {
    int end = START + seconds;
    for (String counter :
        List.of(
            DROPS,
            APPENDS,
            PROBES,
            SNAPSHOTS,
            "raftwire_queue_time_seconds_bucket{le=\"+Inf\"}",
            "raftwire_probe_rtt_seconds_bucket{le=\"+Inf\"}")) {
      history.series(job, counter, counts(START, end));
    }
    history
        .series(job, "raftwire_queue_time_seconds_bucket{le=\"2.5\"}", t -> 0)
        .series(job, "raftwire_probe_rtt_seconds_bucket{le=\"2.0\"}", t -> 0)
        .series(job, ACTIVE, t -> within(t, START, end) ? 0 : 1)
        .series(job, "raftwire_inbound_stalled", t -> within(t, START, end) ? 1 : 0)
        .series(job, "raftwire_host_stopped_groups", t -> within(t, START, end) ? 1 : 0)
        .series(job, TRANSFERS, t -> t < end + 60 ? 0 : 1)
        .series(
            job,
            LAG,
            t -> Math.max(0, Math.min(1000 * (t - START), 1000 * seconds - 100 * (t - end))));
  }

  /** Ten hosts restart without a pause between them. */
  private void rollingRestartOfHosts() {
    String job = "hosts";
    history.series(job, AT_RISK, t -> within(t, START, START + 10 * RESTART) ? 5 : 0);
    for (int host = 0; host < 10; host++) {
      int stop = START + host * RESTART;
      history.series(
          job,
          "raftwire_peer_active{peer=\"" + host + "\"}",
          t -> within(t, stop, stop + RESTART) ? 0 : 1);
    }
  }

  private void joins() {
    int received = START + 15 * 60;
    int promoted = received + 12 * 60;
    IntToDoubleFunction transfer = t -> within(t, START + 5, received) ? 1 : 0;
    IntToDoubleFunction catchingUp = t -> Math.max(0, 1000 * (promoted - t));
    self(history, "joiner", t -> t < received + 60 ? ABSENT : t < promoted ? 0 : 1);
    history
        .series("joiner", UNREADY, from(START, age(START, promoted)))
        .series("joiner", HAS_LEADER, from(START, t -> t < START + 5 ? 0 : 1))
        .series("joiner", RECEIVING, from(START, transfer))
        .series("by-snapshot", ACTIVE, from(START, t -> t < START + RESTART ? 0 : 1))
        .series("by-snapshot", SENDING, from(START, transfer))
        .series(
            "by-snapshot",
            LAG,
            from(START, t -> t < received ? 1e6 + t : catchingUp.applyAsDouble(t)))
        // The function increase would extrapolate this failure, so soon after the first sample.
        .series("by-snapshot", SNAPSHOTS, from(START, t -> t < START + 60 ? 0 : 1))
        .series("by-log", LAG, from(START, catchingUp))
        .series("of-a-host", HOST_LAG, from(START, catchingUp))
        .series(
            "of-a-host",
            "raftwire_snapshot_failures_total{reason=\"busy\"}",
            counts(START, promoted))
        .series("after-a-restore", LAG, t -> 1e11);
  }

  private void removals() {
    int removed = START + 50;
    // The peer stops before it is removed. Then its gauges go, and its counters stay for a while.
    history.series("remaining", ACTIVE, t -> t < START ? 1 : t < removed ? 0 : ABSENT);
    for (String counter : List.of(DROPS, PROBES, SNAPSHOTS)) {
      history.series(
          "remaining",
          counter,
          t -> t < removed + 600 ? counts(START, removed).applyAsDouble(t) : ABSENT);
    }
    // The process of the removed member keeps running.
    self(history, "removed", t -> t < START ? 1 : 0);
    history
        .series("removed", ACTIVE, t -> t < START ? 1 : 0)
        .series("removed", HAS_LEADER, t -> t < START ? 1 : 0)
        .series("removed", UNREADY, age(START, Integer.MAX_VALUE));
  }

  private void fault(String alert, String series, IntToDoubleFunction value) {
    alerts.add(alert);
    history.series(alert, series, value);
  }

  /** Adds the member's view of itself. */
  private static void self(History history, String job, IntToDoubleFunction votes) {
    history
        .series(
            job,
            "raftwire_member_local{peer=\"1\"}",
            t -> Double.isNaN(votes.applyAsDouble(t)) ? ABSENT : 1)
        .series(job, "raftwire_member_voter{peer=\"1\"}", votes);
  }

  private static IntToDoubleFunction during(double healthy, double faulty) {
    return t -> within(t, START, FAULT_END) ? faulty : healthy;
  }

  /** Returns a counter that grows by one a second between two times. */
  private static IntToDoubleFunction counts(int start, int end) {
    return t -> Math.clamp(t, start, end) - start;
  }

  /** Returns a gauge that is 1 for some minutes of every period, from the start on. */
  private static IntToDoubleFunction every(int period, int minutes) {
    return t -> t >= START && (t - START) / 60 % period < minutes ? 1 : 0;
  }

  private static IntToDoubleFunction age(int start, int end) {
    return t -> within(t, start, end) ? t - start : 0;
  }

  private static IntToDoubleFunction from(int start, IntToDoubleFunction value) {
    return t -> t < start ? ABSENT : value.applyAsDouble(t);
  }

  private static boolean within(int t, int start, int end) {
    return start <= t && t < end;
  }
}
