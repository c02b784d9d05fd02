// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raftpb.ConfChange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** No change leaves the cluster without a quorum of voters that respond. */
@Timeout(60)
class ChangeQuorumTest {

  private final VirtualCluster cluster = new VirtualCluster();

  private static ConfChange addVoter(long id) {
    return ClusterChanges.addVoter(MemberId.of(id), url(id));
  }

  private static ConfChange remove(long id) {
    return ClusterChanges.remove(MemberId.of(id));
  }

  private void assertCommits() {
    long before = cluster.get(1).count;
    cluster.get(1).write(1);
    assertThat(cluster.get(1).count).isEqualTo(before + 1);
  }

  private void assertRefused(Mono<Void> change, String missing) {
    ClusterMembers before = cluster.get(1).members();
    var outcome = change.toFuture();
    assertCommits();
    cluster.pass(2_500);
    assertThatThrownBy(() -> outcome.getNow(null))
        .cause()
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll(missing + " do not respond", "as a learner");
    assertThat(cluster.get(1).members()).isEqualTo(before);
    assertCommits();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void theLeaderAndAFollowerRefuseAChangeThatNeedsAVoterThatIsDown(long proposer) {
    cluster.elect(3);
    RaftDriver raft = cluster.get(proposer).raft;
    raft.proposeConfChange(ClusterChanges.addLearner(MemberId.of(5), url(5))).block();
    cluster.get(3).stop();
    cluster.pass(500);

    assertRefused(raft.proposeConfChange(addVoter(4)), "[3, 4]");
    assertRefused(raft.proposeConfChange(addVoter(5)), "[3, 5]");
    assertRefused(raft.proposeConfChange(remove(2)), "[3]");
    assertRefused(raft.proposeConfChange(ClusterChanges.addLearner(MemberId.of(2), url(2))), "[3]");
    assertRefused(
        raft.proposeConfChange(ClusterChanges.joint(addVoter(4), remove(3), remove(2))), "[3, 4]");
  }

  @Test
  void aVoterThatRunsIsAddedBesideADeadOne() {
    Member leader = cluster.elect(3);
    cluster.get(3).stop();
    cluster.pass(500);
    cluster.get(4).start();
    cluster.get(2).raft.proposeConfChange(addVoter(4)).block();
    cluster.pass(1_000);
    assertThat(leader.members().voters()).hasSize(4);
    assertCommits();
  }

  @Test
  void aLeaderChecksAForwardedChangeItself() {
    Member leader = cluster.elect(3);
    cluster.lost = message -> message.getFrom() == 3 && message.getTo() == 1;
    cluster.pass(500);
    cluster.get(2).raft.proposeConfChange(remove(2)).block();
    cluster.pass(5_000);
    assertThat(leader.members().voters()).hasSize(3);
    assertCommits();
  }

  @Test
  void aSoleVoterServesUntilASecondOneStarts() {
    Member sole = cluster.elect(1);
    sole.raft.proposeConfChange(addVoter(2)).repeat(3).subscribe();
    cluster.pass(60_000);
    assertCommits();

    cluster.get(2).start();
    cluster.pass(1_000);
    assertThat(sole.members().voters()).hasSize(2);
    assertCommits();
  }

  @Test
  void aFurtherChangeWithdrawsASecondVoterThatHasNotStarted() {
    Member sole = cluster.elect(1);
    sole.raft.proposeConfChange(addVoter(9)).block();
    cluster.get(2).start();
    sole.raft.proposeConfChange(addVoter(2)).subscribe();
    cluster.pass(60_000);

    assertThat(sole.members().voters()).containsExactly(MemberId.of(1), MemberId.of(2));
    assertCommits();
  }
}
