// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.raft.client.RequestException.Reason.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raft.storage.internal.identity.IdentityFile;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members with different settings, as while a setting is being changed member by member. */
@Tag("long")
class NodeSettingsTest extends ClusterFixture {

  @Test
  void aLeaseEndsWithTheFollowersPromises() {
    cluster.configure(
        (id, builder) -> {
          if (id == 1) {
            builder.priority(2).electionTimeout(Duration.ofHours(1));
          }
        });
    cluster.start(3);
    add(1, 1);
    await(() -> leaseRead().join() == 1 && count(1, Event.LEASE_READ) > 0);

    cluster.partition(1);
    assertThat(add(2, 1)).isEqualTo(2);
    CompletableFuture<Long> read = leaseRead();
    // Reads start in order, so the lease read has been decided before the partition heals.
    get(node(1).read(ReadConsistency.STALE, Sum::value));
    cluster.heal();

    assertThat(read.join()).isEqualTo(2);
  }

  private CompletableFuture<Long> leaseRead() {
    return node(1).read(ReadConsistency.LEASE, Sum::value).toFuture();
  }

  @Test
  void followersKeepTheirPromisesAfterRestartsWithAShorterTimeout() {
    startWithoutElections(1, 1, 1);
    for (int id = 2; id <= 3; id++) {
      get(node(id).statuses().any(status -> status.members().voters().size() == 3));
    }
    long term = node(1).status().term();
    cluster.partition(1);

    // The second restart shows that the first has not replaced the stored promise too early.
    for (int id : new int[] {2, 3, 2, 3}) {
      cluster.kill(id);
      get(
          cluster
              .create(
                  id,
                  builder ->
                      builder
                          .electionTimeout(Duration.ofMillis(100))
                          .requestTimeout(Duration.ofSeconds(2)))
              .start());
    }

    assertFails(node(2).propose(1L), NO_LEADER);
    assertThat(node(2).status().term()).isEqualTo(term);
  }

  @Test
  void aShorterPromiseIsStoredOnceTheEarlierOneHasExpired() {
    cluster.start(1).stop(1);
    get(cluster.create(1, builder -> builder.electionTimeout(Duration.ofMillis(120))).start());

    await(() -> new IdentityFile(cluster.directory(1)).promiseNanos() == 100_000_000);
  }

  @Test
  void membersWithALowerLimitReplicateALargerCommand() {
    cluster.configure((id, builder) -> builder.maxCommandBytes(id == 2 ? 8 << 20 : 64));
    startLedByOne(3);

    padding = 7 << 20;
    assertThat(add(2, 1)).isEqualTo(1);
    assertThat(read(3)).isEqualTo(1);
  }
}
