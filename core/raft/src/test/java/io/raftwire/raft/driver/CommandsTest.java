// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static io.raftwire.raftpb.MessageType.MsgApp;
import static io.raftwire.raftpb.MessageType.MsgProp;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.SendOutcome;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raft.internal.driver.CommandEntry;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

@Timeout(60)
class CommandsTest {

  @RegisterExtension final DriverLog log = new DriverLog();
  private final VirtualCluster cluster = new VirtualCluster();

  @BeforeEach
  void useCommands() {
    cluster.usesCommands = true;
  }

  private static CompletableFuture<Long> propose(Member member, String command) {
    return member.commands.propose(ByteString.copyFromUtf8(command)).toFuture();
  }

  /** Proposes commands in one task, so that they wait together. */
  private List<CompletableFuture<Long>> proposeAll(Member member, int count, String suffix) {
    List<CompletableFuture<Long>> results = new ArrayList<>();
    cluster.time.schedule(
        () -> IntStream.range(0, count).forEach(i -> results.add(propose(member, i + suffix))));
    return results;
  }

  private static void assertFailed(CompletableFuture<?> result, boolean indeterminate, String why) {
    assertThatThrownBy(() -> result.getNow(null))
        .cause()
        .hasMessageContaining(why)
        .isInstanceOfSatisfying(
            CommandFailedException.class,
            failure -> assertThat(failure.isIndeterminate()).isEqualTo(indeterminate));
  }

  @Test
  void anEntryHasItsTermItsIdAndItsCommands() {
    ByteString data =
        CommandEntry.encode(new CommandEntry.Header(2, -2, 7, 5), List.of(DATA, ByteString.EMPTY));
    assertThat(HexFormat.of().formatHex(data.toByteArray()))
        .isEqualTo(
            "c1 0000000000000002 fffffffffffffffe 0000000000000007 0000000000000005 00000002 00000004 64617461 00000000"
                .replace(" ", ""));
    Entry.Builder entry = Entry.newBuilder().setData(data);
    assertThat(CommandEntry.commands(entry.setTerm(2).build()))
        .containsExactly(DATA, ByteString.EMPTY);
    assertThat(CommandEntry.commands(entry.setTerm(3).build())).isEmpty();
  }

  @Test
  void waitingCommandsShareEntriesAndEachGetsItsOwnResult() {
    Member leader = cluster.elect(3);
    Member follower = cluster.get(2);
    proposeAll(follower, 100, "");
    long before = leader.storage.lastIndex();
    List<CompletableFuture<Long>> results = proposeAll(follower, 1_000, " again");
    for (int i = 0; i < results.size(); i++) {
      assertThat(follower.values.get(results.get(i).getNow(0L).intValue() - 1))
          .isEqualTo(i + " again");
    }
    assertThat(leader.storage.lastIndex() - before).isLessThan(20);
  }

  @Test
  void eachCommandHasItsOwnPositionOnAllMembersAndInAReplay() {
    Member leader = cluster.elect(3);
    Member follower = cluster.get(2);
    proposeAll(follower, 3_000, "");
    List<Long> positions = List.copyOf(leader.positions);

    assertThat(leader.storage.lastIndex()).isLessThan(1_000);
    assertThat(positions).hasSize(3_000).doesNotHaveDuplicates().isSorted();
    assertThat(positions.getLast()).isEqualTo(1000 * leader.storage.lastIndex());
    assertThat(follower.positions).isEqualTo(positions);

    follower.stop();
    follower.positions.clear();
    follower.start();
    cluster.pass(1_000);
    assertThat(follower.positions).isEqualTo(positions);
  }

  @Test
  void anEntryIsBoundedInBytes() {
    Member leader = cluster.elect(1);
    proposeAll(leader, 100, "");
    assertThat(proposeAll(leader, 100, "x".repeat(100_000))).allMatch(CompletableFuture::isDone);
    assertThat(leader.storage.entries(1, leader.storage.lastIndex() + 1, Long.MAX_VALUE))
        .allSatisfy(entry -> assertThat(entry.getData().size()).isLessThanOrEqualTo(256 << 10));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aCommandThatIsLostWithItsLeaderIsProposedAgain(int proposer) {
    Member leader = cluster.elect(3);
    leader.partitioned = true;
    var result = propose(cluster.get(proposer), "once");
    cluster.pass(3_000);
    leader.partitioned = false;
    cluster.pass(1_000);
    assertThat(result).isCompletedWithValue(1L);
    assertThat(cluster.all())
        .allSatisfy(member -> assertThat(member.values).containsExactly("once"));
  }

  @Test
  void aProposalThatArrivesInALaterTermIsSkipped() {
    Member leader = cluster.elect(3);
    List<Message> late = new ArrayList<>();
    cluster.lost = message -> message.getType() == MsgProp && late.isEmpty() && late.add(message);
    var result = propose(cluster.get(3), "once");
    leader.raft.transferLeadership(MemberId.of(3)).block();
    long before = cluster.get(3).storage.lastIndex();
    leader.raft.process(late.get(0)).block();
    cluster.pass(1_000);
    assertThat(cluster.get(3).storage.lastIndex()).isEqualTo(before + 1);
    assertThat(result).isCompletedWithValue(1L);
    assertThat(cluster.all())
        .allSatisfy(member -> assertThat(member.values).containsExactly("once"));
  }

  @Test
  void aCommandThatASnapshotMayIncludeIsNotProposedAgain() {
    Member leader = cluster.elect(3);
    cluster.lost = message -> message.getTo() == 3 && message.getType() == MsgApp;
    var result = propose(cluster.get(3), "once");
    cluster.get(3).partitioned = true;
    leader.raft.transferLeadership(MemberId.of(2)).block();
    cluster.pass(3_000);
    cluster.get(2).snapshot().block();
    cluster.lost = message -> false;
    cluster.get(3).partitioned = false;
    cluster.pass(2_000);
    assertFailed(result, true, "a snapshot may include the command; its outcome is unknown");
    assertThat(cluster.all()).allSatisfy(member -> assertThat(member.count).isOne());
  }

  @Test
  void aCommandThatASnapshotHasCoveredFailsSoonWithinTheTerm() {
    Member leader = cluster.elect(3);
    cluster.lost = message -> message.getTo() == 3 && message.getType() == MsgApp;
    var result = propose(cluster.get(3), "covered");
    cluster.get(3).partitioned = true;
    cluster.pass(2_500);
    leader.snapshot().block();
    cluster.lost = message -> false;
    cluster.get(3).partitioned = false;
    cluster.pass(2_000);
    assertFailed(result, true, "a snapshot may include the command");
  }

  @Test
  void aTimeoutSaysWhetherTheCommandMayBeApplied() {
    Member leader = cluster.elect(3);
    leader.partitioned = true;
    var sent = propose(leader, "sent");
    cluster.pass(3_000);
    var waiting = propose(leader, "waiting");
    cluster.pass(6_900);
    assertThat(sent).isNotDone();
    cluster.pass(400);
    assertFailed(sent, true, "timed out");
    assertThat(waiting).isNotDone();
    cluster.pass(3_000);
    assertFailed(waiting, false, "it has no effect");

    leader.partitioned = false;
    cluster.pass(1_000);
    assertThat(propose(leader, "later")).isCompletedWithValue(1L);
  }

  @Test
  void aRepetitionDoesNotRestartTheTimeout() {
    Member leader = cluster.elect(3);
    cluster.lost = message -> message.getType() == MsgProp;
    var result = propose(cluster.get(3), "lost");
    cluster.pass(8_000);
    leader.raft.transferLeadership(MemberId.of(2)).block();
    cluster.pass(1_900);
    assertThat(cluster.get(3).sent(MsgProp)).isEqualTo(2);
    cluster.pass(400);
    assertFailed(result, true, "timed out");
  }

  @Test
  void aRetryAfterTheTimeoutGetsTheResultOfASlowApply() {
    cluster.elect(3);
    Member follower = cluster.get(3);
    follower.commandMillis = 25_000;
    var result = follower.commands.propose(DATA).retry(2).toFuture();
    cluster.pass(30_000);
    assertThat(result).isCompletedWithValue(1L);
    assertThat(cluster.all()).allSatisfy(member -> assertThat(member.count).isOne());
  }

  @Test
  void aLostCommandThatHasTimedOutIsProposedAgainOnlyForASubscriber() {
    Member leader = cluster.elect(3);
    List<Message> late = new ArrayList<>();
    cluster.lost = message -> message.getType() == MsgProp && late.add(message);
    Mono<Long> proposal = cluster.get(3).commands.propose(DATA);
    var first = proposal.toFuture();
    cluster.pass(60_000);
    assertFailed(first, true, "timed out");

    cluster.lost = message -> false;
    cluster.pass(11_000);
    late.forEach(message -> leader.raft.process(message).block());
    assertThat(leader.count).isZero();
    assertThat(proposal.toFuture()).isCompletedWithValue(1L);
    assertThat(leader.count).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRetryWithinTheTermIsAppliedOnceWhicheverEntryArrivesFirst(boolean originalFirst) {
    Member leader = cluster.elect(3);
    List<Message> late = new ArrayList<>();
    cluster.lost = message -> message.getType() == MsgProp && late.add(message);
    var result = cluster.get(3).commands.propose(DATA).retry(1).toFuture();
    cluster.pass(11_000);

    cluster.lost = message -> false;
    leader.raft.process(late.remove(originalFirst ? 0 : 1)).block();
    leader.raft.process(late.remove(0)).block();
    cluster.pass(200);
    assertThat(result).isCompletedWithValue(1L);
    assertThat(cluster.all()).allSatisfy(member -> assertThat(member.count).isOne());
  }

  @Test
  void commandsThatAreLostWithoutAReportHoldUpNoLaterOneForGood() {
    cluster.elect(3);
    cluster.lost = message -> message.getType() == MsgProp;
    for (int i = 0; i < 300; i++) {
      propose(cluster.get(3), "lost");
    }
    cluster.pass(15_000);
    cluster.lost = message -> false;
    var later = propose(cluster.get(3), "later");
    cluster.pass(10_000);
    assertThat(later).isCompletedWithValue(1L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCommandThatASnapshotMayIncludeIsNotProposedByARetry(boolean newTerm) {
    Member leader = cluster.elect(3);
    Member follower = cluster.get(3);
    cluster.lost = message -> message.getTo() == 3 && message.getType() == MsgApp;
    var result = follower.commands.propose(DATA).retry(5).toFuture();
    follower.partitioned = true;
    if (newTerm) {
      leader.raft.transferLeadership(MemberId.of(2)).block();
    }
    cluster.pass(3_000);
    cluster.get(newTerm ? 2 : 1).snapshot().block();
    cluster.lost = message -> false;
    follower.partitioned = false;
    cluster.pass(10_000);
    assertFailed(result, true, "a snapshot may include the command");
    assertThat(cluster.all()).allSatisfy(member -> assertThat(member.count).isOne());
  }

  @Test
  void aSubscriptionAfterAWithdrawalProposesTheCommand() {
    cluster.found(3);
    Mono<Long> proposal = cluster.get(2).commands.propose(DATA);
    proposal.subscribe().dispose();
    cluster.pass(3_000);
    assertThat(cluster.get(2).count).isZero();
    assertThat(proposal.toFuture()).isCompletedWithValue(1L);

    cluster.get(2).stop();
    assertThat(proposal.toFuture()).isCompletedWithValue(1L);
  }

  @Test
  void theCallersFailAtOnceWhenTheMemberTerminates() {
    Member leader = cluster.elect(3);
    leader.partitioned = true;
    var sent = propose(leader, "sent");
    cluster.pass(3_000);
    var waiting = propose(leader, "waiting");
    leader.stop();
    assertFailed(sent, true, "terminated");
    assertFailed(waiting, false, "terminated");
    assertFailed(propose(leader, "later"), false, "terminated");
  }

  @Test
  void aCancellationWithdrawsACommandThatWaits() {
    cluster.found(3);
    Disposable cancelled = cluster.get(2).commands.propose(DATA).subscribe();
    var kept = propose(cluster.get(2), "kept");
    cancelled.dispose();
    cluster.pass(3_000);
    assertThat(kept).isCompletedWithValue(1L);
    assertThat(cluster.get(1).values).containsExactly("kept");
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 64 << 10})
  void aFollowerHasABoundedAmountInFlight(int bytes) {
    cluster.elect(3);
    Member follower = cluster.get(3);
    Sinks.Empty<Void> released = Sinks.empty();
    cluster.all().forEach(member -> member.beforeSave = released.asMono());
    List<CompletableFuture<Long>> results = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      results.add(propose(follower, "x".repeat(bytes)));
    }
    assertThat(follower.sent(MsgProp)).isEqualTo(bytes == 10 ? 256 : 64);
    released.tryEmitEmpty();
    cluster.pass(200);
    assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
    assertThat(follower.count).isEqualTo(400);
  }

  @Test
  void aBacklogOfSlowCommandsInSharedEntriesCausesNoElection() {
    Member leader = cluster.elect(3);
    cluster.all().forEach(member -> member.commandMillis = 100);
    for (int burst = 0; burst < 3; burst++) {
      proposeAll(leader, 300, "");
      cluster.pass(35_000);
    }
    assertThat(leader.status().term()).isEqualTo(2);
    assertThat(log.warnings).isEmpty();
  }

  @Test
  void slowCommandsThatDirectlyFollowManyQuickOnesCauseNoElection() {
    Member leader = cluster.elect(3);
    for (int burst = 0; burst < 5; burst++) {
      proposeAll(leader, 2_048, "");
    }
    cluster.all().forEach(member -> member.commandMillis = 10);
    proposeAll(leader, 2_048, "");
    cluster.pass(30_000);
    assertThat(leader.status().term()).isEqualTo(2);
  }

  @Test
  void commandsThatTimeOutUnderOverloadDoNotPileUpInTheLog() {
    cluster.elect(3);
    Member follower = cluster.get(2);
    cluster.all().forEach(member -> member.commandMillis = 10);
    Disposable producer =
        Flux.range(0, Integer.MAX_VALUE)
            .flatMap(i -> follower.commands.propose(DATA).onErrorComplete(), 2_048)
            .subscribe();
    cluster.pass(120_000);
    producer.dispose();
    var query = follower.raft.query(() -> 0).toFuture();
    // What the producer had in flight takes 20 seconds.
    cluster.pass(25_000);
    assertThat(query).isCompleted();
  }

  @Test
  void commandsThatAreLostWithAConnectionAreSentAgain() {
    Member leader = cluster.elect(3);
    Member follower = cluster.get(2);
    cluster.lost = message -> message.getType() == MsgProp;
    var results = IntStream.range(0, 300).mapToObj(i -> propose(follower, "lost")).toList();
    follower.raft.reportUnreachable(leader.id);
    cluster.lost = message -> false;
    cluster.pass(200);
    assertThat(results).allMatch(result -> result.getNow(0L) > 0);
    assertThat(leader.count).isEqualTo(300);
  }

  @Test
  void onlyTheProposalThatTheTransportHasRefusedIsSentAgain() {
    cluster.elect(3);
    Member follower = cluster.get(2);
    List<Message> sent = new ArrayList<>();
    cluster.lost = message -> message.getType() == MsgProp && sent.add(message);
    var inTransit = propose(follower, "in transit");
    var refused = propose(follower, "refused");
    follower.raft.reportDropped(sent.get(1), SendOutcome.FULL);
    cluster.lost = message -> false;
    cluster.pass(200);
    assertThat(refused).isCompletedWithValue(1L);
    assertThat(inTransit).isNotDone();
  }

  @Test
  void theRepetitionsOfAProposalBackOff() {
    Member leader = cluster.elect(3);
    List<Message> sent = new ArrayList<>();
    cluster.lost = message -> message.getType() == MsgProp && sent.add(message);
    propose(cluster.get(2), "lost");
    for (int tick = 0; tick < 30; tick++) {
      cluster.get(2).raft.reportUnreachable(leader.id);
      cluster.pass(100);
    }
    assertThat(sent).hasSizeBetween(5, 8);
  }

  @Test
  void aProposalThatArrivesAgainInItsTermIsAppliedOnce() {
    Member leader = cluster.elect(3);
    List<Message> sent = new ArrayList<>();
    cluster.lost = message -> message.getType() == MsgProp && !sent.add(message);
    propose(cluster.get(2), "first");
    propose(cluster.get(2), "second");
    propose(cluster.get(3), "of another member");
    assertThat(sent).hasSize(3).allSatisfy(message -> leader.raft.process(message).block());
    assertThat(leader.count).isEqualTo(3);
  }

  private RaftDriver soleVoter() {
    return RaftDriver.builder(MemberId.of(1), storage).scheduler(cluster.time).build();
  }

  private final MemoryStorage storage = new MemoryStorage();

  private void lead(RaftDriver raft, Mono<Void> applying) {
    Mono.when(raft.saveWith(storage::save), applying).onErrorComplete().subscribe();
    raft.bootstrap(List.of(MemberId.of(1))).block();
    cluster.pass(2_000);
  }

  @Test
  void commandsThatASnapshotMayIncludeHoldUpNoLaterOne() {
    Member leader = cluster.elect(3);
    Member follower = cluster.get(3);
    cluster.lost = message -> message.getTo() == 3 && message.getType() == MsgApp;
    for (int i = 0; i < 256; i++) {
      propose(follower, "in the snapshot");
    }
    follower.partitioned = true;
    cluster.pass(3_000);
    leader.snapshot().block();
    cluster.lost = message -> false;
    follower.partitioned = false;
    cluster.pass(2_000);
    assertThat(propose(follower, "later")).isCompletedWithValue(257L);
  }

  @Test
  void aResultArrivesOnlyAfterItsCallHasCompleted() {
    RaftDriver raft = soleVoter();
    Commands<ByteString, String> commands = Commands.create(raft, bytes -> bytes);
    Mono<Void> transaction = Mono.delay(Duration.ofMillis(100), cluster.time).then();
    lead(
        raft,
        raft.applyWith(
            work -> {
              commands
                  .in(work)
                  .forEach(
                      command -> command.complete(command.value().isEmpty() ? null : "result"));
              return transaction;
            }));
    cluster.pass(1_000);
    var result = commands.propose(DATA).toFuture();
    var empty = commands.propose(ByteString.EMPTY).toFuture();
    cluster.pass(99);
    assertThat(result).isNotDone();
    cluster.pass(101);
    assertThat(result).isCompletedWithValue("result");
    assertThat(empty).isCompletedWithValue(null);
  }

  @Test
  void aCommandThatTheStageSkipsHasNoResult() {
    RaftDriver raft = soleVoter();
    Commands<ByteString, String> commands = Commands.create(raft, bytes -> bytes);
    lead(raft, raft.applyWith(work -> Mono.empty()));
    assertFailed(commands.propose(DATA).toFuture(), true, "has set no result");
  }

  @Test
  void aCommandThatCannotBeDecodedNeverReachesTheLog() {
    RaftDriver raft = soleVoter();
    Commands<Long, Long> commands =
        Commands.create(raft, bytes -> Long.valueOf(bytes.toStringUtf8()));
    lead(raft, raft.applyWith(work -> Mono.empty()));
    long before = storage.lastIndex();
    StepVerifier.create(commands.propose(DATA))
        .verifyErrorMessage("the command is invalid: For input string: \"data\"");
    assertThat(storage.lastIndex()).isEqualTo(before);
  }

  @Test
  void misuseFailsOnlyItsCaller() {
    Member leader = cluster.elect(1);
    StepVerifier.create(leader.raft.propose(DATA)).verifyError(IllegalStateException.class);
    assertThatThrownBy(() -> Commands.create(leader.raft, bytes -> bytes))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> Commands.create(soleVoter(), bytes -> bytes, Duration.ZERO))
        .hasMessage("timeout: PT0S (expected: positive)");
    assertThat(Flux.range(0, 3).concatMap(i -> leader.commands.propose(DATA)).blockLast())
        .isEqualTo(3);
  }

  @Test
  void aLogOfPlainProposalsIsNotMisread() {
    cluster.usesCommands = false;
    Member member = cluster.elect(1);
    member.write(1);
    member.write(1);
    member.stop();
    cluster.usesCommands = true;
    member.start();
    cluster.pass(2_000);
    assertThatThrownBy(() -> member.running.getNow(null))
        .hasMessageContaining("the entry at index 3 was not proposed by Commands");
  }
}
