// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.metrics.node.Dashboard;
import io.raftwire.metrics.node.MetricsEndpoint;
import io.raftwire.metrics.node.Prometheus;
import io.raftwire.metrics.node.Prometheus.Sample;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Runs every query of the Grafana dashboard on a real Prometheus that scrapes three journals. */
@Tag("interop")
class GrafanaInteropTest {

  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final List<Journal> journals = new ArrayList<>();
  private final List<MetricsEndpoint> endpoints = new ArrayList<>();
  @TempDir private Path directory;

  @BeforeEach
  void found() throws IOException {
    Prometheus.require();
    Map<MemberId, PeerUrls> founders = new HashMap<>();
    for (int id = 1; id <= 3; id++) {
      founders.put(MemberId.of(id), PeerUrls.of(Ports.freeUrl()));
    }
    for (MemberId id : founders.keySet()) {
      PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
      Path data = directory.resolve("journal-" + id);
      Journal member = new Journal(id, founders.get(id), founders, data, registry);
      member.run().subscribe();
      journals.add(member);
      endpoints.add(new MetricsEndpoint(registry::scrape));
    }
    journals.get(0).raft.found(founders).block();
  }

  @AfterEach
  void stop() {
    endpoints.forEach(MetricsEndpoint::close);
    Flux.fromIterable(journals).flatMap(journal -> journal.raft.close()).blockLast(PATIENCE);
  }

  @Test
  void allQueriesRunAndThoseOfTheTransportAndTheDriverHaveData() throws Exception {
    String config =
        """
        global:
          scrape_interval: 1s
        scrape_configs:
          - job_name: journal
            static_configs:
              - targets: %s
        """
            .formatted(endpoints.stream().map(target -> "'" + target.instance() + "'").toList());
    try (Prometheus prometheus = new Prometheus(directory, config)) {
      Dashboard dashboard = new Dashboard(prometheus, "journal");
      underLoad(
          () -> {
            assertThat(dashboard.panelsWithoutData()).isEmpty();
            // Two followers and a leader.
            assertThat(dashboard.samples("Leader"))
                .extracting(Sample::value)
                .containsExactlyInAnyOrder(1.0, 1.0, 2.0);
            for (String panel : List.of("Bytes sent by class", "Bytes received by class")) {
              assertThat(dashboard.samples(panel))
                  .filteredOn(sample -> sample.value() > 0)
                  .extracting(sample -> sample.labels().get("class"))
                  .contains("append", "proposal", "heartbeat", "read-index");
            }
          });

      dashboard.expandAllExcept(Dashboard.NODE, Dashboard.GROUPS, Dashboard.CLIENT_PORT);
      underLoad(
          () -> {
            // The journal has neither PooledBufferMetrics nor TLS.
            assertThat(dashboard.panelsWithoutData())
                .isSubsetOf("Buffer memory", "Certificate expiry");
            assertThat(dashboard.nonZeroPanels())
                .contains("Bytes sent by peer", "Commit and apply rate", "Ready", "Stage duration");
          });
      dashboard.runAllQueries();
    }
  }

  /** Writes and reads on each member until the assertion holds. */
  private void underLoad(ThrowingRunnable assertion) {
    await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> {
              Flux.fromIterable(journals)
                  .flatMap(
                      journal ->
                          journal
                              .commands
                              .propose(ByteString.copyFromUtf8("line"))
                              .then(journal.raft.readIndex())
                              .onErrorComplete())
                  .blockLast(PATIENCE);
              assertion.run();
            });
  }
}
