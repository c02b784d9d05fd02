// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.ClusterStatus.MemberRole;
import io.raftwire.raft.node.ClusterStatus.MemberStatus;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.SnapshotInfo;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class NodeHealthTest extends ClusterFixture {

  @Test
  void anErrorNamesThePositionOfTheCommandAlsoWithinABatch() {
    cluster.start(1);
    var applied = node(1).applied().take(20).collectList().toFuture();
    increment(1, 20);
    long sixteenth = applied.join().get(15).position();

    // The replay passes all commands in one batch.
    RaftNode<Long, Long, Sum> node = cluster.create(1, builder -> {});
    Sum sum = cluster.stateMachine(1);
    sum.beforeApply =
        () -> {
          if (sum.value == 15) {
            throw new AssertionError("poison");
          }
        };

    assertFails(node.start().then(node.onTermination()))
        .hasMessageContaining("the state machine failed at position " + sixteenth + ",")
        .hasRootCauseMessage("poison");
  }

  @Test
  void anErrorNamesTheSnapshotAtARestart() {
    cluster.start(1);
    add(1, 1);
    SnapshotInfo snapshot = get(node(1).snapshot());

    assertRestoreFails(1, snapshot.index());
  }

  @Test
  void anErrorNamesTheLeadersSnapshot() {
    cluster.configure((id, builder) -> builder.snapshotCatchUpEntries(0));
    startWithoutElections(1, 0, 0);
    cluster.stop(3);
    increment(1, 10);
    SnapshotInfo snapshot = get(node(1).snapshot());

    assertRestoreFails(3, snapshot.index());
  }

  private void assertRestoreFails(int id, long index) {
    RaftNode<Long, Long, Sum> node = cluster.create(id, builder -> {});
    cluster.stateMachine(id).beforeRestore =
        () -> {
          throw new NumberFormatException("v2");
        };
    assertFails(node.start().then(node.onTermination()))
        .hasMessageStartingWith(
            "the state machine failed to restore the snapshot at index " + index + " from ")
        .hasRootCauseMessage("v2");
  }

  @Test
  @Tag("long")
  void aMemberThatLagsIsNotReadyUntilItHasCaughtUp() {
    startLedByOne(3);
    cluster.stop(3);
    increment(1, 500);
    long commit = node(1).status().commitIndex();
    RaftNode<Long, Long, Sum> node = cluster.create(3, builder -> {});
    cluster.stateMachine(3).beforeApply = gate::await;
    List<NodeStatus> statuses = new CopyOnWriteArrayList<>();
    node.statuses().subscribe(statuses::add);

    get(node.start());
    await(() -> node.status().commitIndex() >= commit);
    gate.countDown();
    await(() -> statuses.stream().anyMatch(NodeStatus::ready));

    assertThat(statuses)
        .filteredOn(NodeStatus::ready)
        .allMatch(status -> status.appliedIndex() >= commit);
  }

  @Test
  @Tag("long")
  void aMemberWhoseQueryHangsIsNotReady() {
    startLedByOne(2);
    awaitReady(2);

    node(2)
        .read(ReadConsistency.STALE, sum -> Mono.fromCallable(this::passGate).block())
        .onErrorComplete()
        .subscribe();
    get(node(2).statuses().any(status -> !status.ready() && status.leader().isPresent()));

    gate.countDown();
    awaitReady(2);
  }

  private boolean passGate() throws InterruptedException {
    gate.await();
    return true;
  }

  @Test
  @Tag("long")
  void aLearnerThatIsCutOffWithTheLeaderNamesNoLeader() {
    startLedByOne(3);
    get(change(node(1).membership().addLearner(id(4), cluster.urls(4))));
    cluster.restart(4);
    awaitReady(4);

    cluster.partition(1, 4);
    for (int id : new int[] {1, 4}) {
      await(() -> !node(id).status().ready() && node(id).status().leader().isEmpty());
    }
    ClusterStatus alone = get(node(4).clusterStatus());
    assertThat(alone.leader()).isEmpty();
    assertThat(alone.members().values()).hasSize(4).allMatch(member -> member.lag().isEmpty());

    cluster.heal();
    awaitReady(4);
  }

  @Test
  void aFollowerReportsTheLeadersViewOfAllMembers() {
    startWithoutElections(1, 0, 0);
    get(change(node(1).membership().addLearner(id(4), cluster.urls(4))));
    await(() -> get(node(1).clusterStatus()).members().get(id(3)).lag().isPresent());
    cluster.stop(3);
    addOneByOne(1, 10);
    awaitReady(2);

    ClusterStatus status = get(node(2).clusterStatus());

    assertThat(status.leader()).contains(id(1));
    assertThat(status.members().values())
        .extracting(MemberStatus::role)
        .containsExactly(
            MemberRole.LEADER, MemberRole.FOLLOWER, MemberRole.FOLLOWER, MemberRole.LEARNER);
    assertThat(status.members().get(id(2)).lag()).hasValue(0);
    assertThat(status.members().get(id(3)).lag().orElseThrow()).isGreaterThanOrEqualTo(10);
    assertThat(status.members().get(id(3)).lastContact()).isPresent();
    assertThat(status.members().get(id(4)).lag()).isEmpty();
    assertThat(status.members().get(id(4)).lastContact()).isEmpty();

    cluster.kill(1);
    assertThat(get(node(2).clusterStatus()).leader()).isEmpty();
    assertFails(node(1).clusterStatus(), RequestException.Reason.NOT_RUNNING);
  }

  @Test
  void theLagOfADeadLeaderIsUnknownToItsSuccessor() {
    startWithPriorities(2, 1, 1);
    increment(1, 10);
    await(() -> node(1).status().isLeader());
    cluster.kill(1);

    await(() -> node(2).status().readyToLead() || node(3).status().readyToLead());
    for (int id : new int[] {2, 3}) {
      assertThat(get(node(id).clusterStatus()).members().get(id(1)).lag()).isEmpty();
    }
  }

  @Test
  void theLagOfAMemberThatAwaitsANewLeadersSnapshotIsNotTheWholeLog() {
    kind = Sum.Kind.DURABLE;
    cluster.configure((id, builder) -> builder.snapshotCount(5).snapshotCatchUpEntries(0));
    startLedByOne(3);
    addOneByOne(1, 200);
    read(3);
    cluster.kill(3);
    increment(1, 30);
    cluster.restart(1);
    CountDownLatch writing = new CountDownLatch(1);
    cluster.stateMachine(1).beforeWrite =
        () -> {
          writing.countDown();
          gate.await();
        };
    cluster.restart(3);
    await(() -> writing.getCount() == 0 || node(3).status().ready());

    assertThat(get(node(1).clusterStatus()).members().get(id(3)).lag().orElse(0)).isLessThan(200);
  }

  private void awaitReady(int id) {
    assertThat(get(node(id).statuses().any(NodeStatus::ready))).isTrue();
  }
}
