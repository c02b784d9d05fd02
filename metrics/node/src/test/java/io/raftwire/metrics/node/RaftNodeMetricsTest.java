// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MockClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.group.ClientPort;
import io.raftwire.metrics.Traffic;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.ClusterStatus.MemberRole;
import io.raftwire.raft.node.ClusterStatus.MemberStatus;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RaftNodeMetricsTest {

  private static final NodeStatus DIFFERS =
      new NodeStatus(
          RaftRole.FOLLOWER,
          Optional.empty(),
          2,
          9,
          9,
          NodeStatus.Condition.STATE_DIFFERS,
          false,
          Members.NONE,
          new StateComparison(StateComparison.Outcome.DIFFERS, 5000, Optional.empty()));

  private static final NodeStatus LEADER =
      new NodeStatus(
          RaftRole.LEADER,
          Optional.of(MemberId.of(1)),
          2,
          9,
          7,
          NodeStatus.Condition.READY,
          true,
          Members.NONE,
          StateComparison.NONE);

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final NodeRecorder metrics = RaftwireMetrics.of(registry);

  @Test
  void metersHaveEtcdsNames() {
    assertThat(registry.scrape()).contains("etcd_server_has_leader 0.0");

    metrics.status(LEADER);
    metrics.leaderChanged();
    metrics.pending(3);
    metrics.failed(Reason.TIMEOUT);
    metrics.synced(Duration.ofMillis(3), 1);

    assertThat(registry.scrape())
        .contains(
            "etcd_server_has_leader 1.0",
            "etcd_server_is_leader 1.0",
            "etcd_server_leader_changes_seen_total 1.0",
            "etcd_server_proposals_committed_total 9.0",
            "etcd_server_proposals_applied_total 7.0",
            "etcd_server_proposals_pending 3.0",
            "etcd_server_proposals_failed_total 1.0",
            "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.002\"} 0",
            "etcd_disk_wal_fsync_duration_seconds_bucket{le=\"0.004\"} 1",
            "etcd_disk_wal_fsync_duration_seconds_count 1");
  }

  @Test
  void aDivergedStateHasItsLastAgreedPosition() {
    metrics.status(DIFFERS);
    assertThat(registry.scrape())
        .contains("raftwire_node_state_diverged 1.0", "raftwire_node_state_agreed_position 5000.0");

    metrics.status(LEADER);
    assertThat(registry.scrape())
        .contains("raftwire_node_state_diverged 0.0")
        .doesNotContain("raftwire_node_state_agreed_position");
  }

  @Test
  void healthFollowsTheNode() {
    MockClock clock = new MockClock();
    PrometheusMeterRegistry timed =
        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
    NodeRecorder node = new RaftNodeMetrics(timed);
    node.logOpened(() -> 300, 1000);
    assertThat(timed.scrape()).doesNotContain("raftwire_node_disk");
    node.volumeMeasured(() -> 9000, () -> 1300);
    node.status(LEADER);
    node.followerLag(-1);
    assertThat(timed.scrape()).doesNotContain("follower_lag");
    node.followerLag(4);
    clock.addSeconds(5);
    System.gc(); // a registry refers to the state of a gauge weakly
    assertThat(timed.scrape())
        .contains(
            "raftwire_node_ready 1.0",
            "raftwire_node_unready_time_seconds 0.0",
            "raftwire_node_follower_lag_entries 4.0",
            "raftwire_node_log_size_bytes 300.0",
            "raftwire_node_log_limit_bytes 1000.0",
            "raftwire_node_disk_free_bytes 9000.0",
            "raftwire_node_disk_required_bytes 1300.0",
            "raftwire_node_snapshot_age_seconds 5.0");

    node.event(NodeRecorder.Event.SNAPSHOT_TAKEN);
    node.status(
        new NodeStatus(
            RaftRole.FOLLOWER,
            Optional.empty(),
            2,
            9,
            7,
            NodeStatus.Condition.NO_LEADER,
            false,
            Members.NONE,
            StateComparison.NONE));
    clock.addSeconds(2);
    node.event(NodeRecorder.Event.SNAPSHOT_FAILED);
    assertThat(timed.scrape())
        .contains(
            "raftwire_node_ready 0.0",
            "raftwire_node_unready_time_seconds 2.0",
            "raftwire_node_snapshot_age_seconds 2.0")
        .doesNotContain("follower_lag");
  }

  @Test
  void membersFollowTheNodesView() {
    MemberId one = MemberId.of(1);
    MemberStatus self = new MemberStatus(MemberRole.LEADER, OptionalLong.of(0), Optional.empty());
    MemberStatus learner =
        new MemberStatus(MemberRole.LEARNER, OptionalLong.of(4), Optional.of(Duration.ofHours(1)));
    metrics.status(LEADER);
    metrics.cluster(
        one,
        () ->
            new ClusterStatus(Optional.of(one), 2, 9, Map.of(one, self, MemberId.of(10), learner)));
    metrics.succeeded(Duration.ofMillis(3));
    assertThat(registry.scrape())
        .contains(
            "raftwire_node_term 2.0",
            "raftwire_node_proposal_duration_seconds_count 1",
            "raftwire_member_local{local=\"1\",peer=\"1\"} 1.0",
            "raftwire_member_leader{local=\"1\",peer=\"1\"} 1.0",
            "raftwire_member_leader{local=\"1\",peer=\"a\"} 0.0",
            "raftwire_member_voter{local=\"1\",peer=\"a\"} 0.0",
            "raftwire_member_lag_entries{local=\"1\",peer=\"a\"} 4.0",
            "raftwire_member_last_contact_seconds{local=\"1\",peer=\"a\"} 36");

    MemberStatus silent =
        new MemberStatus(MemberRole.FOLLOWER, OptionalLong.empty(), Optional.empty());
    metrics.cluster(
        one, () -> new ClusterStatus(Optional.of(one), 2, 9, Map.of(MemberId.of(11), silent)));
    assertThat(registry.scrape()).contains("peer=\"b\"").doesNotContain("last_contact_seconds{");

    metrics.cluster(one, () -> new ClusterStatus(Optional.of(one), 2, 9, Map.of(one, self)));
    metrics.status(
        new NodeStatus(
            RaftRole.FOLLOWER,
            Optional.empty(),
            2,
            9,
            7,
            NodeStatus.Condition.NO_LEADER,
            false,
            Members.NONE,
            StateComparison.NONE));
    assertThat(registry.scrape())
        .contains("raftwire_member_leader{local=\"1\",peer=\"1\"} 0.0")
        .doesNotContain("peer=\"a\"", "raftwire_member_lag_entries{");
  }

  @Test
  void oneRecorderPublishesWhatTheDashboardQueries() throws IOException {
    PeerRecorder peer = metrics.transport().peer(MemberId.of(1), MemberId.of(2));
    Traffic.reportLanes(peer);
    Traffic.reportAllEvents(peer);
    metrics.logOpened(() -> 300, 1000);
    metrics.volumeMeasured(() -> 9000, () -> 1300);
    metrics.clocks(Optional.of(Duration.ZERO), Duration.ZERO);
    metrics.status(DIFFERS);
    String diverged = registry.scrape();
    metrics.status(LEADER);
    metrics.followerLag(0);
    metrics.clients().limit(ClientPort.Resource.WATCHES, () -> 1, 2);

    String dashboard;
    try (InputStream in =
        RaftwireMetrics.class.getResourceAsStream("/META-INF/raftwire/grafana-dashboard.json")) {
      dashboard = new String(in.readAllBytes(), UTF_8);
    }
    assertThat(diverged + registry.scrape())
        .contains(
            Pattern.compile("(etcd|raftwire)_[a-z_]+")
                .matcher(dashboard)
                .results()
                .map(MatchResult::group)
                .filter(name -> !name.matches("raftwire_(host|driver)_.*"))
                .filter(
                    name -> !name.startsWith("raftwire_member_")) // only a running node has these
                .filter(name -> !name.matches("raftwire_certificate_(expiry|validity)_seconds"))
                .toList());
  }
}
