// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.proto.OutcomeRecord.Kind;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionBudgetTest {

  private static final int MIB = 1 << 20;

  private final AtomicLong resultBytes = new AtomicLong(MIB);
  private final Sessions stored = new Sessions(() -> MIB, SnapshotHeader.getDefaultInstance());
  private MemoryBudget sessions = memory(MIB);
  private MemoryBudget requestIds = memory(MIB);
  private long applied;

  @Test
  void theHostIsChargedForWhatIsStoredNow() {
    SessionBudget budget = budget(100);
    apply("", caller(1, 1));
    apply("id", caller(2, 1));
    budget.charge(stored);
    assertThat(sessions.usedBytes()).isEqualTo(256 + 2 * 128);
    assertThat(requestIds.usedBytes()).isEqualTo(200 + "id".length());

    apply("other", caller(3, 3));
    budget.charge(stored);
    assertThat(sessions.usedBytes()).isEqualTo(256 + 128);
    assertThat(requestIds.usedBytes()).isEqualTo(2 * 200 + "idother".length());

    budget.close();
    assertThat(sessions.usedBytes()).isZero();
    assertThat(requestIds.usedBytes()).isZero();
  }

  @Test
  void aChargeUpdatesTheBudgetOfTheResults() {
    SessionBudget budget = budget(100);
    resultBytes.set(7);
    assertThat(budget.resultBytes()).isEqualTo(MIB);

    budget.charge(stored);

    assertThat(budget.resultBytes()).isEqualTo(7);
  }

  @ParameterizedTest(name = "{0} bytes")
  @CsvSource({"1048576, 2048, 4096", "1000, 16, 64", "1099511627776, 8388607, 16777215"})
  void sessionsAndOutcomesGetHalfOfTheShareEach(long bytes, int maxSessions, int maxOutcomes) {
    sessions = memory(bytes);

    assertThat(budget(100).limits())
        .isEqualTo(
            new SessionCommand.Limits(
                maxSessions, maxOutcomes, (int) GroupRequest.Session.TIMEOUT.toMillis()));
  }

  // The 4,000 ids take 204 bytes each.
  @ParameterizedTest(name = "{0} bytes, {1} configured")
  @CsvSource({
    "816000, 5000, 5000, ''",
    "816000, 4000, 4000, ''",
    "408000, 5000, 2000, WARN",
    "1000,   5000, 1000, WARN",
    "1000,   10,   10,   ''"
  })
  void fewerRequestIdsAreKeptIfTheyExceedTheShare(
      long bytes, int configured, int retained, String logged) {
    requestIds = memory(bytes);
    SessionBudget budget = budget(configured);
    for (int id = 1000; id < 5000; id++) {
      apply(String.valueOf(id), null);
    }
    budget.charge(stored);

    try (LoggedLines lines = new LoggedLines(SessionBudget.class)) {
      assertThat(budget.retainedRequestIds()).isEqualTo(retained);
      assertThat(lines.takeLevels()).isEqualTo(logged);
    }
  }

  private static MemoryBudget memory(long bytes) {
    return new MemoryBudget(bytes, bytes, () -> 1);
  }

  private SessionBudget budget(int retainedRequestIds) {
    return new SessionBudget(
        TestReplica.retaining(retainedRequestIds).node,
        resultBytes::get,
        sessions,
        requestIds,
        new LogLimiter());
  }

  private static SessionCommand.Caller caller(long sequence, long floor) {
    return new SessionCommand.Caller(
        new GroupRequest.Session(7, sequence, floor, 0, 0), new SessionCommand.Limits(9, 9, 9));
  }

  private void apply(String requestId, SessionCommand.@Nullable Caller caller) {
    applied++;
    SessionCommand command =
        new SessionCommand(
            1,
            applied,
            applied,
            0,
            5000,
            ByteString.copyFromUtf8(requestId),
            caller,
            ByteString.EMPTY);
    long position = Positions.of(applied);
    assertThat(stored.findDuplicate(command, position, 0, NodeRecorder.NONE)).isNull();
    stored.record(command, position, 0, Outcome.of(Kind.VALUE, ByteString.EMPTY));
  }
}
