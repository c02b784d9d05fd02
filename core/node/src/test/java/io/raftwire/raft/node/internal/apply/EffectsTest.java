// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.FeedEvent;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.proto.EffectsRecord;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * In a script, a word is an entry with a command for each letter. A small letter takes effect. "-"
 * is an empty entry, "+" a configuration change, "!" a deadline that fires, and "?" one that does
 * not. "=" resets the time. "@" is a snapshot's anchor, and "/3" forgets the entries before index
 * 3. "^" restarts from a snapshot, and "#" from one that a restore has given the next index.
 */
class EffectsTest {

  private Effects effects = new Effects();
  private final List<Entry> log = new ArrayList<>();
  private final List<FeedEvent> calls = new ArrayList<>();
  private long millis;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          only effects are read        | + - aBc D ? ! eF | 1    | a c ! e
          a reader starts in an entry  | abc d            | 999  | b c d
          or after its last command    | abc d            | 1001 | d
          an anchor keeps what follows | ab @ cD e /2     | 1001 | c e
          but not what precedes it     | ab @ cD e /2     | 1000 | compacted
          a lost anchor loses the rest | ab c D /2        | 1001 | compacted
          but nothing after an effect  | ab c D /2 ef     | 2001 | e f
          nor before the next anchor   | ab c DE @ f /2   | 2001 | f
          unless that was an effect    | ab c DE @ f /2   | 2000 | compacted
          an earlier index is ignored  | a @ b c /2 /1    | 1001 | b c
          entries without effect may go| a B C /3 d       | 1001 | d
          a restart loses nothing      | aB Cd ^ e ^ fG   | 1    | a d e f
          and brings nothing back      | a @ b /2 ^ c     | 1000 | compacted
          a restore keeps no position  | a B # c          | 1001 | compacted
          but serves its own           | a B # c          | 3001 | c
          """)
  void script(String name, String script, long from, String expected) {
    run(script);

    assertThat(describe(from)).isEqualTo(expected);
  }

  @Test
  void aLogThatIsNeverCompactedKeepsOnlyItsRecentEffects() {
    long last = 1L << 32;
    for (long index = 1 << 20; index <= last; index += 1 << 20) {
      effects.mark(Positions.of(index), Instant.EPOCH, 0);
    }

    long recent = last - (1 << 23);
    assertThat(effects.anchorOf(recent + 1)).isEqualTo(recent);
    assertThat(effects.anchorOf(last / 2 + 1)).isEqualTo(last / 2 + 1);
  }

  @Test
  void manyCommandsInFewEntriesAlsoDisplaceTheOldestEffects() {
    run("a");
    for (long position = 1001; position <= Positions.of(40_000); position++) {
      if (position % Positions.PER_ENTRY == 0) {
        effects.mark(position, Instant.EPOCH, 0);
      }
      effects.passed(position);
    }

    assertThat(describe(1000)).isEqualTo("compacted");
  }

  @Test
  void aReaderNeedsNoEntryThatTheStoreHadCompletely() {
    effects.startAfter(2000);
    run("A @ B c");

    assertThat(effects.anchorOf(3)).isEqualTo(3);
  }

  @Test
  void aReaderCannotStartAtWhatTheStoreHad() {
    effects.startAfter(1999);
    run("A BCd e");

    assertThat(describe(1999)).isEqualTo("compacted");
    assertThat(describe(2000)).isEqualTo("d e");
  }

  @Test
  void anchorsAndDistancesCountCommands() {
    run(("a".repeat(128) + " ").repeat(5) + "@");

    assertThat(List.of(1L, 2L, 3L, 4L, 5L))
        .map(effects::anchorOf)
        .containsExactly(1L, 1L, 3L, 3L, 5L);
    assertThat(effects.distance(3, 6)).isEqualTo(3 * 128);
    assertThat(effects.passed(5999)).isEqualTo(5 * 127 + 1);
    effects.forgetBefore(3);
    assertThat(effects.distance(2, 5)).isEqualTo(2 * 128 + 1);
    effects.forgetBefore(7);
    assertThat(effects.distance(7, 9)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aReaderGetsTheCallsOfTheApplierFromAnyPosition(long seed) {
    Random random = new Random(seed);
    List<String> words =
        List.of("a", "B", "aB", "Ab", "ABC", "aBcD".repeat(20), "-", "+", "!", "?", "=");
    for (int round = 0; round < 5; round++) {
      long snapshot = log.size();
      run("@");
      for (int i = 0; i < 100; i++) {
        run(words.get(random.nextInt(words.size())));
      }
      run(random.nextBoolean() ? "^" : "-");
      effects.forgetBefore(snapshot + 1);
      for (int i = 0; i < 20; i++) {
        long from = Positions.of(snapshot + random.nextInt(1, 100)) - random.nextInt(-1, 90);
        assertThat(read(from))
            .isEqualTo(calls.stream().filter(call -> call.position() >= from).toList());
      }
    }
  }

  private void run(String script) {
    for (String word : script.split(" ", -1)) {
      if (word.equals("@")) {
        effects.anchor(log.size() + 1, Instant.ofEpochMilli(millis));
      } else if (word.equals("^") || word.equals("#")) {
        EffectsRecord stored = effects.capture(log.size(), Instant.ofEpochMilli(millis));
        if (word.equals("#")) {
          apply("-");
        }
        effects = new Effects();
        effects.load(log.size(), stored, 1);
      } else if (word.startsWith("/")) {
        effects.forgetBefore(Long.parseLong(word.substring(1)));
      } else {
        apply(word);
      }
    }
  }

  private void apply(String word) {
    Entry.Builder entry = Entry.newBuilder().setIndex(log.size() + 1).setTerm(1);
    boolean hasCommands = Character.isLetter(word.charAt(0));
    ByteString data = ByteString.EMPTY;
    for (int i = 0; hasCommands && i < word.length(); i++) {
      ByteString command = ByteString.copyFromUtf8(word.substring(i, i + 1));
      data =
          data.concat(
              new SessionCommand(1, 1, 1, 1, 1, ByteString.EMPTY, 0, null, command).encode());
    }
    if (word.equals("+")) {
      entry.setType(EntryType.EntryConfChange).setData(Timestamps.reset(0));
    } else if (word.equals("=")) {
      millis /= 2;
      entry.setData(Timestamps.reset(millis));
    } else if (!word.equals("-")) {
      // Only some entries have a time of their own.
      entry.setData(hasCommands && log.size() % 3 > 0 ? data : Timestamps.add(++millis, data));
    }
    log.add(entry.build());
    long position = Positions.of(log.size()) - word.length();
    for (char each : word.toCharArray()) {
      position++;
      if (Character.isLowerCase(each) || each == '!') {
        Instant time = Instant.ofEpochMilli(millis);
        effects.mark(position, time, 1);
        ByteString command = hasCommands ? ByteString.copyFromUtf8("" + each) : null;
        calls.add(new FeedEvent(position, 1, millis, 0, command));
      }
      effects.passed(position);
    }
  }

  private List<FeedEvent> read(long from) {
    Effects.Reader reader =
        effects
        .new Reader(true, entry -> SessionCommand.decode(Timestamps.remove(entry.getData())));
    return reader.read(log.stream().skip(reader.next(from) - 1).toList(), from);
  }

  private String describe(long from) {
    List<FeedEvent> events = read(from);
    return events == null
        ? "compacted"
        : events.stream()
            .map(event -> event.command() == null ? "!" : event.command().toStringUtf8())
            .collect(Collectors.joining(" "));
  }
}
