// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static io.raftwire.raft.driver.VirtualCluster.url;
import static io.raftwire.raftpb.MessageType.MsgSnap;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raft.internal.rules.CatchUpEntries;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

@Timeout(120)
class DriverSnapshotsTest {

  @RegisterExtension final DriverLog log = new DriverLog();
  private final VirtualCluster cluster = new VirtualCluster();

  /** Returns member 3, which is partitioned and lacks entries that the leader has compacted. */
  private Member memberThatNeedsASnapshot() {
    Member leader = cluster.elect(3);
    cluster.get(3).partitioned = true;
    leader.write(300);
    leader.snapshot().block();
    assertThat(leader.storage.firstIndex()).isGreaterThan(300);
    return cluster.get(3);
  }

  @Test
  void aRestartReplaysTheSnapshotAndTheCommandsAfterIt() {
    Member member = cluster.elect(1);
    member.write(10);
    member.snapshot().block();
    member.write(5);
    member.stop();
    member.start();
    assertThat(member.restores).isOne();
    cluster.pass(2_000);
    assertThat(member.count).isEqualTo(15);
    assertThat(member.members().urls(member.id)).contains(url(1));
  }

  @Test
  void aMemberThatReturnsUnderLoadNeedsOneSnapshot() {
    Member member = memberThatNeedsASnapshot();
    Member leader = cluster.get(1);
    leader.snapshotEvery = 100;
    member.transfer = member.delay(5_000);
    member.beforeApply = member.delay(3_000);
    member.partitioned = false;
    leader.write(1_000);
    member.beforeApply = Mono.empty();
    leader.write(1_000);
    cluster.pass(200);
    assertThat(leader.sent(MsgSnap)).isOne();
    assertThat(member.count).isEqualTo(2_300);
    assertThat(leader.storage.firstIndex()).isGreaterThan(2_100);
  }

  @Test
  void aMemberThatNeverCatchesUpPinsABoundedLog() {
    Member member = memberThatNeedsASnapshot();
    Member leader = cluster.get(1);
    member.transfer = Mono.never();
    member.partitioned = false;
    leader.write(100);
    Committed last = leader.applied.get(leader.applied.size() - 1);
    assertThat(last.checkpoint().compactable(1 << 20).block()).isEqualTo(last.index() - 100);
    assertThat(log.warnings).isEmpty();
    assertThat(last.checkpoint().compactable(1 << 10).block()).isEqualTo(last.index());
    assertThat(log.warnings)
        .singleElement()
        .asString()
        .startsWith("1: member 3 lags by more than 1024");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aMemberThatWasBrieflyAwayGetsTheEntriesFromAnyLeader(int nextLeader) {
    cluster.catchUpEntries = CatchUpEntries.DEFAULT;
    Member leader = cluster.elect(3);
    leader.burst(10_000);
    cluster.pass(500);
    cluster.get(3).stop();
    leader.write(3);
    cluster.pass(5_000);
    leader.snapshot().block();
    cluster.get(2).snapshot().block();
    leader.raft.transferLeadership(MemberId.of(nextLeader)).block();
    Member returned = cluster.get(3).start();
    cluster.pass(1_000);
    assertThat(returned.count).isEqualTo(10_003);
    assertThat(returned.restores).isZero();
    assertThat(leader.storage.firstIndex()).isEqualTo(5_009);
  }

  @Test
  void fewerEntriesAreKeptIfTheyExceedTheStoragesLimit() {
    cluster.catchUpEntries = CatchUpEntries.DEFAULT;
    Member leader = cluster.elect(1);
    leader.write(98);
    Checkpoint at = leader.applied.get(leader.applied.size() - 1).checkpoint();
    assertThat(at.compactable(1 << 20).block()).isZero();
    assertThat(at.compactable(1 << 10).block()).isEqualTo(76);
  }

  /** Restarts member 3, which then takes 40 s for each snapshot, and also needs the leader's. */
  private Member memberThatRestoresAndNeedsASnapshot() {
    Member leader = cluster.elect(3);
    Member member = cluster.get(3);
    member.snapshot().block();
    member.stop();
    leader.write(300);
    cluster.pass(200);
    leader.snapshot().block();
    cluster.get(2).snapshot().block();
    member.beforeApply = member.delay(40_000);
    member.start();
    member.beforeApply = Mono.empty();
    return member;
  }

  @Test
  void aSnapshotThatArrivesDuringARestoreIsSentOnce() {
    Member member = memberThatRestoresAndNeedsASnapshot();
    cluster.pass(39_000);
    assertThat(member.storage.lastIndex()).isEqualTo(5);
    cluster.pass(1_500);
    assertThat(member.count).isEqualTo(300);
    assertThat(cluster.get(1).sent(MsgSnap)).isOne();
  }

  @Test
  void theNextLeaderDoesNotSendThatSnapshotAgain() {
    Member member = memberThatRestoresAndNeedsASnapshot();
    cluster.pass(10_000);
    cluster.get(1).stop();
    cluster.pass(60_000);
    cluster.get(2).write(1);
    cluster.pass(200);
    assertThat(member.count).isEqualTo(301);
    assertThat(cluster.get(2).sent(MsgSnap)).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aTransferPassesOverAMemberThatRestores(int restoring) {
    Member leader = cluster.elect(3);
    Member member = cluster.get(restoring);
    member.snapshot().block();
    member.stop();
    member.beforeApply = member.delay(30_000);
    member.start();
    cluster.pass(3_000);
    var transfer = leader.raft.transferLeadership().toFuture();
    cluster.pass(600);
    assertThat(transfer).isCompleted();
    assertThat(cluster.get(5 - restoring).leads()).isTrue();
  }

  @Test
  void aReadWaitsUntilTheSnapshotIsRestored() {
    Member member = memberThatNeedsASnapshot();
    member.beforeApply = member.delay(3_000);
    member.partitioned = false;
    cluster.pass(1_000);
    var seen = member.raft.readIndex().map(index -> member.count).toFuture();
    cluster.pass(3_000);
    assertThat(seen).isCompletedWithValue(300L);
  }

  @Test
  void theBacklogThatASnapshotDiscardsHoldsUpNoProposal() {
    Member former = cluster.elect(3);
    former.partitioned = true;
    former.raft.propose(DATA).block();
    former.raft.propose(ByteString.copyFrom(new byte[16 << 20])).block();
    cluster.pass(3_000);
    cluster.get(2).snapshot().block();
    former.partitioned = false;
    cluster.pass(1_000);
    assertThat(former.restores).isOne();
    assertThat(former.raft.propose(DATA).toFuture()).isCompleted();
  }

  @Test
  void aSnapshotThatFailsIsSentLessAndLessOftenWithOneWarning() {
    Member member = memberThatNeedsASnapshot();
    Member leader = cluster.get(1);
    leader.snapshotEvery = 100;
    member.transfer = Mono.error(new IOException("too large"));
    member.partitioned = false;
    leader.write(1_400);
    assertThat(leader.sent(MsgSnap)).isEqualTo(4);
    assertThat(leader.storage.firstIndex()).isGreaterThan(1_600);
    cluster.pass(300_000);
    assertThat(leader.sent(MsgSnap)).isBetween(10L, 15L);
    assertThat(log.warnings).singleElement().asString().startsWith("1: member 3 has not installed");

    member.transfer = Mono.empty();
    cluster.pass(33_000);
    assertThat(member.count).isEqualTo(1_700);
  }

  @Test
  void aNewMemberJoinsByASnapshotFromBeforeItsAddition() {
    Member leader = cluster.elect(3);
    leader.write(10);
    leader.snapshot().block();
    leader.raft.proposeConfChange(ClusterChanges.addVoter(MemberId.of(4), url(4))).block();
    Member added = cluster.get(4).start();
    cluster.pass(1_000);
    assertThat(added.count).isEqualTo(10);
    assertThat(added.members()).isEqualTo(leader.members());
    assertThat(leader.sent(MsgSnap)).isOne();
  }

  @Test
  void aReadOfANewMemberWaitsUntilItKnowsThatItsLeaderIsAMember() {
    Member leader = cluster.elect(3);
    leader.snapshot().block();
    leader.raft.proposeConfChange(ClusterChanges.addLearner(MemberId.of(4), url(4))).block();
    Member added = cluster.get(4).start();
    added.transfer = added.delay(2_000);
    cluster.pass(1_000);
    assertThat(added.status().softState().leader()).isOne();
    var read = added.raft.readIndex().toFuture();
    assertThat(read).isNotDone();
    cluster.pass(2_000);
    assertThat(read).isCompleted();
  }

  @Test
  void aNewMemberThatRejectsSuchASnapshotAsEtcdDoesCausesAWarningWithTheRemedy() {
    Member leader = cluster.elect(3);
    leader.write(10);
    leader.snapshot().block();
    leader.raft.proposeConfChange(ClusterChanges.addVoter(MemberId.of(4), url(4))).block();
    cluster.settings = config -> config.earlierSnapshots(false);
    Member added = cluster.get(4).start();
    cluster.pass(15_000);
    assertThat(leader.sent(MsgSnap)).isEqualTo(4);
    assertThat(log.warnings).singleElement().asString().contains("take a new snapshot");

    leader.snapshot().block();
    cluster.pass(2_000);
    assertThat(added.count).isEqualTo(10);
  }

  @Test
  void anElectionBetweenACompactionAndTheCompletionOfApplyIsHarmless() {
    Member member = cluster.elect(3);
    Member follower = cluster.get(2);
    follower.beforeApply =
        Mono.fromRunnable(
                () -> {
                  long index = follower.storage.lastIndex();
                  follower.storage.recordSnapshot(index, follower.storage.confState(), DATA);
                  follower.storage.compact(index);
                })
            .then(follower.delay(4_000));
    follower.write(1);
    member.partitioned = true;
    cluster.get(3).partitioned = true;
    cluster.pass(3_000);
    assertThat(follower.running).isNotDone();
  }

  @Test
  void aSnapshotWithMalformedMembersIsRefused() {
    Member member = cluster.elect(1);
    Message.Builder snapshot = Message.newBuilder().setType(MsgSnap).setFrom(2).setTo(1).setTerm(9);
    snapshot
        .getSnapshotBuilder()
        .setMetadata(member.members().toSnapshot(50, 9).toBuilder().setMembers("1=x"));
    StepVerifier.create(member.raft.process(snapshot.build()))
        .verifyError(IllegalArgumentException.class);
    assertThat(member.leads()).isTrue();
  }
}
