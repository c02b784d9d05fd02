// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.raftwire.metrics.node.Prometheus.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Hosts with 30 groups, of which two are busy, and what the dashboard must show for them. */
final class HostCluster {

  private static final int GROUPS = 30;
  private static final long HOT = 7;
  private static final long WARM = 21;

  private final List<MeteredHost> hosts;
  private final Prometheus prometheus;
  private final Dashboard dashboard;

  HostCluster(List<MeteredHost> hosts, Prometheus prometheus) throws IOException {
    this.hosts = hosts;
    this.prometheus = prometheus;
    this.dashboard = new Dashboard(prometheus, "raftwire");
    dashboard.expandAllExcept(Dashboard.MEMBERS, Dashboard.DRIVER, Dashboard.CLIENT_PORT);
  }

  Mono<Void> start() {
    Flux<MeteredHost> all = Flux.fromIterable(hosts);
    return all.flatMap(host -> host.raft.start())
        .then(hosts.get(0).raft.found().retryWhen(AFTER_PAUSE))
        .thenMany(Flux.range(0, GROUPS))
        .flatMap(group -> all.flatMap(host -> host.raft.createGroup(group).retryWhen(AFTER_PAUSE)))
        .then();
  }

  /** Proposes ten times as many bytes to one group as to another, until it is cancelled. */
  Flux<?> skewedLoad() {
    return propose(HOT, 20_000)
        .then(propose(WARM, 2_000))
        .then(Mono.delay(Duration.ofMillis(20)))
        .repeat();
  }

  void assertGroups() {
    List<Long> leaders =
        hosts.stream()
            .map(host -> LongStream.range(0, GROUPS).filter(host::leads).count())
            .toList();
    assertThat(leaders.stream().mapToLong(Long::longValue).sum()).isEqualTo(GROUPS);
    assertThat(values("Leaders per host")).isEqualTo(leaders);
    assertThat(values("Groups")).containsOnly((long) GROUPS);
    assertThat(values("Quiescent groups")).containsOnly(GROUPS - 2L);
    assertThat(values("Groups without a leader")).containsOnly(0L);
    assertThat(values("Longest time without a leader")).containsOnly(0L);
    assertThat(values("Failed groups")).containsOnly(0L);
    assertThat(values("Stopped groups")).containsOnly(0L);
    assertThat(values("Groups at risk")).containsOnly(0L);
    assertThat(values("Running moves")).containsOnly(0L);
    assertThat(values("Moves blocked")).containsOnly(0L);
  }

  /** Compares rates only with each other, since they depend on the machine. */
  void assertBusiestGroups() {
    Map<String, Double> sent = byReplica(dashboard.samples("Bytes sent by the busiest groups"));
    Map<String, Double> received =
        byReplica(dashboard.samples("Bytes received by the busiest groups"));
    double hot = sent.getOrDefault(replica(leader(HOT), HOT), 0.0);
    assertThat(hot).isPositive();
    assertThat(sent.get(replica(leader(WARM), WARM))).isCloseTo(hot / 10, withinPercentage(25));
    for (MeteredHost host : hosts) {
      if (!host.leads(HOT)) {
        assertThat(received.get(replica(host, HOT))).isCloseTo(hot / 2, withinPercentage(25));
      }
    }
    assertThat(prometheus.query("sum(rate(raftwire_sent_bytes_total[4s]))"))
        .singleElement()
        .satisfies(all -> assertThat(all.value()).isCloseTo(hot * 1.1, withinPercentage(25)));
  }

  void assertPanelsOfNodesAndTransports() {
    assertThat(dashboard.panelsWithoutData()).containsExactly("Certificate expiry");
    dashboard.runAllQueries();
    assertThat(dashboard.samples("Peer active")).hasSize(6).allMatch(peer -> peer.value() == 1);
    assertThat(dashboard.nonZeroPanels())
        .contains(
            "Bytes sent by peer",
            "Bytes received by peer",
            "Bytes sent by class",
            "Bytes received by class",
            "Queue time",
            "Leader",
            "Commit and apply rate",
            "Ready",
            "Log size",
            "WAL fsync duration");
  }

  private Mono<String> propose(long group, int bytes) {
    return Mono.defer(
            () -> leader(group).raft.replica(group).orElseThrow().propose("x".repeat(bytes)))
        .onErrorComplete();
  }

  /** Returns the group's leader, or any host during an election. */
  private MeteredHost leader(long group) {
    return hosts.stream().filter(host -> host.leads(group)).findFirst().orElse(hosts.get(0));
  }

  /** Returns a panel's value for each host, or null where it has none. */
  List<Long> values(String panel) {
    Map<String, Long> values =
        dashboard.samples(panel).stream()
            .collect(toMap(s -> s.labels().get("instance"), s -> (long) s.value()));
    return hosts.stream().map(host -> values.get(host.endpoint.instance())).toList();
  }

  private static Map<String, Double> byReplica(List<Sample> samples) {
    return samples.stream()
        .collect(
            toMap(s -> s.labels().get("instance") + " " + s.labels().get("group"), Sample::value));
  }

  private static String replica(MeteredHost host, long group) {
    return host.endpoint.instance() + " " + group;
  }
}
