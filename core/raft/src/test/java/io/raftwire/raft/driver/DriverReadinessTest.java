// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.MemberId;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

@Timeout(60)
class DriverReadinessTest {

  private final VirtualCluster cluster = new VirtualCluster();

  private static List<Condition> conditionsOf(Member member) {
    List<Condition> conditions = new ArrayList<>();
    member
        .raft
        .statuses()
        .map(DriverStatus::condition)
        .distinctUntilChanged()
        .subscribe(conditions::add);
    return conditions;
  }

  @Test
  void theFluxFollowsAMemberThroughItsLife() {
    cluster.found(3);
    Member member = cluster.get(2);
    List<Condition> conditions = conditionsOf(member);
    var all = member.raft.statuses().collectList().toFuture();
    assertThat(member.raft.isReady()).isFalse();
    cluster.pass(60_000);
    assertThat(member.raft.isReady()).isTrue();
    member.partitioned = true;
    cluster.pass(2_500);
    assertThat(member.raft.isReady()).isFalse();
    member.stop();

    assertThat(conditions)
        .containsExactly(
            Condition.NO_LEADER,
            Condition.CATCHING_UP,
            Condition.READY,
            Condition.NO_LEADER,
            Condition.STOPPED);
    assertThat(all.getNow(null)).hasSizeLessThan(10);
    assertThat(conditionsOf(member)).containsExactly(Condition.STOPPED);
  }

  @Test
  void heartbeatsAloneDoNotMakeARestartedMemberReady() {
    Member leader = cluster.elect(3);
    Member member = cluster.get(2);
    leader.write(1);
    member.stop();
    leader.write(10);
    cluster.lost = message -> message.getTo() == 2 && message.getType() == MessageType.MsgApp;
    List<Condition> conditions = conditionsOf(member.start());
    cluster.pass(5_000);
    assertThat(conditions).doesNotContain(Condition.READY);

    cluster.lost = message -> false;
    cluster.pass(1_000);
    assertThat(member.raft.isReady()).isTrue();
    assertThat(member.count).isEqualTo(11);
  }

  @Test
  void aMemberThatFallsBehindIsNotReadyUntilItHasCaughtUp() {
    Member leader = cluster.elect(3);
    Member slow = cluster.get(2);
    slow.commandMillis = 20;
    leader.write(100);
    assertThat(slow.raft.isReady()).isTrue();
    leader.write(500);
    assertThat(slow.raft.statuses().blockFirst().condition()).isEqualTo(Condition.CATCHING_UP);
    cluster.pass(10_000);
    assertThat(slow.raft.isReady()).isTrue();
  }

  @Test
  void aSlowSubscriberSkipsToTheLatestStatus() {
    cluster.found(3);
    StepVerifier.create(cluster.get(1).raft.statuses(), 0)
        .then(() -> cluster.pass(5_000))
        .thenRequest(1)
        .expectNextMatches(DriverStatus::ready)
        .thenCancel()
        .verify();
  }

  @Test
  void theStatusExpiresWhileTheAlgorithmsThreadStandsStill() {
    MemoryStorage storage = new MemoryStorage();
    Semaphore logger = new Semaphore(1);
    DriverRecorder blocking =
        new DriverRecorder() {
          @Override
          public void status(DriverStatus status) {
            logger.acquireUninterruptibly();
            logger.release();
          }
        };
    RaftDriver raft =
        RaftDriver.builder(MemberId.of(1), storage)
            .tickInterval(Duration.ofMillis(5))
            .recorder(blocking)
            .build();
    Mono.when(raft.saveWith(storage::save), raft.applyBlocking(work -> {})).subscribe();
    raft.bootstrap(List.of(MemberId.of(1))).then(raft.statuses().any(DriverStatus::ready)).block();

    logger.acquireUninterruptibly();
    raft.statuses().any(status -> status.condition() == Condition.STALLED).block();
    await().until(() -> !raft.isReady());
    logger.release();

    assertThat(raft.statuses().any(DriverStatus::ready).block()).isTrue();
    raft.close().block();
  }
}
