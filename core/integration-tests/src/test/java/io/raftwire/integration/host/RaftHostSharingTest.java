// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** How the groups of a host share its threads, memory, log and snapshot permits. */
@Tag("long")
class RaftHostSharingTest extends HostFixture {

  @Test
  void aStoppedGroupLeavesADurableLogToItsNextNode() {
    settings = LONG_TIMEOUTS;
    start(1);
    create(1, 1);
    add(1, 0, 1);
    syncs.set(0);

    // The last commit index was written without an fsync.
    get(host(1).stopGroup(0));

    assertThat(syncs).hasPositiveValue();
  }

  @Test
  void aHostRefusesCommandsWhileFailingSnapshotsLetTheIndexOfItsLogGrow() {
    // Each command takes one position of the index, which may have about 550.
    settings = builder -> builder.memoryBytes(32 << 10).maxLogBytes(2L << 30);
    padding = 64 << 10;
    start(1);
    create(1, 1);
    sum(1, 0).beforeWrite =
        () -> {
          throw new IOException("broken");
        };

    assertFails(Flux.range(0, 700).concatMap(i -> node(1, 0).propose(1L)).then())
        .hasMessageContainingAll("the log's index", "snapshots");

    long applied = read(1, 0);
    sum(1, 0).beforeWrite = () -> {};
    assertThat(get(host(1).group(0).propose(1L).retry())).isEqualTo(applied + 1);
  }

  @Test
  void startsThatWaitForTheirStateMachinesDoNotHoldUpOthers() {
    AtomicInteger opening = new AtomicInteger();
    CompletableFuture<Void> released = new CompletableFuture<>();
    machines =
        group -> {
          Sum.Durable sum = new Sum.Durable(false);
          sum.afterOpen =
              () -> {
                opening.incrementAndGet();
                released.join();
              };
          return sum;
        };
    start(1);
    for (int group = 1; group <= 40; group++) {
      host(1).createGroup(group).onErrorComplete().subscribe();
    }

    try {
      await(() -> opening.get() == 40);
    } finally {
      released.complete(null);
    }
  }

  @Test
  void replayingConfigurationChangesNeedsNoFsync() {
    start(1, 2, 3);
    create(8, 1, 2, 3);
    // Without a quorum, the restarted host has no vote or entry to write.
    List.of(1, 2, 3).forEach(id -> get(host(id).kill()));
    syncs.set(0);

    start(1);
    await(() -> host(1).replicas().values().stream().allMatch(n -> n.status().appliedIndex() >= 3));
    get(host(1).kill());

    assertThat(syncs).hasValue(0);
  }

  @Test
  void tikv4200AHotGroupDoesNotStarveTheOthers() {
    settings = builder -> builder.threads(1);
    start(1);
    create(2, 1);
    Disposable flood =
        Flux.range(0, Integer.MAX_VALUE)
            .flatMap(each -> node(1, 0).propose(1L).onErrorComplete(), 4096)
            .subscribe(null, stopped -> {});
    await(() -> sum(1, 0).value > 4096);

    for (int i = 1; i <= 10; i++) {
      assertThat(add(1, 1, 1)).isEqualTo(i);
    }
    assertThat(flood.isDisposed()).isFalse();
    flood.dispose();
  }

  @Test
  void blockedStateMachinesOnAllThreadsDoNotStallTheOthers() {
    // Half an election timeout for each would take twice the request timeout.
    settings = builder -> builder.threads(1).electionTimeout(Duration.ofMillis(600));
    start(1);
    create(201, 1);
    for (int group = 0; group < 200; group++) {
      sum(1, group).beforeApply = gate::await;
      node(1, group).propose(0L).onErrorComplete().subscribe();
    }

    assertThat(add(1, 200, 5)).isEqualTo(5);
  }

  @Test
  void aBlockedStateMachineCostsOnlyItsOwnLeadership() {
    // An fsync that takes two election timeouts would count as a stall too.
    settings = builder -> builder.threads(1).electionTimeout(Duration.ofSeconds(2));
    start(1, 2, 3);
    create(2, 1, 2, 3);
    moveLeaders(1);

    block(1, 0);
    assertThat(add(1, 1, 5)).isEqualTo(5);

    await(() -> count(Event.STALLED) > 0);
    await(() -> node(2, 0).status().readyToLead() || node(3, 0).status().readyToLead());
    assertThat(count(Event.STALLED)).isEqualTo(1);
  }

  private void block(int host, long group) {
    Sum sum = sum(host, group);
    long calls = sum.applyCalls;
    sum.beforeApply = gate::await;
    node(host, group).propose(0L).onErrorComplete().subscribe();
    await(() -> sum.applyCalls > calls);
  }

  @Test
  void cockroach87809StuckGroupsShareOneBudgetAndLeaveSomeOfIt() {
    settings = builder -> builder.memoryBytes(4 << 20);
    padding = 1000;
    start(1, 2, 3);
    create(1, 1);
    get(Flux.range(1, 30).flatMap(group -> host(1).createGroup(group, on(1, 2))).then());
    // Without a quorum, requests stay until their timeout.
    get(host(2).stop());
    long pending = 0;
    for (int group = 1; group <= 30; group++) {
      RaftNode<Long, Long, Sum> stuck = node(1, group);
      long accepted = 0;
      while (!stuck.propose(1L).toFuture().isDone()) {
        accepted += padding;
      }
      assertFails(stuck.propose(1L), Reason.OVERLOADED);
      assertThat(accepted).isBetween(1L, 256L << 10);
      pending += accepted;
    }

    assertThat(pending).isLessThan(1 << 20);
    assertThat(add(1, 0, 5)).isEqualTo(5);
  }

  @Test
  void cockroach87809AReplayTakesEntriesWithinTheBudget() {
    padding = 10_000;
    start(1);
    create(20, 1);
    get(Flux.range(0, 400).flatMap(i -> node(1, i % 20).propose(1L)).then());
    get(host(1).stop());

    // Each group's entries exceed the host's 32 KiB for applying.
    settings = builder -> builder.memoryBytes(256 << 10).threads(32);
    AtomicInteger applying = new AtomicInteger();
    machines =
        group -> {
          Sum sum = new Sum();
          sum.beforeApply =
              () -> {
                applying.incrementAndGet();
                gate.await();
              };
          return sum;
        };
    start(1);
    await(
        () ->
            applying.get() >= 4
                && host(1).replicas().values().stream()
                    .allMatch(n -> n.status().commitIndex() > 20));
    assertThat(applying).hasValueLessThan(4 + 8);

    gate.countDown();
    for (int group = 0; group < 20; group++) {
      assertThat(read(1, group)).isEqualTo(20);
    }
  }

  @Test
  void tikv17392AStuckFollowerNeitherStopsWritesNorKeepsTheLogs() {
    settings = builder -> builder.memoryBytes(256 << 10).maxLogBytes(256 << 10);
    padding = 4000;
    start(1, 2, 3);
    create(2, 1, 2, 3);
    moveLeaders(1);
    block(3, 0);

    get(Flux.range(0, 200).flatMap(each -> node(1, 0).propose(1L), 2).then());

    assertThat(add(3, 1, 5)).isEqualTo(5);
    await(() -> logBytes(1) <= 256 << 10);
    gate.countDown();
    assertThat(read(3, 0)).isEqualTo(200);
  }

  @Test
  void theLogIsCompactedBeforeItsIndexExceedsTheMemoryForIt() {
    // The budget has space for 500 positions. Each command takes one, as it fills a span of 64 KiB.
    settings = builder -> builder.memoryBytes(60_000).maxLogBytes(2L << 30);
    padding = 64 << 10;
    start(1);
    create(1, 1);

    get(Flux.range(0, 1000).concatMap(each -> node(1, 0).propose(1L)).then());

    await(() -> logBytes(1) < 500 * (64 << 10));
    assertThat(read(1, 0)).isEqualTo(1000);
  }

  @Test
  void raftEngine193IdleGroupsDoNotKeepOldSegments() {
    settings = builder -> builder.maxLogBytes(256 << 10);
    padding = 8000;
    start(1);
    create(12, 1);
    get(host(1).admin().deleteGroup(11));
    add(1, 10, 1);
    get(host(1).stopGroup(10));

    // Each group writes less than would make it take a snapshot by itself, and then stays idle.
    for (int i = 0; i < 30; i++) {
      add(1, i / 3, 1);
    }
    for (int i = 0; i < 60; i++) {
      add(1, 9, 0);
    }

    await(() -> logBytes(1) <= 256 << 10);
    get(host(1).kill());
    start(1);
    assertThat(host(1).catalog().storedGroups()).hasSize(11);
    for (int group = 0; group <= 10; group++) {
      assertThat(read(1, group)).isEqualTo(group < 10 ? 3 : 1);
    }
  }

  private long logBytes(int host) {
    File[] segments = directory(host).resolve("log").toFile().listFiles();
    return Arrays.stream(segments).mapToLong(File::length).sum();
  }

  @Test
  void snapshotsAreTakenAFewAtATime() {
    settings = builder -> builder.maxConcurrentSnapshots(1);
    AtomicInteger open = new AtomicInteger();
    AtomicInteger maxOpen = new AtomicInteger();
    machines =
        group ->
            new Sum() {
              @Override
              public SnapshotWriter snapshot() {
                maxOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
                beforeWrite = open::decrementAndGet;
                return super.snapshot();
              }
            };
    start(1);
    create(10, 1);

    get(Flux.range(0, 10).flatMap(group -> node(1, group).snapshot()).then());

    assertThat(maxOpen).hasValue(1);
  }

  @Test
  void queuedSnapshotsAreSentInTurn() {
    settings =
        LONG_TIMEOUTS.andThen(
            builder -> builder.maxConcurrentSnapshots(1).snapshotCatchUpEntries(0));
    start(1, 2, 3);
    create(8, 1, 2, 3);
    moveLeaders(1);
    get(host(3).kill());
    for (int group = 0; group < 8; group++) {
      add(1, group, 5);
      get(node(1, group).snapshot());
    }

    // Slow enough to overlap. QuiescenceTest has transfers that outlast the timeouts.
    AtomicInteger transfers = new AtomicInteger();
    AtomicInteger open = new AtomicInteger();
    AtomicInteger maxOpen = new AtomicInteger();
    snapshots =
        real ->
            (host, snapshot, body) -> {
              transfers.incrementAndGet();
              maxOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
              return Mono.delay(Duration.ofMillis(80))
                  .then(Mono.defer(() -> real.receive(host, snapshot, body)))
                  .doOnSuccess(done -> open.decrementAndGet());
            };
    start(3);

    for (int group = 0; group < 8; group++) {
      assertThat(read(3, group)).isEqualTo(5);
    }
    assertThat(maxOpen).hasValue(1);
    assertThat(transfers).hasValue(8);
  }

  // The move may be the one that frees the space for which the other transfers wait.
  @Test
  @Tag("long")
  void repairsThatKeepFailingDoNotHoldUpAMove() {
    settings = builder -> builder.maxConcurrentSnapshots(1).snapshotCatchUpEntries(0);
    start(1, 2, 3);
    create(6, 1, 2, 3);
    get(host(1).createGroup(6, on(1)));
    moveLeaders(1);
    get(host(3).kill());
    for (int group = 0; group <= 6; group++) {
      add(1, group, 5);
      get(node(1, group).snapshot());
    }
    // The other refusals outlast the longest backoff, so a repair is always waiting.
    AtomicInteger refusals = new AtomicInteger();
    snapshots =
        real ->
            (host, snapshot, body) ->
                Mono.delay(Duration.ofSeconds(1))
                    .doOnNext(late -> refusals.incrementAndGet())
                    .then(Mono.error(new IOException("no space")));
    launch(3);
    await(() -> refusals.get() >= 6);

    get(host(1).admin().addReplica(6, id(2)));

    assertThat(read(2, 6)).isEqualTo(5);
  }
}
