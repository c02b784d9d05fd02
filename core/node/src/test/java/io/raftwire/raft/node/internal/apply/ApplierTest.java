// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.internal.Digests;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.internal.Feeds;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.SlowSubscriberException;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.ApplyPace;
import io.raftwire.raft.node.internal.runtime.ApplyPaces;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.Outcome;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.session.Sessions;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.node.spi.RaftEntryListener;
import io.raftwire.raft.storage.internal.file.CorruptedDataException;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.subscriber.TestSubscriber;

/**
 * In a log, a word is an entry, and a comma ends a batch. "a+b" has two commands, "*a" is a local
 * proposal, and "a@5" has a timestamp. A repeated command is a duplicate. "!5" is a deadline's
 * entry, "=5" resets the time, and "-" is any other entry.
 *
 * <p>The events are the calls of the state machine and the callbacks. "a=A" is the result of a
 * local proposal, and "a~A" its stored outcome. "more" and "done" end a slice.
 */
class ApplierTest {

  private static final long TERM = 3;
  private static final int MIB = 1 << 20;

  private final TestReplica replica = new TestReplica();
  private final Queue<Runnable> turns = new ArrayDeque<>();
  private final Queue<Runnable> snapshotTasks = new ArrayDeque<>();
  private final ElasticPool pool =
      new ElasticPool(
          new ManualThreads(),
          "APPLY",
          new ElasticPool.Limits(2, 2, Duration.ofDays(1), Duration.ofDays(1)),
          null);
  private final ApplyPace pace = new ApplyPace();
  private final List<String> events = new ArrayList<>();
  // What happens within a call, by its event.
  private final Map<String, Step> within = new HashMap<>();
  private final List<StateMachine.Context> contexts = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private final Map<String, Integer> sequences = new HashMap<>();
  private final List<Entry> log = new ArrayList<>();

  @TempDir Path directory;
  private SnapshotDirectory snapshots;
  private Skips skips;
  private HostMemory memory;
  private Applier<String, @Nullable String> applier;
  private long group;
  private boolean hasSessions = true;
  private SessionCommand.@Nullable Caller caller;
  private Optional<Instant> deadline = Optional.empty();

  @BeforeEach
  void start() throws IOException {
    snapshots = SnapshotDirectory.open(directory);
    restart(new Machine(), 0);
  }

  @AfterEach
  void noInterruptIsLeft() {
    assertThat(Thread.interrupted()).isFalse();
  }

  // ---- entries

  /** The state machine rejects "no", returns null for "void", and "odd" cannot be encoded. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          results follow the flush           | *a+b *c    | a b c flush a=A c=C done
          each batch has its own results     | *a, *b     | a flush a=A done b flush b=B done
          a duplicate is not applied         | a a        | a flush done
          it gets the first result           | a *a       | a flush a~A done
          which may be null                  | *void *void | void flush void=null void~null done
          or a rejection                     | *no *no    | no flush no=CommandRejectedException no~CommandRejectedException done
          or lost in its encoding            | *odd *odd  | odd flush odd=ODD odd~RequestException done
          a rejection stops nothing          | no a       | no a flush done
          a listener gets the other entries  | - a        | entry a flush entryApplied done
          """)
  void entries(String name, String entries, String expected) {
    assertThat(apply(entries)).isEqualTo(expected);
  }

  @Test
  void anEmptyBatchCallsNothing() {
    applier.apply(List.of(), done -> events.add("done"));

    assertThat(run()).isEmpty();
  }

  @Test
  void aForeignClusterFiltersNoCommandAndEncodesNoResult() throws IOException {
    hasSessions = false;
    restart(new Machine(), 0);

    assertThat(warningsOf(RaftNode.class, () -> submit("odd *odd"))).isEmpty();
    assertThat(contexts).hasSize(2);
  }

  @Test
  void aResultThatCannotBeEncodedIsLogged() {
    assertThat(warningsOf(RaftNode.class, () -> submit("odd"))).hasSize(1);
  }

  @Test
  void aCommandOfAnEvictedSessionIsHandedBackToItsProposer() throws Exception {
    install(5, SnapshotHeader.newBuilder().setEvictedThrough(4));

    assertThat(apply("*a")).isEqualTo("restore installed flush a:skipped done");
  }

  @Test
  void theTimeOfACommandGoesBackOnlyAfterAReset() {
    apply("a@7+*b c@5 =2 d");

    assertThat(contexts)
        .containsExactly(
            context(999, 7, false),
            context(1000, 7, true),
            context(2000, 7, false),
            context(4000, 2, false));
  }

  @Test
  void anEntryCountsAsAppliedAfterItsLastCommand() {
    replica.limits.put("slice", 2);
    List<List<Long>> reached = new ArrayList<>();

    applier.apply(
        items("a b+c+d e"),
        done ->
            reached.add(
                List.of(
                    applier.appliedPosition(), applier.appliedIndex(), applier.appliedCount())));
    run();

    assertThat(reached)
        .containsExactly(List.of(1998L, 1L, 2L), List.of(2000L, 2L, 4L), List.of(3000L, 3L, 5L));
  }

  @Test
  void theCountOmitsWhatAForceHasReplayed() throws IOException {
    apply("a+b+c");

    applier.resumeAfter(1, 0, skips);
    apply("d");

    assertThat(applier.appliedCount()).isEqualTo(2);
  }

  @Test
  void theFeedHasWhatHasTakenEffect() {
    deadline = Optional.of(Instant.EPOCH);
    TestSubscriber<Applied<String, @Nullable String>> live = subscribe(applier.feed().live());

    apply("a no a !5");

    assertThat(live.getReceivedOnNext())
        .containsExactly(
            new Applied<>(1000, TERM, Instant.EPOCH, 0, Optional.of("a"), "A"),
            new Applied<>(4000, TERM, Instant.ofEpochMilli(5), 0, Optional.empty(), null));
  }

  /** A queue holds 4 MiB, and each result is as large as its command. */
  @Test
  void commandsAndResultsBothCountTowardsTheLagOfASubscriber() {
    TestSubscriber<Object> stalled = TestSubscriber.builder().initialRequest(0).build();
    applier.feed().live().subscribe(stalled);

    apply("a".repeat(MIB) + " " + "b".repeat(MIB) + " c");

    assertThat(stalled.expectTerminalError()).isInstanceOf(SlowSubscriberException.class);
  }

  // ---- slices and reads

  /** "3x5" means three commands of 5 ms each. A tick may occur within the command of a number. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "cheap commands share a slice,       40x0,       0,  40",
    "a slice ends after 10 ms,           5x5,        0,  2 2 1",
    "a slow command has its own,         2x50,       0,  1 1",
    "a long slice reads the clock less,  16x0 18x10, 0,  32 1 1",
    "unless a tick has occurred,         16x0 3x10,  18, 18 1"
  })
  void slices(String name, String costs, int tickWithin, String expected) {
    List<String> commands = new ArrayList<>();
    for (String run : costs.split(" ", -1)) {
      String[] numbers = run.split("x", -1);
      for (int i = 0; i < Integer.parseInt(numbers[0]); i++) {
        boolean ticks = commands.size() + 1 == tickWithin;
        commands.add("c" + commands.size());
        within.put(
            commands.get(commands.size() - 1),
            () -> {
              replica.advance(Long.parseLong(numbers[1]));
              if (ticks) {
                applier.tick();
              }
            });
      }
    }
    List<String> sizes = new ArrayList<>();

    applier.apply(
        items(String.join("+", commands)),
        done -> {
          sizes.add(String.valueOf(contexts.size()));
          contexts.clear();
        });
    run();

    assertThat(String.join(" ", sizes)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0} ms")
  @CsvSource({
    "9,  a b flush done c flush done query",
    "10, a flush more query b flush done c flush done"
  })
  void aReadWaitsForAtMostOneSlice(long millis, String expected) {
    within.put(
        "a",
        () -> {
          read("query");
          replica.advance(millis);
        });

    assertThat(apply("a b, c")).isEqualTo(expected);
  }

  @Test
  void slowReadsLetCommandsPass() {
    within.put("slow", () -> replica.advance(10));
    List.of("slow", "slow", "slow").forEach(this::read);

    assertThat(apply("a")).isEqualTo("slow a flush done slow slow");
  }

  @Test
  void afterATickAbandonedReadsNoLongerCauseAnOverload() {
    within.put("slow", () -> replica.advance(50));
    List.of("slow", "slow", "slow", "slow").forEach(this::read);
    for (int i = 0; i < 100; i++) {
      read("abandoned").abandon();
    }
    read("last");

    applier.tick();

    assertThat(run()).isEqualTo("slow slow slow slow last");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "nothing, first second returned woken",
    "tick,    first second woken returned",
    "close,   first second woken returned closed"
  })
  void wakeUpsWaitForTheOtherReadsUnlessOneHangs(String meanwhile, String expected) {
    within.put("first", () -> Wakeups.wake(() -> events.add("woken")));
    within.put(
        "second",
        () -> {
          if (meanwhile.equals("tick")) {
            applier.tick();
          } else if (meanwhile.equals("close")) {
            close(true);
          }
          events.add("returned");
        });
    List.of("first", "second").forEach(this::read);

    assertThat(run()).isEqualTo(expected);
  }

  @Test
  void aWatchSeesEachBatchUntilTheApplierHalts() {
    TestSubscriber<Integer> watch =
        subscribe(Flux.<Integer>create(sink -> applier.watches().add(sink, contexts::size)));
    within.put("c", applier::halt);

    apply("a b");
    apply("c");

    assertThat(watch.getReceivedOnNext()).containsExactly(0, 2);
  }

  @ParameterizedTest(name = "within {0}")
  @CsvSource({"first, first", "a, first second a flush a=A more"})
  void haltingStopsAfterTheCurrentCall(String call, String expected) {
    within.put(call, applier::halt);
    List.of("first", "second").forEach(this::read);

    assertThat(apply("*a b, c")).isEqualTo(expected);
  }

  @Test
  void anInterruptDoesNotReachTheNextBatch() {
    within.put("flush", () -> Thread.currentThread().interrupt());
    within.put("b", () -> events.add("interrupted=" + Thread.interrupted()));

    assertThat(apply("a, b")).isEqualTo("a flush done b interrupted=false flush done");
  }

  @Test
  void eachReadAndEachSliceIsProgress() {
    replica.limits.put("slice", 1);
    List<Long> seen = new ArrayList<>();
    List.of("query", "a", "b")
        .forEach(call -> within.put(call, () -> seen.add(applier.progress())));
    List.of("query", "query").forEach(this::read);
    run();

    apply("a b");

    assertThat(seen).hasSize(4).doesNotHaveDuplicates().doesNotContain(-1L);
    assertThat(applier.progress()).isEqualTo(-1);
  }

  @Test
  void otherGroupsCountAsProgressOnlyWhileThisOneWaitsForAThread() {
    List<Long> changes = new ArrayList<>();
    Runnable otherGroup =
        () -> {
          long before = applier.progress();
          turns.remove().run();
          changes.add(applier.progress() - before);
        };
    within.put(
        "a",
        () -> {
          pool.execute(() -> {});
          otherGroup.run();
        });
    pool.execute(() -> {});
    submit("a");

    otherGroup.run();
    run();

    assertThat(changes).containsExactly(1L, 0L);
  }

  /** The flush takes 6 ms. */
  @ParameterizedTest(name = "group {0}: {1}")
  @CsvSource({"0, a b -, 3000000", "0, '-, a', 6000000", "-1, a, 0"})
  void thePaceCoversTheSlicesWithCommandsOfTheApplication(long id, String entries, long nanos)
      throws IOException {
    group = id;
    restart(new Machine(), 0);
    within.put("flush", () -> replica.advance(6));

    apply(entries);

    assertThat(ApplyPaces.commandNanos(pace, id)).isEqualTo(nanos);
  }

  // ---- deadlines

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    ",                               9223372036854775807",
    "+1000000000-01-01T00:00:00Z,    9223372036854775807",
    "1970-01-01T00:00:00.005Z,       5",
    "1970-01-01T00:00:00.005000001Z, 6",
    "-1000000000-01-01T00:00:00Z,    0"
  })
  void theNextDeadlineIsRoundedUpToMilliseconds(@Nullable Instant next, long millis) {
    deadline = Optional.ofNullable(next);

    apply("a");

    assertThat(applier.deadlineMillis()).isEqualTo(millis);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a !4,   a flush flush done",
    "a !5,   a flush deadline flush done",
    "a@5 !4, a flush deadline flush done",
    "=5,     flush done"
  })
  void aDeadlineFiresAfterAFlushIfItIsDue(String entries, String expected) {
    deadline = Optional.of(Instant.ofEpochMilli(5));

    assertThat(apply(entries)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0} times, moving by {1} ms")
  @CsvSource({"99, 0, 0", "100, 0, 1", "250, 0, 1", "250, 1, 0"})
  void aDeadlineThatIsNeverRemovedIsLoggedOnce(int firings, long step, int warnings) {
    deadline = Optional.of(Instant.ofEpochMilli(5));
    within.put("deadline", () -> deadline = deadline.map(time -> time.plusMillis(step)));

    assertThat(warningsOf(DeadlineFirings.class, () -> submit("!999 ".repeat(firings).trim())))
        .hasSize(warnings);
  }

  @Test
  void aCallersSessionIsChargedUntilItsDeadlineFires() {
    caller = caller();
    apply("a@2000");
    assertThat(applier.hasSession(7)).isTrue();
    assertThat(memory.sessions().usedBytes() + memory.retainedIds().usedBytes()).isPositive();
    assertThat(applier.deadlineMillis()).isEqualTo(2047);

    assertThat(apply("!2047")).doesNotContain("deadline");

    assertThat(applier.hasSession(7)).isFalse();
    assertThat(memory.sessions().usedBytes() + memory.retainedIds().usedBytes()).isZero();
    assertThat(applier.deadlineMillis()).isEqualTo(Long.MAX_VALUE);
  }

  // ---- failures and skipped commands

  @ParameterizedTest(name = "{0} in group {1}, sessions: {2}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          b     | 0  | true  | at position 1999, in the entry at index 2 | 1999
          b     | -1 | true  | at position 1999, in the entry at index 2 | 0
          b     | 0  | false | at position 1999, in the entry at index 2 | 0
          entry | 0  | true  | at position 3000, in the entry at index 3 | 0
          flush | 0  | true  | after position 1000                       | 0
          """)
  void aFailureStopsTheApplierAndOnlyACommandOfTheApplicationCanBeSkipped(
      String call, long id, boolean sessions, String place, long skippable) throws IOException {
    group = id;
    hasSessions = sessions;
    restart(new Machine(), 0);
    apply("a");
    Exception cause = failWithin(call, new IOException());

    assertThat(apply("*b+c -, d")).endsWith(call + " failed");

    assertThat(failures.get(0)).hasMessageContaining(place).cause().isSameAs(cause);
    assertThat(failures.get(0).toString().contains("--position")).isEqualTo(skippable != 0);
    assertThat(skips.failedPosition()).isEqualTo(skippable);
    assertThat(applier.appliedPosition()).isEqualTo(1000);
  }

  @Test
  void anErrorStopsTheApplierToo() {
    within.put(
        "a",
        () -> {
          throw new StackOverflowError();
        });

    assertThat(apply("a b, c")).isEqualTo("a failed");
  }

  @Test
  void damageThatACommandFindsIsAFailureOfTheStateMachine() {
    Exception damage = failWithin("a", new CorruptedDataException(directory, "a checksum"));

    apply("a");

    assertThat(failures.get(0)).hasMessageContaining("at position 1000").cause().isSameAs(damage);
  }

  @Test
  void aSkippedCommandCountsAsRejectedAlsoAfterASnapshot() throws Exception {
    failWithin("b", new IOException());
    apply("a b c");
    skips.skipFailed();
    restart(new Store(), 1000);

    assertThat(apply("a b c *b")).isEqualTo("c flush b~CommandRejectedException done");
    assertThat(applier.skippedPosition()).isEqualTo(2000);

    takeSnapshot();
    restart(new Machine(), 0);
    applier.loadHeader(snapshots, 4);
    assertThat(applier.skippedPosition()).isEqualTo(2000);
  }

  @Test
  void aCommandCanNoLongerBeSkippedOnceAFixedStateMachineHasAppliedIt() throws IOException {
    failWithin("a", new IOException());
    apply("a");
    within.clear();
    restart(new Machine(), 0);

    apply("a");

    assertThat(skips.failedPosition()).isZero();
  }

  // ---- recovery and snapshots

  @Test
  void aStoreIsOpenedInItsDirectoryAndSyncedAfterARestore() throws Exception {
    takeSnapshot();
    restart(new Store(), 0);
    within.put("open", () -> Thread.currentThread().interrupt());
    within.put("sync", () -> Thread.currentThread().interrupt());

    assertThat(applier.open(directory.resolve("store"))).isEqualTo(Store.POSITION);
    assertThat(Thread.interrupted()).isFalse();
    applier.restore(snapshots, 0);
    assertThat(Thread.interrupted()).isFalse();

    assertThat(directory.resolve("store")).isDirectory();
    assertThat(run()).isEqualTo("open restore sync");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a b+c,   1999, c flush done",
    "- -,     1000, entry flush entryApplied entryApplied done",
    "!5 !5,   1000, flush deadline flush done",
    "a *a b,  1000, b flush a~RequestException done"
  })
  void aStoreDoesNotGetAgainWhatItHas(String entries, long stored, String expected)
      throws IOException {
    deadline = Optional.of(Instant.EPOCH);
    restart(new Store(), stored);

    assertThat(apply(entries)).isEqualTo(expected);
    assertThat(readLog(stored).expectTerminalError()).isInstanceOf(CompactedException.class);
  }

  /** A store that is at this position need not be restored from the snapshot. */
  @ParameterizedTest(name = "{0}, {1} stored")
  @CsvSource({"a - no a, 0, 1000", "a !5 -, 0, 2000", "a b -, 3000, 2000", "a !5 -, 3000, 2000"})
  void aSnapshotKnowsTheLastChangeOfTheState(String entries, long stored, long position)
      throws Exception {
    deadline = Optional.of(Instant.EPOCH);
    restart(new Store(), stored);
    apply(entries);

    assertThat(takeSnapshot()).isEqualTo("sync snapshot write");

    assertThat(applier.loadHeader(snapshots, log.size())).isEqualTo(position);
  }

  @Test
  void aSnapshotWithAnEmptyHeaderMayHaveACommandInItsLastEntry() throws Exception {
    snapshots.save(5, ByteString.EMPTY, null);

    assertThat(applier.loadHeader(snapshots, 5)).isEqualTo(5000);
  }

  @Test
  void recoveredSessionsAreChargedUntilTheApplierCloses() throws Exception {
    caller = caller();
    apply("a");
    takeSnapshot();
    restart(new Machine(), 0);

    applier.loadHeader(snapshots, 1);
    assertThat(memory.sessions().usedBytes() + memory.retainedIds().usedBytes()).isPositive();

    close(true);
    assertThat(memory.sessions().usedBytes() + memory.retainedIds().usedBytes()).isZero();
  }

  @Test
  void anInstalledSnapshotHasThePositionTheTimeAndTheOutcomes() throws Exception {
    apply("a@7 no");
    takeSnapshot();
    restart(new Machine(), 0);

    applier.install(snapshots, 2, () -> events.add("installed"));
    applier.findOutcomes(
        List.of(new Proposal("a"), new Proposal("new"), new Proposal("no")),
        () -> events.add("searched"));

    assertThat(run()).isEqualTo("restore installed a~A no~CommandRejectedException searched");
    assertThat(applier.appliedPosition()).isEqualTo(2000);
    assertThat(applier.time().applied()).isEqualTo(Instant.ofEpochMilli(7));
  }

  @Test
  void theResultOfARequestIdCanBeLookedUp() {
    ByteString id = ByteString.copyFromUtf8("id");
    ByteString command = ByteString.copyFromUtf8("a");
    SessionCommand envelope = new SessionCommand(1, 1, 1, 0, 9, id, 0, null, command);
    Entry entry = Entry.newBuilder().setIndex(1).setTerm(TERM).build();
    applier.apply(List.of(new Item.Command(entry, 1000, 0, envelope, null)), done -> {});
    run();

    TestSubscriber<OutcomeRecord> found =
        subscribe(
            Mono.<OutcomeRecord>create(
                    sink ->
                        applier.findResult(
                            new Request<>(Request.Receiver.of(sink), Runnable::run, null, 0),
                            id,
                            Digests.of(command)))
                .flux());
    run();

    assertThat(found.getReceivedOnNext())
        .map(outcome -> outcome.getData().toStringUtf8())
        .containsExactly("A");
  }

  @Test
  void anInstalledSnapshotFailsTheSubscribersWithTheEntryThatTheyMiss() throws Exception {
    TestSubscriber<?> live = subscribe(applier.feed().live());
    apply("a");

    install(5, SnapshotHeader.newBuilder());
    run();

    assertThat(live.expectTerminalError())
        .isInstanceOfSatisfying(CompactedException.class, e -> assertThat(e.index()).isEqualTo(2));
  }

  @Test
  void aReaderOfTheLogCanStartAfterASnapshot() throws Exception {
    apply("a@7");
    takeSnapshot();
    apply("b");

    applier.feed().forgetBefore(2);

    assertThat(readLog(1001).getReceivedOnNext())
        .containsExactly(
            new Applied<>(2000, TERM, Instant.ofEpochMilli(7), 0, Optional.of("b"), null));
  }

  @Test
  void aFailedRestoreNamesTheSnapshot() throws Exception {
    Exception cause = failWithin("restore", new IOException());

    install(5, SnapshotHeader.newBuilder());

    assertThat(apply("a")).isEqualTo("restore failed");
    assertThat(failures.get(0)).hasMessageContaining("index 5").cause().isSameAs(cause);
  }

  @Test
  void aDamagedSnapshotIsNotRestoredAndNotBlamedOnTheStateMachine() throws Exception {
    install(5, SnapshotHeader.newBuilder());
    Files.writeString(snapshots.data(5), "other");

    assertThat(run()).isEqualTo("failed");
    assertThat(failures.get(0)).isInstanceOf(CorruptedDataException.class);
  }

  @Test
  void aCheckpointOnlySyncsTheStore() throws IOException {
    restart(new Store(), 0);

    capture(false);

    assertThat(runAll()).isEqualTo("sync");
    assertThat(snapshots.indexes()).containsExactly(0L);
  }

  @Test
  void aFailedCaptureDoesNotStopTheApplier() {
    failWithin("snapshot", new IOException());

    capture(true);

    assertThat(apply("a")).isEqualTo("snapshot notCaptured a flush done");
    assertThat(snapshotTasks).isEmpty();
  }

  // ---- closing

  /**
   * "work" queues a command and a read. "capture" leaves its writer waiting for "write". "no-sync"
   * makes the sync fail, and a number lets milliseconds pass.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a store is synced and closed        | open stop                 | open sync close closed
          unless it was never opened          | stop                      | closed
          it is not synced after a crash      | open crash                | open close closed
          nor after its own failure           | open fail stop            | open a failed close closed
          a failed sync still closes it       | open no-sync stop         | open sync close notClosed
          queued work is dropped              | open work stop            | open sync close closed
          a finished writer delays nothing    | open capture write stop   | open sync snapshot write sync close closed
          another is interrupted and awaited  | open capture stop 999 write | open sync snapshot sync InterruptedException close closed
          also if the sync fails              | open capture no-sync stop write | open sync snapshot sync InterruptedException close notClosed
          a hanging one keeps the store open  | open capture stop 1000 write | open sync snapshot sync retain closed InterruptedException close release
          without a store it is left behind   | memory capture stop 1000  | snapshot closed
          """)
  void closing(String name, String script, String expected) throws Exception {
    restart(new Store(), 0);

    for (String step : script.split(" ", -1)) {
      switch (step) {
        case "memory" -> restart(new Machine(), 0);
        case "open" -> applier.open(directory);
        case "stop", "crash" -> close(step.equals("stop"));
        case "no-sync" -> failWithin("sync", new IOException());
        case "fail" -> {
          failWithin("a", new IOException());
          submit("a");
        }
        case "work" -> {
          submit("a");
          read("query");
          continue;
        }
        case "capture" -> capture(true);
        case "write" -> snapshotTasks.remove().run();
        default -> replica.timers.advanceTimeBy(Duration.ofMillis(Long.parseLong(step)));
      }
      runTurns();
    }

    assertThat(run()).isEqualTo(expected);
  }

  // ---- fixtures

  /** Starts an applier before the first entry, given the position that its store has. */
  private void restart(Machine machine, long stored) throws IOException {
    NodeContext base = replica.node;
    NodeContext node =
        new NodeContext(
            base.settings(), group, base.ownId(), base.urls(), 1, replica, id -> directory, "");
    memory = new HostMemory(node.settings(), () -> 1);
    applier =
        new Applier<>(
            node,
            new Applier.Threads(pool, snapshotTasks::add, Runnable::run),
            new SessionBudget(node, memory, new LogLimiter()),
            pace,
            hasSessions,
            new UserCode<>(
                machine,
                Codec.STRING,
                Codec.of(ApplierTest::encodeResult, ByteString::toStringUtf8)),
            Mono.never(),
            failure -> {
              events.add("failed");
              failures.add(failure);
            });
    skips = new Skips(snapshots);
    applier.resumeAfter(0, stored, skips);
    log.clear();
  }

  private static ByteString encodeResult(@Nullable String result) {
    if (result == null || result.equals("ODD")) {
      throw new IllegalArgumentException(result);
    }
    return ByteString.copyFromUtf8(result);
  }

  private List<Item> items(String words) {
    List<Item> items = new ArrayList<>();
    for (String word : words.split(" ", -1)) {
      Entry.Builder entry = Entry.newBuilder().setIndex(log.size() + 1).setTerm(TERM);
      if (word.equals("-")) {
        items.add(
            new Item.RaftEntry(entry.build(), Members.NONE, () -> events.add("entryApplied")));
      } else if (word.startsWith("!") || word.startsWith("=")) {
        long millis = Long.parseLong(word.substring(1));
        entry.setData(
            word.startsWith("!")
                ? Timestamps.add(millis, ByteString.EMPTY)
                : Timestamps.reset(millis));
        items.add(new Item.Deadline(entry.build()));
      } else {
        String[] commands = word.split("[+]", -1);
        long position = Positions.of(entry.getIndex()) - commands.length;
        for (String command : commands) {
          String[] parts = command.replace("*", "").split("@", -1);
          ByteString bytes = ByteString.copyFromUtf8(parts[0]);
          SessionCommand envelope =
              new SessionCommand(
                  1, sequence(parts[0]), 1, 0, 9, ByteString.EMPTY, 0, caller, bytes);
          entry.setData(entry.getData().concat(envelope.encode()));
          long millis = parts.length > 1 ? Long.parseLong(parts[1]) : 0;
          Proposal local = command.startsWith("*") ? new Proposal(parts[0]) : null;
          items.add(new Item.Command(entry.build(), ++position, millis, envelope, local));
        }
      }
      log.add(entry.build());
    }
    return items;
  }

  private long sequence(String command) {
    sequences.putIfAbsent(command, sequences.size() + 1);
    return sequences.getOrDefault(command, 0);
  }

  /** Returns the first number of session 7, which expires after 10 ms. */
  private static SessionCommand.Caller caller() {
    return new SessionCommand.Caller(
        new GroupRequest.Session(7, 1, 1, 0), new SessionCommand.Limits(9, 9, 10));
  }

  private static StateMachine.Context context(long position, long millis, boolean awaited) {
    return new StateMachine.Context(position, TERM, Instant.ofEpochMilli(millis), awaited);
  }

  private void submit(String batches) {
    for (String batch : batches.split(", ", -1)) {
      applier.apply(items(batch), done -> events.add(done ? "done" : "more"));
    }
  }

  private String apply(String batches) {
    submit(batches);
    return run();
  }

  private Request<String> read(String name) {
    Request<String> request = new Request<>((result, failure) -> {}, Runnable::run, null, 0);
    request.withQuery(
        () -> {
          try {
            call(name);
          } catch (Exception e) {
            throw new AssertionError(e);
          }
          return name;
        });
    applier.read(List.of(request));
    return request;
  }

  private TestSubscriber<Applied<String, @Nullable Void>> readLog(long position) {
    MemoryStorage storage = new MemoryStorage();
    storage.append(log);
    var source =
        new FeedPages.Source(storage, true, entry -> SessionCommand.decode(entry.getData()));
    applier.pages().open(source, memory.feeds().share());
    TestSubscriber<Applied<String, @Nullable Void>> reader =
        subscribe(
            Feeds.events(
                applier.pages().from(position, true).map(FeedPages.Page::events),
                Codec.STRING,
                Schedulers.immediate()));
    run();
    return reader;
  }

  private void capture(boolean withData) {
    long index = log.size();
    applier.capture(
        withData,
        captured ->
            () -> {
              StateMachine.SnapshotWriter writer = captured.writer();
              try {
                snapshots.save(
                    index, captured.header().get(), writer == null ? null : writer::write);
              } catch (Exception e) {
                events.add(describe(null, e));
              }
            },
        e -> events.add("notCaptured"));
  }

  private String takeSnapshot() {
    capture(true);
    return runAll();
  }

  private void install(int index, SnapshotHeader.Builder header) throws Exception {
    snapshots.save(
        index, header.build().toByteString(), target -> Files.writeString(target, "data"));
    applier.install(snapshots, index, () -> events.add("installed"));
    while (log.size() < index) {
      log.add(Entry.getDefaultInstance());
    }
  }

  private void close(boolean clean) {
    applier
        .close(
            clean,
            () -> {
              events.add("retain");
              return () -> events.add("release");
            })
        .subscribe(null, e -> events.add("notClosed"), () -> events.add("closed"));
  }

  /** Runs the apply thread, and returns the events since the last run. */
  private String run() {
    runTurns();
    String result = String.join(" ", events);
    events.clear();
    return result;
  }

  /** Like {@link #run}, but also runs a snapshot's task. */
  private String runAll() {
    runTurns();
    snapshotTasks.remove().run();
    return run();
  }

  private void runTurns() {
    for (int i = 0; i < 100 && !turns.isEmpty(); i++) {
      turns.remove().run();
    }
    assertThat(turns).isEmpty();
  }

  private List<String> warningsOf(Class<?> source, Runnable submission) {
    try (LoggedLines lines = new LoggedLines(source)) {
      submission.run();
      run();
      return lines.take();
    }
  }

  private static <T> TestSubscriber<T> subscribe(Flux<T> flux) {
    return flux.subscribeWith(TestSubscriber.<T>create());
  }

  private static String describe(@Nullable Object result, @Nullable Throwable failure) {
    return failure == null ? String.valueOf(result) : failure.getClass().getSimpleName();
  }

  private Exception failWithin(String call, Exception cause) {
    within.put(
        call,
        () -> {
          throw cause;
        });
    return cause;
  }

  private void call(String event) throws Exception {
    events.add(event);
    within.getOrDefault(event, () -> {}).run();
  }

  private interface Step {
    void run() throws Exception;
  }

  private class Machine implements StateMachine<String, @Nullable String>, RaftEntryListener {
    @Override
    public @Nullable String apply(String command, Context context) throws Exception {
      contexts.add(context);
      call(command);
      if (command.equals("no")) {
        throw new CommandRejectedException("refused");
      }
      return command.equals("void") ? null : command.toUpperCase(Locale.ROOT);
    }

    @Override
    public Optional<Instant> nextDeadline() {
      return deadline;
    }

    @Override
    public void onDeadline(Context context) throws Exception {
      call("deadline");
    }

    @Override
    public void onRaftEntry(Entry entry, Members members) throws Exception {
      call("entry");
    }

    @Override
    public void flush() throws Exception {
      call("flush");
    }

    @Override
    public SnapshotWriter snapshot() throws Exception {
      call("snapshot");
      return target -> {
        call("write");
        Files.writeString(target, "data");
      };
    }

    @Override
    public void restore(Path snapshot) throws Exception {
      assertThat(snapshot).hasContent("data");
      call("restore");
    }
  }

  private final class Store extends Machine
      implements DurableStateMachine<String, @Nullable String> {
    static final long POSITION = 1999;

    @Override
    public long open(Path path) throws Exception {
      call("open");
      return POSITION;
    }

    @Override
    public void sync() throws Exception {
      call("sync");
    }

    @Override
    public void close() throws Exception {
      call("close");
    }
  }

  private final class Proposal implements LocalCommand {
    private final String command;

    Proposal(String command) {
      this.command = command;
    }

    @Override
    public @Nullable Outcome findIn(Sessions sessions) {
      return sessions.find(1, sequence(command), 0, null);
    }

    @Override
    public void applied(@Nullable Object result, @Nullable Throwable rejection) {
      events.add(command + "=" + describe(result, rejection));
    }

    @Override
    public void resolve(@Nullable Object result, @Nullable Throwable failure) {
      events.add(command + "~" + describe(result, failure));
    }

    @Override
    public void skip() {
      events.add(command + ":skipped");
    }
  }

  /** Queues each task of the apply pool as a turn. */
  private final class ManualThreads implements ElasticPool.Threads {
    @Override
    public void start(int thread, Runnable turn) {
      turns.add(turn);
    }

    @Override
    public Disposable schedule(Runnable task, long nanos) {
      return replica.timers.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void log(Consumer<Logger> line) {}

    @Override
    public long nanoTime() {
      return replica.nanoTime();
    }

    @Override
    public int maxBurst() {
      return 1;
    }

    @Override
    public String owner() {
      return "test";
    }
  }
}
