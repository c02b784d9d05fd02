// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.group.GroupRequest;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.proto.OutcomeRecord.Kind;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The groups of a host whose memoryBytes are 64 MiB, the default for a heap of 256 MiB. */
class SessionBudgetTest {

  private final NodeContext node = TestReplica.retaining(100_000).node;
  private int groupCount = 250;
  private final HostMemory memory = new HostMemory(node.settings(), () -> groupCount);
  private long millis;

  @Test
  void theHostIsChargedForWhatIsStoredNow() {
    Group group = new Group();
    group.apply("", group.caller(7, 1, 1));
    group.apply("id", group.caller(7, 2, 1));
    assertThat(memory.sessions().usedBytes()).isEqualTo(256 + 2 * 128);
    assertThat(memory.retainedIds().usedBytes()).isEqualTo(220 + "id".length());
    assertThat(memory.results().usedBytes()).isEqualTo(3 * Long.BYTES);

    group.apply("", group.caller(7, 3, 3));
    assertThat(memory.sessions().usedBytes()).isEqualTo(256 + 128);

    group.budget.close();
    assertThat(memory.sessions().usedBytes()).isZero();
    assertThat(memory.retainedIds().usedBytes()).isZero();
    assertThat(memory.results().usedBytes()).isZero();
  }

  /** Each client has written once to each group, at 5,000 commands per second. */
  @ParameterizedTest(name = "{0} clients, {1} groups")
  @CsvSource({"50, 250", "200, 250", "100, 1000", "1000, 200"})
  void idleSessionsLeaveTheMemoryToThoseInUse(int clients, int groups) {
    groupCount = groups;
    List<Group> all = Stream.generate(Group::new).limit(groups).toList();
    for (Group group : all) {
      group.useSessions(clients);
      assertThat(memory.sessions().usedBytes()).isLessThan(memory.sessions().maxBytes());
      millis += clients / 5;
      all.forEach(Group::expire);
    }
    millis += 15_000;
    all.forEach(Group::expire);

    Group busy = all.get(groups - 1);
    busy.useSessions(clients);

    assertThat(busy.stored.callers().sessionCount()).isEqualTo(clients);
    assertThat(busy.budget.limits().outcomes()).isGreaterThan(clients + 256);
  }

  @Test
  void sessionsLastTheirTimeoutUnlessTheMemoryIsShort() throws InvalidProtocolBufferException {
    Group sparse = new Group();
    Group crowded = new Group();
    sparse.useSessions(100);
    crowded.useSessions(4000);
    crowded.restoreSnapshot();

    try (LoggedLines lines = new LoggedLines(SessionBudget.class)) {
      millis += 14_999;
      crowded.expire();
      assertThat(crowded.stored.callers().sessionCount()).isEqualTo(4000);
      millis++;
      crowded.expire();
      assertThat(crowded.stored.callers().sessionCount()).isZero();
      assertThat(lines.takeLevels()).isEqualTo("WARN");

      millis = GroupRequest.Session.TIMEOUT.toMillis();
      assertThat(sparse.stored.nextExpiryMillis()).isEqualTo(millis);
      sparse.expire();
      assertThat(lines.takeLevels()).isEmpty();
    }
  }

  @Test
  void aGroupThatIsFullOfRecentRequestIdsRefusesNewOnes() throws InvalidProtocolBufferException {
    Group group = new Group();
    Group other = new Group();
    int accepted = group.fill();
    group.restoreSnapshot();
    millis += 29_999;
    group.expire();

    assertThat(group.stored.requestIds().count()).isEqualTo(accepted).isBetween(50_000, 100_000);
    assertThat(group.budget.findRefusal(id(-1))).contains("30 s", "memoryBytes");
    assertThat(group.budget.findRefusal(id(0))).isNull();
    assertThat(group.budget.findRefusal(ByteString.EMPTY)).isNull();
    assertThat(other.fill()).isGreaterThan(10_000);

    millis++;
    group.expire();
    assertThat(group.budget.findRefusal(id(-1))).isNull();
    assertThat(group.stored.requestIds().find(id(0))).isNull();
    assertThat(group.stored.requestIds().find(id(accepted - 1))).isNotNull();
  }

  @Test
  void requestIdsFromBeforeAResetOfTheTimeDoNotKeepNewOnesOut() {
    Group group = new Group();
    millis = 1L << 40;
    group.fill();

    millis = 0;
    group.stored.requestIds().timeReset(millis);
    millis += 30_000;
    group.expire();

    assertThat(group.budget.findRefusal(id(-1))).isNull();
  }

  @Test
  void anIdOfTheEarlierFormatHasNoMinTimeWhetherItComesFromTheLogOrASnapshot() {
    Sessions replayed = new Group().stored;
    SessionCommand command = new SessionCommand(1, 1, 1, 0, 9, id(1), 0, null, ByteString.EMPTY);
    replayed.record(command, Positions.of(1), 1L << 40, Outcome.UNAVAILABLE);
    SnapshotHeader.Builder header = SnapshotHeader.newBuilder();

    replayed.requestIds().capture(header).run();

    assertThat(header.getRequests(0).getKeptUntilMillis()).isZero();
  }

  private static ByteString id(int number) {
    return ByteString.copyFromUtf8("id-" + number);
  }

  private final class Group {
    final SessionBudget budget = new SessionBudget(node, memory, new LogLimiter());
    Sessions stored = new Sessions(budget::resultBytes, SnapshotHeader.getDefaultInstance());
    long applied;

    SessionCommand.Caller caller(long session, long sequence, long floor) {
      return new SessionCommand.Caller(
          new GroupRequest.Session(session, sequence, floor, applied), budget.limits());
    }

    void useSessions(int count) {
      for (int session = 1; session <= count; session++) {
        apply("", caller(session, applied + 1, applied + 1));
      }
    }

    /** Applies commands with new ids until one is refused, and returns their number. */
    int fill() {
      int count = 0;
      while (budget.findRefusal(id(count)) == null) {
        apply(id(count++).toStringUtf8(), null);
      }
      return count;
    }

    void apply(String requestId, SessionCommand.@Nullable Caller caller) {
      applied++;
      SessionCommand command =
          new SessionCommand(
              1,
              applied,
              applied,
              0,
              budget.retainedRequestIds(),
              ByteString.copyFromUtf8(requestId),
              SessionBudget.REQUEST_ID_MILLIS,
              caller,
              ByteString.EMPTY);
      long position = Positions.of(applied);
      assertThat(stored.findDuplicate(command, position, millis, NodeRecorder.NONE)).isNull();
      ByteString result = ByteString.copyFrom(new byte[Long.BYTES]);
      stored.record(command, position, millis, Outcome.of(Kind.VALUE, result));
      budget.charge(stored);
    }

    void expire() {
      if (stored.nextExpiryMillis() <= millis) {
        stored.expire(millis);
        budget.charge(stored);
      }
    }

    void restoreSnapshot() throws InvalidProtocolBufferException {
      ByteString header = stored.capture(SnapshotHeader.newBuilder()).get();
      stored = new Sessions(budget::resultBytes, SnapshotHeader.parseFrom(header));
      budget.charge(stored);
    }
  }
}
