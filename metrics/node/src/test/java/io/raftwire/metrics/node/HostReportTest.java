// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.metrics.Readings.WAIT;
import static io.raftwire.metrics.Readings.eventually;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.internal.report.Reports;
import io.raftwire.metrics.node.MeteredHost.Discard;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.testkit.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import tools.jackson.databind.ObjectMapper;

/** What a real host reports to the dashboard about itself. */
class HostReportTest {

  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final String url = Ports.freeUrl();
  private final List<Mono<Void>> kills = new ArrayList<>();
  private volatile String whenAGroupStarted = "";

  private final HostRecorder recorder =
      RaftwireMetrics.ofHost(
          registry,
          group -> {
            whenAGroupStarted = reported("condition");
            return false;
          });

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    Mono.when(kills).block(WAIT);
  }

  @Test
  void aHostThatIsNotReadySaysWhy() {
    RaftHost<String, String, Discard> host = start("host");
    assertThat(reported("condition")).isEqualTo("catalog: no leader");
    assertThat(reported("conditionName")).isEqualTo("NO_LEADER");

    host.found().then(host.createGroup(7).retryWhen(AFTER_PAUSE)).block(WAIT);
    eventually(() -> assertThat(reported("condition")).isEqualTo("ready"));

    host.stopGroup(7).block(WAIT);
    assertThat(reported("condition")).isEqualTo("ready");

    host.stop().block(WAIT);
    assertThat(reported("condition")).isEqualTo("stopping");
    assertThat(reported("conditionName")).isEqualTo("STOPPING");

    start("host");
    eventually(() -> assertThat(whenAGroupStarted).isEqualTo("starting"));
  }

  @Test
  void twoClustersOfHostsHaveDifferentIds() {
    List<String> ids = new ArrayList<>();
    for (String name : List.of("one", "other")) {
      RaftHost<String, String, Discard> host = start(name);
      assertThat(reported("cluster")).isEqualTo("0");
      host.found().block(WAIT);
      eventually(() -> assertThat(host.isReady()).isTrue());
      host.stop().block(WAIT);
      ids.add(reported("cluster"));
    }
    assertThat(ids).doesNotHaveDuplicates().doesNotContain("0");
  }

  private RaftHost<String, String, Discard> start(String name) {
    RaftHost<String, String, Discard> host =
        RaftHost.builder(MemberId.of(1), group -> new Discard(1), Codec.STRING, Codec.STRING)
            .directory(directory.resolve(name))
            .url(url)
            .initialMembers(url)
            .replicas(1)
            .requestTimeout(WAIT)
            .transport(HttpMultiplexTransport::create)
            .recorder(recorder)
            .build();
    kills.add(host.kill());
    host.start().block(WAIT);
    return host;
  }

  private String reported(String field) {
    String report = Reports.of(registry).report(MemberId.of(1));
    return new ObjectMapper().readTree(report).path(field).asString();
  }
}
