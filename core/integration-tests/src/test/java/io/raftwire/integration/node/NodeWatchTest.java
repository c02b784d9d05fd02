// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.RaftReplica;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.util.retry.Retry;

/** {@link RaftReplica#watch}. */
class NodeWatchTest extends ClusterFixture {

  @Test
  void aFollowerEmitsTheValueNowAndAgainWhenItChanges() {
    startLedByOne(3);
    add(1, 5);

    StepVerifier.create(node(2).watch(Sum::value))
        .expectNext(5L)
        .then(() -> add(3, 0))
        .then(() -> add(3, 2))
        .expectNext(7L)
        .then(() -> cluster.stop(2))
        .expectErrorMatches(e -> ((RequestException) e).reason() == Reason.NOT_RUNNING)
        .verify(WAIT);
  }

  @Test
  void aSnapshotFromTheLeaderChangesTheValue() {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0));
    // An election would append an entry after the snapshot.
    startWithoutElections(1, 0, 0);

    StepVerifier.create(node(3).watch(Sum::value))
        .expectNext(0L)
        .then(() -> cluster.partition(3))
        .then(() -> increment(1, 30))
        .then(() -> get(node(1).snapshot()))
        .then(cluster::heal)
        .expectNext(30L)
        .thenCancel()
        .verify(WAIT);
    assertThat(cluster.stateMachine(3).applyCalls).isZero();
  }

  @Test
  @Tag("long")
  void theFirstValuesOfManyWatchesAreNoStall() {
    cluster.configure((id, builder) -> builder.electionTimeout(Duration.ofSeconds(1))).start(1);
    Flux<Long> slow =
        node(1)
            .watch(
                sum -> {
                  LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                  return sum.value();
                });

    // A slow fsync during the start counts as a stall too.
    int before = count(1, NodeRecorder.Event.STALLED);

    get(Flux.range(0, 90).flatMap(i -> slow.next()).then());

    assertThat(count(1, NodeRecorder.Event.STALLED)).isEqualTo(before);
  }

  @Test
  void theValuesNeverGoBack() {
    cluster.start(3);
    var values = node(2).watch(Sum::value).takeUntil(sum -> sum == 500).collectList().toFuture();

    increment(1, 500);

    List<Long> seen = get(Mono.fromFuture(values));
    assertThat(seen).isSorted().doesNotHaveDuplicates().endsWith(500L);
  }

  @Test
  void aSlowSubscriberGetsTheLatestValue() {
    cluster.start(1);
    AtomicInteger seen = new AtomicInteger();

    StepVerifier.create(node(1).watch(sum -> seen.updateAndGet(any -> (int) sum.value())), 1)
        .expectNext(0)
        .then(() -> Flux.range(0, 50).toIterable().forEach(each -> add(1, 1)))
        .then(() -> await(() -> seen.get() == 50))
        // The results of these reads are signalled after the last value.
        .then(() -> get(node(1).read(Sum::value).repeat(2).then()))
        .thenRequest(1)
        .expectNext(50)
        .thenCancel()
        .verify(WAIT);
  }

  @Test
  @Tag("long")
  void aMemberThatHasLostItsClusterFailsItsWatches() {
    startLedByOne(3);
    get(cluster.create(2, builder -> builder.requestTimeout(Duration.ofSeconds(1))).start());
    AtomicBoolean first = new AtomicBoolean();
    // On a busy machine, the first read may time out.
    Flux<Long> watch =
        node(2)
            .watch(Sum::value)
            .doOnNext(value -> first.set(true))
            .retryWhen(Retry.indefinitely().filter(error -> !first.get()));

    StepVerifier.create(watch)
        .expectNext(0L)
        .then(() -> cluster.partition(2))
        .expectErrorSatisfies(error -> assertThat(error).hasMessageContaining("is stale"))
        .verify(WAIT);
  }
}
