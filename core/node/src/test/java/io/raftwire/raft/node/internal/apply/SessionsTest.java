// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.GroupRequest;
import io.raftwire.raft.node.internal.proto.OutcomeRecord.Kind;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionsTest {

  /**
   * An entry is "session.sequence", with options. Its outcome is "new", the index at which it was
   * applied before, or another kind. Each result takes one byte, and two request ids are retained.
   * A caller is "id.sequence.floor.issuedAt".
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
          a successor follows                | 99 | 1.1, 1.2 after=1                    | new new
          a skip is final                    | 99 | 1.2 after=1, 1.1, 1.2 after=1       | SKIPPED new SKIPPED
          a skip spreads                     | 99 | 1.2 after=1, 1.3 after=2            | SKIPPED SKIPPED
          an id spans sessions               | 99 | 1.1 id=a, 2.1 id=a                  | new 1
          an id belongs to one command       | 99 | 1.1 id=a, 2.1 id=a command=other    | new REJECTED
          the oldest id expires              | 99 | 1.1 id=a, 1.2 id=b, 1.3 id=c, 2.1 id=b, 2.2 id=a | new new new 2 new
          a session outlives an id           | 99 | 1.1 id=a, 2.1 id=a, 1.2 id=b, 1.3 id=c, 2.1 id=a | new 1 new new 1
          the oldest result is dropped       | 1  | 1.1, 1.2, 1.3, 1.1, 1.2, 1.3        | new new new UNAVAILABLE 2 3
          a released result frees its bytes  | 2  | 2.1, 1.1, 1.2 floor=2, 1.3 floor=3, 2.1 | new new new new 1
          an id outlives its result          | 0  | 1.1 id=a, 1.2, 2.1 id=a, 2.2 id=a command=other | new new UNAVAILABLE REJECTED
          an evicted session has expired     | 99 | 1.1, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 9.1, 1.1, 1.2 issued=9 | new new new new new new new new new EXPIRED new
          a caller spans members             | 99 | 1.1 caller=7.1.1.0, 2.1 caller=7.1.1.0, 2.2 caller=7.2.1.0 | new 1 new
          callers are separate               | 99 | 1.1 caller=7.1.1.0, 1.2 caller=8.1.1.0 | new new
          a caller cannot pose as a member   | 99 | 1.1 caller=2.1.1.0, 2.1, 3.1 caller=1.1.1.0 | new new new
          a caller's floor filters a copy    | 99 | 1.1 caller=7.1.1.0, 1.2 caller=7.2.2.0, 2.1 caller=7.1.1.0 | new new UNAVAILABLE
          a caller's floor filters a late one | 99 | 1.1 caller=7.2.2.0, 2.1 caller=7.1.1.0 | new UNAVAILABLE
          a member's retry outlives the floor | 99 | 1.1 caller=7.1.1.0, 2.1 caller=7.1.1.0, 1.2 caller=7.2.2.0, 2.1 caller=7.1.1.0 | new 1 new 1
          a caller outlives an id            | 99 | 1.1 id=a, 1.2 id=a caller=7.1.1.0, 1.3 id=b, 1.4 id=c, 2.1 id=a caller=7.1.1.0 | new 1 new new 1
          an evicted caller has expired      | 99 | 1.1 caller=7.1.1.0, 1.2, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 8.2 issued=9 caller=7.1.1.0, 8.3 issued=9 caller=7.2.2.9 | new new new new new new new new new CALLER_EXPIRED new
          a renewed caller stays filtered    | 99 | 1.1 caller=7.1.1.0, 1.2, 2.1, 3.1, 4.1, 5.1, 6.1, 7.1, 8.1, 8.2 issued=9 caller=7.2.1.9, 8.3 issued=9 caller=7.1.1.0 | new new new new new new new new new new CALLER_EXPIRED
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
                          .capture(SnapshotHeader.newBuilder().setLastCommandIndex(index))
                          .get()));
        }
      }
      assertThat(String.join(" ", outcomes)).as("restored: %s", restore).isEqualTo(expected);
    }
  }

  @Test
  void callersThatNeverAdvanceTheirFloorsAreForgotten() {
    Sessions sessions = new Sessions(() -> 0, SnapshotHeader.getDefaultInstance());
    long index = 0;
    for (int caller = 1; caller <= 20; caller++) {
      for (int sequence = 1; sequence <= 15_000; sequence++) {
        String entry = "1." + ++index + " floor=" + index + " issued=" + index + " retained=99";
        apply(sessions, entry + " caller=" + caller + "." + sequence + ".1." + index, index, "");
      }
    }

    assertThat(apply(sessions, "2.1 retained=99 issued=" + index + " caller=1.1.1.1", ++index, ""))
        .isEqualTo("CALLER_EXPIRED");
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

  private static GroupRequest.Session caller(String text) {
    long[] parts = Arrays.stream(text.split("[.]", 4)).mapToLong(Long::parseLong).toArray();
    return new GroupRequest.Session(parts[0], parts[1], parts[2], parts[3]);
  }

  private static String apply(Sessions sessions, String entry, long index, String result) {
    Map<String, String> options = new HashMap<>();
    String[] words = entry.split(" ", -1);
    for (int i = 1; i < words.length; i++) {
      String[] option = words[i].split("=", 2);
      options.put(option[0], option[1]);
    }
    String[] number = words[0].split("[.]", 2);
    SessionCommand command =
        new SessionCommand(
            Long.parseLong(number[0]),
            Long.parseLong(number[1]),
            Long.parseLong(options.getOrDefault("floor", "1")),
            Long.parseLong(options.getOrDefault("after", "0")),
            Long.parseLong(options.getOrDefault("issued", "0")),
            Integer.parseInt(options.getOrDefault("retained", "2")),
            ByteString.copyFromUtf8(options.getOrDefault("id", "")),
            null,
            options.containsKey("caller") ? caller(options.get("caller")) : null,
            ByteString.copyFromUtf8(options.getOrDefault("command", "same")));
    Sessions.Outcome earlier = sessions.findDuplicate(command, index, NodeRecorder.NONE);
    if (earlier != null) {
      return earlier.kind() == Kind.VALUE ? earlier.data().toStringUtf8() : earlier.kind().name();
    }
    sessions.record(
        command, index, Sessions.Outcome.of(Kind.VALUE, ByteString.copyFromUtf8(result)));
    return "new";
  }
}
