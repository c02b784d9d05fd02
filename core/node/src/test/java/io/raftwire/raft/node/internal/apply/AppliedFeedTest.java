// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.SlowSubscriberException;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.test.subscriber.TestSubscriber;

/** A word is an entry with a command for each letter. Four commands take the 1 MiB of a queue. */
class AppliedFeedTest {

  // A queued command has an overhead of 256 bytes.
  private static final int QUARTER = (256 << 10) - 256;

  private final Effects effects = new Effects();
  private final List<Long> cursors = new ArrayList<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Sinks.Empty<Void> terminated = Sinks.empty();
  private final AppliedFeed<String, String> feed =
      new AppliedFeed<>(
          effects,
          () -> cursors.stream().mapToLong(index -> index),
          0,
          tasks::add,
          terminated.asMono());
  private final List<Entry> log = new ArrayList<>();

  /**
   * In a script, a number is a request, "." lets the results thread run, and "stop", "fail" and
   * "install" end the feed. A slash in the signals separates what two dots have emitted.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          commands are emitted in order     | 9 ab c . d .           | a b c / d
          they wait for demand              | abc . 2 . 1 .          | / a b / c
          one more than fits is no failure  | abcde 9 .              | a b c d e
          beyond it, the queue is dropped   | 1 a . bcdefg h .       | a / resume(1995)
          an emitted command frees its room | abcd 2 . efg 9 .       | a b / c d e f g
          stopping needs no demand          | stop .                 | end
          but follows the queued commands   | ab stop c 1 . 9 .      | a / b end
          so does a failure                 | a fail . 1 .           | / a IOException
          and a snapshot                    | 9 a install b .        | a compacted(2)
          the first end counts              | 9 a install stop .     | a compacted(2)
          a cancellation ends the signals   | 9 a . b cancel c .     | a /
          """)
  void live(String name, String script, String expected) {
    List<String> signals = new ArrayList<>();
    TestSubscriber<Applied<String, String>> subscriber =
        subscribe(
            feed.live()
                .doOnNext(applied -> signals.add(applied.command().orElseThrow()))
                .doOnError(e -> signals.add(describe(e)))
                .doOnComplete(() -> signals.add("end")));

    for (String step : script.split(" ", -1)) {
      switch (step) {
        case "." -> {
          runTasks();
          signals.add("/");
        }
        case "stop" -> terminated.emitEmpty(Sinks.EmitFailureHandler.FAIL_FAST);
        case "fail" -> terminated.emitError(new IOException(), Sinks.EmitFailureHandler.FAIL_FAST);
        case "install" -> feed.skip(Positions.of(log.size()) + 1);
        case "cancel" -> subscriber.cancel();
        case "1", "2", "9" -> subscriber.request(Long.parseLong(step));
        default -> apply(step);
      }
    }

    assertThat(String.join(" ", signals)).isEqualTo(expected + " /");
  }

  @Test
  void aSubscriberGetsWhatIsAppliedAfterItsSubscriptionOnceThatIsFlushed() {
    List<Runnable> afterFlush = new ArrayList<>();
    List<Applied<String, String>> received = new ArrayList<>();
    Instant time = Instant.ofEpochMilli(7);
    feed.stage(new StateMachine.Context(1000, 3, time, false), "a", "A", 0, afterFlush);
    feed.live().subscribe(received::add);
    feed.stage(new StateMachine.Context(2000, 3, time, false), "b", "B", 0, afterFlush);
    runTasks();
    assertThat(received).isEmpty();

    afterFlush.forEach(Runnable::run);
    runTasks();

    assertThat(received).containsExactly(new Applied<>(2000, 3, time, 0, Optional.of("b"), "B"));
  }

  @Test
  void aBusySubscriberTakesTurnsWithTheOthers() {
    StringBuilder received = new StringBuilder();
    feed.live()
        .take(2)
        .subscribe(
            applied -> {
              received.append(" first:").append(applied.command().orElseThrow());
              apply("b");
            });
    feed.live()
        .take(1)
        .subscribe(applied -> received.append(" second:").append(applied.command().orElseThrow()));

    apply("a");
    runTasks();

    assertThat(received).hasToString(" first:a second:a first:b");
  }

  @Test
  void aCancelledSubscriberLeavesNothingBehind() {
    TestSubscriber<?> subscriber = subscribe(feed.live());
    apply("a");

    subscriber.cancel();

    assertThat(terminated.currentSubscriberCount()).isZero();
    assertThat(feed.firstNeededEntry(1)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aCompactionKeepsTheEntriesOfQueuedCommandsUnlessTheyLagByTwoQueues() {
    TestSubscriber<?> subscriber = subscribe(feed.live());
    assertThat(feed.firstNeededEntry(0)).isEqualTo(Long.MAX_VALUE);
    apply("a @ b c");
    assertThat(feed.firstNeededEntry(3)).isEqualTo(1);

    subscriber.request(2);
    runTasks();

    // A reader of index 3 has to start at the snapshot before it. A queue has 4,096 small commands.
    assertThat(feed.firstNeededEntry(3 + 2 * 4096)).isEqualTo(2);
    assertThat(feed.firstNeededEntry(4 + 2 * 4096)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aCompactionKeepsWhatAFeedHasNotRead() {
    apply("a @ b c @");

    cursors.add(3L);
    assertThat(feed.firstNeededEntry(3)).isEqualTo(2);

    cursors.set(0, 4L);
    assertThat(feed.firstNeededEntry(3)).isEqualTo(4);
  }

  /** Applies entries; "@" takes a snapshot. */
  private void apply(String words) {
    for (String word : words.split(" ", -1)) {
      long index = log.size() + 1L;
      if (word.equals("@")) {
        effects.anchor(index, Instant.EPOCH);
        continue;
      }
      List<Runnable> afterFlush = new ArrayList<>();
      ByteString data = ByteString.EMPTY;
      long position = Positions.of(index) - word.length();
      for (String command : word.split("", word.length())) {
        StateMachine.Context call = new StateMachine.Context(++position, 1, Instant.EPOCH, false);
        effects.mark(position, Instant.EPOCH, 1);
        feed.stage(call, command, "", QUARTER, afterFlush);
        effects.passed(position);
        ByteString bytes = ByteString.copyFromUtf8(command);
        data =
            data.concat(
                new SessionCommand(1, 1, 1, 1, 1, ByteString.EMPTY, 0, null, bytes).encode());
      }
      log.add(Entry.newBuilder().setIndex(index).setTerm(1).setData(data).build());
      afterFlush.forEach(Runnable::run);
    }
  }

  private static <T> TestSubscriber<T> subscribe(Flux<T> flux) {
    return flux.subscribeWith(TestSubscriber.builder().initialRequest(0).<T>build());
  }

  private void runTasks() {
    for (int i = 0; i < 100 && !tasks.isEmpty(); i++) {
      tasks.remove().run();
    }
    assertThat(tasks).isEmpty();
  }

  private static String describe(Throwable e) {
    if (e instanceof SlowSubscriberException slow) {
      return "resume(" + slow.resumePosition() + ")";
    }
    return e instanceof CompactedException compacted
        ? "compacted(" + compacted.index() + ")"
        : e.getClass().getSimpleName();
  }
}
