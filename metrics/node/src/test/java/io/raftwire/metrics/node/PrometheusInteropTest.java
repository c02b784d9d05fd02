// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.DirectorySnapshotStore;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.metrics.CertificateExpiryMetrics;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.PooledBufferMetrics;
import io.raftwire.metrics.node.Prometheus.Sample;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.ClusterStatus.MemberRole;
import io.raftwire.raft.node.ClusterStatus.MemberStatus;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import tools.jackson.databind.JsonNode;

/**
 * Runs the dashboard and the alert rules on a real Prometheus that scrapes pairs of transports, or
 * three hosts with many groups.
 */
@Tag("interop")
class PrometheusInteropTest {

  private static final Pattern METRIC = Pattern.compile("raftwire_\\w+");

  /** Generous, for a busy machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final long FAILING = 29;

  /** With an offset, so that the rules have been evaluated since. */
  private static final String UNKNOWN_GROUP_DROPS =
      "rate(raftwire_dropped_messages_total{reason='unknown-group'}[1m] offset 1s) > 0";

  @TempDir private Path directory;

  @BeforeAll
  static void needsPrometheus() {
    Prometheus.require();
  }

  @Test
  void everyPanelHasDataAndTheInactivePeerAlertIsRaisedAndClears() throws Exception {
    try (Member one = new Member(1, directory);
        Member two = new Member(2, directory);
        Prometheus prometheus = new Prometheus(directory, config(one.endpoint, two.endpoint))) {
      one.start(two);
      two.start(one);
      Disposable traffic = traffic(one, two);
      try {
        await("both peers are active")
            .atMost(TIMEOUT)
            .until(() -> prometheus.query("raftwire_peer_active == 1").size() == 2);
        assertThat(firing(prometheus)).isEmpty();

        two.stop();
        assertThat(
                one.transport.sendSnapshot(snapshot(), body(10)).materialize().block().isOnError())
            .as("a snapshot to a stopped member fails")
            .isTrue();
        await("the alert is pending")
            .atMost(TIMEOUT)
            .until(() -> alerts(prometheus).contains("RaftwirePeerInactive"));

        two.start(one);
        await("the alert clears")
            .atMost(TIMEOUT)
            .until(() -> !alerts(prometheus).contains("RaftwirePeerInactive"));

        Dashboard dashboard = new Dashboard(prometheus, "raftwire");
        dashboard.expandAllExcept(Dashboard.DRIVER, Dashboard.GROUPS);
        dashboard.select("__interval", "5m"); // One step has the failed snapshot.
        one.node.clients().request(GroupRequest.Kind.QUERY, GroupResponse.Status.TIMEOUT);
        await("every panel has data, and a single failure is visible")
            .atMost(TIMEOUT)
            .pollInterval(Duration.ofMillis(500))
            .untilAsserted(
                () -> {
                  one.transport.sendSnapshot(snapshot(), body(200_000)).block(TIMEOUT);
                  assertThat(dashboard.panelsWithoutData()).isEmpty();
                  assertThat(dashboard.nonZeroPanels()).contains("Snapshot failures by reason");
                  assertThat(dashboard.samples("Client requests by status"))
                      .extracting(sample -> sample.labels().get("status"))
                      .containsExactlyInAnyOrder("ok", "timeout");
                  assertThat(dashboard.samples("Last contact with the leader")).hasSize(2);
                });
        dashboard.runAllQueries();
        assertRulesAreHealthyAndUseExistingMeters(prometheus);
      } finally {
        traffic.dispose();
      }
    }
  }

  /** The clusters have the same member ids, and one job's name is a prefix of the other's. */
  @Test
  void twoJobsDoNotMix() throws Exception {
    Path others = directory.resolve("others");
    try (Member one = new Member(1, directory);
        Member two = new Member(2, directory);
        Member otherOne = new Member(1, others);
        Member otherTwo = new Member(2, others);
        Prometheus prometheus =
            new Prometheus(
                directory,
                config(one.endpoint, two.endpoint)
                    + job("raftwire-2", otherOne.endpoint, otherTwo.endpoint))) {
      one.start(two);
      two.start(one);
      otherOne.start(otherTwo);
      otherTwo.start(otherOne);
      Dashboard first = new Dashboard(prometheus, "raftwire");
      Dashboard second = new Dashboard(prometheus, "raftwire-2");
      first.expand(Dashboard.CLIENT_PORT);
      second.expand(Dashboard.CLIENT_PORT);

      // This panel sums over the instances, so only its values can show a mix.
      String requests = "Client requests by status";
      eventually(
          () -> {
            otherOne.node.clients().request(GroupRequest.Kind.QUERY, GroupResponse.Status.TIMEOUT);
            assertThat(labels(second.samples(requests), "status")).containsOnly("ok", "timeout");
            assertThat(labels(first.samples(requests), "status")).containsOnly("ok");
            assertThat(first.samples("Bytes sent by peer")).hasSize(2);
            assertThat(second.samples("Bytes sent by peer")).hasSize(2);
          });
      assertThat(first.options("job")).containsOnly("raftwire", "raftwire-2");
      assertShowsOnly(first, one, two);
      assertShowsOnly(second, otherOne, otherTwo);
    }
  }

  private static void assertShowsOnly(Dashboard dashboard, Member one, Member two) {
    String[] instances = {one.endpoint.instance(), two.endpoint.instance()};
    assertThat(dashboard.options("instance")).containsOnly(instances);
    assertThat(labels(dashboard.runAllQueries(), "instance")).containsOnly(instances);
  }

  private static List<String> labels(List<Sample> samples, String name) {
    return samples.stream().map(s -> s.labels().get(name)).filter(Objects::nonNull).toList();
  }

  @Test
  void hostsShowTheirGroupsUnderSkewedLoadAndAfterTheLossOfAMajority() throws Exception {
    List<String> urls = MeteredHost.freeUrls();
    try (MeteredHost one = new MeteredHost(1, urls, directory);
        MeteredHost two = new MeteredHost(2, urls, directory);
        MeteredHost three = new MeteredHost(3, urls, directory);
        Prometheus prometheus =
            new Prometheus(directory, config(one.endpoint, two.endpoint, three.endpoint))) {
      HostCluster cluster = new HostCluster(List.of(one, two, three), prometheus);
      cluster.start().block(TIMEOUT);

      Disposable load = cluster.skewedLoad().subscribe();
      try {
        eventually(cluster::assertGroups);
        eventually(cluster::assertBusiestGroups);
        eventually(cluster::assertPanelsOfNodesAndTransports);
        eventually(() -> assertThat(alerts(prometheus)).isEmpty());
      } finally {
        load.dispose();
      }

      // The other replicas keep sending to the failed one, which must not raise an alert of the
      // transport.
      one.raft.replica(FAILING).orElseThrow().propose("fail 3").block(TIMEOUT);
      eventually(
          () -> {
            one.raft.replica(FAILING).orElseThrow().propose("").block(TIMEOUT);
            assertThat(cluster.values("Failed groups")).containsExactly(0L, 0L, 1L);
            assertThat(cluster.values("Groups")).containsExactly(30L, 30L, 29L);
            assertThat(prometheus.query(UNKNOWN_GROUP_DROPS)).isNotEmpty();
            assertThat(cluster.values("Groups at risk")).containsExactly(1L, 1L, 1L);
            assertThat(alerts(prometheus))
                .containsOnly("RaftwireGroupsFailed", "RaftwireGroupsAtRisk");
          });

      two.kill();
      three.kill();
      eventually(
          () -> {
            assertThat(cluster.values("Groups without a leader")).containsExactly(30L, null, null);
            assertThat(cluster.values("Leaders per host")).containsExactly(0L, null, null);
            assertThat(cluster.values("Stopped groups")).containsExactly(30L, null, null);
            assertThat(cluster.values("Groups at risk")).containsExactly(0L, null, null);
            assertThat(alerts(prometheus))
                .contains("RaftwireGroupsStopped")
                .doesNotContain("RaftwireGroupsAtRisk");
          });
      one.skip(Duration.ofSeconds(30));
      eventually(
          () -> {
            assertThat(cluster.values("Longest time without a leader").get(0))
                .isGreaterThanOrEqualTo(30);
            assertThat(firing(prometheus)).contains("RaftwireGroupsWithoutLeader");
          });
      one.skip(Duration.ofSeconds(30));
      eventually(() -> assertThat(firing(prometheus)).contains("RaftwireNotReady"));
    }
  }

  /** Returns the pending and firing alerts, except those that a slow machine justifies. */
  private static List<String> alerts(Prometheus prometheus) {
    return prometheus.query("ALERTS{alertname!~'.*Slow'}").stream()
        .map(alert -> alert.labels().get("alertname"))
        .toList();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(assertion);
  }

  private static void assertRulesAreHealthyAndUseExistingMeters(Prometheus prometheus) {
    String names = prometheus.api("label/__name__/values").toString();
    JsonNode rules = prometheus.api("rules").at("/groups/0/rules");
    assertThat(rules).hasSizeGreaterThan(5);
    for (JsonNode rule : rules) {
      String name = rule.at("/name").asString();
      assertThat(rule.at("/health").asString()).as("health of %s", name).isEqualTo("ok");
      Matcher metric = METRIC.matcher(rule.at("/query").asString());
      assertThat(metric.find()).isTrue();
      do {
        // These exist only on hosts or after a fault, and other tests fire their alerts.
        if (!metric.group().matches("raftwire_host_.*|raftwire_node_state_agreed_position")) {
          assertThat(names).as("meters of %s", name).contains('"' + metric.group() + '"');
        }
      } while (metric.find());
    }
  }

  private static List<String> firing(Prometheus prometheus) {
    return prometheus.query("ALERTS{alertstate='firing'}").stream()
        .map(alert -> alert.labels().get("alertname"))
        .toList();
  }

  private String config(MetricsEndpoint... targets) throws IOException {
    Files.writeString(directory.resolve("alerts.yml"), Dashboard.resource("alerts.yml"));
    return """
    global:
      scrape_interval: 1s
      evaluation_interval: 1s
    rule_files: [alerts.yml]
    scrape_configs:
    """
        + job("raftwire", targets);
  }

  private static String job(String name, MetricsEndpoint... targets) {
    return """
    - job_name: %s
      static_configs:
        - targets: %s
    """
        .formatted(name, Stream.of(targets).map(target -> "'" + target.instance() + "'").toList());
  }

  private Path body(int bytes) throws IOException {
    return Files.write(directory.resolve("body-" + bytes), new byte[bytes]);
  }

  private static Disposable traffic(Member one, Member two) {
    return Flux.interval(Duration.ofMillis(50))
        .subscribe(
            tick -> {
              one.send(heartbeat(one, two));
              one.send(append(one, two, tick));
              two.send(heartbeat(two, one));
            });
  }

  private static Message heartbeat(Member from, Member to) {
    return message(MessageType.MsgHeartbeat, from, to).build();
  }

  private static Message append(Member from, Member to, long index) {
    return message(MessageType.MsgApp, from, to).setIndex(index).setLogTerm(1).build();
  }

  private static Message snapshot() {
    return Message.newBuilder()
        .setType(MessageType.MsgSnap)
        .setFrom(1)
        .setTo(2)
        .setTerm(1)
        .setSnapshot(
            Snapshot.newBuilder().setMetadata(SnapshotMetadata.newBuilder().setIndex(7).setTerm(1)))
        .build();
  }

  private static Message.Builder message(MessageType type, Member from, Member to) {
    return Message.newBuilder()
        .setType(type)
        .setFrom(from.id.value())
        .setTo(to.id.value())
        .setTerm(1);
  }

  /** A restartable transport and its metrics endpoint. */
  private static final class Member implements AutoCloseable {

    private final MemberId id;
    private final Path directory;
    private final String url = Ports.freeUrl();
    private final PrometheusMeterRegistry registry =
        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final RaftNodeMetrics node = new RaftNodeMetrics(registry);
    private final MetricsEndpoint endpoint;

    private volatile RaftHttpTransport transport;
    private MicrometerRecorder recorder;

    Member(long id, Path directory) throws IOException {
      this.id = MemberId.of(id);
      this.directory = directory.resolve("snapshots-" + id);
      PooledBufferMetrics.ofDefaultAllocator().bindTo(registry);
      CertificateExpiryMetrics.of("client", () -> Instant.now().plus(Duration.ofDays(30)))
          .bindTo(registry);
      node.status(
          new NodeStatus(
              RaftRole.LEADER,
              Optional.of(this.id),
              1,
              1,
              1,
              NodeStatus.Condition.READY,
              true,
              Members.NONE,
              StateComparison.NONE));
      node.followerLag(0);
      node.logOpened(() -> 1 << 20, 1L << 30);
      node.volumeMeasured(() -> 10L << 30, () -> 1L << 30);
      node.clocks(Optional.of(Duration.ZERO), Duration.ZERO);
      this.endpoint =
          new MetricsEndpoint(
              () -> {
                node.synced(Duration.ofMillis(1), 1); // there is no node to do this
                node.succeeded(Duration.ofMillis(2));
                return registry.scrape();
              });
    }

    void start(Member other) throws IOException {
      Map<MemberId, MemberStatus> members =
          Map.of(
              id,
              new MemberStatus(MemberRole.LEADER, OptionalLong.of(0), Optional.empty()),
              other.id,
              new MemberStatus(
                  MemberRole.FOLLOWER, OptionalLong.of(0), Optional.of(Duration.ZERO)));
      node.cluster(id, () -> new ClusterStatus(Optional.of(id), 1, 1, members));
      recorder = MicrometerRecorder.builder(registry).build();
      recorder.certificateExpires(Instant.now().plus(Duration.ofHours(20)), Duration.ofDays(1));
      for (ClientPort.Resource resource : ClientPort.Resource.values()) {
        node.clients().limit(resource, () -> 1, 2); // there is no client port to do this
      }
      Files.createDirectories(directory);
      RaftHttpTransport next =
          RaftHttpTransport.create(
              RaftHttpConfig.builder(id, ClusterId.of(0x1000))
                  .listenUrls(PeerUrls.of(url))
                  .recorder(recorder)
                  .snapshotStore(DirectorySnapshotStore.open(directory))
                  .linkTimeout(Duration.ofMillis(600))
                  .build());
      next.inbound().subscribe();
      next.addPeer(other.id, PeerUrls.of(other.url));
      next.start().block(Duration.ofSeconds(10));
      transport = next;
    }

    void send(Message message) {
      RaftHttpTransport current = transport;
      if (current != null) {
        current.offer(message);
      }
    }

    void stop() {
      transport.stop().block(Duration.ofSeconds(20));
      recorder.close();
    }

    @Override
    public void close() {
      if (transport != null) {
        stop();
      }
      endpoint.close();
    }
  }
}
