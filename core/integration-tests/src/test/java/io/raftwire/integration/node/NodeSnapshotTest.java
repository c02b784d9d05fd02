// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class NodeSnapshotTest extends ClusterFixture {

  @ParameterizedTest
  @EnumSource
  void aLaggingMemberCatchesUpFromASnapshotAndKeepsIt(Sum.Kind kind) {
    this.kind = kind;
    compactWithoutMemberThree();

    cluster.restart(3);
    assertThat(read(3)).isEqualTo(30);
    await(() -> count(3, Event.SNAPSHOT_INSTALLED) > 0);

    cluster.kill(3);
    cluster.restart(3);
    assertThat(add(3, 1)).isEqualTo(31);
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "DURABLE"})
  void aRestartAppliesOnlyWhatTheSnapshotOrStoreLacks(Sum.Kind kind) {
    this.kind = kind;
    cluster.start(1);
    increment(1, 10);
    SnapshotInfo snapshot = get(node(1).snapshot());
    assertThat(snapshot.index())
        .isGreaterThanOrEqualTo(Positions.entryIndex(cluster.stateMachine(1).position));
    assertThat(snapshot.path()).content().startsWith("10 ");
    increment(1, 3);
    cluster.kill(1);

    cluster.restart(1);

    assertThat(read(1)).isEqualTo(13);
    assertThat(cluster.stateMachine(1).applyCalls).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "DURABLE"})
  void snapshotCoveringTakesANewSnapshotOnlyIfTheLatestIsTooOld(Sum.Kind kind) {
    this.kind = kind;
    cluster.start(1);
    increment(1, 10);
    SnapshotInfo first = get(node(1).snapshot());
    increment(1, 3);

    assertThat(get(node(1).log().snapshotCovering(1))).isEqualTo(first);
    assertThat(get(node(1).log().snapshotCovering(first.index()))).isEqualTo(first);

    SnapshotInfo second = get(node(1).log().snapshotCovering(first.index() + 1));
    assertThat(second.index()).isEqualTo(Positions.entryIndex(cluster.stateMachine(1).position));
    assertThat(second.path()).content().startsWith("13 ");
  }

  @Test
  @Tag("long")
  void theDefaultCountTriggersAtMostOneSnapshotInTenSeconds() {
    cluster.start(1);
    long start = System.nanoTime();

    Flux.range(0, 210_000).flatMap(each -> node(1).propose(1L), 512).blockLast();
    await(() -> count(1, NodeRecorder.Event.SNAPSHOT_TAKEN) >= 2);

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(10));
  }

  @Test
  void snapshotCoveringDoesNotReturnACheckpointWithoutData() {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    increment(1, 10);
    cluster.stop(1);
    cluster.restart(1);

    assertThat(get(node(1).log().snapshotCovering(1)).path()).content().startsWith("10 ");
  }

  /** The store is ahead of the replay, so its state does not belong to the replay's index. */
  @Test
  void aSnapshotTimesOutOnAMemberThatReceivesNoEntry() {
    get(
        cluster
            .initialMembers(3)
            .create(1, builder -> builder.requestTimeout(Duration.ofMillis(200)))
            .start());

    assertFails(node(1).snapshot(), RequestException.Reason.NO_LEADER);
  }

  @Test
  void aSnapshotThatIsDueDuringReplayHasTheIndexOfItsState() {
    kind = Sum.Kind.EAGER;
    startLedByOne(3);
    cluster.stop(3);
    increment(1, 30);
    cluster.kill(1);

    cluster.configure((id, builder) -> builder.snapshotCount(20).snapshotCatchUpEntries(0));
    cluster.restart(1);
    await(() -> count(1, Event.SNAPSHOT_TAKEN) > 0);
    cluster.restart(3);

    assertThat(read(3)).isEqualTo(30);
    assertThat(add(3, 1)).isEqualTo(31);
  }

  /** A store records the index of its last command, which is less than that of the checkpoint. */
  @Test
  void aDurableMemberRestartsAfterACheckpointAtALeadersEmptyEntry() {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    increment(1, 7);
    cluster.configure((id, builder) -> builder.snapshotCount(1).snapshotCatchUpEntries(0));

    for (int start = 0; start < 3; start++) {
      cluster.restart(1);
      assertThat(read(1)).isEqualTo(7);
      await(() -> count(1, Event.SNAPSHOT_TAKEN) > 0);
      assertThat(cluster.stateMachine(1).applyCalls).isZero();
    }
  }

  @Test
  void nothingIsAppliedAfterAFailedRestoreAtTheStart() {
    cluster.start(1);
    increment(1, 10);
    get(node(1).snapshot());
    increment(1, 5);
    RaftNode<Long, Long, Sum> node = cluster.create(1, builder -> {});
    cluster.stateMachine(1).beforeRestore = NodeSnapshotTest::failDisk;

    assertRefused(node).hasRootCauseMessage("disk failed");
  }

  @Test
  void nothingIsAppliedAfterAFailedRestoreOfTheLeadersSnapshot() {
    kind = Sum.Kind.EAGER;
    compactWithoutMemberThree();
    increment(1, 5);
    RaftNode<Long, Long, Sum> node = cluster.create(3, builder -> {});
    cluster.stateMachine(3).beforeRestore = NodeSnapshotTest::failDisk;

    assertFails(node.start().then(node.onTermination())).hasStackTraceContaining("disk failed");
    assertThat(cluster.stateMachine(3).applyCalls).isZero();

    cluster.restart(3);
    assertThat(read(3)).isEqualTo(35);
  }

  // A store that copies its snapshot would otherwise find the volume full at every start.
  @Test
  void aStartDeletesTheObsoleteSnapshotsBeforeItRestoresOne() {
    kind = Sum.Kind.EAGER;
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0));
    startLedByOne(3);
    increment(1, 5);
    Path obsolete = get(node(3).readIndex().then(node(3).snapshot())).path();
    cluster.stop(3);
    increment(1, 30);
    for (int id = 1; id <= 2; id++) {
      get(node(id).readIndex().then(node(id).snapshot()));
    }
    RaftNode<Long, Long, Sum> failing = cluster.create(3, builder -> {});
    cluster.stateMachine(3).beforeRestore = NodeSnapshotTest::failDisk;
    assertFails(failing.start().then(failing.onTermination()))
        .hasStackTraceContaining("disk failed");
    assertThat(obsolete).exists();

    RaftNode<Long, Long, Sum> restarted = cluster.create(3, builder -> {});
    cluster.stateMachine(3).beforeRestore = () -> assertThat(obsolete).doesNotExist();
    get(restarted.start());

    assertThat(read(3)).isEqualTo(35);
  }

  @Test
  void aFailedSnapshotLeavesTheNodeRunning() {
    cluster.start(1);
    add(1, 1);
    cluster.stateMachine(1).beforeWrite = NodeSnapshotTest::failDisk;
    assertFails(node(1).snapshot()).hasStackTraceContaining("disk failed");

    cluster.stateMachine(1).beforeWrite = () -> {};
    add(1, 1);
    assertThat(get(node(1).snapshot()).path()).content().startsWith("2 ");
  }

  @Test
  void commandsAreAppliedWhileASnapshotIsWritten() throws InterruptedException {
    cluster.start(1);
    add(1, 1);
    CountDownLatch writing = new CountDownLatch(1);
    cluster.stateMachine(1).beforeWrite =
        () -> {
          writing.countDown();
          gate.await();
        };
    CompletableFuture<SnapshotInfo> snapshot = node(1).snapshot().toFuture();
    writing.await();

    assertThat(add(1, 1)).isEqualTo(2);

    gate.countDown();
    assertThat(snapshot.join().path()).content().startsWith("1 ");
  }

  @Test
  void appliedFailsWhenASnapshotSkipsCommands() {
    compactWithoutMemberThree();
    RaftNode<Long, Long, Sum> node = cluster.create(3, builder -> {});

    assertFails(Mono.when(node.applied(), node.start())).isInstanceOf(CompactedException.class);
    assertThat(read(3)).isEqualTo(30);
  }

  private void compactWithoutMemberThree() {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0));
    startLedByOne(3);
    cluster.stop(3);
    increment(1, 30);
    // Member 2 leads as a last resort.
    for (int id = 1; id <= 2; id++) {
      get(node(id).readIndex().then(node(id).snapshot()));
    }
  }

  private static void failDisk() throws IOException {
    throw new IOException("disk failed");
  }
}
