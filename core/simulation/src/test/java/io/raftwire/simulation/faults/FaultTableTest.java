// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.faults;

import static io.raftwire.simulation.faults.FaultCluster.nanos;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.raftwire.MemberId;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.faults.FaultCluster.Cut;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives each fault to a cluster of nodes and to a composed service, and expects the same outcome
 * from both. A new rule of Raft gets a row in {@link #table}.
 *
 * <p>Time is virtual, and its unit is the election timeout. A seed determines the whole run. The
 * system property {@code raftwire.faults.seeds} sets the number of seeds for each row, and {@code
 * raftwire.faults.trace} prints every message.
 */
class FaultTableTest {

  private static final int SEEDS = Integer.getInteger("raftwire.faults.seeds", 2);

  // An election takes up to two election timeouts, and a split vote repeats it.
  private static final int ELECTION = 6;

  // A hung stage or a stalled replication has to be noticed first.
  private static final int STALL = 8;

  /** A fault and its outcome, as a script for a healthy cluster of some size. */
  record Row(String name, int size, Consumer<FaultCluster> script) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static List<Row> table() {
    List<Row> rows = new ArrayList<>();

    // Members
    rows.add(new Row("the leader crashes", 3, FaultTableTest::leaderCrashes));
    rows.add(
        new Row("the leader crashes under 16 writers", 3, c -> underWriters(c, c.leader::crash)));
    rows.add(
        new Row(
            "the leader stops under 16 writers",
            3,
            c -> underWriters(c, () -> c.attempt(c.leader.service.stop()))));
    rows.add(new Row("a follower crashes", 3, FaultTableTest::followerCrashes));
    rows.add(new Row("a thrifty leader's faster follower crashes", 3, FaultTableTest::thrifty));
    rows.add(new Row("the leader stops", 3, FaultTableTest::leaderStops));
    rows.add(new Row("the leader stops during a restore", 3, c -> leaderStopsDuringRestore(c, 0)));
    rows.add(
        new Row(
            "the leader stops during the other's restore", 3, c -> leaderStopsDuringRestore(c, 1)));
    rows.add(
        new Row("a follower is briefly away during a snapshot", 3, FaultTableTest::briefAbsence));
    rows.add(new Row("a follower is away for long", 3, FaultTableTest::longAbsence));

    // Disks and state machines
    rows.add(new Row("a follower restarts from an old copy", 3, FaultTableTest::oldCopy));
    rows.add(
        new Row("a follower restarts with an empty directory", 3, FaultTableTest::emptyStorage));
    rows.add(
        new Row("a follower is emptied beside a dead leader", 3, FaultTableTest::emptiedVoter));
    rows.add(new Row("the only voter has a slow disk", 3, FaultTableTest::slowVoter));
    rows.add(new Row("each write to any disk takes 3 timeouts", 3, c -> slowDisks(c, 3)));
    rows.add(new Row("each write to any disk takes 6 timeouts", 3, c -> slowDisks(c, 6)));
    rows.add(new Row("both followers' disks hang", 3, FaultTableTest::followersHang));
    for (Pool pool : List.of(Pool.LOG, Pool.APPLY)) {
      rows.add(new Row("the leader hangs in " + pool, 3, c -> leaderHangs(c, pool)));
      rows.add(new Row("a follower hangs in " + pool, 3, c -> followerHangs(c, pool)));
    }
    rows.add(new Row("slow commands form a backlog", 3, FaultTableTest::backlog));

    // Links
    rows.add(new Row("one MsgReadIndex is lost", 3, FaultTableTest::lostRead));
    rows.add(new Row("a follower's link breaks briefly", 3, FaultTableTest::briefCut));
    for (Cut cut : Cut.values()) {
      rows.add(new Row("the leader is cut off, " + cut, 3, c -> leaderIsCutOff(c, cut)));
      rows.add(new Row("a follower is cut off, " + cut, 3, c -> followerIsCutOff(c, cut)));
      rows.add(new Row("a chain of three, " + cut, 3, c -> chain(c, cut)));
      rows.add(new Row("the leader keeps one of four followers, " + cut, 5, c -> chain(c, cut)));
    }
    rows.add(new Row("only one follower's links remain", 5, FaultTableTest::quorumLoss));
    rows.add(
        new Row(
            "only an outdated follower's links remain", 5, FaultTableTest::constrainedElection));
    rows.add(
        new Row("the leader's large entry on thin links", 3, c -> largeEntry(c, c.leader, 10)));
    rows.add(
        new Row("a follower's large entry on thin links", 3, c -> largeEntry(c, c.follower(0), 7)));
    rows.add(new Row("more commands than thin links carry", 3, FaultTableTest::overload));
    rows.add(new Row("a slow snapshot for a voter of the quorum", 3, FaultTableTest::slowSnapshot));
    return rows;
  }

  static Stream<Arguments> cases() {
    List<Named<BiFunction<FaultCluster, MemberId, Service>>> kinds =
        List.of(named("node", NodeService::new), named("composed", ComposedService::new));
    return table().stream().flatMap(row -> kinds.stream().map(kind -> Arguments.of(row, kind)));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("cases")
  void hasItsOutcome(Row row, BiFunction<FaultCluster, MemberId, Service> kind) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      try (FaultCluster cluster = new FaultCluster(seed, row.size(), kind)) {
        cluster.start();
        row.script().accept(cluster);
        cluster.assertNoFailure();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  // ---- members

  private static void leaderCrashes(FaultCluster c) {
    c.leader.crash();
    c.assertMajorityServesAfter(ELECTION);
  }

  /** The writers use the followers. None of their writes fails, and none is applied twice. */
  private static void underWriters(FaultCluster c, Runnable fault) {
    AtomicBoolean writing = new AtomicBoolean(true);
    CompletableFuture<Void> writers =
        Flux.range(0, 16)
            .flatMap(i -> c.write(c.follower(i % 2), 0).repeat(writing::get))
            .then()
            .toFuture();
    c.run(0.02);
    fault.run();
    c.run(0.02);
    writing.set(false);

    c.await("the writes", ELECTION, Mono.fromFuture(writers));
    c.followers.forEach(c::assertEachWriteAppliedOnce);
  }

  private static void followerCrashes(FaultCluster c) {
    c.follower(0).crash();
    c.assertMajorityServesAfter(0);
    c.assertNoElection();
  }

  /** The slower follower gets the same entries in fewer appends, and then completes the quorum. */
  private static void thrifty(FaultCluster c) {
    Member fast = c.follower(0);
    Member deferred = c.follower(1);
    deferred.thread(Pool.LOG).slowDown(nanos(0.002));
    IntSummaryStatistics toFast = new IntSummaryStatistics();
    IntSummaryStatistics toDeferred = new IntSummaryStatistics();
    c.leader.loses =
        m -> {
          if (m.getEntriesCount() > 0) {
            (m.getTo() == fast.id.value() ? toFast : toDeferred).accept(m.getEntriesCount());
          }
          return false;
        };
    c.await("the writes", 1, c.write(c.leader, 0).repeat(99).then());
    c.run(0.02);
    assertThat(toDeferred.getSum()).as("entries").isEqualTo(toFast.getSum());
    assertThat(toDeferred.getCount()).as("appends").isLessThan(toFast.getCount() / 2);

    CompletableFuture<Void> writes = c.write(c.leader, 0).repeat(99).then().toFuture();
    c.run(0.003);
    assertThat(writes).isNotDone();
    fast.crash();
    c.await("the writes after the crash", 1, Mono.fromFuture(writes));
    c.assertEachWriteAppliedOnce(deferred);
    c.assertNoElection();
  }

  /** The leader transfers the leadership, so the others do not wait for an election timeout. */
  private static void leaderStops(FaultCluster c) {
    c.attempt(c.leader.service.stop());
    c.await("a successor", 0.5, () -> c.followers.stream().anyMatch(Member::leads));
    c.await("the leader has stopped", 2, () -> !c.leader.isRunning());
    c.assertMajorityServesAfter(0);
  }

  /** The successor is the follower that can serve, whichever of the two that is. */
  private static void leaderStopsDuringRestore(FaultCluster c, int index) {
    Member restoring = c.follower(index);
    Member ready = c.follower(1 - index);
    c.await("a snapshot", 1, restoring.service.snapshot());
    restoring.crash();
    restoring.start();
    restoring.thread(Pool.APPLY).hang();
    c.run(10);

    c.attempt(c.leader.service.stop());
    c.await(ready + " leads", 1, ready::leads);
    restoring.thread(Pool.APPLY).resume();
    c.await("a write", 2, c.write(ready));
  }

  private static void briefAbsence(FaultCluster c) {
    missCommandsAndSnapshot(c, 3);
    assertThat(c.transfers).as("snapshot transfers").isZero();
  }

  private static void longAbsence(FaultCluster c) {
    missCommandsAndSnapshot(c, 3 * Service.CATCH_UP_ENTRIES);
    assertThat(c.transfers).as("snapshot transfers").isOne();
  }

  private static void missCommandsAndSnapshot(FaultCluster c, int commands) {
    Member away = c.follower(0);
    compactWithout(c, away, commands);
    away.start();
    c.await("the follower catches up", 3, c.read(away));
    c.assertNoElection();
  }

  private static void compactWithout(FaultCluster c, Member away, int commands) {
    away.crash();
    c.run(commands > Service.CATCH_UP_ENTRIES ? 10 : 0.3);
    c.writeCommands(commands);
    c.await("a snapshot", 1, c.leader.service.snapshot());
    c.run(0.2);
  }

  // ---- disks and state machines

  /** Otherwise the two followers would form a majority that lacks acknowledged writes. */
  private static void oldCopy(FaultCluster c) {
    Member restored = c.follower(0);
    Member behind = c.follower(1);
    restored.crash();
    Runnable restore = restored.service.copyStorage();
    restored.start();
    c.await("a read after the restart", 3, c.read(restored));
    c.leader.loses = m -> m.getType() == MessageType.MsgApp && m.getTo() == behind.id.value();
    c.writeCommands(5);

    restored.crash();
    restore.run();
    restored.start();
    assertThat(c.awaitFailure(restored, 2)).hasMessageContaining("lost acknowledged entries");
    c.leader.crash();
    c.attempt(c.read(behind));
    c.run(2 * ELECTION);
    assertThat(behind.leads()).as("the member without the writes leads").isFalse();
  }

  private static void emptyStorage(FaultCluster c) {
    Member emptied = c.follower(0);
    emptied.crash();
    emptied.service.emptyStorage();
    emptied.start();
    assertThat(c.awaitFailure(emptied, 2))
        .hasMessageMatching("(?s).*(lost acknowledged entries|another directory).*");
    c.assertMajorityServesAfter(0);
    c.assertNoElection();
  }

  /** Only the dead leader still has the latest writes, so the others must wait for it. */
  private static void emptiedVoter(FaultCluster c) {
    Member emptied = c.follower(0);
    Member behind = c.follower(1);
    behind.crash();
    c.writeCommands(5);
    c.leader.crash();
    emptied.crash();
    emptied.service.emptyStorage();
    emptied.start();
    behind.start();
    c.attempt(c.read(behind));
    c.run(3 * ELECTION);
    assertThat(behind.leads()).as("the member without the writes leads").isFalse();

    emptied.crash();
    c.leader.start();
    c.await("a leader", ELECTION, () -> c.leader.leads() || behind.leads());
    c.assertEachWriteAppliedOnce(behind);
  }

  /** One member is dead. The one with the longer log must wait for the vote of a slow one. */
  private static void slowVoter(FaultCluster c) {
    Member fast = c.follower(0);
    Member slow = c.follower(1);
    c.isolate(slow, Cut.BOTH_WAYS);
    c.writeCommands(1);
    c.leader.crash();
    slow.thread(Pool.LOG).slowDown(nanos(3));
    c.heal(fast, slow);

    // If the slow member campaigns first, it writes the missing entry, and two votes of its own.
    c.await("a leader", 12, () -> fast.leads() || slow.leads());
    assertCommits(c, 15);
  }

  private static void slowDisks(FaultCluster c, int timeouts) {
    c.members.forEach(member -> member.thread(Pool.LOG).slowDown(nanos(timeouts)));
    c.leader.crash();

    // An election and a commit each wait for two writes, and split votes repeat the election.
    assertCommits(c, 15 * timeouts);
  }

  // One write suffices, however often the leader changes again.
  private static void assertCommits(FaultCluster c, int timeouts) {
    c.await("a write", timeouts, Mono.firstWithSignal(c.followers.stream().map(c::write).toList()));
  }

  private static void followersHang(FaultCluster c) {
    c.followers.forEach(member -> member.thread(Pool.LOG).hang());
    c.attempt(c.write(c.leader));
    c.await("the leader steps down", STALL + 2, () -> !c.leader.leads());

    c.followers.forEach(member -> member.thread(Pool.LOG).resume());
    c.assertMajorityServesAfter(ELECTION);
  }

  private static void leaderHangs(FaultCluster c, Pool pool) {
    c.leader.thread(pool).hang();
    c.assertMajorityServesAfter(STALL + ELECTION);
    assertThat(c.leader.leads()).as("the hung member leads").isFalse();
  }

  private static void followerHangs(FaultCluster c, Pool pool) {
    c.follower(0).thread(pool).hang();
    c.assertMajorityServesAfter(0);
    c.assertNoElection();
  }

  /** Each command is quick, but a burst of them takes 15 election timeouts to apply. */
  private static void backlog(FaultCluster c) {
    c.commandNanos = nanos(0.05);
    for (int burst = 0; burst < 2; burst++) {
      for (int i = 0; i < 300; i++) {
        c.attempt(c.write(c.leader, 0));
        c.run(0.002);
      }
      c.await("the last write of a burst", 16, c.write(c.leader, 0));
      c.await("a read after the burst", 1, c.read(c.leader));
    }
    c.assertNoElection();
  }

  // ---- links

  private static void lostRead(FaultCluster c) {
    AtomicInteger requests = new AtomicInteger();
    Member via = c.follower(0);
    via.loses = m -> m.getType() == MessageType.MsgReadIndex && requests.incrementAndGet() == 1;
    c.await("the read", 2, c.read(via));
    assertThat(requests).hasValueGreaterThan(1);
  }

  /** The term stays, so only a repetition can save the commands that the follower has forwarded. */
  private static void briefCut(FaultCluster c) {
    Member via = c.follower(0);
    CompletableFuture<Void> writers =
        Flux.range(0, 16).flatMap(i -> c.write(via, 0).repeat(3)).then().toFuture();
    c.run(0.0005);
    c.cut(via, c.leader, Cut.BOTH_WAYS);
    c.run(0.3);
    assertThat(writers).isNotDone();
    c.heal(via, c.leader);

    c.await("the writes", 3, Mono.fromFuture(writers));
    c.assertEachWriteAppliedOnce(via);
    c.assertNoElection();
  }

  /** With LARGE_OUTBOUND, the heartbeats arrive and the entries do not, as with a wrong MTU. */
  private static void leaderIsCutOff(FaultCluster c, Cut cut) {
    c.isolate(c.leader, cut);
    assertRecovers(c, cut);
  }

  private static void followerIsCutOff(FaultCluster c, Cut cut) {
    c.isolate(c.follower(0), cut);
    c.assertMajorityServesAfter(0);
    c.assertNoElection();
  }

  /** The leader loses all followers but one, which keep their links to each other. */
  private static void chain(FaultCluster c, Cut cut) {
    c.followers.stream().skip(1).forEach(follower -> c.cut(c.leader, follower, cut));
    assertRecovers(c, cut);
  }

  private static void assertRecovers(FaultCluster c, Cut cut) {
    switch (cut) {
      case BOTH_WAYS, OUTBOUND, INBOUND -> c.assertMajorityServesAfter(2 + ELECTION);
      case LARGE_BOTH_WAYS, LARGE_OUTBOUND -> c.assertMajorityServesAfter(STALL + ELECTION);
      // The leader commits, but forwarded commands are lost. Only a node probes its links, and
      // moves the leadership to a member that all can reach.
      case LARGE_INBOUND -> c.assertServesAfter(ELECTION, 1);
    }
  }

  private static void quorumLoss(FaultCluster c) {
    c.cutAllBut(c.follower(0));
    c.assertMajorityServesAfter(2 + ELECTION);
  }

  /** The only member that reaches a majority lacks an entry, and has lost the leader too. */
  private static void constrainedElection(FaultCluster c) {
    Member hub = c.follower(0);
    c.cut(c.leader, hub, Cut.BOTH_WAYS);
    c.writeCommands(1);
    c.cutAllBut(hub);
    c.assertMajorityServesAfter(2 + ELECTION);
  }

  /** Bytes in transit are progress, although nothing commits for longer than a stall may last. */
  private static void largeEntry(FaultCluster c, Member via, int timeoutsPerLink) {
    c.limitBandwidth(8000);
    int links = via.equals(c.leader) ? 1 : 2;
    c.await("the write", links * timeoutsPerLink + 2, c.write(via, timeoutsPerLink * 8000));
    c.assertNoElection();
  }

  /** Offers twice what the links carry. At least 80 % of their bandwidth must be of use. */
  private static void overload(FaultCluster c) {
    c.limitBandwidth(8 * 4000);
    AtomicInteger succeeded = new AtomicInteger();
    for (int i = 0; i < 16 * 16; i++) {
      c.attempt(c.write(c.leader, 4000).doOnSuccess(none -> succeeded.incrementAndGet()));
      c.run(1.0 / 16);
    }
    assertThat(succeeded).hasValueGreaterThanOrEqualTo(16 * 8 * 80 / 100);
    c.assertNoElection();
  }

  /** Nothing can commit until the snapshot has arrived, and another leader would not help. */
  private static void slowSnapshot(FaultCluster c) {
    Member behind = c.follower(0);
    c.leader.snapshotBandwidth = 64 << 10;
    c.snapshotBytes = 12 * (64 << 10);
    compactWithout(c, behind, 3 * Service.CATCH_UP_ENTRIES);
    behind.start();
    c.run(1);
    c.follower(1).crash();

    c.await("a write", 14, c.write(c.leader));
    c.assertNoElection();
    assertThat(c.transfers).as("snapshot transfers").isOne();
  }
}
