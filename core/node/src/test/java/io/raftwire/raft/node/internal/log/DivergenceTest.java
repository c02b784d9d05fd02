// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.RaftwireException;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.Skips;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.ManualHost;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower in term 3. Its entries 1 to 4 have the terms 1, 2, 2 and 3, and 3 are committed. */
class DivergenceTest {

  private ManualHost host;
  private RaftState state;
  private Applier<Long, Long> applier;
  private Divergence divergence;

  @BeforeEach
  void start() throws IOException {
    host = new ManualHost(new ManualHost.Settings());
    state = host.replica.state;
    applier = host.idleApplier();
    divergence = new Divergence(host.replica.node, state, applier, true);
    state.raft.step(append(1, 3, "1 2 2 3"));
    host.replica.process();
  }

  /** The terms are those of the previous entry and of the appended ones. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the same log,                     1,  4, 1 2 2 3,",
    "the previous entry differs,       3,  4, 1,       'index 3 has term 2, expected by the leader: term 1'",
    "the last committed one differs,   1,  4, 1 2 3 3, 'index 3 has term 2, expected by the leader: term 3'",
    "the append ends before it,        1,  4, 1 1,     'index 2 has term 2, expected by the leader: term 1'",
    "the append starts the log,        0,  4, 0 2,     'index 1 has term 1, expected by the leader: term 2'",
    "this member has not committed it, 3,  4, 2 2,",
    "nor the previous one,             4,  4, 2,",
    "the leader has not committed it,  1,  2, 1 2 3,",
    "the entry is compacted,           0,  4, 7,",
    "the index is out of range,        -1, 4, 7 7 7,"
  })
  void anEntryThatBothHaveCommittedMustHaveTheSameTerm(
      String name, long previous, long commit, String terms, @Nullable String problem) {
    Message append = append(previous, commit, terms);

    assertRefusal(problem, () -> divergence.check(append, StepResult.OK));
  }

  @ParameterizedTest(name = "{0} of term {1}: {2}")
  @CsvSource({
    "MsgHeartbeat, 3, INVALID_MESSAGE, 'last index 4, expected by the leader: at least 9'",
    "MsgHeartbeat, 3, OK,",
    "MsgHeartbeat, 2, INVALID_MESSAGE,",
    "MsgApp,       3, INVALID_MESSAGE,",
    "MsgApp,       2, OK,"
  })
  void onlyTheCurrentLeadersHeartbeatProvesThatEntriesAreLost(
      MessageType type, long term, StepResult result, @Nullable String problem) {
    Message message = append(3, 9, "1").toBuilder().setType(type).setTerm(term).build();

    assertRefusal(problem, () -> divergence.check(message, result));
  }

  /** This member has applied entry 3. */
  @ParameterizedTest(name = "own: {0}, the leader's: {1} at index {2}")
  @CsvSource({
    "2000, 2000, 9,",
    "2000, 0,    2, skipped the command at position 2000",
    "2000, 0,    1,",
    "2000, 2999, 9, applied the command at position 2999",
    "2000, 3001, 9,"
  })
  void bothMustHaveSkippedTheSameOfTheCommandsThatBothHavePassed(
      long own, long leaders, long leaderApplied, @Nullable String problem, @TempDir Path directory)
      throws Exception {
    SnapshotDirectory snapshots = SnapshotDirectory.open(directory);
    snapshots.save(
        3, SnapshotHeader.newBuilder().setSkippedPosition(own).build().toByteString(), null);
    applier.loadHeader(snapshots, 3);
    applier.resumeAfter(3, 0, new Skips(snapshots));
    HeartbeatExtension.Builder report = HeartbeatExtension.newBuilder();
    divergence.describe(report);
    assertThat(report.getSkippedPosition()).isEqualTo(own);

    report.setSkippedPosition(leaders).setAppliedIndex(leaderApplied);
    assertRefusal(problem, () -> divergence.reported(report.build()));
  }

  @ParameterizedTest(name = "{0}, read index {1}")
  @CsvSource({"FOLLOWER, 2, true", "FOLLOWER, 3, false", "FOLLOWER, 0, false", "LEADER, 2, false"})
  void aLeaderThatIsBehindWhatWasCommittedAtItsLastHeartbeatIsAskedForAReadIndex(
      RaftRole role, long readIndex, boolean asks) {
    HeartbeatExtension report = HeartbeatExtension.newBuilder().setReadIndex(readIndex).build();
    state.role = role;
    divergence.reported(report);
    assertThat(divergence.needsReadIndex()).isFalse();
    state.commitIndex = 4;
    divergence.reported(report);
    assertThat(divergence.needsReadIndex()).isEqualTo(asks);

    divergence.checkReadIndex(4, 4);
    assertThat(divergence.needsReadIndex()).isFalse();
  }

  @ParameterizedTest(name = "trusted: {0}, read index {1}")
  @CsvSource({
    "true, 3,",
    "true, 2, 'commit index 3, expected by the leader: at most 2'",
    "false, 2,"
  })
  void aTrustedReadIndexMustCoverWhatWasCommittedBeforeItsRequest(
      boolean trusted, long readIndex, @Nullable String problem) {
    Divergence checked = new Divergence(host.replica.node, state, applier, trusted);

    assertRefusal(problem, () -> checked.checkReadIndex(readIndex, 3));
  }

  private static Message append(long previous, long commit, String terms) {
    long[] numbers = Arrays.stream(terms.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    Message.Builder append =
        Message.newBuilder().setType(MessageType.MsgApp).setFrom(2).setTo(1).setTerm(3);
    for (int i = 1; i < numbers.length; i++) {
      append.addEntriesBuilder().setIndex(previous + i).setTerm(numbers[i]);
    }
    return append.setIndex(previous).setLogTerm(numbers[0]).setCommit(commit).build();
  }

  private static void assertRefusal(@Nullable String problem, Runnable check) {
    if (problem == null) {
      check.run();
    } else {
      assertThatThrownBy(check::run)
          .isInstanceOf(RaftwireException.class)
          .hasMessageContaining(problem);
    }
  }
}
