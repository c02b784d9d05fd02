// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.EtcdCluster;
import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.Web;
import io.raftwire.examples.etcd.server.EtcdServer;
import io.raftwire.examples.etcd.server.ServerConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class MemberMetersTest {

  @TempDir private Path directory;

  @Test
  void externalRegistryHasMetersWhileMemberRuns() {
    SimpleMeterRegistry external = new SimpleMeterRegistry();
    EtcdServer server =
        EtcdServer.create(
            ServerConfig.builder("m1", directory)
                .listenPeerUrls(PeerUrls.of("http://127.0.0.1:0"))
                .listenClientUrls(PeerUrls.of("http://127.0.0.1:0"))
                .meters(external)
                .extensiveMetrics(true)
                .slowApplyThreshold(Duration.ZERO)
                .build());
    server.start().then(server.ready()).block();
    Web web = new Web("http://127.0.0.1:" + server.clientAddresses().get(0).getPort());
    web.put("a", "1");
    web.put("b", "1");
    web.post("/v3/kv/compaction", "{\"revision\":99}");

    assertThat(value(web, "etcd_server_has_leader")).isEqualTo(1);
    assertThat(value(web, "etcd_server_is_leader")).isEqualTo(1);
    assertThat(value(web, "etcd_debugging_mvcc_keys_total")).isEqualTo(2);
    assertThat(value(web, "etcd_debugging_mvcc_current_revision")).isEqualTo(3);
    assertThat(handled(web, "OK", "Put")).isEqualTo(2);
    assertThat(handled(web, "OutOfRange", "Compact")).isEqualTo(1);
    assertThat(value(web, "etcd_mvcc_db_total_size_in_bytes")).isPositive();
    assertThat(value(web, "etcd_server_slow_apply_total")).isGreaterThanOrEqualTo(2);
    assertThat(
            value(
                web,
                "grpc_server_handling_seconds_count{grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}"))
        .isEqualTo(2);
    assertThat(value(web, "process_start_time_seconds")).isPositive();
    assertThat(external.get("etcd.debugging.mvcc.keys").functionCounter().count()).isEqualTo(2);
    assertThat(web.get("/debug/vars").body()).contains("\"raftState\":\"StateLeader\"");

    server.stop().block();
    assertThat(external.getMeters()).isEmpty();
  }

  private static double handled(Web web, String code, String method) {
    return value(
        web,
        "grpc_server_handled_total{grpc_code=\"%s\",grpc_method=\"%s\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}"
            .formatted(code, method));
  }

  private static double value(Web web, String series) {
    String text = web.get("/metrics").body();
    Matcher line = Pattern.compile("(?m)^" + Pattern.quote(series) + " (.+)$").matcher(text);
    assertThat(line.find()).as(series).isTrue();
    return Double.parseDouble(line.group(1));
  }

  /** Dashboards and alerts look for names, types and labels. */
  @Test
  @Tag("interop")
  void metricTypesAndLabelsMatchEtcd() throws Exception {
    String promtool = Programs.promtool();
    String theirs;
    try (RealMember etcd = new RealMember(Programs.etcd("3.7"), directory)) {
      theirs = metricsAfterRequests(new Web(etcd.url()));
    }
    try (EtcdCluster cluster = EtcdCluster.start(1)) {
      String ours = metricsAfterRequests(new Web(cluster.endpoints().get(0)));
      assertThat(operations(ours)).hasSize(7).isEqualTo(operations(theirs));
      assertThat(ours).doesNotContain("grpc_server_handling_seconds");
      Map<String, String> shown = shapes(ours);
      shown.keySet().removeIf(name -> !name.matches("(etcd|grpc)_.*"));
      assertThat(shown)
          .hasSizeGreaterThan(20)
          .containsKeys("etcd_disk_backend_commit_duration_seconds", "grpc_server_handled_total");
      assertThat(shapes(theirs)).containsAllEntriesOf(shown);
      assertThat(complaints(promtool, theirs)).containsAll(complaints(promtool, ours));
    }
  }

  private static String metricsAfterRequests(Web web) {
    double ranges = value(web, "etcd_mvcc_range_total"); // Waiting for etcd's health reads keys.
    web.put("a", "1");
    web.post("/v3/kv/range", "{\"key\":\"YQ==\"}");
    web.post("/v3/kv/put", "{\"key\":\"YQ==\",\"prev_kv\":true}");
    web.post("/v3/kv/deleterange", "{\"key\":\"YQ==\"}");
    assertThat(value(web, "etcd_mvcc_range_total") - ranges).isEqualTo(2);
    web.post("/v3/maintenance/hash", "{}");
    web.post("/v3/maintenance/hashkv", "{}");
    return web.get("/metrics").body();
  }

  private static Map<String, Double> operations(String text) {
    Map<String, Double> values = new TreeMap<>();
    Matcher line =
        Pattern.compile(
                "(?m)^(etcd_mvcc_(?:(?:put|delete|txn)_total|hash.*_count)|\\w+put_size_in_bytes|\\w+apply_duration_seconds_count\\{op=\"Put\".*) (\\S+)$")
            .matcher(text);
    while (line.find()) {
      values.put(line.group(1), Double.valueOf(line.group(2)));
    }
    return values;
  }

  /** Returns the type of each metric family and the labels of its first series. */
  private static Map<String, String> shapes(String text) {
    Map<String, String> shapes = new TreeMap<>();
    Matcher family =
        Pattern.compile("(?m)^# TYPE (\\w+) (\\w+)\n\\w+(?:\\{(.*)})? .*$").matcher(text);
    while (family.find()) {
      String labels = family.group(3) == null ? "" : family.group(3).replaceAll("\"[^\"]*\"", "");
      shapes.put(family.group(1), family.group(2) + " " + labels);
    }
    return shapes;
  }

  private List<String> complaints(String promtool, String text) throws Exception {
    Path file = Files.writeString(directory.resolve("metrics.txt"), text);
    Process check =
        new ProcessBuilder(promtool, "check", "metrics")
            .redirectInput(file.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(check.waitFor(30, TimeUnit.SECONDS)).isTrue();
    return output.lines().toList();
  }
}
