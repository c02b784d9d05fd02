// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.json.Json;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.testing.TestCluster;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** The service on a test cluster, whose time only the test advances. */
@Timeout(180)
class LocksTest {

  private final TestCluster<Command, Lock, Locks> cluster =
      new TestCluster<>(Locks::new, Json.command(Command.class), Json.command(Lock.class))
          .freezeTime();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aLockExpiresAfterItsLatestRenewal() {
    cluster.start(3);
    Lock alice = member(1).acquire("a", "alice", 10).block();
    cluster.advanceTime(Duration.ofSeconds(9));
    Lock renewed = member(2).renew("a", alice.token(), 10).block();
    assertThat(renewed)
        .isEqualTo(new Lock("a", "alice", alice.token(), cluster.time().plusSeconds(10)));

    cluster.advanceTime(Duration.ofMillis(9_999));
    assertRejected(member(3).acquire("a", "bob", 10));
    cluster.advanceTime(Duration.ofMillis(1));
    assertRejected(member(1).renew("a", alice.token(), 10));

    Lock bob = member(3).acquire("a", "bob", 10).block();
    assertThat(bob.token()).isGreaterThan(alice.token());
    assertRejected(member(1).release("a", alice.token()));
    assertThat(member(2).acquire("a", "bob", 10).block()).as("a retry").isEqualTo(bob);
  }

  @Test
  @Tag("long")
  void everyWaitingClientGetsItsTurn() {
    cluster.start(3);
    member(1).acquire("a", "alice", 10).block();
    Flux<Long> tokens =
        Flux.range(0, 9)
            .flatMap(i -> member(1 + i % 3).await("a", "client-" + i, 3600))
            .concatMap(lock -> member(1).release("a", lock.token()))
            .map(Lock::token);

    StepVerifier.create(tokens.collectList())
        .then(() -> cluster.advanceTime(Duration.ofSeconds(10)))
        .assertNext(all -> assertThat(all).hasSize(9).isSorted().doesNotHaveDuplicates())
        .verifyComplete();
  }

  @Test
  void locksWithTheSameExpirySurviveASnapshotAndAWatchSeesThemExpire() {
    cluster.start(1);
    member(1).acquire("a", "alice", 10).block();
    Lock bob = member(1).acquire("b", "bob", 10).block();
    cluster.node(1).snapshot().block();
    cluster.restart(1);

    StepVerifier.create(member(1).watch("b").take(2))
        .expectNext(Optional.of(bob))
        .then(() -> cluster.advanceTime(Duration.ofSeconds(10)))
        .expectNext(Optional.empty())
        .verifyComplete();
    assertThat(member(1).watch("a").blockFirst()).isEmpty();
    assertThatThrownBy(() -> member(1).acquire("a", "alice", 0).block())
        .isInstanceOf(ResponseStatusException.class)
        .hasMessageContaining("ttl: 0");
  }

  private LockService member(int id) {
    return new LockService(cluster.node(id));
  }

  private static void assertRejected(Mono<Lock> request) {
    StepVerifier.create(request).verifyError(CommandRejectedException.class);
  }
}
