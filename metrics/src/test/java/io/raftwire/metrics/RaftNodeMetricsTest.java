// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerRecorder;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RequestException.Reason;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RaftNodeMetricsTest {

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final NodeRecorder metrics = RaftwireMetrics.of(registry);

  @Test
  void metersHaveEtcdsNames() {
    assertThat(registry.scrape()).contains("etcd_server_has_leader 0.0");

    metrics.status(
        new NodeStatus(RaftRole.LEADER, Optional.of(MemberId.of(1)), 2, 9, 7, true, Members.NONE));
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
  void countsEachEventFromZero() {
    metrics.event(NodeRecorder.Event.SNAPSHOT_TAKEN);

    assertThat(registry.scrape())
        .contains(
            "raftwire_node_events_total{event=\"snapshot_taken\"} 1.0",
            "raftwire_node_events_total{event=\"stalled\"} 0.0");
  }

  @Test
  void oneRecorderPublishesWhatTheDashboardQueries() throws IOException {
    PeerRecorder peer = metrics.transport().peer(MemberId.of(1), MemberId.of(2));
    Traffic.reportLanes(peer);
    Traffic.reportAllEvents(peer);

    String dashboard;
    try (InputStream in =
        RaftwireMetrics.class.getResourceAsStream("/META-INF/raftwire/grafana-dashboard.json")) {
      dashboard = new String(in.readAllBytes(), UTF_8);
    }
    assertThat(registry.scrape())
        .contains(
            Pattern.compile("(etcd|raftwire)_[a-z_]+")
                .matcher(dashboard)
                .results()
                .map(MatchResult::group)
                .filter(name -> !name.startsWith("raftwire_host_"))
                .filter(name -> !name.equals("raftwire_certificate_expiry_seconds"))
                .toList());
  }
}
