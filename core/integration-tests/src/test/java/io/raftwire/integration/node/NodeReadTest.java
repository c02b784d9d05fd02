// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.raft.client.RequestException.Reason.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class NodeReadTest extends ClusterFixture {

  @Test
  void onlyAStaleReadSeesOldStateOnADeposedLeader() {
    cluster.start(3);
    int old = cluster.leader();
    add(old, 1);
    cluster.partition(old);
    add(cluster.leader(), 1);

    CompletableFuture<Long> linearizable = node(old).read(Sum::value).toFuture();
    CompletableFuture<Long> lease = node(old).read(ReadConsistency.LEASE, Sum::value).toFuture();
    assertThat(get(node(old).read(ReadConsistency.STALE, Sum::value))).isEqualTo(1);
    cluster.heal();

    assertThat(linearizable.join()).isEqualTo(2);
    assertThat(lease.join()).isEqualTo(2);
  }

  @Test
  void aLeaseReadSeesTheLatestCommandOnAnyMember() {
    startLedByOne(3);

    await(
        () -> {
          long sum = add(3, 1);
          assertThat(get(node(1).read(ReadConsistency.LEASE, Sum::value))).isEqualTo(sum);
          assertThat(get(node(2).read(ReadConsistency.LEASE, Sum::value))).isEqualTo(sum);
          return count(1, Event.LEASE_READ) > 0;
        });
  }

  @Test
  void aReadNeverRunsDuringACommand() throws InterruptedException {
    cluster.start(1);
    CountDownLatch applying = new CountDownLatch(1);
    cluster.stateMachine(1).beforeApply =
        () -> {
          applying.countDown();
          gate.await();
        };
    CompletableFuture<Long> command = node(1).propose(1L).toFuture();
    applying.await();

    StepVerifier.create(node(1).read(ReadConsistency.STALE, Sum::value))
        .expectSubscription()
        .expectNoEvent(Duration.ofMillis(50))
        .then(gate::countDown)
        .expectNext(1L)
        .expectComplete()
        .verify(WAIT);
    assertThat(command.join()).isEqualTo(1);
  }

  @Test
  void aQueryThatHangsDoesNotHoldBackTheResultOfAnEarlierOne() throws InterruptedException {
    // A timeout or a new status would wake the results thread.
    Duration never = Duration.ofHours(1);
    cluster.configure((id, builder) -> builder.requestTimeout(never).electionTimeout(never));
    cluster.start(1);
    add(1, 1);
    // The apply thread is held until both queries are queued, so that they run in one slice.
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch queued = new CountDownLatch(1);
    Disposable holding = hang(held, queued);
    held.await();
    CompletableFuture<Long> earlier = node(1).read(ReadConsistency.STALE, Sum::value).toFuture();
    hang(held, gate);
    // For 100 ms after a result, the inspection of the results thread would signal a further one.
    get(node(1).readIndex().delayElement(Duration.ofMillis(300)));
    holding.dispose();

    queued.countDown();

    assertThat(earlier).succeedsWithin(WAIT.dividedBy(2)).isEqualTo(1L);
  }

  private Disposable hang(CountDownLatch started, CountDownLatch until) {
    return node(1)
        .read(
            ReadConsistency.STALE,
            sum -> {
              started.countDown();
              await(() -> until.getCount() == 0);
              return sum.value();
            })
        .onErrorComplete()
        .subscribe();
  }

  @Test
  void aQueryThatThrowsFailsOnlyItsRead() {
    cluster.start(1);

    assertFails(node(1).read(sum -> 1 / sum.value)).isInstanceOf(ArithmeticException.class);

    assertThat(get(node(1).<Long>read(sum -> null))).isNull();
    assertThat(add(1, 1)).isEqualTo(1);
  }

  @Test
  void awaitAppliedGivesReadYourWritesOnAnotherMember() {
    startLedByOne(3);
    cluster.partition(3);
    add(1, 5);
    long index = get(node(1).readIndex());

    StepVerifier.create(
            node(3).awaitApplied(index).then(node(3).read(ReadConsistency.STALE, Sum::value)))
        .expectSubscription()
        .expectNoEvent(Duration.ofMillis(50))
        .then(cluster::heal)
        .expectNext(5L)
        .expectComplete()
        .verify(WAIT);
  }

  @Test
  void readsAndAwaitAppliedTimeOutWithoutAQuorum() {
    cluster.start(2).stop(1);
    get(cluster.create(2, builder -> builder.requestTimeout(Duration.ofMillis(100))).start());

    assertFails(node(2).read(Sum::value), NO_LEADER);
    assertFails(node(2).awaitApplied(node(2).status().commitIndex() + 1000), NO_LEADER);
  }

  @Test
  void appliedEmitsEachCommandOnceIncludingThoseReplayed() {
    cluster.start(1);
    add(1, 1);
    RaftNode<Long, Long, Sum> node = cluster.create(1, builder -> {});
    CompletableFuture<List<Applied<Long, Long>>> applied = node.applied().collectList().toFuture();
    get(node.start());

    assertFails(node.propose(Sum.REJECTED));
    get(node.propose("a", 10L).then(node.propose("a", 10L)));
    cluster.stop(1);

    assertThat(applied.join()).map(each -> each.command().orElseThrow()).containsExactly(1L, 10L);
    assertThat(applied.join()).extracting(Applied::result).containsExactly(1L, 11L);
    assertThat(applied.join().get(1).position()).isEqualTo(cluster.stateMachine(1).position);
  }

  @Test
  void aFailedSubscriberAffectsNeitherTheNodeNorOtherSubscribers() {
    cluster.start(1);
    Mono<Void> failing =
        node(1).applied().concatMap(each -> Mono.error(new IOException("database gone"))).then();
    assertFails(Mono.when(failing, node(1).propose(1L))).hasMessage("database gone");
    CompletableFuture<Long> received = node(1).applied().take(300).count().toFuture();

    increment(1, 300);

    assertThat(received.join()).isEqualTo(300);
  }
}
