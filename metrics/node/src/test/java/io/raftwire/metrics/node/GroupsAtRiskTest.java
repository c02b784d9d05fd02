// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.GroupHealth;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** The meters of real hosts count the application's groups, and not the catalog's. */
@Tag("long")
class GroupsAtRiskTest {

  private static final Duration WAIT = Duration.ofMinutes(1);

  @TempDir Path directory;

  @Test
  void aGroupIsAtRiskWhileOneMoreFailureWouldStopIt() throws IOException {
    List<String> urls = MeteredHost.freeUrls();
    try (MeteredHost one = new MeteredHost(1, urls, directory);
        MeteredHost two = new MeteredHost(2, urls, directory);
        MeteredHost three = new MeteredHost(3, urls, directory)) {
      assertThat(one.registry.scrape()).doesNotContain("raftwire_host_at_risk_groups");
      Mono.when(one.raft.start(), two.raft.start(), three.raft.start())
          .then(one.raft.found().retryWhen(AFTER_PAUSE))
          .block(WAIT);
      await().atMost(WAIT).until(one.raft::isReady);
      awaitMeters(one, "at_risk_groups 0.0", "groups 0.0", "leaders 0.0", "quiescent_groups 0.0");

      one.raft.createGroup(1).retryWhen(AFTER_PAUSE).block(WAIT);
      one.raft.createGroup(2, Set.of(MemberId.of(2))).retryWhen(AFTER_PAUSE).block(WAIT);
      awaitMeters(
          one, "at_risk_groups 1.0", "groups 1.0", "running_moves 0.0", "moves_blocked 0.0");

      three.kill();
      awaitMeters(one, "at_risk_groups 2.0", "stopped_groups 0.0", "groups 1.0");

      // The move waits for host 3, so the call does not complete.
      one.raft.admin().addReplica(2, MemberId.of(3)).onErrorComplete().subscribe();
      awaitMeters(one, "running_moves 1.0", "moves_blocked 1.0");

      two.kill();
      awaitMeters(one, "stopped_groups 2.0", "at_risk_groups 0.0");
    }
  }

  @Test
  void aHealthyGroupIsAtRiskIfTheLossOfAZoneWouldStopIt() throws IOException {
    List<String> urls = new ArrayList<>(MeteredHost.freeUrls());
    urls.add(MeteredHost.freeUrls().get(0));
    try (MeteredHost one = new MeteredHost(1, urls, directory, "a");
        MeteredHost two = new MeteredHost(2, urls, directory, "b");
        MeteredHost three = new MeteredHost(3, urls, directory, "c");
        MeteredHost four = new MeteredHost(4, urls, directory, "a")) {
      Mono.when(one.raft.start(), two.raft.start(), three.raft.start(), four.raft.start())
          .then(one.raft.found().retryWhen(AFTER_PAUSE))
          .block(WAIT);
      for (MeteredHost host : List.of(one, two, three, four)) {
        await().atMost(WAIT).until(host.raft::isReady);
      }

      // Group 3 is in three zones, and group 4 has two replicas in zone a.
      for (int group : List.of(3, 4)) {
        Set<MemberId> hosts = Set.of(MemberId.of(1), MemberId.of(2), MemberId.of(group));
        one.raft.createGroup(group, hosts).retryWhen(AFTER_PAUSE).block(WAIT);
      }

      await()
          .atMost(WAIT)
          .untilAsserted(
              () -> {
                assertThat(one.raft.catalog().placements().values())
                    .allMatch(group -> group.health() == GroupHealth.HEALTHY)
                    .map(group -> group.fatalFailure().orElse(""))
                    .containsExactly("", "zone a");
                assertThat(one.registry.scrape()).contains("raftwire_host_at_risk_groups 1.0");
              });
    }
  }

  private static void awaitMeters(MeteredHost host, String... samples) {
    for (String sample : samples) {
      await()
          .atMost(WAIT)
          .untilAsserted(
              () -> assertThat(host.registry.scrape()).contains("raftwire_host_" + sample));
    }
  }
}
