// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.HostRecorder;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** The readiness of hosts, and the health of groups. */
@Tag("long")
class RaftHostSignalsTest extends HostFixture {

  @Test
  void aGroupThatFailsCountsAgainstNoHost() {
    start(1, 2, 3, 4, 5);
    create(2, 1, 2, 3);

    get(host(3).stopGroup(1));
    awaitHealth(5, 1, GroupHealth.AT_RISK);
    awaitReady(3);
    get(host(2).stopGroup(1).then(host(1).stopGroup(1)));
    for (int id = 1; id <= 5; id++) {
      awaitHealth(id, 1, GroupHealth.STOPPED);
      awaitHealth(id, 0, GroupHealth.HEALTHY);
    }
    awaitReady(1, 2, 3, 4, 5);

    get(host(1).stop());
    start(1);
    awaitReady(1);
    awaitHealth(1, 1, GroupHealth.STOPPED);
  }

  @Test
  void aReplicaThatFailsOnlyOnARestartedHostHoldsItBack() {
    // A pause must not make the other hosts seem to be down.
    settings = builder -> builder.electionTimeout(Duration.ofSeconds(2));
    start(1, 2, 3);
    create(2, 1, 2, 3);
    get(host(3).stop());
    machines =
        group -> {
          if (group == 1) {
            throw new IllegalStateException("a faulty release");
          }
          return new Sum();
        };

    start(3);
    get(host(3).createGroup(2, on(3)).then(host(3).startGroup(2)).flatMap(RaftNode::readIndex));

    assertThat(host(3).isReady()).isFalse();
    machines = group -> new Sum();
    get(host(3).startGroup(1));
    awaitReady(3);
  }

  @Test
  void aCutLinkPutsAGroupAtRisk() {
    start(1, 2, 3);
    create(1, 1, 2, 3);

    network.partition(id(2), id(3));

    await(
        () -> {
          Placement group = host(1).catalog().placements().get(0L);
          return group.health() == GroupHealth.AT_RISK
              && group.fatalFailure().equals(Optional.of("host 1"));
        });
    network.heal();
    awaitHealth(1, 0, GroupHealth.HEALTHY);
  }

  @Test
  void aHostStaysReadyWhileItsNewReplicaCatchesUp() {
    start(1, 2, 3, 4);
    create(1, 1, 2, 3);
    get(host(2).stopGroup(0).then(host(3).stopGroup(0)));
    awaitReady(4);

    CompletableFuture<Void> move = host(1).admin().moveReplica(0, id(3), id(4)).toFuture();
    await(() -> host(4).replica(0).isPresent());

    awaitReady(4);
    get(host(2).startGroup(0));
    get(Mono.fromFuture(move));
  }

  @Test
  void aReplacementIsAwaitedAgainOnceItsStoppedGroupRuns() throws IOException {
    settings = builder -> builder.electionTimeout(Duration.ofSeconds(2));
    start(1, 2, 3);
    create(1, 1, 2, 3);
    wipe(3);
    get(host(2).stopGroup(0));
    start(3);
    awaitReady(3);
    get(host(3).stopGroup(0));

    get(host(2).startGroup(0));

    await(() -> !host(3).isReady());
    get(host(3).startGroup(0));
    awaitReady(3);
    assertThat(node(3, 0).status().members().voters()).contains(node(3, 0).id());
  }

  @Test
  void aForcedHostIsReadyOnlyOnceItsGroupsRun() throws IOException {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    get(Mono.when(host(1).kill(), host(2).kill(), host(3).kill()));
    RaftFiles.forceNewCluster(
        directory(1), RaftFiles.inspect(directory(1)).membership().orElseThrow().cluster());
    HostRecorder slowDisk =
        new HostRecorder() {
          @Override
          public void synced(Duration duration, int entries) {
            LockSupport.parkNanos(100_000_000);
          }
        };
    settings = builder -> builder.electionTimeout(Duration.ofSeconds(1)).recorder(slowDisk);

    launch(1);

    awaitReady(1);
    assertThat(add(1, 0, 5)).isEqualTo(5);
  }

  @Test
  void withoutTheCatalogAHostIsReadyWhileOneOfItsGroupsServes() {
    start(1, 2, 3, 4, 5);
    create(1, 1, 2, 3);

    get(Mono.when(host(3).kill(), host(4).kill(), host(5).kill()));
    awaitHealth(1, 0, GroupHealth.AT_RISK);
    awaitReady(1, 2);

    get(host(2).stopGroup(0));
    await(() -> !host(1).isReady() && !host(2).isReady());
    get(host(2).startGroup(0));
    awaitReady(1, 2);
  }
}
