// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static io.raftwire.raftpb.MessageType.MsgAppResp;
import static io.raftwire.raftpb.MessageType.MsgVote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemoryTransport;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

@Timeout(120)
class RaftDriverTest {

  private static final ByteString MEGABYTE = ByteString.copyFrom(new byte[1 << 20]);

  @RegisterExtension final DriverLog log = new DriverLog();
  private final VirtualCluster cluster = new VirtualCluster();

  private static void delay(Member member, String stage, Mono<?> delay) {
    if (stage.equals("save")) {
      member.beforeSave = delay;
    } else {
      member.beforeApply = delay;
    }
  }

  private void assertAllCount(long commands) {
    assertThat(cluster.all()).allSatisfy(member -> assertThat(member.count).isEqualTo(commands));
  }

  @Test
  void oneCallIsOneEntryHoweverOftenItIsSubscribed() {
    cluster.found(3);
    RaftDriver raft = cluster.get(1).raft;
    Mono<Void> proposal = raft.propose(DATA);
    Mono<Void> withdrawn = raft.propose(DATA);
    withdrawn.subscribe().dispose();
    Disposable cancelled = proposal.subscribe();
    var joined = Mono.when(proposal, proposal).toFuture();
    cancelled.dispose();
    cluster.pass(3_000);
    assertThat(joined).isCompleted();
    assertThat(proposal.toFuture()).isCompleted();
    assertAllCount(1);

    withdrawn.repeat(2).blockLast();
    cluster.pass(200);
    assertAllCount(2);
  }

  @Test
  void aRetryRepeatsAChangeThatWasLost() {
    Member leader = cluster.elect(3);
    MemberId learner = MemberId.of(4);
    Mono<Void> change =
        cluster
            .get(2)
            .raft
            .proposeConfChange(ClusterChanges.addLearner(learner, VirtualCluster.url(4)));
    cluster.lost = message -> message.getType() == MessageType.MsgProp;
    change.block();
    cluster.lost = message -> false;
    change.block();
    assertThat(leader.members().learners()).containsExactly(learner);
  }

  @ParameterizedTest
  @ValueSource(strings = {"save", "apply"})
  void aLaterOnErrorContinueDoesNotMakeAFailedCallCountAsDone(String stage) {
    MemoryStorage storage = new MemoryStorage();
    RaftDriver raft = RaftDriver.builder(MemberId.of(1), storage).scheduler(cluster.time).build();
    Mono<Void> failing =
        Flux.just(1, 2).concatMap(row -> Mono.error(new IOException("disk full"))).then();
    var running =
        Mono.when(
                raft.saveWith(write -> stage.equals("save") ? failing : storage.save(write)),
                raft.applyWith(work -> stage.equals("apply") ? failing : Mono.empty()))
            .onErrorContinue((error, value) -> {})
            .toFuture();
    raft.bootstrap(List.of(MemberId.of(1))).onErrorComplete().subscribe();
    cluster.pass(3_000);

    assertThatThrownBy(() -> running.getNow(null)).hasRootCauseMessage("disk full");
  }

  @Test
  void aLaterOnErrorContinueDoesNotMakeASnapshotSkipAFailedStep() {
    MemoryStorage storage = new MemoryStorage();
    RaftDriver raft = RaftDriver.builder(MemberId.of(1), storage).scheduler(cluster.time).build();
    Mono<ByteString> rows =
        Flux.just("1", "unreadable").map(Long::valueOf).then(Mono.just(ByteString.EMPTY));
    Mono.when(
            raft.saveWith(storage::save),
            raft.applyWith(work -> Mono.empty()),
            raft.snapshotWith(
                commands -> true, at -> rows.flatMap(data -> storage.createSnapshot(at, data))))
        .onErrorContinue((error, value) -> {})
        .subscribe();
    raft.bootstrap(List.of(MemberId.of(1))).block();
    cluster.pass(3_000);

    assertThat(log.warnings).anyMatch(line -> line.contains("a snapshot has failed"));
    assertThat(storage.firstIndex()).isOne();
  }

  @Test
  void aFollowersProposalIsAppliedEverywhere() {
    cluster.elect(3);
    cluster.get(3).raft.propose(DATA).block();
    assertThat(cluster.get(3).count).isOne();
    cluster.pass(200);
    assertAllCount(1);
  }

  @Test
  void requestsWaitForALeader() {
    cluster.found(3);
    RaftDriver raft = cluster.get(2).raft;
    List<CompletableFuture<?>> requests =
        List.of(
            raft.propose(DATA).toFuture(),
            raft.proposeConfChange(ClusterChanges.remove(MemberId.of(3))).toFuture(),
            raft.readIndex().toFuture(),
            raft.query(() -> 0).toFuture());
    assertThat(requests).noneMatch(CompletableFuture::isDone);
    cluster.pass(2_000);
    assertThat(requests).allSatisfy(request -> assertThat(request).isCompleted());
    assertThat(cluster.get(1).count).isOne();
    assertThat(cluster.get(1).members().voters()).hasSize(2);
  }

  @Test
  void theRoleTheLeaderAndTheMembersAreLogged() {
    cluster.elect(2);
    assertThat(log.infos)
        .containsSubsequence(
            "1: the cluster has the voters [1, 2] at {1=http://member-1:1, 2=http://member-2:1}",
            "1: became LEADER in term 2",
            "2: follows the leader 1 in term 2");
    assertThat(log.infos).filteredOn(line -> line.startsWith("1: the cluster")).hasSize(1);
    assertThat(log.warnings).isEmpty();
  }

  @Test
  void theProposalsOfOneBurstShareAnAppend() {
    Member leader = cluster.elect(2);
    leader.sent.clear();
    cluster.time.schedule(
        () -> Flux.range(0, 100).flatMap(i -> leader.raft.propose(DATA)).subscribe());
    assertThat(leader.sent.get(0).getEntriesCount()).isEqualTo(100);
  }

  @Test
  void writesThatArriveDuringASaveAreMerged() {
    Member leader = cluster.elect(3);
    leader.saved.clear();
    leader.beforeSave = leader.delay(1_000);
    leader.write(100);
    cluster.pass(1_000);
    assertThat(leader.saved).extracting(write -> write.entries().size()).containsExactly(1, 99);
  }

  @Test
  void aMergedWriteOmitsTheEntriesThatANewLeaderHasReplaced() {
    // The response to an empty probe would wait for the write.
    cluster.settings = config -> config.emptyProbes(false);
    Member former = cluster.elect(3);
    long index = former.storage.lastIndex();
    former.partitioned = true;
    former.saved.clear();
    former.beforeSave = former.delay(4_500);
    former.write(3);
    cluster.pass(3_000);
    former.partitioned = false;
    cluster.pass(7_000);
    assertThat(former.saved.get(1).entries())
        .extracting(Entry::getIndex, Entry::getTerm)
        .containsExactly(tuple(index + 1, 3L));
  }

  @Test
  void anApplyWithAHighCostForEachCallStillGetsLargeBatches() {
    Member leader = cluster.elect(1);
    leader.beforeApply = leader.delay(4_000);
    leader.applied.clear();
    leader.write(300);
    cluster.pass(20_000);
    assertThat(leader.applied)
        .extracting(work -> work.commands().size())
        .containsExactly(1, 2, 16, 226, 55);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 25, 99, 150, 1_000, 2_500})
  void aBacklogOfSlowCommandsCausesNoElection(int millis) {
    Member leader = cluster.elect(3);
    leader.burst(1_000);
    cluster.pass(2_000);
    cluster.all().forEach(member -> member.commandMillis = millis);
    for (int burst = 0; burst < 3; burst++) {
      leader.burst(300);
      cluster.pass(300L * millis + 5_000);
    }
    assertAllCount(1_900);
    assertThat(leader.status().term()).isEqualTo(2);
    assertThat(log.warnings).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, 200", "10, 100", "1000, 25"})
  void slowCommandsThatDirectlyFollowCheapOnesCauseNoElection(int cheap, int millis) {
    Member leader = cluster.elect(3);
    for (int burst = 0; burst < 3; burst++) {
      leader.burst(cheap);
      cluster.pass(200);
    }
    cluster.all().forEach(member -> member.commandMillis = millis);
    leader.burst(300);
    cluster.pass(300L * millis + 5_000);
    assertAllCount(3L * cheap + 300);
    assertThat(leader.status().term()).isEqualTo(2);
  }

  @Test
  void aLargeWriteMayTakeLongerThanASmallOne() {
    Member leader = cluster.elect(3);
    leader.saveMillisPerEntry = 500;
    Flux.range(0, 15).flatMap(i -> leader.raft.propose(MEGABYTE)).subscribe();
    cluster.pass(15_000);
    assertAllCount(15);
    assertThat(leader.status().term()).isEqualTo(2);
  }

  @Test
  void aCallWithoutCommandsDoesNotMakeASlowStageLookFast() {
    cluster.elect(3);
    cluster.all().forEach(member -> member.commandMillis = 4_500);
    for (int i = 0; i < 6; i++) {
      cluster.get(2).write(1);
      cluster.pass(15_000);
    }
    assertAllCount(6);
    assertThat(cluster.get(2).status().term()).isEqualTo(3);
  }

  @Test
  void aTransferOnSlowDisksDoesNotSplitTheVote() {
    Member leader = cluster.elect(5);
    cluster.all().forEach(member -> member.beforeSave = member.delay(1_600));
    leader.write(1);
    cluster.pass(5_000);
    leader.raft.transferLeadership().subscribe();
    cluster.pass(3_500);
    assertThat(cluster.all()).filteredOn(Member::leads).singleElement().isNotSameAs(leader);
  }

  @Test
  void aTransferThatHasFailedHoldsUpNoProposal() {
    Member leader = cluster.elect(3);
    cluster.lost = message -> message.getType() == MessageType.MsgTimeoutNow;
    var written = leader.raft.transferLeadership().then(leader.raft.propose(DATA)).toFuture();
    cluster.pass(2_100);
    assertThat(written).isCompleted();
  }

  @Test
  void aFastMemberWaitsForTheVotesOfSlowOnes() {
    cluster.elect(3);
    for (Member member : cluster.all()) {
      member.stop();
      member.beforeSave = member.id.value() == 1 ? Mono.empty() : member.delay(3_500);
      member.start();
    }
    cluster.pass(30_000);
    assertThat(cluster.all()).anyMatch(Member::leads);
  }

  @Test
  void aMemberThatHasLostItsLogTerminatesWithTheRemedy() {
    cluster.elect(3).write(5);
    Member member = cluster.get(2);
    member.stop();
    member.storage = new MemoryStorage();
    member.start();
    cluster.pass(100);
    assertThatThrownBy(() -> member.running.getNow(null))
        .hasMessageContaining("the log has lost acknowledged entries (last index 0, expected")
        .hasMessageContaining("Remove the member, and add one with a new id");
  }

  @Test
  void aLeaderThatCommitsNothingSaysWhyItStepsDown() {
    Member leader = cluster.elect(3);
    cluster.lost = message -> message.getFrom() == 1 && message.getEntriesCount() > 0;
    leader.write(1);
    cluster.pass(9_000);
    assertThat(cluster.get(2).leads()).isTrue();
    assertThat(log.warnings).singleElement().asString().startsWith("1: no entry reaches a quorum");
  }

  @Test
  void theCancellationOfTheLastSubscriberOfTheMessagesTerminatesTheDriver() {
    RaftDriver raft =
        RaftDriver.builder(MemberId.of(1), new MemoryStorage()).scheduler(cluster.time).build();
    var stage = raft.applyWith(work -> Mono.empty()).then().toFuture();
    Disposable sending = raft.messages().subscribe();
    raft.messages().subscribe().dispose();
    assertThat(stage).isNotDone();
    sending.dispose();
    assertThat(stage).isCompleted();
  }

  @Test
  void messagesWithoutASubscriberAreReportedUntilOneArrives() {
    MemoryStorage storage = new MemoryStorage();
    RaftDriver raft = RaftDriver.builder(MemberId.of(1), storage).scheduler(cluster.time).build();
    Mono.when(raft.saveWith(storage::save), raft.applyWith(work -> Mono.empty())).subscribe();
    raft.bootstrap(List.of(MemberId.of(1), MemberId.of(2))).block();
    cluster.pass(60_000);
    assertThat(log.warnings)
        .singleElement()
        .asString()
        .startsWith("1: messages() has had no subscriber");
    var message = raft.messages().next().toFuture();
    cluster.pass(3_000);
    assertThat(message).isCompleted();
  }

  @Test
  void aVoteAndAnAcknowledgementWaitForTheirWrite() {
    cluster.elect(3);
    Member follower = cluster.get(2);
    follower.beforeSave = Mono.never();
    follower.sent.clear();
    cluster.get(1).write(1);
    follower.raft.transferLeadership(follower.id).block();
    Member candidate = cluster.get(3);
    candidate.beforeSave = Mono.never();
    cluster.get(1).raft.transferLeadership(candidate.id).block();
    cluster.pass(500);
    assertThat(follower.sent(MsgAppResp)).isZero();
    assertThat(candidate.status().term()).isEqualTo(3);
    assertThat(candidate.sent(MsgVote)).isZero();
  }

  @ParameterizedTest
  @CsvSource({"save, 1, 1500", "save, 2, 1500", "apply, 1, 3000", "apply, 2, 3000"})
  void aSlowStageCausesNoElectionAndLosesNoCommand(String stage, int id, int millis) {
    Member leader = cluster.elect(3);
    delay(cluster.get(id), stage, leader.delay(millis));
    cluster.get(3).write(1_000);
    assertThat(cluster.get(3).count).isEqualTo(1_000);
    cluster.pass(20_000);
    assertAllCount(1_000);
    assertThat(leader.status().term()).isEqualTo(2);
    assertThat(log.warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {900, 1_500, 2_500, 4_500})
  void membersWhoseDisksAreAllSlowElectALeaderAndKeepIt(int millis) {
    cluster.found(3);
    cluster.all().forEach(member -> member.beforeSave = member.delay(millis));
    cluster.pass(30_000);
    cluster.get(2).write(1_000);
    cluster.pass(20_000);
    assertAllCount(1_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"save", "apply"})
  void aLeaderWhoseStageHangsStepsDownUntilItProceeds(String stage) {
    Member leader = cluster.elect(3);
    Sinks.Empty<Void> released = Sinks.empty();
    delay(leader, stage, released.asMono());
    leader.write(1);
    cluster.pass(60_000);
    assertThat(cluster.get(2).leads()).isTrue();
    assertThat(log.warnings)
        .singleElement()
        .asString()
        .startsWith("1: the " + stage + " stage has not");

    released.tryEmitEmpty();
    cluster.pass(1_000);
    cluster.get(2).raft.transferLeadership(leader.id).block();
    assertThat(leader.leads()).isTrue();
    assertAllCount(1);
  }

  @Test
  void aPauseOfAllMembersCountsAsOneTick() {
    Member leader = cluster.elect(3);
    leader.sent.clear();
    cluster.pauseAll(30_000);
    assertThat(leader.sent).hasSizeLessThanOrEqualTo(2);
    cluster.pass(5_000);
    assertThat(leader.status().term()).isEqualTo(2);
  }

  @Test
  void aStageWithoutASubscriberIsReported() {
    MemoryStorage storage = new MemoryStorage();
    RaftDriver.builder(MemberId.of(1), storage)
        .scheduler(cluster.time)
        .build()
        .saveWith(storage::save)
        .subscribe();
    cluster.pass(10_000);
    assertThat(log.warnings)
        .singleElement()
        .asString()
        .contains("the apply stage has had no subscriber");
  }

  @ParameterizedTest
  @ValueSource(strings = {"save", "apply"})
  void anErrorThatReactorDoesNotSignalFailsTheStages(String stage) {
    Member leader = cluster.elect(3);
    delay(
        leader,
        stage,
        Mono.fromRunnable(
            () -> {
              throw new NoClassDefFoundError("of the application");
            }));
    leader.write(1);
    assertThatThrownBy(() -> leader.running.getNow(null))
        .hasCauseInstanceOf(NoClassDefFoundError.class);
    leader.stop();
  }

  @Test
  void theStagesTerminateAfterTheCallInProgress() {
    Member leader = cluster.elect(1);
    leader.beforeApply = leader.delay(2_000);
    leader.write(1);
    leader.stop();
    assertThat(leader.running).isNotDone();
    cluster.pass(2_000);
    assertThat(leader.running).isCompleted();
    assertThat(leader.count).isOne();
  }

  @Test
  void theErrorOfACallThatOutlastsTheStopIsLogged() {
    Member leader = cluster.elect(1);
    leader.beforeSave = leader.delay(2_000).then(Mono.error(new IOException("broken")));
    leader.write(1);
    leader.stop();
    cluster.pass(2_000);
    assertThat(log.warnings).containsExactly("1: the Raft driver has failed");
  }

  @Test
  void theStagesTerminateAlthoughACallHangs() {
    Member leader = cluster.elect(1);
    leader.beforeApply = Mono.never();
    leader.write(1);
    leader.stop();
    cluster.pass(6_000);
    assertThat(leader.running).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(strings = {"save", "apply"})
  void proposalsWaitInOrderWhileTheBacklogIsFull(String stage) {
    Member leader = cluster.elect(3);
    Sinks.Empty<Void> released = Sinks.empty();
    // Without the followers' writes, nothing commits.
    (stage.equals("save") ? List.of(cluster.get(2), cluster.get(3)) : List.of(leader))
        .forEach(member -> delay(member, stage, released.asMono()));
    List<ByteString> proposals =
        IntStream.range(0, 50)
            .mapToObj(i -> ByteString.copyFromUtf8("" + i).concat(MEGABYTE))
            .toList();
    AtomicInteger accepted = new AtomicInteger();
    Flux.fromIterable(proposals)
        .flatMap(data -> leader.raft.propose(data).doOnSuccess(done -> accepted.incrementAndGet()))
        .subscribe();
    leader.raft.propose(DATA).subscribe().dispose();
    cluster.pass(3_000);
    assertThat(accepted).hasValue(16);

    released.tryEmitEmpty();
    cluster.pass(1_000);
    assertThat(
            leader.applied.stream().flatMap(work -> work.commands().stream()).map(Entry::getData))
        .isEqualTo(proposals);
  }

  @Test
  void aFollowerWhoseApplyHangsAcceptsABoundedBacklog() {
    Member leader = cluster.elect(3);
    Member follower = cluster.get(3);
    follower.beforeApply = follower.delay(20_000);
    long before = follower.storage.lastIndex();
    Flux.range(0, 100).concatMap(i -> leader.raft.propose(MEGABYTE)).blockLast();
    cluster.pass(19_000);
    assertThat(leader.count).isEqualTo(100);
    // The appends that the leader has held back arrive together, and at most 4 MiB are in flight.
    assertThat(follower.storage.lastIndex() - before).isBetween(16L, 20L);

    follower.beforeApply = Mono.empty();
    cluster.pass(10_000);
    assertAllCount(100);
  }

  @Test
  void aProposalThatTheTransportCannotCarryIsRefused() {
    Member leader = cluster.elect(1);
    leader.raft.bind(new MemoryTransport());
    StepVerifier.create(leader.raft.propose(ByteString.copyFrom(new byte[16 << 20])))
        .verifyErrorMessage(
            "size of the proposal: 16777216 (expected: 1 to 16776960 bytes, by maxMessageBytes of the transport of member 1)");
    StepVerifier.create(leader.raft.propose(ByteString.EMPTY))
        .verifyError(IllegalArgumentException.class);
    leader.write(1);
    assertAllCount(1);
  }

  @Test
  void aReadWaitsUntilItsIndexIsApplied() {
    Member leader = cluster.elect(3);
    Member follower = cluster.get(3);
    follower.beforeApply = follower.delay(1_000);
    leader.write(50);
    var seen = follower.raft.readIndex().map(index -> follower.count).toFuture();
    cluster.pass(5_000);
    assertThat(seen).isCompletedWithValue(50L);
  }

  @Test
  void aPartitionedLeaderConfirmsNoRead() {
    Member leader = cluster.elect(3);
    leader.partitioned = true;
    var read = leader.raft.readIndex().toFuture();
    cluster.pass(5_000);
    cluster.get(2).write(1);
    assertThat(read).isNotDone();
    leader.partitioned = false;
    cluster.pass(1_000);
    assertThat(read).isCompletedWithValue(cluster.get(2).status().commit());
  }

  @Test
  void aLeaderTransfersToALiveVoterAndLosesNoForwardedProposal() {
    Member leader = cluster.elect(5);
    cluster.get(5).stop();
    cluster.all().forEach(member -> member.beforeSave = member.delay(30));
    cluster.get(2).write(100);
    var transfer = leader.raft.transferLeadership().toFuture();
    cluster.get(2).write(3);
    cluster.pass(500);
    assertThat(transfer).isCompleted();
    leader.stop();
    cluster.get(2).write(1);
    cluster.pass(200);
    assertThat(cluster.get(2).count).isEqualTo(104);
  }

  @Test
  void aTransferCompletesAtOnceIfThereIsNothingToTransfer() {
    Member leader = cluster.elect(1);
    assertThat(leader.raft.transferLeadership().toFuture()).isCompleted();
    assertThat(cluster.get(2).start().raft.transferLeadership().toFuture()).isCompleted();
    leader.stop();
    assertThat(leader.raft.transferLeadership().toFuture()).isCompleted();
  }

  @Test
  void aTransferThatFailsCompletesWithAWarning() {
    Member leader = cluster.elect(3);
    leader.partitioned = true;
    var transfer = leader.raft.transferLeadership().toFuture();
    cluster.pass(2_100);
    assertThat(transfer).isCompleted();
    assertThat(log.warnings).singleElement().asString().contains("no other member has taken");
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "cancel", "reported error", "thrown error", "scheduler"})
  void everyTerminationFailsThePendingRequests(String how) {
    AtomicInteger broken = new AtomicInteger();
    cluster.settings = config -> config.listener(event -> assertThat(broken).hasValue(0));
    Member leader = cluster.elect(3);
    leader.partitioned = true;
    List<CompletableFuture<?>> pending = new ArrayList<>();
    pending.add(leader.raft.readIndex().toFuture());
    pending.add(Mono.defer(() -> leader.raft.propose(MEGABYTE)).repeat().then().toFuture());
    pending.add(leader.raft.members().then().toFuture());
    assertThat(pending).noneMatch(CompletableFuture::isDone);

    switch (how) {
      case "stop" -> leader.stop();
      case "cancel" -> leader.running.cancel(false);
      case "reported error" -> leader.raft.reportError(new IOException("reported"));
      case "thrown error" -> {
        broken.set(1);
        pending.add(leader.raft.campaign().toFuture());
      }
      default -> cluster.time.dispose();
    }
    pending.add(leader.raft.propose(DATA).toFuture());
    for (CompletableFuture<?> request : pending) {
      assertThatThrownBy(() -> request.getNow(null))
          .hasCauseInstanceOf(DriverStoppedException.class);
    }
    assertThat(leader.running).isDone();
    assertThat(leader.running.isCompletedExceptionally()).isEqualTo(!how.equals("stop"));
    leader.stop();
  }

  @Test
  void misuseFailsOnlyItsCaller() {
    Member leader = cluster.elect(1);
    StepVerifier.create(leader.raft.saveWith(leader.storage::save))
        .verifyErrorMessage("the save stage allows only one subscriber");
    RaftDriver.Builder other = RaftDriver.builder(MemberId.of(2), new MemoryStorage());
    assertThatThrownBy(() -> other.build().bind(new MemoryTransport()))
        .hasMessage("id of the transport: 1 (expected: 2)");
    assertThatThrownBy(() -> other.config(config -> config.applied(7)).build())
        .hasMessageStartingWith("applied: 7");
    RaftDriver.Builder large = RaftDriver.builder(leader.id, new MemoryStorage());
    assertThatThrownBy(
            () ->
                large
                    .config(c -> c.maxAppendBytes(8 << 20).maxInflightBytes(8 << 20))
                    .build()
                    .bind(new MemoryTransport()))
        .hasMessageStartingWith("maxMessageBytes of the transport: 16777216");
    leader.write(1);
    assertAllCount(1);
  }
}
