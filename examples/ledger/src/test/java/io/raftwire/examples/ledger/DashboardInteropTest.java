// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.examples.etcd.EtcdCluster;
import io.raftwire.metrics.node.Dashboard;
import io.raftwire.metrics.node.Prometheus;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every query of the dashboard against both examples, scraped by a real Prometheus with {@code
 * examples/prometheus.yml}. The fault is the loss of a follower. It is in this module because this
 * is the only one that depends on both examples.
 */
@Tag("interop")
class DashboardInteropTest {

  /** Has data only with TLS. */
  private static final String CERTIFICATE_EXPIRY = "Certificate expiry";

  /** Has data only with a replicated time, which etcd does not have. */
  private static final String CLOCK_OFFSET = "Clock offset";

  /** Panels that must rise above zero under traffic. */
  private static final List<String> TRAFFIC_PANELS =
      List.of(
          "Bytes sent by peer",
          "Bytes received by peer",
          "Bytes sent by class",
          "Bytes received by class",
          "Messages sent",
          "Messages received",
          "Bytes by channel",
          "Active peers",
          "Peer active",
          "Round-trip time",
          "Stream age",
          "Queue time",
          "Buffer memory",
          "Leader",
          "Commit and apply rate",
          "WAL fsync duration");

  /**
   * Panels that must rise above zero while a follower is down. Snapshot failures, inbound stalls,
   * certificate reloads and failed proposals need other faults, and show zero.
   */
  private static final List<String> FAULT_PANELS =
      List.of(
          "Disconnects by reason",
          "Streams closed by reason",
          "Send and receive failures",
          "Drops by reason",
          "Dropped bytes");

  private final HttpClient client = HttpClient.newHttpClient();

  @TempDir private Path directory;

  @BeforeAll
  static void needsPrometheus() {
    Prometheus.require();
  }

  /** The cluster of the {@code cluster} command, except that it compacts its log sooner. */
  @Test
  void etcdCluster() throws Exception {
    try (EtcdCluster cluster = EtcdCluster.start(3, config -> config.snapshots(4, 2))) {
      List<Integer> ports =
          cluster.endpoints().stream().map(url -> URI.create(url).getPort()).toList();
      try (Prometheus prometheus = prometheus(List.of(2379, 12379, 22379), ports)) {
        Dashboard dashboard = new Dashboard(prometheus, "etcd");
        int leader = cluster.leader();
        ThrowingRunnable put = () -> post(ports.get(leader), "/v3/kv/put", "{\"key\":\"YQ==\"}");
        awaitTraffic(dashboard, put);

        int follower = (leader + 1) % 3;
        cluster.kill(follower);
        awaitFault(dashboard, put);
        for (int i = 0; i < 10; i++) {
          post(ports.get(leader), "/v3/kv/put", "{\"key\":\"Yg==\"}");
        }
        cluster.restart(follower);
        eventually(
            put,
            () -> {
              assertThat(dashboard.panelsWithoutData())
                  .containsExactly(CLOCK_OFFSET, CERTIFICATE_EXPIRY);
              assertThat(dashboard.nonZeroPanels())
                  .contains("Reconnects", "Snapshot throughput", "Snapshot duration");
            });
        dashboard.runAllQueries();
        assertVariablesSelectOneLink(dashboard, ports);

        // Each member of the JVM has its own series, and they agree with those under etcd's names.
        assertThat(prometheus.query("etcd_network_peer_sent_bytes_total")).hasSize(6);
        assertThat(
                prometheus.query(
                    "sum by (instance) (raftwire_snapshot_duration_seconds_count{direction='send'})"
                        + " == sum by (instance) (etcd_network_snapshot_send_success)"))
            .hasSize(3);
      }
    }
  }

  @Test
  void ledger() throws Exception {
    List<TestMember> members = TestMember.cluster(3, directory);
    List<Integer> ports = members.stream().map(member -> member.port).toList();
    try (Prometheus prometheus = prometheus(List.of(8081, 8082, 8083), ports)) {
      members.forEach(TestMember::start);
      members.get(0).found();
      Dashboard dashboard = new Dashboard(prometheus, "ledger");
      ThrowingRunnable open = () -> members.get(0).open("alice");
      awaitTraffic(dashboard, open);

      TestMember follower = members.get(members.get(2).node().status().isLeader() ? 1 : 2);
      follower.stop();
      awaitFault(dashboard, open);
      follower.start();
      eventually(
          open,
          () -> {
            assertThat(dashboard.panelsWithoutData()).containsExactly(CERTIFICATE_EXPIRY);
            assertThat(dashboard.nonZeroPanels()).contains("Reconnects");
          });
      dashboard.runAllQueries();
      assertVariablesSelectOneLink(dashboard, ports);
    } finally {
      members.forEach(TestMember::stop);
    }
  }

  /** The failure panels of a healthy cluster show zero rather than "No data". */
  private static void awaitTraffic(Dashboard dashboard, ThrowingRunnable request) {
    // A panel of events shows each for one step, and those of a fault must be seen together.
    dashboard.select("__interval", "1m");
    // The commit rate is absent while its window has the founding.
    dashboard.select("__rate_interval", "20s");
    // First the open panels alone.
    eventually(request, () -> assertThat(dashboard.panelsWithoutData()).isEmpty());
    dashboard.expandAllExcept(Dashboard.DRIVER, Dashboard.GROUPS, Dashboard.CLIENT_PORT);
    eventually(
        request,
        () -> {
          assertThat(dashboard.options("instance")).hasSize(3);
          assertThat(dashboard.nonZeroPanels()).containsAll(TRAFFIC_PANELS);
          assertThat(dashboard.panelsWithoutData()).isSubsetOf(CLOCK_OFFSET, CERTIFICATE_EXPIRY);
        });
  }

  private static void awaitFault(Dashboard dashboard, ThrowingRunnable request) {
    eventually(request, () -> assertThat(dashboard.nonZeroPanels()).containsAll(FAULT_PANELS));
  }

  private static void assertVariablesSelectOneLink(Dashboard dashboard, List<Integer> ports) {
    eventually(() -> {}, () -> assertThat(dashboard.samples("Peer active")).hasSize(6));
    String instance = "127.0.0.1:" + ports.get(0);
    assertThat(dashboard.options("instance")).contains(instance);
    assertThat(dashboard.options("peer")).hasSize(3);
    dashboard.select("instance", instance);
    List<String> peers = dashboard.options("peer");
    assertThat(peers).hasSize(2);
    dashboard.select("peer", peers.get(0));
    eventually(
        () -> {},
        () ->
            assertThat(dashboard.samples("Bytes sent by peer"))
                .extracting(sample -> sample.labels().get("peer"))
                .containsExactly(peers.get(0)));
    eventually(
        () -> {},
        () ->
            assertThat(dashboard.samples("Bytes by channel"))
                .extracting(sample -> sample.labels().get("channel"))
                .contains("msgapp", "message"));
  }

  /** Keeps sending the request until the assertion holds. */
  private static void eventually(ThrowingRunnable request, ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> {
              request.run();
              assertion.run();
            });
  }

  /** Starts Prometheus with the shipped configuration, on the test's ports and scraping faster. */
  private Prometheus prometheus(List<Integer> defaultPorts, List<Integer> ports) throws Exception {
    String shipped = Files.readString(Path.of("../prometheus.yml"));
    assertThat(shipped).contains(targets(defaultPorts));
    String config =
        shipped
            .replace(targets(defaultPorts), "TARGETS")
            .replaceAll("targets: \\[.*]", "targets: []") // those of the other example
            .replace("TARGETS", targets(ports))
            .replace("_interval: 5s", "_interval: 1s")
            .replace("../metrics", Path.of("../../metrics").toRealPath().toString());
    return new Prometheus(directory, config);
  }

  private static String targets(List<Integer> ports) {
    return ports.stream().map(port -> "'127.0.0.1:" + port + "'").toList().toString();
  }

  private void post(int port, String path, String body) throws IOException, InterruptedException {
    client.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("Content-Type", "text/plain")
            .POST(BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.discarding());
  }
}
