// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.raft.client.RequestException.Reason.NOT_RUNNING;
import static io.raftwire.raft.client.RequestException.Reason.NO_LEADER;
import static io.raftwire.raft.client.RequestException.Reason.OVERLOADED;
import static io.raftwire.raft.client.RequestException.Reason.RESULT_UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.faults.Faults;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.integration.testkit.TestEnvironment;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

class NodeProposalTest extends ClusterFixture {

  @Test
  void everyProposalIsAppliedOnceWhileLeadersCrash() {
    startWithPriorities(1, 1, 0);
    AtomicBoolean done = new AtomicBoolean();
    CompletableFuture<List<Long>> results =
        Flux.range(0, 8)
            .flatMap(client -> Mono.defer(() -> node(3).propose(1L)).repeat(() -> !done.get()))
            .collectSortedList()
            .toFuture();

    for (int crash = 0; crash < 2; crash++) {
      int leader = cluster.leader();
      cluster.kill(leader);
      cluster.restart(leader);
    }
    done.set(true);

    long size = results.join().size();
    assertThat(results.join()).isEqualTo(LongStream.rangeClosed(1, size).boxed().toList());
    assertThat(List.of(read(1), read(2), read(3))).containsOnly(size);
  }

  @Test
  void aProposalThatTheNetworkDuplicatesIsAppliedOnce() {
    startLedByOne(3);
    cluster.transport(2).faults(Faults.none().withDuplicate(1).withTypes(MessageType.MsgProp));

    assertThat(add(2, 1)).isEqualTo(1);

    await(() -> count(2, Event.DUPLICATE_FILTERED) > 0);
    assertThat(read(2)).isEqualTo(1);
  }

  @Test
  void aProposalThatTheNetworkLosesIsRetried() {
    startLedByOne(3);
    cluster.transport(2).faults(Faults.none().withDrop(1).withTypes(MessageType.MsgProp));
    CompletableFuture<Long> result = node(2).propose(1L).toFuture();
    // The read request is sent after the proposal.
    read(2);

    cluster.transport(2).faults(Faults.none());

    assertThat(result.join()).isEqualTo(1);
    assertThat(count(2, Event.PROPOSAL_RETRIED)).isPositive();
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aRequestIdSurvivesOtherMembersSnapshotsAndRestarts(Sum.Kind kind) {
    this.kind = kind;
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0)).start(2);
    assertThat(get(node(1).propose("a", 5L))).isEqualTo(5);
    add(1, 10);
    assertThat(get(node(2).propose("a", 5L))).isEqualTo(5);

    for (int id = 1; id <= 2; id++) {
      get(node(id).snapshot());
      cluster.kill(id);
      cluster.restart(id);
      assertThat(get(node(id).propose("a", 5L))).isEqualTo(5);
    }
    int joined = cluster.join();

    assertThat(get(node(joined).propose("a", 5L))).isEqualTo(5);
    await(() -> count(joined, Event.SNAPSHOT_INSTALLED) > 0);
    assertThat(read(joined)).isEqualTo(15);
  }

  @ParameterizedTest
  @EnumSource
  void aRequestIdAndItsResultSurviveACleanShutdown(Sum.Kind kind) {
    this.kind = kind;
    cluster.start(1);
    get(node(1).propose("a", 5L));

    cluster.restart(1);

    assertThat(get(node(1).propose("a", 5L))).isEqualTo(5);
    assertThat(read(1)).isEqualTo(5);
  }

  @Test
  void aCommandThatOnlyTheStoreHasIsNotAppliedAgain() {
    kind = Sum.Kind.EAGER;
    cluster.start(1);
    get(node(1).propose("a", 5L));
    cluster.kill(1);

    cluster.restart(1);

    assertFails(node(1).propose("a", 5L), RESULT_UNAVAILABLE);
    assertThat(read(1)).isEqualTo(5);
  }

  @Test
  void theSearchForALostResultEndsWithTheRequestTimeout() {
    kind = Sum.Kind.EAGER;
    Duration timeout = Duration.ofHours(1);
    cluster.configure((id, builder) -> builder.requestTimeout(timeout));
    startWithoutElections(1, 0);
    get(node(2).propose("a", 5L));
    cluster.kill(2);
    AtomicLong clock = new AtomicLong();
    TestEnvironment environment = new TestEnvironment(id(2), clock::get);
    get(cluster.create(2, builder -> builder.environment(environment)).start());
    assertThat(read(2)).isEqualTo(5);
    // Member 1 has the result, but does not respond.
    cluster.stateMachine(1).beforeApply = gate::await;
    add(2, 1);
    CountDownLatch delay = new CountDownLatch(1);
    get(environment.hang(Pool.APPLY, delay));

    CompletableFuture<Long> repeated = node(2).propose("a", 5L).toFuture();
    clock.set(timeout.toNanos() - 1);
    delay.countDown();

    assertFails(Mono.fromFuture(repeated), RESULT_UNAVAILABLE);
  }

  @Test
  void aRequestIdIsBoundToItsCommandUntilItExpires() {
    cluster.configure((id, builder) -> builder.retainedRequestIds(2)).freezeTime().start(1);
    get(Flux.just("a", "b", "c").concatMap(id -> node(1).propose(id, 1L)).then());
    cluster.advanceTime(Duration.ofSeconds(29));
    get(node(1).propose("d", 1L));
    assertFails(node(1).propose("a", 2L)).isInstanceOf(CommandRejectedException.class);

    cluster.advanceTime(Duration.ofSeconds(1));
    get(node(1).propose("e", 1L));

    assertThat(get(node(1).propose("a", 2L))).isEqualTo(7);
  }

  @Test
  void newRequestIdsAreRefusedWhileTheMemoryIsFullOfRecentOnes() {
    cluster.configure((id, builder) -> builder.retainedRequestIds(10).memoryBytes(1 << 20));
    cluster.freezeTime().start(1);

    assertFails(Flux.range(0, 9999).flatMap(id -> node(1).propose("id" + id, 1L), 64).then())
        .hasMessageContainingAll("request id for 30 s", "memoryBytes");
    assertThat(get(node(1).propose("id0", 1L))).isEqualTo(1);
    get(node(1).propose(1L));

    // No further command is needed to free the memory.
    cluster.advanceTime(Duration.ofSeconds(32));
    get(node(1).propose("new", 1L).retryWhen(Retry.fixedDelay(2000, Duration.ofMillis(10))));
  }

  @Test
  void aRejectionIsAResultLikeAnyOther() {
    cluster.start(2);
    for (int id = 1; id <= 2; id++) {
      assertFails(node(id).propose("a", Sum.REJECTED))
          .isInstanceOf(CommandRejectedException.class)
          .hasMessage("number: -1 (expected: any other)");
    }
    assertThat(add(2, 1)).isEqualTo(1);
    assertThat(cluster.stateMachine(2).applyCalls).isEqualTo(2);
  }

  @Test
  void badInputFailsAndTheNodeContinues() {
    cluster.start(1);

    assertFails(node(1).propose(UNENCODABLE))
        .isInstanceOf(IllegalArgumentException.class)
        .hasRootCauseMessage("cannot encode");
    assertFails(node(1).propose(UNDECODABLE))
        .isInstanceOf(IllegalArgumentException.class)
        .hasRootCauseMessage("cannot decode");
    for (String requestId : List.of("", "\u00e4".repeat(129))) {
      assertFails(node(1).propose(requestId, 1L))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("256");
    }

    assertThat(add(1, 1)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {64, 4 << 20, 5 << 20})
  @Tag("long")
  void acceptsACommandUpToTheLimit(int limit) {
    cluster.configure(
        (id, builder) -> {
          if (limit != 4 << 20) { // the default
            builder.maxCommandBytes(limit);
          }
        });
    startLedByOne(2);

    padding = limit - Long.BYTES + 1;
    assertFails(node(2).propose(1L))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(Integer.toString(limit + 1), Integer.toString(limit));

    padding = limit - Long.BYTES;
    assertThat(get(node(2).propose("x".repeat(256), 1L))).isEqualTo(1);
  }

  @Test
  void aProposalWithoutALeaderFailsDefinitely() {
    cluster.start(2).stop(1);
    get(cluster.create(2, builder -> builder.requestTimeout(Duration.ofMillis(100))).start());

    assertThat(assertFails(node(2).propose(1L), NO_LEADER).isIndeterminate()).isFalse();

    cluster.restart(1);
    assertThat(read(1)).isZero();
  }

  @Test
  void aProposalThatWasForwardedFailsIndeterminately() {
    startWithoutElections(1, 0, 0);
    cluster.transport(1).faults(id(2), Faults.none().withDrop(1).withTypes(MessageType.MsgApp));
    Mono<Long> result = Mono.fromFuture(node(2).propose(1L).toFuture());
    await(() -> cluster.stateMachine(1).value == 1);

    cluster.kill(2);

    assertThat(assertFails(result, NOT_RUNNING).isIndeterminate()).isTrue();
  }

  @Test
  void pendingProposalsAreBoundedInBytes() {
    cluster.configure((id, builder) -> builder.memoryBytes(64 << 10)).start(2).stop(1);
    padding = 1024;

    RequestException failure =
        assertFails(Flux.range(0, 100).flatMap(each -> node(2).propose(1L)).then(), OVERLOADED);

    assertThat(failure.isIndeterminate()).isFalse();
  }

  @Test
  void aFloodIsRefusedInsteadOfFillingTheLog() {
    AtomicLong clock = new AtomicLong();
    TestEnvironment environment = new TestEnvironment(id(1), clock::get);
    cluster
        .configure(
            (id, builder) -> builder.environment(environment).requestTimeout(Duration.ofSeconds(4)))
        .start(1);
    cluster.stateMachine(1).beforeApply = gate::await;

    List<RequestException> failures = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 1000; i++) {
      node(1).propose(1L).subscribe(null, failure -> failures.add((RequestException) failure));
    }
    // The timeouts start on the Raft thread.
    get(node(1).log().progress());
    await(() -> cluster.stateMachine(1).applyCalls == 1);
    clock.set(Duration.ofSeconds(3).toNanos());
    await(() -> !failures.isEmpty());
    clock.set(Duration.ofSeconds(4).toNanos());
    await(() -> failures.size() == 1000);
    gate.countDown();

    long appended = failures.stream().filter(RequestException::isIndeterminate).count();
    assertThat(appended).isBetween(1L, 64L);
    assertThat(failures)
        .filteredOn(failure -> !failure.isIndeterminate())
        .anyMatch(failure -> failure.reason() == RequestException.Reason.OVERLOADED);
    assertThat(read(1)).isEqualTo(appended);
  }
}
