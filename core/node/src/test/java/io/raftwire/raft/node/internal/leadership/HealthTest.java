// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.internal.rules.Pace;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.leadership.Health.Stall;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An election timeout has 10 ticks. The first tick after a change sees it as progress. */
class HealthTest {

  private final TestReplica replica = new TestReplica();
  private final RaftState state = replica.state;
  private final Health health = new Health(replica.node, state, new Observed());

  private Pace pace = Pace.ON_TIME;
  private boolean writing;
  private long reading = -1;
  private long applyProgress = -1;
  // By member id.
  private final long[] match = new long[4];
  private long bytesSent;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # role   | pace    | own writes | a voter is ahead | ticks | finding
          FOLLOWER | OVERDUE | true       | false            | 50    | NONE
          FOLLOWER | STALLED | true       | false            | 1     | DISK
          LEADER   | OVERDUE | true       | true             | 50    | NONE
          LEADER   | STALLED | true       | false            | 50    | NONE
          LEADER   | STALLED | true       | true             | 10    | NONE
          LEADER   | STALLED | true       | true             | 11    | DISK
          LEADER   | STALLED | false      | false            | 1     | DISK
          LEADER   | HUNG    | true       | false            | 1     | DISK
          """)
  void disk(RaftRole role, Pace disk, boolean ownWrites, boolean ahead, int ticks, Stall finding) {
    state.role = role;
    pace = disk;
    writing = ownWrites;
    match[2] = ahead ? 1 : 0;

    assertThat(tick(ticks)).isEqualTo(finding);
    assertThat(health.isDiskHung()).isEqualTo(disk == Pace.HUNG);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # has work | reading | ticks per step | ticks | delayed | finding
          false      | false   | 999            | 99    | false   | NONE
          true       | false   | 999            | 21    | false   | NONE
          true       | false   | 999            | 22    | true    | NONE
          true       | false   | 999            | 31    | true    | NONE
          true       | false   | 999            | 32    | true    | APPLY
          true       | true    | 999            | 32    | true    | APPLY
          true       | false   | 20             | 99    | false   | NONE
          false      | true    | 999            | 31    | true    | NONE
          false      | true    | 999            | 32    | true    | LOG_READ
          false      | true    | 20             | 99    | false   | NONE
          """)
  void apply(
      boolean hasWork, boolean reads, int stepTicks, int ticks, boolean delayed, Stall finding) {
    reading = reads ? 0 : -1;
    for (int i = 0; i < ticks; i++) {
      applyProgress = hasWork ? 1 + i / stepTicks : -1;
      state.dispatchedIndex = hasWork ? i : i / stepTicks;
      health.tick();
    }

    assertThat(health.stall()).isEqualTo(finding);
    assertThat(health.isApplyDelayed()).isEqualTo(delayed);
    assertThat(health.isHealthy()).isEqualTo(!delayed);
  }

  @Test
  void aQueuedReadHasStalledOnlyOnceTheReadsBeforeItDoNotFinish() {
    applyProgress = -1;
    for (reading = 0; reading < 10; reading++) {
      assertThat(tick(20)).isEqualTo(Stall.NONE);
    }

    assertThat(tick(32)).isEqualTo(Stall.LOG_READ);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # role   | what moves       | ticks | finding
          LEADER   | nothing          | 61    | NONE
          LEADER   | nothing          | 62    | REPLICATION
          FOLLOWER | nothing          | 62    | NONE
          LEADER   | commit           | 99    | NONE
          LEADER   | follower         | 99    | NONE
          LEADER   | snapshot         | 99    | NONE
          LEADER   | own log          | 99    | REPLICATION
          LEADER   | failing snapshot | 99    | REPLICATION
          # The finding lasts for six election timeouts, and then the limit is twice as long.
          LEADER   | nothing          | 121   | REPLICATION
          LEADER   | nothing          | 122   | NONE
          LEADER   | nothing          | 243   | NONE
          LEADER   | nothing          | 244   | REPLICATION
          """)
  void replication(RaftRole role, String moves, int ticks, Stall finding) {
    state.role = role;
    match[1] = 1000;
    for (int i = 0; i < ticks; i++) {
      switch (moves) {
        case "commit" -> state.commitIndex++;
        case "follower" -> match[2]++;
        case "snapshot" -> bytesSent++;
        case "own log" -> match[1]++;
        case "failing snapshot" -> bytesSent = i % 10;
        default -> assertThat(moves).isEqualTo("nothing");
      }
      health.tick();
    }

    assertThat(health.stall()).isEqualTo(finding);
  }

  @Test
  void aLeaderWithoutUncommittedEntriesHasNotStalled() {
    state.role = RaftRole.LEADER;
    state.commitIndex = 5;
    match[1] = 5;

    assertThat(tick(99)).isEqualTo(Stall.NONE);
  }

  @Test
  void oneStallIsRecordedOnceAndEndsWithTheNextProgress() {
    applyProgress = 1;
    assertThat(tick(40)).isEqualTo(Stall.APPLY);
    pace = Pace.STALLED;
    assertThat(tick(1)).isEqualTo(Stall.DISK);
    pace = Pace.ON_TIME;
    applyProgress++;

    assertThat(tick(1)).isEqualTo(Stall.NONE);
    assertThat(replica.events).containsExactly(NodeRecorder.Event.STALLED);
  }

  @Test
  void aReplicaWithoutTicksSeesThatTheSharedLogHasStalled() {
    assertThat(health.isHealthy()).isTrue();
    pace = Pace.STALLED;
    assertThat(health.isHealthy()).isFalse();
  }

  private Stall tick(int count) {
    for (int i = 0; i < count; i++) {
      health.tick();
    }
    return health.stall();
  }

  private final class Observed implements Health.Resources {

    @Override
    public Pace disk() {
      return pace;
    }

    @Override
    public boolean isWriting() {
      return writing;
    }

    @Override
    public long readProgress() {
      return reading;
    }

    @Override
    public long applyProgress() {
      return applyProgress;
    }

    @Override
    public List<MemberId> voters() {
      return List.of(MemberId.of(1), MemberId.of(2), MemberId.of(3));
    }

    @Override
    public long match(MemberId member) {
      return match[(int) member.value()];
    }

    @Override
    public long bytesSent(MemberId member) {
      return member.value() == 2 ? bytesSent : 0;
    }
  }
}
