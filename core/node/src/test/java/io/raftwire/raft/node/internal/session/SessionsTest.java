// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.internal.Digests;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.internal.RequestId;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.proto.OutcomeRecord.Kind;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsTest {

  private static final SessionCommand.Limits LIMITS = new SessionCommand.Limits(2, 3, 10);

  private final List<NodeRecorder.Event> events = new ArrayList<>();
  private final NodeRecorder recorder =
      new NodeRecorder() {
        @Override
        public void event(Event event) {
          events.add(event);
        }
      };

  /**
   * An entry is "session.sequence", with options. Its outcome is "new", the index at which it was
   * applied before, or another kind. Each result takes one byte, and two request ids are retained.
   * A caller is "id.sequence.floor.issuedAt". Its entry allows two sessions and three outcomes, and
   * its session expires after 10 ms; "time" applies a deadline's entry. "after" is its predecessor.
   * "find" looks an outcome up instead.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a duplicate gets the first result  | 99 | 1.1, 1.2, 1.1, 1.2                  | new new 1 2
          sessions are separate              | 99 | 1.1, 2.1, 2.1                       | new new 2
          commands may arrive in any order   | 99 | 1.2, 1.1, 1.2                       | new new 1
          the floor filters an applied one   | 99 | 1.1, 1.2 floor=2, 1.1               | new new UNAVAILABLE
          the floor filters a late one       | 99 | 1.2 floor=2, 1.1                    | new UNAVAILABLE
          the floor never goes back          | 99 | 1.3 floor=3, 1.4 floor=1, 1.2       | new new UNAVAILABLE
          a successor follows                | 99 | 1.1 caller=7.1.1.0, 2.1 caller=7.2.1.0 after=1 | new new
          and may raise the floor            | 99 | 1.1 caller=7.1.1.0, 1.2 caller=7.2.2.0 after=1 | new new
          an early one is refused for good   | 99 | 1.2 caller=7.2.1.0 after=1, 1.1 caller=7.1.1.0, 2.1 caller=7.2.1.0 after=1, 2.2 caller=7.2.1.0 | OUT_OF_ORDER new OUT_OF_ORDER OUT_OF_ORDER
          a refusal spreads                  | 99 | 1.1 caller=7.2.1.0 after=1, 1.2 caller=7.3.1.0 after=2 | OUT_OF_ORDER OUT_OF_ORDER
          also once it is dropped            | 99 | 1.1 caller=7.2.1.0 after=1, 1.2 caller=8.1.1.0, 1.3 caller=8.2.1.0, 1.4 caller=8.3.1.0, 1.5 caller=7.3.1.0 after=2 | OUT_OF_ORDER new new new OUT_OF_ORDER
          or is below the floor              | 99 | 1.1 caller=7.2.1.0 after=1, 1.2 caller=7.4.3.0, 1.3 caller=7.3.1.0 after=2 | OUT_OF_ORDER new OUT_OF_ORDER
          a predecessor is the caller's own  | 99 | 1.1 caller=8.1.1.0, 1.2 caller=7.2.1.0 after=1 | new OUT_OF_ORDER
          its result need not be stored      | 0  | 1.1 caller=7.1.1.0, 1.2, 1.3 caller=7.2.1.0 after=1 | new new new
          an applied successor stays applied | 99 | 1.1 caller=7.1.1.0, 1.2 caller=7.2.2.0 after=1, 2.1 caller=7.2.2.0 after=1 | new new 2
          an id spans sessions               | 99 | 1.1 id=a, 2.1 id=a                  | new 1
          an id belongs to one command       | 99 | 1.1 id=a, 2.1 id=a command=other    | new REUSED
          the oldest id expires              | 99 | 1.1 id=a, 1.2 id=b, 1.3 id=c, 2.1 id=b, 2.2 id=a | new new new 2 new
          a session outlives an id           | 99 | 1.1 id=a, 2.1 id=a, 1.2 id=b, 1.3 id=c, 2.1 id=a | new 1 new new 1
          the oldest result is dropped       | 1  | 1.1, 1.2, 1.3, 1.1, 1.2, 1.3        | new new new UNAVAILABLE 2 3
          so is that of a repeated id        | 0  | 1.1 id=a, 1.2 id=a caller=7.1.1.0, 1.3 id=a caller=7.2.1.0 | new 1 UNAVAILABLE
          a released result frees its bytes  | 2  | 2.1, 1.1, 1.2 floor=2, 1.3 floor=3, 2.1 | new new new new 1
          an id outlives its result          | 0  | 1.1 id=a, 1.2, 2.1 id=a, 2.2 id=a command=other | new new UNAVAILABLE REUSED
          an evicted session has expired     | 99 | 1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 9.1, 1.1, 1.2 issued=9 | new new new new new new new new new EXPIRED new
          a caller spans members             | 99 | 1.1 caller=7.1.1.0, 2.1 caller=7.1.1.0, 2.2 caller=7.2.1.0 | new 1 new
          callers are separate               | 99 | 1.1 caller=7.1.1.0, 1.2 caller=8.1.1.0 | new new
          a caller cannot pose as a member   | 99 | 1.1 caller=2.1.1.0, 2.1, 3.1 caller=1.1.1.0 | new new new
          a caller's floor filters a copy    | 99 | 1.1 caller=7.1.1.0, 1.2 caller=7.2.2.0, 2.1 caller=7.1.1.0 | new new UNAVAILABLE
          a caller's floor filters a late one | 99 | 1.1 caller=7.2.2.0, 2.1 caller=7.1.1.0 | new UNAVAILABLE
          but keeps the outcome at it        | 99 | 1.1 caller=7.2.1.0, 1.2 caller=7.3.2.0, 2.1 caller=7.2.2.0 | new new 1
          a member's late copy is filtered | 99 | 1.1 caller=7.1.1.0, 2.1 caller=7.1.1.0, 1.2 caller=7.2.2.0, 2.1 caller=7.1.1.0 | new 1 new UNAVAILABLE
          a caller outlives an id            | 99 | 1.1 id=a, 1.2 id=a caller=7.1.1.0, 1.3 id=b, 1.4 id=c, 2.1 id=a caller=7.1.1.0 | new 1 new new 1
          an evicted caller has expired      | 99 | 1.1 caller=7.1.1.0, 1.2 caller=8.1.1.0, 1.3 caller=9.1.1.0, 1.4 caller=7.1.1.0, 1.5 caller=7.2.2.1 | new new new CALLER_EXPIRED new
          a renewed caller stays filtered    | 99 | 1.1 caller=7.1.1.0, 1.2 caller=8.1.1.0, 1.3 caller=9.1.1.0, 1.4 caller=7.2.1.3, 1.5 caller=7.1.1.0 | new new new new CALLER_EXPIRED
          an eviction spares the others      | 99 | 1.1 caller=7.1.1.0, 1.2 caller=8.1.1.0, 1.3 caller=9.1.1.0, 1.4 caller=8.2.2.0 | new new new new
          the least recently used one goes   | 99 | 1.1 caller=7.1.1.0, 1.2 caller=8.1.1.0, 1.3 caller=7.2.2.0, 1.4 caller=9.1.1.0, 1.5 caller=7.2.2.0, 1.6 caller=8.1.1.0 | new new new new 3 CALLER_EXPIRED
          the group's oldest outcome goes    | 99 | 1.1 caller=7.2.1.0, 1.2 caller=8.1.1.0, 1.3 caller=7.3.1.0, 1.4 caller=7.4.1.0, 1.5 caller=7.2.1.0, 1.6 caller=8.1.1.0, 1.7 caller=7.3.1.0 | new new new new UNAVAILABLE 2 3
          an overtaken command is still new  | 99 | 1.1 caller=7.3.1.0, 1.2 caller=7.4.1.0, 1.3 caller=7.5.1.0, 1.4 caller=7.6.2.0, 1.5 caller=7.2.2.0, 1.6 caller=7.7.3.0, 1.7 caller=7.3.3.0, 1.8 caller=7.4.3.0 | new new new new new new UNAVAILABLE UNAVAILABLE
          unless 8,192 have overtaken it     | 99 | 1.1 caller=7.8193.1.0, 1.2 caller=8.1.1.0, 1.3 caller=8.2.1.0, 1.4 caller=8.3.1.0, 1.5 caller=7.1.1.0, 1.6 caller=7.2.1.0, 1.7 caller=7.8193.1.0 | new new new new UNAVAILABLE new UNAVAILABLE
          an owner displaces only its own    | 99 | 1.1 caller=7.1.1.0, 1.2 caller=-1.1.1.9, 1.3 caller=-2.1.1.9, 1.4 caller=-3.1.1.9, 1.5 caller=7.1.1.0, 1.6 caller=-1.1.1.1, 1.7 caller=8.1.1.0 | new new new new 1 CALLER_EXPIRED new
          of equal owners, the idlest loses  | 99 | 1.1 caller=7.1.1.0, 1.2 caller=-1.1.1.0, 1.3 caller=72057594037927936.1.1.9, 1.4 caller=-1.1.1.0, 1.5 caller=7.1.1.0 | new new new 2 CALLER_EXPIRED
          whichever number it has            | 99 | 1.1 caller=-1.1.1.0, 1.2 caller=7.1.1.0, 1.3 caller=72057594037927936.1.1.9, 1.4 caller=7.1.1.0, 1.5 caller=-1.1.1.0 | new new new 2 CALLER_EXPIRED
          a caller's floor frees its bytes   | 2  | 2.1, 1.1 caller=7.1.1.0, 1.2 caller=7.2.2.0, 1.3 caller=7.3.3.0, 2.1 | new new new new 1
          an owner's eviction outlives it    | 99 | 1.1 caller=-1.1.1.0, 0.0 time=99, 1.2 caller=-1.1.1.0, 1.3 caller=-2.1.1.1, 1.4 caller=-1.1.1.0 | new 0 CALLER_EXPIRED new CALLER_EXPIRED
          a closed session filters all       | 99 | 1.1 caller=7.1.1.0, 1.2 close=7, 1.3 caller=7.1.1.0, 1.4 caller=7.2.2.9 | new NULL UNAVAILABLE UNAVAILABLE
          a close expires no other caller    | 99 | 1.1 caller=7.1.1.0, 1.2 close=7, 1.3 close=9, 1.4 caller=8.1.1.0, 1.5 caller=9.1.1.0 | new NULL NULL new new
          a close raises its member's floor  | 99 | 1.1, 1.2 close=7 floor=2, 1.1       | new NULL UNAVAILABLE
          a session expires by the time      | 99 | 1.1 caller=7.1.1.0, 0.0 time=10, 1.2 caller=7.1.1.0, 0.0 time=11, 1.3 caller=7.1.1.0 | new 1 1 0 CALLER_EXPIRED
          a command extends its session      | 99 | 1.1 caller=7.1.1.0, 1.2 caller=8.1.1.0, 1.3 caller=7.2.2.0, 0.0 time=12, 1.4 caller=7.2.2.0 | new new new 1 3
          callers do not evict members       | 99 | 1.1, 2.1 caller=1.1.1.9, 2.2 caller=2.1.1.9, 2.3 caller=3.1.1.9, 2.4 caller=4.1.1.9, 2.5 caller=5.1.1.9, 2.6 caller=6.1.1.9, 2.7 caller=7.1.1.9, 2.8 caller=8.1.1.9, 1.1 | new new new new new new new new new 1
          a search finds a caller's outcome  | 99 | 1.1 caller=7.1.1.0, 1.1 find caller=7.1.1.0, 1.2 find caller=7.2.1.0, 0.0 time=99, 1.1 find caller=7.1.1.0 | new 1 none 0 UNAVAILABLE
          an expired one may be newly issued | 99 | 1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 9.1, 1.2 issued=1 | new new new new new new new new new new
          a duplicate keeps its session      | 99 | 1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 1.1, 9.1, 1.1, 2.1 | new new new new new new new new 1 new 1 EXPIRED
          as many sessions as ids are kept   | 99 | 1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 9.1 retained=9, 1.1 | new new new new new new new new new 1
          a caller's duplicate evicts too    | 99 | 1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1 caller=7.1.1.0, 8.1, 9.1 caller=7.1.1.0, 1.1 | new new new new new new new new 7 EXPIRED
          a search finds what was applied    | 99 | 1.1, 1.2 floor=2, 1.1 find, 1.2 find, 1.3 find, 2.2 find | new new UNAVAILABLE 2 none none
          a search changes no eviction       | 99 | 1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 1.1 find, 9.1, 1.1 find, 1.2 find issued=1 | new new new new new new new new 1 new UNAVAILABLE none
          an id is found for its command     | 99 | 1.1 id=a, 0.0 find id=a, 0.0 find id=a command=other, 0.0 find id=b | new 1 UNAVAILABLE UNAVAILABLE
          an evicted session frees its bytes | 8  | 1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 1.1, 9.1, 9.2 issued=9, 1.1 | new new new new new new new new 1 new new 1
          an expired id frees its bytes      | 4  | 2.1, 1.1 id=a, 1.2 id=b floor=2, 1.3 id=c floor=3, 1.4 floor=4, 2.1 | new new new new new 1
          """)
  void outcomes(String name, long budget, String log, String expected) throws IOException {
    for (boolean restore : new boolean[] {false, true}) {
      Sessions sessions = new Sessions(() -> budget, SnapshotHeader.getDefaultInstance());
      List<String> outcomes = new ArrayList<>();
      for (String entry : log.split(", ", -1)) {
        long index = outcomes.size() + 1L;
        outcomes.add(apply(sessions, entry, index, String.valueOf(index % 10)));
        if (restore) {
          sessions =
              new Sessions(
                  () -> budget,
                  SnapshotHeader.parseFrom(
                      sessions
                          .capture(SnapshotHeader.newBuilder().setLastCommandPosition(index))
                          .get()));
        }
      }
      assertThat(String.join(" ", outcomes)).as("restored: %s", restore).isEqualTo(expected);
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1.1, 1.2                                         | []
          1.1, 1.1                                         | [DUPLICATE_FILTERED]
          1.1 caller=7.1.1.0, 2.1 caller=7.1.1.0           | [DUPLICATE_FILTERED]
          1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 9.1, 1.1 | [SESSION_EXPIRED]
          """)
  void duplicatesAndExpiredSessionsAreRecorded(String log, String expected) {
    Sessions sessions = new Sessions(() -> 99, SnapshotHeader.getDefaultInstance());
    long index = 0;
    for (String entry : log.split(", ", -1)) {
      apply(sessions, entry, ++index, "");
    }

    assertThat(events).hasToString(expected);
  }

  @Test
  void anExpiredCallerIsRecorded() {
    Sessions sessions = new Sessions(() -> 99, SnapshotHeader.getDefaultInstance());
    apply(sessions, "1.1 caller=7.1.1.0", 1, "");
    apply(sessions, "0.0 time=99", 2, "");
    apply(sessions, "1.2 caller=7.2.1.0", 3, "");

    assertThat(events).containsOnlyOnce(NodeRecorder.Event.SESSION_EXPIRED);
  }

  @ParameterizedTest
  @CsvSource({"0, false, 0", "0, false, 4096", "0, true, 4097", "299, true, 1", "301, true, 1"})
  void aCommandIsDecodedAsItWasEncoded(long after, boolean caller, int bytes) {
    ByteString id = ByteString.copyFrom(new byte[RequestId.MAX_BYTES]);
    SessionCommand command =
        new SessionCommand(
            -7,
            300,
            200,
            1L << 40,
            1,
            id,
            0,
            caller ? caller("-9.300.200.5", after) : null,
            ByteString.copyFromUtf8("c".repeat(bytes)));

    assertThat(SessionCommand.decode(command.encode())).containsExactly(command);
  }

  @Test
  void aSnapshotHasABoundedShareOfTheResultsAndStillFiltersAllDuplicates() throws Exception {
    Sessions large = new Sessions(() -> 1L << 30, SnapshotHeader.getDefaultInstance());
    String result = "r".repeat(1 << 20);
    for (int i = 1; i <= 20; i++) {
      apply(large, "1." + i, i, result);
    }

    ByteString header = large.capture(SnapshotHeader.newBuilder()).get();

    assertThat(header.size()).isBetween(15 << 20, 17 << 20);
    Sessions loaded = new Sessions(() -> 1L << 30, SnapshotHeader.parseFrom(header));
    assertThat(apply(loaded, "1.1", 21, "")).isEqualTo("UNAVAILABLE");
    assertThat(apply(loaded, "1.20", 22, "")).contains(result);
  }

  @Test
  void theCountsFollowTheLog() {
    Sessions sessions = new Sessions(() -> 99, SnapshotHeader.getDefaultInstance());
    apply(sessions, "1.1 id=a caller=7.1.1.0", 1, "1");
    apply(sessions, "1.2 id=bb caller=8.1.1.0", 2, "2");
    apply(sessions, "1.3 id=cccc caller=8.2.1.0", 3, "3");
    apply(sessions, "1.4 close=7", 4, "4");

    assertThat(sessions.requestIds().count()).isEqualTo(2);
    assertThat(sessions.requestIds().idBytes()).isEqualTo(6);
    assertThat(sessions.callers().outcomeCount()).isEqualTo(2);
    assertThat(sessions.callers().nextExpiryMillis()).isEqualTo(11);
    assertThat(LongStream.of(7, 8, 9).filter(sessions.callers()::isOpen)).containsExactly(8L);
  }

  /** The sessions' floors never advance, and the entries allow 99 sessions. */
  @ParameterizedTest(name = "restored: {0}")
  @CsvSource({"false", "true"})
  void membersThatStoreTooManyOutcomesLoseTheirSessions(boolean restore) throws IOException {
    Sessions sessions = new Sessions(() -> 0, SnapshotHeader.getDefaultInstance());
    Outcome none = Outcome.of(Kind.NULL, ByteString.EMPTY);
    long index = 0;
    for (long id = 1; id <= 16; id++) {
      for (long sequence = 1; sequence <= 1 << 14; sequence++) {
        SessionCommand command =
            new SessionCommand(id, sequence, 1, 0, 99, ByteString.EMPTY, 0, null, ByteString.EMPTY);
        sessions.record(command, Positions.of(++index), 0, none);
      }
      if (restore && id == 1) {
        ByteString header = sessions.capture(SnapshotHeader.newBuilder()).get();
        sessions = new Sessions(() -> 0, SnapshotHeader.parseFrom(header));
      }
    }
    assertThat(apply(sessions, "1.1 find", 0, "")).isEqualTo("NULL");

    assertThat(apply(sessions, "17.1 retained=99", ++index, "")).isEqualTo("new");
    assertThat(apply(sessions, "1.1 find", 0, "")).isEqualTo("UNAVAILABLE");
    assertThat(apply(sessions, "2.1 find", 0, "")).isEqualTo("NULL");
  }

  @Test
  void aCommandWithTheSameCrcIsAnotherCommand() {
    Sessions sessions = new Sessions(() -> 99, SnapshotHeader.getDefaultInstance());
    Map<Long, String> byCrc = new HashMap<>();
    Random random = new Random(1);
    String command;
    String earlier;
    do {
      command = Long.toHexString(random.nextLong());
      CRC32C crc = new CRC32C();
      crc.update(command.getBytes(StandardCharsets.UTF_8));
      earlier = byCrc.put(crc.getValue(), command);
    } while (earlier == null);

    assertThat(apply(sessions, "1.1 id=a command=" + earlier, 1, "1")).isEqualTo("new");
    assertThat(apply(sessions, "1.2 id=a command=" + command, 2, "2")).isEqualTo("REUSED");
  }

  /** Each step of making space reads the budget, so the reads count the steps. */
  @Test
  void aWriteWithARequestIdTakesTheSameStepsWithAnyShareOfTheBudget() {
    int writes = 20_000;
    for (long results : new long[] {10_000, 10}) {
      AtomicLong steps = new AtomicLong();
      Sessions sessions =
          new Sessions(
              () -> {
                steps.incrementAndGet();
                return results * 4;
              },
              SnapshotHeader.getDefaultInstance());
      for (int i = 1; i <= writes; i++) {
        apply(sessions, "1.%d floor=%d id=%d retained=%d".formatted(i, i, i, writes), i, "four");
      }

      // One step finds the budget kept, and one drops a result.
      assertThat(steps.get()).isLessThanOrEqualTo(2L * writes);
      String retry = "2.%d id=%d retained=" + writes;
      assertThat(apply(sessions, retry.formatted(1, 1), writes + 1, "")).isEqualTo("UNAVAILABLE");
      assertThat(apply(sessions, retry.formatted(2, writes), writes + 2, "")).isEqualTo("four");
    }
  }

  private static SessionCommand.Caller caller(String text, long after) {
    long[] parts = Arrays.stream(text.split("[.]", 4)).mapToLong(Long::parseLong).toArray();
    return new SessionCommand.Caller(
        new GroupRequest.Session(parts[0], parts[1], parts[2], parts[3], after), LIMITS);
  }

  private String apply(Sessions sessions, String entry, long index, String result) {
    Map<String, String> options = new HashMap<>();
    String[] words = entry.split(" ", -1);
    for (int i = 1; i < words.length; i++) {
      String[] option = words[i].split("=", 2);
      options.put(option[0], option[option.length - 1]);
    }
    String[] number = words[0].split("[.]", 2);
    SessionCommand command =
        new SessionCommand(
            Long.parseLong(number[0]),
            Long.parseLong(number[1]),
            Long.parseLong(options.getOrDefault("floor", "1")),
            Long.parseLong(options.getOrDefault("issued", "0")),
            Integer.parseInt(options.getOrDefault("retained", "2")),
            ByteString.copyFromUtf8(options.getOrDefault("id", "")),
            0,
            options.containsKey("caller")
                ? caller(options.get("caller"), Long.parseLong(options.getOrDefault("after", "0")))
                : options.containsKey("close")
                    ? SessionCommand.Caller.closing(Long.parseLong(options.get("close")), LIMITS)
                    : null,
            ByteString.copyFromUtf8(options.getOrDefault("command", "same")));
    if (options.containsKey("time")) {
      sessions.callers().expire(Long.parseLong(options.get("time")));
      return String.valueOf(sessions.callers().sessionCount());
    } else if (options.containsKey("find")) {
      Outcome found =
          options.containsKey("id")
              ? sessions.find(command.requestId(), Digests.of(command.command()))
              : sessions.find(
                  command.session(), command.sequence(), command.issuedAt(), command.caller());
      return found == null ? "none" : describe(found);
    }
    long position = Positions.of(index);
    Outcome earlier = sessions.findDuplicate(command, position, index, recorder);
    if (earlier != null) {
      return describe(earlier);
    }
    sessions.record(
        command, position, index, Outcome.of(Kind.VALUE, ByteString.copyFromUtf8(result)));
    return "new";
  }

  private static String describe(Outcome outcome) {
    return switch (outcome.kind()) {
      case VALUE -> outcome.decode(Codec.of(ByteString::copyFromUtf8, ByteString::toStringUtf8));
      default -> outcome.kind().name();
    };
  }
}
