// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.metrics.Documented;
import io.raftwire.metrics.Readings;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.ClusterStatus.MemberRole;
import io.raftwire.raft.node.ClusterStatus.MemberStatus;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RaftHostMetricsTest {

  private static final long SELECTED = 1_000_000;

  private final MockClock clock = new MockClock();
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT, new PrometheusRegistry(), clock);
  private final HostRecorder host = RaftwireMetrics.ofHost(registry, group -> group == SELECTED);

  @Test
  void seriesAreTheSameForTenAndTenThousandGroups() {
    LongStream.range(0, 10).forEach(id -> reportEverything(host.group(id), 5 * id));
    clock.addSeconds(5);
    List<String> few = series();

    LongStream.range(10, 10_000).forEach(id -> reportEverything(host.group(id), 5 * id));
    clock.addSeconds(5);

    assertThat(series()).isEqualTo(few);
    assertThat(registry.scrape()).contains("raftwire_host_groups 10000.0");
    assertThat(busiest("send", 1)).isEqualTo("9999: 9999");
    assertThat(busiest("send", 10)).isEqualTo("9990: 9990");
  }

  @Test
  void groupTakesAtMost320BytesAndRecordingAllocatesNothing() {
    NodeRecorder group = host.group(0);
    List<NodeStatus> statuses = IntStream.range(0, 10_000).mapToObj(i -> leader(i, i)).toList();
    reportEverything(group, 1);
    PeerRecorder peer = peer(group);

    // The first ten groups register the host's gauges of the ranks.
    LongStream.range(1, 10).forEach(host::group);
    // All that is allocated, and so an upper bound of what is retained.
    assertThat(allocatedBytes(() -> LongStream.range(10, 10_010).forEach(host::group)))
        .isBetween(10_000L, 10_000L * 320);
    Runnable record =
        () ->
            statuses.forEach(
                status -> {
                  group.status(status);
                  group.pending(1);
                  group.event(NodeRecorder.Event.LEASE_READ);
                  peer.sent(PeerChannel.MSGAPP, MessageClass.APPEND, 1, 100);
                  peer.received(PeerChannel.MSGAPP, MessageClass.APPEND, 1, 100);
                });
    record.run(); // links the call sites
    assertThat(allocatedBytes(record)).isLessThan(statuses.size());
  }

  @Test
  void leadersAreCountedByHostWhileItHasAny() {
    NodeRecorder one = host.group(1);
    one.status(follower(Optional.of(MemberId.of(2))));
    host.group(2).status(follower(Optional.of(MemberId.of(1L << 48 | 2)))); // joined again
    assertThat(registry.scrape()).contains("raftwire_host_peer_leaders{peer=\"2\"} 2.0");

    one.status(leader(1, 1));
    assertThat(registry.scrape()).contains("raftwire_host_peer_leaders{peer=\"2\"} 1.0");
    host.groupStopped(2);
    assertThat(registry.scrape()).doesNotContain("raftwire_host_peer_leaders{");
  }

  @Test
  void gaugesAggregateTheRunningGroups() {
    NodeRecorder one = host.group(1);
    NodeRecorder two = host.group(2);
    host.group(3);
    one.status(leader(0, 0));
    one.pending(2);
    two.status(follower(Optional.of(MemberId.of(2))));
    two.pending(3);
    host.quiescent(2, true);
    assertThat(registry.scrape())
        .contains(
            "raftwire_host_groups 3.0",
            "raftwire_host_leaders 1.0",
            "raftwire_host_leaderless_groups 1.0",
            "raftwire_host_quiescent_groups 1.0",
            "etcd_server_has_leader 0.0",
            "etcd_server_is_leader 1.0",
            "etcd_server_proposals_pending 5.0");

    host.groupStopped(1);
    host.groupStopped(3);
    host.quiescent(2, false);
    host.quiescent(3, true); // too late
    assertThat(registry.scrape())
        .contains(
            "raftwire_host_groups 1.0",
            "raftwire_host_leaders 0.0",
            "raftwire_host_leaderless_groups 0.0",
            "raftwire_host_quiescent_groups 0.0",
            "etcd_server_has_leader 1.0",
            "etcd_server_is_leader 0.0",
            "etcd_server_proposals_pending 3.0");
  }

  @Test
  void countersNeitherDropNorJumpWhenAGroupRestarts() {
    NodeRecorder first = host.group(1);
    first.status(leader(1000, 1000));
    first.status(leader(1009, 1007));
    first.leaderChanged();
    host.groupStopped(1);
    NodeRecorder second = host.group(1);
    second.status(leader(1009, 1007));
    second.status(leader(1010, 1008));
    second.leaderChanged();
    second.failed(Reason.TIMEOUT);
    second.event(NodeRecorder.Event.SNAPSHOT_TAKEN);
    host.synced(Duration.ofMillis(3), 2);

    assertThat(registry.scrape())
        .contains(
            "etcd_server_proposals_committed_total 10.0",
            "etcd_server_proposals_applied_total 8.0",
            "etcd_server_leader_changes_seen_total 2.0",
            "etcd_server_proposals_failed_total 1.0",
            "raftwire_node_events_total{event=\"snapshot_taken\"} 1.0",
            "etcd_disk_wal_fsync_duration_seconds_count 1");
  }

  @Test
  void theLogThatAReplicaReplaysOrGetsAsASnapshotIsNoThroughput() {
    NodeRecorder moved = host.group(1);
    moved.status(follower(Optional.empty()));
    moved.status(leader(50_000_000, 50_000_000));
    moved.status(leader(50_000_003, 50_000_002));

    assertThat(registry.scrape())
        .contains(
            "etcd_server_proposals_committed_total 3.0", "etcd_server_proposals_applied_total 2.0");
  }

  @Test
  void theIndexesThatARestoredGroupHasSkippedAreNoThroughput() {
    long restored = 5L << 32;
    NodeRecorder joiner = host.group(1);
    joiner.status(leader(0, 0));
    joiner.status(leader(restored, restored));
    joiner.status(leader(restored + 3, restored + 2));

    assertThat(registry.scrape())
        .contains(
            "etcd_server_proposals_committed_total 3.0", "etcd_server_proposals_applied_total 2.0");
  }

  @Test
  void leaderlessTimeIsThatOfOneGroupNotOfOverlappingElections() {
    NodeRecorder one = host.group(1);
    NodeRecorder two = host.group(2);
    two.status(leader(0, 0));
    clock.addSeconds(20);
    two.status(follower(Optional.empty()));
    clock.addSeconds(3);
    two.status(follower(Optional.empty()));
    assertThat(registry.scrape()).contains("raftwire_host_leaderless_time_seconds 23.0");

    one.status(leader(0, 0));
    assertThat(registry.scrape()).contains("raftwire_host_leaderless_time_seconds 3.0");

    two.status(leader(0, 0));
    assertThat(registry.scrape()).contains("raftwire_host_leaderless_time_seconds 0.0");
  }

  @Test
  void groupIsFailedUntilItIsStartedAgainOrRemoved() {
    for (long id = 1; id <= 3; id++) {
      host.group(id);
      host.groupFailed(id);
      host.groupStopped(id);
    }
    assertThat(registry.scrape())
        .contains("raftwire_host_failed_groups 3.0", "raftwire_host_groups 0.0");

    host.group(1);
    host.groupRemoved(2);
    assertThat(registry.scrape()).contains("raftwire_host_failed_groups 1.0");
  }

  @Test
  void busiestGroupsAreRankedByRecentBytesInEachDirection() {
    PeerRecorder seven = peer(host.group(7));
    PeerRecorder eight = peer(host.group(8));
    seven.sent(PeerChannel.MSGAPP, MessageClass.APPEND, 1, 50_000);
    eight.sent(PeerChannel.MSGAPP, MessageClass.APPEND, 1, 500);
    eight.received(PeerChannel.MESSAGE, MessageClass.APPEND, 1, 50);
    clock.addSeconds(5);
    assertThat(List.of(busiest("send", 1), busiest("send", 2), busiest("send", 3)))
        .containsExactly("7: 10000", "8: 100", "absent");
    assertThat(busiest("receive", 1)).isEqualTo("8: 10");

    eight.sent(PeerChannel.MSGAPP, MessageClass.APPEND, 1, 300);
    clock.addSeconds(15);
    assertThat(List.of(busiest("send", 1), busiest("send", 2))).containsExactly("8: 20", "7: 0");

    host.groupStopped(8);
    clock.addSeconds(5);
    assertThat(List.of(busiest("send", 1), busiest("send", 2))).containsExactly("7: 0", "absent");
  }

  @Test
  void rankingDoesNotChangeDuringAScrapeUnlessReadsNeverPause() {
    PeerRecorder seven = peer(host.group(7));
    assertThat(busiest("send", 1)).isEqualTo("7: 0");
    seven.sent(PeerChannel.MSGAPP, MessageClass.APPEND, 1, 800);
    clock.add(Duration.ofMillis(3900));
    for (int millis = 3900; millis < 8000; millis += 100) {
      assertThat(busiest("send", 1)).isEqualTo("7: 0");
      clock.add(Duration.ofMillis(100));
    }
    assertThat(busiest("send", 1)).isEqualTo("7: 100");
  }

  @Test
  void selectedGroupHasItsOwnMetersWhileItRuns() {
    List<String> before = series();
    NodeRecorder group = host.group(SELECTED);
    assertThat(registry.scrape()).doesNotContain("_index{");
    reportEverything(group, 300);
    peer(group).close();

    assertThat(registry.scrape().lines().filter(line -> line.startsWith("raftwire_group_")))
        .map(line -> line.replace("{group=\"1000000\"}", ""))
        .containsExactlyInAnyOrder(
            "raftwire_group_sent_bytes_total 300.0",
            "raftwire_group_received_bytes_total 600.0",
            "raftwire_group_has_leader 1.0",
            "raftwire_group_is_leader 1.0",
            "raftwire_group_quiescent 0.0",
            "raftwire_group_leader_changes_total 1.0",
            "raftwire_group_commit_index 9.0",
            "raftwire_group_applied_index 7.0",
            "raftwire_group_pending_proposals 3.0",
            "raftwire_group_failed_proposals_total 1.0");

    host.groupStopped(SELECTED);
    reportEverything(group, 300); // too late
    assertThat(registry.scrape().lines().filter(line -> line.startsWith("raftwire_group_")))
        .as("only the counters, for their last step")
        .hasSize(4)
        .allMatch(line -> line.contains("_total{"));
    clock.addSeconds(600);
    Readings.eventually(() -> assertThat(series()).isEqualTo(before));

    host.group(SELECTED);
    assertThat(registry.scrape())
        .contains("raftwire_group_sent_bytes_total{group=\"1000000\"} 0.0");
  }

  @Test
  void healthIsThatOfTheWorstGroup() {
    NodeRecorder one = host.group(1);
    NodeRecorder two = host.group(2);
    for (NodeRecorder group : List.of(one, two)) {
      group.logOpened(() -> 300, 1000);
      group.volumeMeasured(() -> 9000, () -> 1300);
      group.status(leader(9, 9));
    }
    one.followerLag(4);
    two.followerLag(7);
    assertThat(registry.scrape())
        .contains(
            "raftwire_node_ready 1.0",
            "raftwire_node_follower_lag_entries 7.0",
            "raftwire_node_disk_free_bytes 9000.0",
            "raftwire_node_log_size_bytes 300.0");

    two.status(follower(Optional.empty()));
    assertThat(registry.scrape())
        .contains("raftwire_node_ready 0.0", "raftwire_host_unready_groups 1.0")
        .contains("raftwire_node_follower_lag_entries 4.0");
    assertThat(Reports.of(registry).report(MemberId.of(1))).contains("\"host.unready.groups\":1");

    host.groupStopped(1);
    two.followerLag(0);
    assertThat(registry.scrape()).doesNotContain("follower_lag");
  }

  @Test
  void theLagOfAHostIsTheLargestOfItsReplicasAndUnknownIfOneIs() {
    Reports reports = Reports.of(registry);
    NodeRecorder one = lead(1, MemberId.of(2), OptionalLong.of(5));
    lead(2, MemberId.of(1L << 48 | 2), OptionalLong.of(3)); // joined again
    assertThat(reports.report(MemberId.of(1))).contains("\"lags\":{\"2\":5}");

    lead(3, MemberId.of(2), OptionalLong.empty());
    assertThat(reports.report(MemberId.of(1))).contains("\"lags\":{\"2\":-1}");

    host.groupStopped(3);
    one.status(follower(Optional.of(MemberId.of(2))));
    assertThat(reports.report(MemberId.of(1))).contains("\"lags\":{\"2\":3}");
  }

  private NodeRecorder lead(long group, MemberId follower, OptionalLong lag) {
    NodeRecorder recorder = host.group(group);
    recorder.status(leader(9, 9));
    var members = Map.of(follower, new MemberStatus(MemberRole.FOLLOWER, lag, Optional.empty()));
    MemberId local = MemberId.of(1);
    recorder.cluster(local, () -> new ClusterStatus(Optional.of(local), 1, 9, members));
    return recorder;
  }

  @Test
  void groupsAtRiskAreReusedForAHundredTimesTheirCost() {
    AtomicLong scans = new AtomicLong();
    host.groupsAtRisk(
        () -> {
          clock.add(Duration.ofMillis(30));
          return LongStream.range(0, scans.incrementAndGet())
              .mapToObj(group -> new HostRecorder.Risk(group, Optional.of("zone c")))
              .toList();
        });
    assertThat(registry.scrape()).contains("raftwire_host_at_risk_groups 1.0");
    clock.add(Duration.ofMillis(2900));
    assertThat(Reports.of(registry).report(MemberId.of(1)))
        .contains("\"count\":1", "\"failures\":[\"zone c\"]");
    clock.add(Duration.ofMillis(100));
    assertThat(registry.scrape()).contains("raftwire_host_at_risk_groups 2.0");
  }

  @Test
  void oneScanOfTheMovesServesTheMetersAndTheReport() {
    AtomicLong scans = new AtomicLong();
    host.moves(
        () -> {
          scans.incrementAndGet();
          clock.add(Duration.ofMillis(30));
          return LongStream.range(0, 50)
              .mapToObj(
                  group ->
                      new Move(
                          group,
                          Optional.empty(),
                          Optional.empty(),
                          Move.Cause.REPAIR,
                          group < 30,
                          group == 49 ? Optional.of("no host") : Optional.empty()))
              .toList();
        });

    assertThat(registry.scrape())
        .contains("raftwire_host_running_moves 30.0", "raftwire_host_moves_blocked 1.0");
    assertThat(Reports.of(registry).report(MemberId.of(1)))
        .contains("\"running\":30", "\"next\":20", "\"obstacle\":\"no host\"")
        .doesNotContain("\"group\":\"19\"");
    assertThat(scans).hasValue(1);

    host.stopped();
    assertThat(registry.scrape()).doesNotContain("moves");
  }

  @Test
  void metersHaveTheDocumentedNamesAndSurviveGarbageCollection() {
    host.group(SELECTED).status(follower(Optional.of(MemberId.of(2))));
    host.groupsAtRisk(List::of);
    host.groupsStopped(List::of);
    host.moves(List::of);
    System.gc(); // a registry refers to the state of a gauge weakly

    String text = registry.scrape();
    for (HostMeter meter : HostMeter.values()) {
      assertThat(text)
          .contains("# HELP " + Documented.prometheusName(meter) + " " + meter.description());
    }
    assertThat(text).doesNotContain("NaN");
  }

  private List<String> series() {
    return registry
        .scrape()
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.substring(0, line.lastIndexOf(' ')))
        .toList();
  }

  /** Returns the id and the bytes per second at a rank. */
  private String busiest(String direction, int rank) {
    String[] tags = {"direction", direction, "rank", Integer.toString(rank)};
    Gauge id = registry.find(HostMeter.BUSIEST_GROUP.getName()).tags(tags).gauge();
    Gauge rate = registry.find(HostMeter.BUSIEST_THROUGHPUT.getName()).tags(tags).gauge();
    if (id == null || rate == null) {
      assertThat(id).isSameAs(rate);
      return "absent";
    }
    return (long) id.value() + ": " + (long) rate.value();
  }

  private static long allocatedBytes(Runnable action) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    action.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static void reportEverything(NodeRecorder group, long bytes) {
    group.status(leader(9, 7));
    group.leaderChanged();
    group.pending(3);
    group.failed(Reason.TIMEOUT);
    group.event(NodeRecorder.Event.STALLED);
    peer(group).sent(PeerChannel.MSGAPP, MessageClass.APPEND, 1, bytes);
    peer(group).received(PeerChannel.MESSAGE, MessageClass.APPEND, 1, 2 * bytes);
  }

  private static PeerRecorder peer(NodeRecorder group) {
    return group.transport().peer(MemberId.of(1), MemberId.of(2));
  }

  private static NodeStatus leader(long commit, long applied) {
    return new NodeStatus(
        RaftRole.LEADER,
        Optional.of(MemberId.of(1)),
        2,
        commit,
        applied,
        NodeStatus.Condition.READY,
        true,
        Members.NONE,
        StateComparison.NONE);
  }

  private static NodeStatus follower(Optional<MemberId> leader) {
    return new NodeStatus(
        RaftRole.FOLLOWER,
        leader,
        2,
        0,
        0,
        leader.isPresent() ? NodeStatus.Condition.READY : NodeStatus.Condition.NO_LEADER,
        false,
        Members.NONE,
        StateComparison.NONE);
  }
}
