// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.raft.client.RequestException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** What the tests of the node take for granted. */
class TestClusterTest extends ClusterFixture {

  @Test
  void aPartitionOutlastsARestart() {
    cluster.start(3).partition(3);
    add(cluster.leader(), 1);

    get(cluster.create(3, builder -> builder.requestTimeout(Duration.ofMillis(300))).start());

    assertFails(node(3).readIndex(), RequestException.Reason.NO_LEADER);
    cluster.heal();
    await(() -> cluster.stateMachine(3).value == 1);
  }

  @Test
  void aPartitionBlocksControlRequests() {
    cluster.start(1).partition(1);

    Mono<Void> joined = Mono.fromFuture(cluster.create(2, builder -> {}).start().toFuture());

    StepVerifier.create(joined)
        .expectSubscription()
        .expectNoEvent(Duration.ofMillis(300))
        .then(() -> assertThat(node(1).status().members().all()).containsOnlyKeys(id(1)))
        .then(cluster::heal)
        .expectComplete()
        .verify(WAIT);
    assertThat(add(2, 1)).isEqualTo(1);
  }

  @Test
  void closeTerminatesTheNodesAndDeletesTheirDirectories() {
    cluster.start(1);
    assertThatIllegalArgumentException().isThrownBy(() -> cluster.node(2));

    cluster.close();

    get(node(1).onTermination());
    assertThat(cluster.directory(1).getParent()).doesNotExist();
  }
}
