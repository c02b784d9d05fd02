// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raft.driver.VirtualCluster.Member;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Mono;

/** What a rolling upgrade does to the members that cannot read a new kind of command. */
@Timeout(60)
class DriverUpgradeTest {

  private static final ByteString NEW = ByteString.copyFromUtf8("new");

  @RegisterExtension final DriverLog log = new DriverLog();
  private final VirtualCluster cluster = new VirtualCluster();

  private static String decodeOld(ByteString command) {
    if (command.equals(NEW)) {
      throw new IllegalArgumentException("unknown kind");
    }
    return command.toStringUtf8();
  }

  /** Returns member 3, which alone has the new release, after its new command. Member 1 leads. */
  private Member useTheNewCommandEarly() {
    cluster.usesCommands = true;
    cluster.get(1).decoder = DriverUpgradeTest::decodeOld;
    cluster.get(2).decoder = DriverUpgradeTest::decodeOld;
    cluster.elect(3);
    Member upgraded = cluster.get(3);
    assertThat(upgraded.commands.propose(DATA).toFuture()).isCompletedWithValue(1L);
    assertThat(upgraded.commands.propose(NEW).toFuture()).isCompletedWithValue(2L);
    cluster.pass(200);
    return upgraded;
  }

  private void upgrade(Member member) {
    member.stop();
    member.decoder = ByteString::toStringUtf8;
    member.start();
    cluster.pass(5_000);
  }

  @Test
  void theOldMembersStopApplyingAndSayWhyWhileTheNewOneServes() {
    Member upgraded = useTheNewCommandEarly();
    Member old = cluster.get(1);

    assertThat(old.running).isNotDone();
    assertThat(old.raft.statuses().blockFirst().condition()).isEqualTo(Condition.UPGRADE_REQUIRED);
    assertThat(old.raft.isReady()).isFalse();
    assertThat(log.warnings).hasSize(2).allMatch(line -> line.contains("unknown kind"));
    assertThatThrownBy(() -> old.raft.query(() -> old.count).block())
        .isInstanceOf(UpgradeRequiredException.class)
        .hasMessageContaining("unknown kind");
    assertThatThrownBy(() -> old.raft.readIndex().block())
        .isInstanceOf(UpgradeRequiredException.class);
    assertThatThrownBy(() -> old.commands.propose(DATA).block())
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("upgraded; it has no effect");
    assertThat(upgraded.raft.isReady()).isTrue();
    assertThat(upgraded.commands.propose(DATA).toFuture()).isCompletedWithValue(3L);
    assertThat(old.count).isOne();
    assertThat(old.status().applied()).isLessThan(upgraded.status().applied());
  }

  @Test
  void theyReplicateBeyondTheLimitOfABacklogAndApplyAllAfterTheirUpgrade() {
    Member upgraded = useTheNewCommandEarly();
    ByteString large = ByteString.copyFrom(new byte[1 << 20]);
    for (long count = 3; count < 23; count++) {
      assertThat(upgraded.commands.propose(large).toFuture()).isCompletedWithValue(count);
    }

    upgrade(cluster.get(1));
    upgrade(cluster.get(2));

    assertThat(cluster.all()).allMatch(member -> member.count == 22 && member.raft.isReady());
  }

  @Test
  void theyVoteAndChangeTheMembersAlsoAfterARestartWithTheOldRelease() {
    Member upgraded = useTheNewCommandEarly();
    cluster.get(1).stop();
    cluster.get(2).stop();
    cluster.get(2).start();
    cluster.pass(10_000);
    upgraded.raft.proposeConfChange(ClusterChanges.remove(MemberId.of(1))).subscribe();
    cluster.pass(1_000);

    assertThat(cluster.get(2).members().voters()).hasSize(2);
    assertThat(cluster.get(2).raft.isReady()).isFalse();
    assertThat(upgraded.commands.propose(DATA).toFuture()).isCompletedWithValue(3L);
  }

  @Test
  void aCommandInFlightFailsAsIndeterminate() {
    cluster.usesCommands = true;
    Member old = cluster.get(2);
    old.decoder = DriverUpgradeTest::decodeOld;
    Member leader = cluster.elect(3);
    old.beforeApply = old.delay(100);
    leader.commands.propose(NEW).block();
    var result = old.commands.propose(DATA).toFuture();
    cluster.pass(300);

    assertThatThrownBy(() -> result.getNow(null))
        .hasMessageContaining("upgraded; its outcome is unknown");
  }

  @Test
  void anApplyStageRefusesPlainEntriesAndSnapshotsInTheSameWay() {
    Member leader = cluster.elect(3);
    Member old = cluster.get(2);
    old.beforeApply = Mono.error(new UpgradeRequiredException("format 2", null));
    for (int round = 0; round < 2; round++) {
      old.partitioned = true;
      leader.write(3);
      cluster.pass(3_000);
      leader.snapshot().block();
      old.partitioned = false;
      cluster.pass(3_000);
    }
    cluster.get(3).stop();
    leader.write(1);
    assertThat(leader.count).isEqualTo(7);
    assertThat(old.restores).isZero();

    old.beforeApply = Mono.empty();
    upgrade(old);
    assertThat(old.count).isEqualTo(7);
  }
}
