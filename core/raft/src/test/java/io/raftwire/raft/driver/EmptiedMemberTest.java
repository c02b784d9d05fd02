// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A member that has started empty completes no quorum, yet new members can still join. */
@Timeout(60)
class EmptiedMemberTest {

  @RegisterExtension final DriverLog log = new DriverLog();
  private final VirtualCluster cluster = new VirtualCluster();

  /** Leaves five writes on members 1 and 2. Then 1 stops, and 2 restarts empty. */
  private void loseTheOnlyRunningCopy() {
    Member leader = cluster.elect(3);
    cluster.get(3).partitioned = true;
    leader.write(5);
    assertThat(leader.count).isEqualTo(5);
    leader.stop();
    cluster.get(2).restartEmpty();
    cluster.get(3).partitioned = false;
  }

  private void assertNoLeader() {
    for (int second = 0; second < 30; second++) {
      cluster.pass(1_000);
      assertThat(cluster.all()).filteredOn(m -> !m.running.isDone()).noneMatch(Member::leads);
    }
  }

  private void assertCommits(Member via, long count) {
    cluster.pass(10_000);
    via.write(1);
    cluster.pass(1_000);
    assertThat(via.count).isEqualTo(count);
  }

  @Test
  void theClusterWaitsForTheMemberThatHasTheWritesAndSaysWhy() {
    loseTheOnlyRunningCopy();
    assertNoLeader();
    assertThat(log.warnings)
        .satisfiesExactlyInAnyOrder(
            line -> assertThat(line).startsWith("2: this member has started with an empty"),
            line -> assertThat(line).startsWith("3: the votes of the members [2] do not count"));

    cluster.get(1).start();
    assertCommits(cluster.get(2), 6);
  }

  @Test
  void neitherARestartNorAnotherCallOfFoundEndsTheDoubt() {
    loseTheOnlyRunningCopy();
    Member emptied = cluster.get(2);
    emptied.raft.found(cluster.founders).subscribe();
    assertNoLeader();
    emptied.stop();
    emptied.start();
    assertNoLeader();
  }

  @Test
  void aMemberThatHasCaughtUpStandsInForAnother() {
    loseTheOnlyRunningCopy();
    cluster.get(1).start();
    cluster.pass(10_000);
    cluster.get(2).stop();
    cluster.get(2).start();
    cluster.get(1).stop();
    assertCommits(cluster.get(2), 6);
  }

  @Test
  void forceVotingContinuesWithWhatRemains() {
    loseTheOnlyRunningCopy();
    assertNoLeader();
    cluster.get(2).raft.forceVoting().block();
    assertCommits(cluster.get(2), 1);
  }

  /** Returns member 1, which still takes itself for the leader. Members 2 and 3 have one write. */
  private Member deposeALeaderThatNeverReachedMember3() {
    cluster.get(3).partitioned = true;
    Member deposed = cluster.elect(3);
    // Like a paused leader, this one does not step down by itself.
    deposed.stop();
    cluster.settings = config -> config.checkQuorum(false);
    deposed.start();
    cluster.settings = config -> {};
    cluster.pass(3_000);
    assertThat(deposed.leads()).isTrue();

    deposed.partitioned = true;
    cluster.get(3).partitioned = false;
    cluster.get(3).raft.forceVoting().block();
    assertCommits(cluster.get(3), 1);
    return deposed;
  }

  @Test
  void aDeposedLeaderNeitherCommitsNorReadsWithAnEmptiedMember() {
    Member deposed = deposeALeaderThatNeverReachedMember3();
    cluster.get(2).partitioned = true;
    cluster.get(3).restartEmpty();
    deposed.partitioned = false;
    var read = deposed.raft.readIndex().toFuture();
    deposed.write(1);
    cluster.pass(3_000);
    assertThat(cluster.get(3).storage.lastIndex()).isEqualTo(deposed.storage.lastIndex());
    assertThat(deposed.count).isZero();
    assertThat(read).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 150})
  void thePresentLeadersHeartbeatCommitsNoEntryOfADeposedOne(int saveMillis) {
    Member deposed = deposeALeaderThatNeverReachedMember3();
    Member present = cluster.get(2);
    assertThat(present.leads()).isTrue();
    present.partitioned = true;
    Member emptied = cluster.get(3).restartEmpty();
    deposed.partitioned = false;
    cluster.pass(300);
    emptied.beforeSave = emptied.delay(saveMillis);
    deposed.write(2);
    assertThat(emptied.status().commit()).isLessThan(present.status().commit());

    cluster.lost = message -> message.getFrom() + message.getTo() == 3;
    present.partitioned = false;
    cluster.pass(400);
    assertThat(emptied.count).isZero();
    assertThat(deposed.count).isZero();
    present.write(1);
    assertThatThrownBy(() -> emptied.running.getNow(null))
        .hasMessageContaining("lost acknowledged entries");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberWithOnlyTheFoundingEntriesHoldsNoSecondFoundingElection(boolean restarts) {
    cluster.settings = config -> config.maxAppendBytes(1);
    cluster.lost =
        message ->
            message.getTo() == 3
                && message.getEntriesCount() > 0
                && message.getEntries(0).getTerm() > 1;
    Member leader = cluster.elect(3);
    leader.write(5);
    assertThat(cluster.get(3).storage.lastIndex()).isEqualTo(3);
    leader.stop();
    cluster.get(2).restartEmpty();
    if (restarts) {
      cluster.get(3).stop();
      cluster.get(3).start();
    }
    cluster.lost = message -> false;
    assertNoLeader();

    leader.start();
    assertCommits(cluster.get(3), 6);
  }

  @Test
  void theFirstLeaderSendsNoEntryBeforeItHasSavedIt() {
    cluster.found(3);
    Member founder = cluster.get(1);
    cluster.lost =
        message -> {
          if (message.getType() == MessageType.MsgVoteResp) {
            founder.beforeSave = Mono.never();
          }
          return false;
        };
    cluster.pass(2_000);
    assertThat(founder.leads()).isTrue();
    assertThat(cluster.get(2).storage.lastIndex()).isZero();
  }

  /** Member 1 takes itself for half of the voters, but 2 and 3 have committed without it. */
  @Test
  void aCandidateWithAPendingChangeCountsNoUnsureVote() {
    cluster.elect(2);
    Member leader = cluster.get(2);
    cluster.get(1).raft.transferLeadership(leader.id).block();
    cluster.pass(500);
    Member added = cluster.get(3).start();
    long change = leader.storage.lastIndex() + 1;
    cluster.lost = message -> message.getTo() == 1 && message.getCommit() >= change;
    leader.raft.proposeConfChange(ClusterChanges.addVoter(added.id, url(3))).block();
    cluster.pass(300);
    cluster.lost = message -> false;
    added.raft.forceVoting().block();
    cluster.get(1).partitioned = true;
    assertCommits(leader, 1);

    added.stop();
    leader.restartEmpty();
    cluster.get(1).partitioned = false;
    assertThat(cluster.get(1).members().voters()).hasSize(2);
    assertNoLeader();
  }

  @Test
  void aLateFounderStandsInForAnotherOnceItHasCaughtUp() {
    cluster.get(3).partitioned = true;
    cluster.elect(3).write(1);
    cluster.get(3).partitioned = false;
    cluster.pass(500);
    cluster.get(1).stop();
    assertCommits(cluster.get(3), 2);
    assertThat(log.warnings).isEmpty();
  }

  @Test
  void aReadCompletesOnlyOnceTheMemberCanStandInForAnother() {
    Member late = cluster.get(3);
    late.partitioned = true;
    Member leader = cluster.elect(3);
    cluster.lost = message -> message.getFrom() == 3 && message.getTo() == 2;
    late.partitioned = false;
    late.beforeSave = late.delay(50);
    late.raft.readIndex().subscribe(index -> leader.partitioned = true);
    cluster.pass(1_000);
    assertThat(leader.partitioned).isTrue();
    cluster.lost = message -> false;
    assertCommits(late, 1);
  }

  @Test
  void aSingleVoterGrowsWithMembersThatStartLate() {
    Member first = cluster.elect(1);
    first.raft.proposeConfChange(ClusterChanges.addVoter(MemberId.of(2), url(2))).subscribe();
    cluster.pass(10_000);
    cluster.get(2).start();
    first.raft.proposeConfChange(ClusterChanges.addVoter(MemberId.of(3), url(3))).subscribe();
    cluster.pass(10_000);
    assertCommits(cluster.get(3).start(), 1);
    assertThat(first.members().voters()).hasSize(3);
  }

  @Test
  void aSingleVoterGrowsByAJointChangeWithMembersThatStartLate() {
    Member first = cluster.elect(1);
    first
        .raft
        .proposeConfChange(
            ClusterChanges.joint(
                ClusterChanges.addVoter(MemberId.of(2), url(2)),
                ClusterChanges.addVoter(MemberId.of(3), url(3))))
        .block();
    cluster.pass(10_000);
    assertCommits(cluster.get(2).start(), 1);
    assertThat(first.members().isJoint()).isFalse();
  }

  @Test
  void aDeadVoterIsReplacedByOneThatStartsLate() {
    Member leader = cluster.elect(3);
    cluster.get(3).stop();
    leader.raft.proposeConfChange(ClusterChanges.remove(MemberId.of(3))).block();
    leader.raft.proposeConfChange(ClusterChanges.addVoter(MemberId.of(4), url(4))).subscribe();
    cluster.pass(10_000);
    assertCommits(cluster.get(4).start(), 1);
  }

  @Test
  void aSlowApplyStageDoesNotKeepANewVoterOutOfTheQuorum() {
    Member first = cluster.elect(1);
    first.write(30);
    Member second = cluster.get(2).start();
    second.commandMillis = 100;
    first.raft.proposeConfChange(ClusterChanges.addVoter(second.id, url(2))).block();
    first.write(1);
    cluster.pass(500);
    assertThat(first.count).isEqualTo(31);
  }

  @Test
  void theLeadershipGoesToAMemberThatMayLead() {
    cluster.get(2).partitioned = true;
    Member leader = cluster.elect(3);
    cluster.lost =
        message ->
            message.getTo() == 2
                && (message.getFrom() == 3 || message.getType() == MessageType.MsgReadIndexResp);
    cluster.get(2).partitioned = false;
    cluster.pass(500);
    leader.raft.transferLeadership().subscribe();
    assertThat(leader.sent)
        .filteredOn(message -> message.getType() == MessageType.MsgTimeoutNow)
        .extracting(Message::getTo)
        .containsExactly(3L);
  }
}
