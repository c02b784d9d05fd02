// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static io.raftwire.raft.driver.VirtualCluster.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.test.StepVerifier;

@Timeout(120)
class ClusterMembersTest {

  private static final MemberId THREE = MemberId.of(3);
  private static final MemberId FOUR = MemberId.of(4);
  private static final MemberId FIVE = MemberId.of(5);

  private final VirtualCluster cluster = new VirtualCluster();

  private static List<MemberId> ids(long... ids) {
    return Arrays.stream(ids).mapToObj(MemberId::of).toList();
  }

  private void change(Member member, ConfChange change) {
    member.raft.proposeConfChange(change).block();
    cluster.pass(200);
  }

  private static void assertRefused(Member member, ConfChange change, String reason) {
    StepVerifier.create(member.raft.proposeConfChange(change))
        .verifyErrorSatisfies(
            e ->
                assertThat(e)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(reason));
  }

  @Test
  void aJointChangeCompletesAndSurvivesARestart() {
    Member leader = cluster.elect(3);
    cluster.get(4).start();
    cluster.get(5).start();
    ConfChangeV2 change =
        ClusterChanges.joint(
            ClusterChanges.addVoter(FOUR, url(4)),
            ClusterChanges.addLearner(FIVE, url(5)),
            ClusterChanges.remove(THREE));
    cluster.get(2).raft.proposeConfChange(change).block();
    cluster.pass(1_000);
    ClusterMembers members = leader.members();
    assertThat(members.voters()).isEqualTo(ids(1, 2, 4));
    assertThat(members.learners()).containsExactly(FIVE);
    assertThat(members.urls(FIVE)).contains(url(5));
    assertThat(members.urls(THREE)).isEmpty();
    assertThat(leader.raft.isIdRemoved(THREE)).isTrue();

    leader.snapshot().block();
    for (long id : List.of(1L, 2L, 4L, 5L)) {
      cluster.get(id).stop();
      assertThat(cluster.get(id).start().members()).isEqualTo(members);
    }
    cluster.pass(3_000);
    leader.write(1);
    assertThat(leader.count).isOne();
  }

  @Test
  void aJointChangeCompletesAlthoughALeadershipTransferFailsMeanwhile() {
    Member leader = cluster.elect(3);
    cluster.get(4).start();
    cluster.get(2).partitioned = true;
    leader.beforeApply = leader.delay(100);
    ConfChangeV2 change =
        ClusterChanges.joint(ClusterChanges.addVoter(FOUR, url(4)), ClusterChanges.remove(THREE));
    leader.raft.proposeConfChange(change).block();
    leader.raft.transferLeadership(MemberId.of(2)).block();
    cluster.pass(3_000);
    assertThat(leader.members().isJoint()).isFalse();
  }

  @Test
  void aMemberThatRestartsAfterTheClusterHasGrownCannotCommitAlone() {
    Member first = cluster.elect(1);
    first.snapshot().block();
    for (long id = 2; id <= 3; id++) {
      cluster.get(id).start();
      change(first, ClusterChanges.addVoter(MemberId.of(id), url(id)));
    }
    cluster.all().forEach(Member::stop);
    first.start();
    cluster.pass(10_000);
    assertThat(first.leads()).isFalse();
    assertThat(first.members().voters()).isEqualTo(ids(1, 2, 3));
  }

  @Test
  void aNewMemberThatListsItselfAmongTheFoundersFailsWithTheRemedy() {
    Member leader = cluster.elect(3);
    change(leader, ClusterChanges.addLearner(FOUR, url(4)));
    Member added = cluster.get(4).start();
    added.raft.bootstrap(ids(1, 2, 3, 4)).block();
    cluster.pass(1_000);
    assertThatThrownBy(() -> added.running.getNow(null))
        .hasMessageContaining("the log contradicts");
    assertThat(leader.leads()).isTrue();
  }

  @Test
  void concurrentChangesTakeEffectOneAfterTheOther() {
    Member leader = cluster.elect(3);
    leader.beforeApply = leader.delay(500);
    cluster.get(2).raft.proposeConfChange(ClusterChanges.addLearner(FOUR, url(4))).block();
    cluster.get(3).raft.proposeConfChange(ClusterChanges.addLearner(FIVE, url(5))).block();
    leader.raft.proposeConfChange(ClusterChanges.update(THREE, url(13))).toFuture();
    cluster.pass(3_000);
    assertThat(leader.members().learners()).isEqualTo(ids(4, 5));
    assertThat(leader.members().urls(THREE)).contains(url(13));
  }

  @Test
  void anInvalidChangeFailsOnlyItsCaller() {
    Member leader = cluster.elect(1);
    change(leader, ClusterChanges.addLearner(THREE, url(3)));
    change(leader, ClusterChanges.remove(THREE));
    long lastIndex = leader.storage.lastIndex();

    assertRefused(leader, ClusterChanges.remove(leader.id), "no voters left");
    assertRefused(leader, ClusterChanges.remove(FOUR), "member: 4 (expected: a member)");
    assertRefused(leader, ClusterChanges.update(FOUR, url(4)), "member: 4 (expected: a member)");
    assertRefused(leader, ClusterChanges.addVoter(THREE, url(3)), "an id that was never removed");
    assertRefused(leader, ClusterChanges.addVoter(leader.id, url(9)), "or the URLs " + url(1));
    assertRefused(leader, ClusterChanges.addVoter(MemberId.of(0), url(9)), "not reserved");
    assertRefused(
        leader, ConfChange.newBuilder().setNodeId(4).setContext(DATA).build(), "peer URL");
    assertThat(leader.storage.lastIndex()).isEqualTo(lastIndex);
    assertThat(leader.running).isNotDone();
  }

  @Test
  void aUrlOfAnotherMemberIsRefusedBeforeTheLog() {
    Member leader = cluster.elect(3);
    change(leader, ClusterChanges.addLearner(FIVE, url(5)));
    long lastIndex = leader.storage.lastIndex();
    PeerUrls overlapping = PeerUrls.parse(url(9) + "," + url(2));
    String taken = url(2) + " belongs to member 2";

    for (Member member : List.of(leader, cluster.get(3))) {
      assertRefused(member, ClusterChanges.update(THREE, url(2)), taken);
      assertRefused(member, ClusterChanges.update(THREE, overlapping), taken);
      assertRefused(member, ClusterChanges.addLearner(FOUR, url(2)), taken);
      assertRefused(member, ClusterChanges.addVoter(FOUR, overlapping), taken);
      assertRefused(member, ClusterChanges.update(THREE, url(5)), "belongs to member 5");
    }
    ConfChangeV2 both =
        ClusterChanges.joint(
            ClusterChanges.addLearner(FOUR, url(9)), ClusterChanges.update(THREE, url(9)));
    StepVerifier.create(leader.raft.proposeConfChange(both))
        .verifyError(IllegalArgumentException.class);
    assertThat(leader.storage.lastIndex()).isEqualTo(lastIndex);
  }

  @Test
  void ofTwoConcurrentChangesOnlyOneGetsAUrl() {
    Member leader = cluster.elect(3);
    cluster.all().forEach(member -> member.beforeSave = member.delay(100));
    cluster.get(2).raft.proposeConfChange(ClusterChanges.addLearner(FOUR, url(9))).toFuture();
    cluster.get(3).raft.proposeConfChange(ClusterChanges.addLearner(FIVE, url(9))).toFuture();
    cluster.pass(3_000);
    assertThat(leader.members().learners()).containsExactly(FOUR);
  }

  @Test
  void aJointChangeMayPassOnAUrl() {
    Member leader = cluster.elect(3);
    MemberId two = MemberId.of(2);
    ConfChangeV2 swap =
        ClusterChanges.joint(
            ClusterChanges.update(two, url(3)), ClusterChanges.update(THREE, url(2)));
    leader.raft.proposeConfChange(swap).block();
    cluster.pass(1_000);
    ConfChangeV2 replace =
        ClusterChanges.joint(ClusterChanges.addLearner(FOUR, url(2)), ClusterChanges.remove(THREE));
    leader.raft.proposeConfChange(replace).block();
    cluster.pass(1_000);

    assertThat(leader.members().urls(two)).contains(url(3));
    assertThat(leader.members().urls(FOUR)).contains(url(2));
  }

  @Test
  void aSharedUrlInTheLogIsAppliedAndCanBeRepaired() {
    ConfChangeV2 shared = ConfChanges.toV2(ClusterChanges.update(THREE, url(2)));
    ClusterMembers members = cluster.elect(3).members().apply(shared);
    assertThat(members.urls(THREE)).contains(url(2));

    members.check(shared);
    members.check(ConfChanges.toV2(ClusterChanges.addLearner(FOUR, url(4))));
    members.check(ConfChanges.toV2(ClusterChanges.update(THREE, url(3))));
    members.check(ConfChanges.toV2(ClusterChanges.remove(THREE)));
  }

  @Test
  void aRemovalIsAnnouncedOnlyOnceItIsDurable() {
    Member leader = cluster.elect(3);
    leader.beforeSave = leader.delay(1_000);
    leader.raft.proposeConfChange(ClusterChanges.remove(THREE)).block();
    cluster.pass(1_500);
    assertThat(leader.raft.isIdRemoved(THREE)).isFalse();
    cluster.pass(1_000);
    assertThat(leader.raft.isIdRemoved(THREE)).isTrue();
    assertThat(leader.storage.hardState().getCommit()).isEqualTo(leader.storage.lastIndex());
  }

  @Test
  void aCommittedChangeWithAForeignContextTakesEffectWithoutUrls() {
    ConfChange foreign = ConfChange.newBuilder().setNodeId(4).setContext(DATA).build();
    ClusterMembers members = ClusterMembers.EMPTY.apply(ConfChanges.toV2(foreign));
    assertThat(members.voters()).containsExactly(FOUR);
    assertThat(members.urls(FOUR)).isEmpty();
  }

  @Test
  void aSnapshotHasTheUrlsAndTheRemovedIds() {
    Member leader = cluster.elect(3);
    change(leader, ClusterChanges.remove(THREE));
    SnapshotMetadata stored = leader.members().toSnapshot(9, 2);
    assertThat(stored.getMembers())
        .isEqualTo("1=http://member-1:1\n2=http://member-2:1\n3=removed");
    assertThat(ClusterMembers.EMPTY.restore(stored)).isEqualTo(leader.members());
  }

  @Test
  void aSnapshotFromGoKeepsTheKnownUrls() {
    Member leader = cluster.elect(3);
    ClusterMembers before = leader.members();
    change(leader, ClusterChanges.remove(THREE));
    SnapshotMetadata fromGo = leader.members().toSnapshot(9, 2).toBuilder().clearMembers().build();
    assertThat(before.restore(fromGo)).isEqualTo(leader.members());
  }
}
