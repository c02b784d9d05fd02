// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.metrics.internal.report.Reports;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class AuthenticationReportTest {

  private static final MemberId LOCAL = MemberId.of(1);
  private static final PeerUrl TWO = PeerUrl.parse("https://two:2380");
  private static final PeerUrl THREE = PeerUrl.parse("https://three:2380");

  private final MockClock clock = new MockClock();
  private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
  private final MicrometerRecorder recorder = MicrometerRecorder.builder(registry).build();
  private final PeerRecorder unknown = recorder.unknownPeers(LOCAL);
  private final PeerRecorder peer = recorder.peer(LOCAL, MemberId.of(2));

  @AfterEach
  void close() {
    peer.close();
    recorder.close();
  }

  @Test
  void aFailureExpiresTenSecondsAfterTheLastAttempt() {
    assertThat(failures()).isEmpty();
    peer.authenticationFailed(TWO);
    unknown.authenticationFailed(THREE);
    clock.add(Duration.ofSeconds(9));
    assertThat(failures()).containsExactly(THREE, TWO);

    peer.authenticationFailed(TWO);
    clock.add(Duration.ofSeconds(9));
    assertThat(failures()).containsExactly(TWO);
    clock.add(Duration.ofSeconds(1));
    assertThat(failures()).isEmpty();
  }

  @Test
  void aStreamThatThisMemberHasDialledEndsTheFailuresOfItsPeer() {
    unknown.authenticationFailed(TWO);
    unknown.authenticationFailed(THREE);
    peer.reachableAt(() -> PeerUrls.of(TWO), Mono.empty());

    peer.streamOpened(PeerChannel.MESSAGE, Direction.SEND);
    assertThat(failures()).containsExactly(THREE, TWO);
    peer.streamOpened(PeerChannel.MESSAGE, Direction.RECEIVE);
    assertThat(failures()).containsExactly(THREE);
  }

  @Test
  void manyUrlsDisplaceTheOldestAndAddNoSeries() {
    int meters = registry.getMeters().size();
    for (int port = 1; port <= 100; port++) {
      unknown.authenticationFailed(THREE.withPort(port));
      peer.authenticationFailed(TWO);
    }
    assertThat(failures()).hasSize(32).contains(TWO, THREE.withPort(100));
    assertThat(registry.getMeters()).hasSize(meters);
  }

  @Test
  void aClientInTheSameRegistryIsNotTakenForTheMember() {
    recorder.unknownPeers(MemberId.of(0)).authenticationFailed(TWO);
    assertThat(failures()).isEmpty();
  }

  private List<PeerUrl> failures() {
    String report = Reports.of(registry).report(LOCAL);
    String list = report.replaceAll(".*\"authenticationFailures\":\\[([^]]*)].*", "$1");
    assertThat(list).isNotEqualTo(report);
    return Pattern.compile("[^\",]+")
        .matcher(list)
        .results()
        .map(MatchResult::group)
        .map(PeerUrl::parse)
        .toList();
  }
}
