// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call.EMPTY;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call.PENDING;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.LARGE;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.entry;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.learner;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.put;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.remove;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.urls;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.voter;
import static io.raftwire.raftpb.MessageType.MsgApp;
import static io.raftwire.raftpb.MessageType.MsgAppResp;
import static io.raftwire.raftpb.MessageType.MsgHeartbeat;
import static io.raftwire.raftpb.MessageType.MsgHeartbeatResp;
import static io.raftwire.raftpb.MessageType.MsgPreVote;
import static io.raftwire.raftpb.MessageType.MsgPreVoteResp;
import static io.raftwire.raftpb.MessageType.MsgProp;
import static io.raftwire.raftpb.MessageType.MsgReadIndex;
import static io.raftwire.raftpb.MessageType.MsgSnap;
import static io.raftwire.raftpb.MessageType.MsgTimeoutNow;
import static io.raftwire.raftpb.MessageType.MsgTransferLeader;
import static io.raftwire.raftpb.MessageType.MsgVote;
import static io.raftwire.raftpb.MessageType.MsgVoteResp;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.Raft.SnapshotStatus;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.concurrent.Permits;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.proto.Notice.KindCase;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.proto.ProposalCheck;
import io.raftwire.raft.node.internal.proto.QuiescenceSignal;
import io.raftwire.raft.node.internal.proto.SnapshotHeader;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** After {@code lead} or {@code follow}, the term is 2, and the log is applied up to index 4. */
class ReadyLoopTest {

  private static final MemberId ONE = MemberId.of(1);
  private static final MemberId TWO = MemberId.of(2);
  private static final MemberId THREE = MemberId.of(3);
  private static final Member LEAVING = new Member(ONE, urls(1), false, false, true, 1, 0, 0);

  @AutoClose private final ScriptedReplica replica = new ScriptedReplica();

  // ---- elections

  @ParameterizedTest
  @CsvSource({"0, false, 0", "3, false, 0", "1, false, 13", "0, true, 4"})
  void theFounderWhoseTurnItIsCampaignsAtOnce(long group, boolean foreign, int ticks) {
    replica.group = group;
    replica.randomTicks = 3;
    (foreign ? replica.foreign() : replica).start();

    assertThat(ticksUntilPreVote()).isEqualTo(ticks);
  }

  @Test
  void thatFounderRetriesAtEachTickForTwoElectionTimeouts() {
    replica.start();
    replica.tick(19);
    assertThat(replica.sent(MsgPreVote))
        .filteredOn(sent -> sent.getTo() == 2)
        .hasSizeGreaterThan(19);

    replica.tick(10);

    assertThat(replica.sent(MsgPreVote)).filteredOn(sent -> sent.getTo() == 2).hasSize(1);
  }

  @Test
  void aSoleVoterLeadsWithoutWaitingForATickAlsoAfterARestart() {
    replica.founders = List.of(voter(1));
    replica.start();

    replica.restart();

    assertThat(replica.status().readyToLead()).isTrue();
    assertThat(replica.status().term()).isEqualTo(3);
  }

  @Test
  void aVoteRequestLeavesOnlyAfterItsTermIsWrittenAndTheTimerWaitsForThat() {
    replica.start();
    replica.hold(Pool.LOG);
    grantPreVote();
    replica.tick(15);
    assertThat(replica.sent(MsgVote)).isEmpty();
    assertThat(replica.status().role()).isEqualTo(RaftRole.CANDIDATE);

    replica.release(Pool.LOG);

    assertThat(replica.sent(MsgVote)).extracting(Message::getTo).containsExactly(2L, 3L);
  }

  @ParameterizedTest
  @CsvSource({"false, 21", "true, 10"})
  void aLateVoteLengthensTheCampaignsUntilALeaderIsElected(boolean elected, int ticks) {
    replica.start();
    grantPreVote();
    replica.tick(6);
    replica.receive(replica.from(2, MsgVoteResp).setReject(true));
    if (elected) {
      replica.receive(replica.from(3, MsgHeartbeat));
    }
    replica.tick(10);

    grantPreVote();

    assertThat(ticksUntilPreVote()).isEqualTo(ticks);
  }

  @Test
  void aPreVoteIsWithheldDuringThePromiseOfAnEarlierStart() {
    replica.settings.electionTimeout(Duration.ofSeconds(3));
    replica.follow();
    replica.settings.electionTimeout(Duration.ofSeconds(1));

    replica.restart();

    assertThat(ticksUntilPreVote()).isEqualTo(30);
  }

  @Test
  void aPreVoteLapsesOnceTheMemberHasSupportedARivalWithALowerId() {
    replica.id = 3;
    replica.start();
    replica.tick(10);
    replica.receive(replica.from(1, MsgPreVote).setTerm(2).setIndex(3).setLogTerm(1));
    grantPreVote();
    assertThat(replica.status().role()).isEqualTo(RaftRole.PRE_CANDIDATE);

    replica.tick(10);
    grantPreVote();

    assertThat(replica.status().role()).isEqualTo(RaftRole.CANDIDATE);
  }

  @ParameterizedTest
  @CsvSource({"false, CANDIDATE", "true, FOLLOWER"})
  void aFollowerTakesOverUnlessItsHostIsStopping(boolean stopping, RaftRole role) {
    replica.follow();
    if (stopping) {
      replica.host().running.markStopping();
    }

    replica.receive(replica.from(2, MsgTimeoutNow));

    assertThat(replica.status().role()).isEqualTo(role);
  }

  @ParameterizedTest
  @CsvSource({"nothing, 5", "the log, 4", "the volume, 4"})
  void theEntriesOfARejectedPreVoteAreTakenUnlessSomethingIsFull(String full, long lastIndex) {
    replica.start();
    if (full.equals("the log")) {
      replica.hold(Pool.LOG);
    }
    Message.Builder rejection = replica.from(2, MsgPreVoteResp).setReject(true).setLogTerm(1);
    replica.receive(rejection.setIndex(3).addEntries(replica.entry(LARGE).setIndex(4).setTerm(1)));
    if (full.equals("the volume")) {
      replica.leaveSpace(0);
    }

    rejection.setIndex(4).setEntries(0, replica.entry("a").setIndex(5).setTerm(1));
    replica.receive(rejection);
    replica.release(Pool.LOG);

    assertThat(replica.log().lastIndex()).isEqualTo(lastIndex);
  }

  // ---- replication

  @ParameterizedTest
  @CsvSource({"false, 2", "true, 0"})
  void onlyASingleNodeAnnouncesItsCommitIndexBeforeTheNextHeartbeat(boolean onHost, int notices) {
    (onHost ? replica.onHost() : replica).lead();
    replica.propose("a");

    assertThat(commitNotices()).hasSize(notices);
  }

  @Test
  void aCommitNoticeFollowsTheLeadersOwnLateWriteAndAFollowersLateResponse() {
    replica.lead();
    replica.silence(3);
    replica.hold(Pool.LOG);
    replica.propose("a");
    assertThat(commitNotices()).isEmpty();

    replica.release(Pool.LOG);
    assertThat(commitNotices()).extracting(Message::getTo).containsExactly(2L);

    replica.receive(replica.from(3, MsgAppResp).setIndex(5));
    assertThat(commitNotices())
        .extracting(Message::getTo, PeerMessages::extension)
        .containsExactly(tuple(3L, HeartbeatExtension.getDefaultInstance()));
  }

  @Test
  void aSilentFollowerIsSentHalfOfTheGroupsMemoryAtMost() {
    replica.limits.put("batch bytes", 1024);
    replica.onHost().lead();
    replica.silence(3);

    proposeKilobytes(20);

    assertThat(replica.sent(MsgApp))
        .filteredOn(append -> append.getTo() == 3 && append.getEntriesCount() > 0)
        .hasSize(8);
  }

  @Test
  void aFollowerWhoseAppendsWereDroppedIsProbedAndCatchesUpWithoutFurtherTicks() {
    replica.limits.put("batch bytes", 1024);
    replica.lead();
    replica.refused = message -> message.getTo() == 3;
    proposeKilobytes(10);
    assertThat(progress(3).state()).isEqualTo(PeerProgress.State.PROBE);

    replica.refused = message -> false;
    replica.tick();

    assertThat(progress(3).match()).isEqualTo(14);
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 0"})
  void anUnreachablePeerIsProbedAndOnASingleNodeItsLinkToo(boolean onHost, int probes) {
    (onHost ? replica.onHost() : replica).lead();

    replica.mailbox().reportUnreachable(THREE);

    assertThat(progress(2).state()).isEqualTo(PeerProgress.State.REPLICATE);
    assertThat(progress(3).state()).isEqualTo(PeerProgress.State.PROBE);
    assertThat(replica.sent(KindCase.PROBE)).hasSize(probes);
  }

  @Test
  void aFollowerDropsAppendsWhileItsLogIsFullAndRecordsThoseWithEntries() {
    replica.follow();
    replica.hold(Pool.LOG);
    replica.append(LARGE);
    Message.Builder append = replica.nextAppend(replica.entry("a"));
    replica.receive(append.clone().clearEntries());
    assertThat(replica.recorder.events).doesNotContain(Event.APPEND_DROPPED);

    replica.receive(append);
    replica.release(Pool.LOG);

    assertThat(replica.sent(MsgAppResp)).extracting(Message::getIndex).containsExactly(5L);
    assertThat(replica.recorder.events).containsOnlyOnce(Event.APPEND_DROPPED);
  }

  @ParameterizedTest
  @CsvSource({"60000, 3", "30000, 0"})
  void anAppendNeedsSpaceOnTheVolumeOnlyForItsBurst(long space, int responses) {
    replica.follow();
    Message.Builder append = replica.nextAppend(replica.entry(LARGE));
    replica.receive(append);
    replica.sent(MsgAppResp);
    replica.leaveSpace(space);

    for (int i = 0; i < 3; i++) {
      replica.receive(append);
    }

    assertThat(replica.sent(MsgAppResp)).hasSize(responses);
  }

  @Test
  void aMemberThatHasLostAcknowledgedEntriesStops() {
    replica.follow();

    replica.receive(replica.from(2, MsgHeartbeat).setCommit(5));

    assertThat(replica.termination()).hasMessageContaining("lost acknowledged entries");
  }

  @Test
  void anEntryLeavesTheCacheOnceItIsAppliedAndAllActiveFollowersHaveIt() {
    replica.lead();
    replica.propose("a");
    assertThat(replica.log().isEvicted(5)).isTrue();
    replica.acknowledging.remove(3L);
    replica.propose("b");
    assertThat(replica.log().isEvicted(6)).isFalse();

    replica.receive(replica.from(3, MsgAppResp).setIndex(6));
    replica.tick();

    assertThat(replica.log().isEvicted(6)).isTrue();
  }

  // ---- heartbeats and health

  @ParameterizedTest
  @CsvSource({"false, 4", "true, 0"})
  void aHeartbeatHasTheLeadersIndexesUnlessTheClusterIsForeign(boolean foreign, long index) {
    (foreign ? replica.foreign() : replica).lead();

    replica.tick();

    assertThat(replica.sent(MsgHeartbeat))
        .map(PeerMessages::extension)
        .extracting(HeartbeatExtension::getReadIndex, HeartbeatExtension::getAppliedIndex)
        .containsOnly(tuple(index, index));
  }

  @Test
  void aResponseThatConfirmsAReadHasTheFollowersPromise() {
    replica.follow();

    replica.receive(replica.from(2, MsgHeartbeat).setContext(ByteString.copyFromUtf8("read")));

    assertThat(replica.sent(MsgHeartbeatResp))
        .map(PeerMessages::extension)
        .extracting(HeartbeatExtension::getPromiseNanos, HeartbeatExtension::getLagging)
        .containsExactly(tuple(900_000_000L, false));
  }

  @Test
  void aFollowerWhoseDiskHangsStopsRespondingToHeartbeats() {
    replica.follow();
    replica.hold(Pool.LOG);
    replica.receive(replica.from(2, MsgHeartbeat));
    assertThat(replica.sent(MsgHeartbeatResp)).hasSize(1);
    replica.append("a");
    replica.tick(41);
    replica.sent(MsgHeartbeatResp);

    replica.tick();

    assertThat(replica.sent(MsgHeartbeatResp)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, true, true", "true, false, false", "false, false, true"})
  void aLeadersSlowDiskIsAStallUnlessItsFollowersWaitForTheSameEntry(
      boolean ownWrite, boolean acknowledged, boolean stalled) {
    replica.lead();
    replica.tick(2);
    replica.hold(Pool.LOG);
    if (!acknowledged) {
      replica.acknowledging.clear();
    }
    if (ownWrite) {
      replica.propose("a");
    } else {
      replica.host().log.write(() -> {}, 0, true, () -> {});
    }

    replica.tick(25);

    assertThat(replica.recorder.events.contains(Event.STALLED)).isEqualTo(stalled);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1000, false"})
  void replicationHasNotStalledWhileAFollowerReportsThatBytesArrive(long rate, boolean stalled) {
    replica.lead();
    replica.acknowledging.clear();
    replica.propose("a");

    for (int tick = 1; tick < 65; tick++) {
      replica.reportOf(2).setReceiveProgress(rate * tick);
      replica.tick();
    }

    assertThat(replica.recorder.events.contains(Event.STALLED)).isEqualTo(stalled);
  }

  // ---- proposals

  /** Why a leader cannot append at present. */
  enum Obstacle {
    FULL_LOG,
    UNKNOWN_CLOCKS,
    UNCOMMITTED_ENTRIES,
    TRANSFER
  }

  /** Makes the replica a leader with an obstacle, and returns what removes that. */
  private Runnable leadWith(Obstacle obstacle) {
    Map<Long, MemberReport.Builder> reports = Map.copyOf(replica.reports);
    if (obstacle == Obstacle.UNKNOWN_CLOCKS) {
      replica.reports.clear();
    }
    replica.lead();
    if (obstacle == Obstacle.FULL_LOG) {
      replica.hold(Pool.LOG);
      replica.forward(LARGE);
    } else if (obstacle == Obstacle.UNCOMMITTED_ENTRIES) {
      replica.acknowledging.clear();
      replica.forward("x".repeat(65_500));
    } else if (obstacle == Obstacle.TRANSFER) {
      replica.receive(replica.from(3, MsgTransferLeader));
    }
    replica.sent(MsgApp);
    return () -> {
      replica.reports.putAll(reports);
      replica.acknowledging.addAll(replica.responding);
      replica.release(Pool.LOG);
      replica.tick(11);
    };
  }

  @ParameterizedTest
  @EnumSource
  void aForwardedProposalWaitsUntilTheLeaderCanAppendIt(Obstacle obstacle) {
    Runnable removal = leadWith(obstacle);
    replica.forward("a");
    assertThat(replica.sent(MsgApp)).isEmpty();

    removal.run();

    assertThat(replica.machine.applied).containsOnlyOnce("a");
  }

  @ParameterizedTest
  @EnumSource
  void anOwnProposalThatWaitsIsNotOvertakenByAForwardedOne(Obstacle obstacle) {
    Runnable removal = leadWith(obstacle);
    replica.propose("own");
    replica.forward("forwarded");
    assertThat(replica.sent(MsgApp)).isEmpty();

    removal.run();

    assertThat(replica.machine.applied).endsWith("own", "forwarded");
  }

  @Test
  void aProposalCheckGetsItsResponseAfterTheProposalsThatWait() {
    leadWith(Obstacle.FULL_LOG);
    replica.forward("a");
    ProposalCheck.Builder check = ProposalCheck.newBuilder().setSentNanos(7);
    replica.receive(2, Notice.newBuilder().setProposalCheck(check));

    replica.release(Pool.LOG);
    replica.tick();

    assertThat(replica.sent(KindCase.PROPOSAL_CHECK_RESPONSE))
        .map(Notice::getProposalCheckResponse)
        .containsExactly(check.setTerm(2).setLastIndex(6).build());
  }

  @Test
  void forwardedProposalsAreDroppedBeyondTheirMemoryAndWithTheLeadership() {
    leadWith(Obstacle.TRANSFER);
    replica.forward(LARGE);
    assertThat(replica.recorder.events).doesNotContain(Event.APPEND_DROPPED);
    replica.forward(LARGE);
    assertThat(replica.recorder.events).contains(Event.APPEND_DROPPED);

    replica.follow(3);

    assertThat(replica.sent(MsgProp)).isEmpty();
    assertThat(memory().requests().usedBytes()).isZero();
  }

  @Test
  void aForwardedProposalThatIsMalformedOrHasNoSpaceIsDropped() {
    replica.lead();
    Entry.Builder malformed = Entry.newBuilder().setData(ByteString.copyFromUtf8("garbage"));
    replica.receive(replica.from(2, MsgProp).clearTerm().addEntries(malformed));
    replica.leaveSpace(0);

    replica.forward("a");

    assertThat(replica.log().lastIndex()).isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCommandIsRefusedIfThisMemberOrTheLeaderIsShortOfSpace(boolean own) {
    replica.follow();
    replica.reportOf(2).setShortOfSpace(!own);
    replica.tick();
    if (own) {
      replica.leaveSpace(0);
    }

    assertThat(replica.propose("a").outcome()).isEqualTo(Reason.OVERLOADED);
  }

  @Test
  void aProposalThatTheLeaderHasNotReceivedIsSentAgainAndTheLinkIsProbed() {
    replica.follow();
    Call<String> call = replica.propose("a");
    replica.sent(MsgProp);
    replica.tick(4);
    ProposalCheck check = replica.sent(KindCase.PROPOSAL_CHECK).get(0).getProposalCheck();

    ProposalCheck.Builder response = check.toBuilder().setTerm(2).setLastIndex(4);
    replica.receive(2, Notice.newBuilder().setProposalCheckResponse(response));
    replica.commitProposals();

    assertThat(call.outcome()).isEqualTo("a");
    assertThat(replica.sent(KindCase.PROBE)).hasSize(1);
  }

  @Test
  void aProposalThatTheTransportHasRefusedIsSentOnceAnotherEntryIsApplied() {
    replica.follow();
    proposeInVain();

    replica.append("other");

    assertThat(replica.sent(MsgProp)).hasSize(1);
  }

  @Test
  void aNewLeaderIsSentThePendingProposalsAndReadsAtOnce() {
    replica.follow();
    replica.propose("a");
    replica.call(replica.node().readIndex());

    replica.follow(3);

    assertThat(replica.sent(MsgProp)).extracting(Message::getTo).containsExactly(3L);
    assertThat(replica.sent(MsgReadIndex)).extracting(Message::getTo).containsExactly(3L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void inAForeignClusterAProposalFailsOnceALaterTermIsCommitted(boolean bySnapshot)
      throws Exception {
    replica.foreign().follow();
    Call<String> call = replica.propose("a");

    if (bySnapshot) {
      replica.elect(3);
      replica.sendSnapshot(9);
    } else {
      replica.follow(3);
    }

    assertThat(call.outcome()).isEqualTo(Reason.LEADER_CHANGED);
  }

  @Test
  void aNewKindOfCommandWaitsUntilTheMemberHasCaughtUpWithTheVersions() {
    replica.founders =
        LongStream.of(1, 2, 3)
            .mapToObj(id -> new Member(MemberId.of(id), urls(id), true, false, false, 1, 0, 1))
            .toList();
    replica.start();
    replica.hold(Pool.APPLY);
    replica.follow();
    replica.propose("v1");
    replica.tick();
    assertThat(replica.sent(MsgProp)).isEmpty();

    replica.release(Pool.APPLY);
    replica.tick();

    assertThat(replica.sent(MsgProp)).hasSize(1);
  }

  @Test
  void eachUnappliedCommandOfAnEntryCountsAgainstTheWindowOfProposals() {
    replica.follow();
    replica.hold(Pool.APPLY);
    replica.append(Collections.nCopies(64, "other").toArray(String[]::new));
    replica.propose("a");
    assertThat(replica.sent(MsgProp)).isEmpty();

    replica.release(Pool.APPLY);

    assertThat(replica.sent(MsgProp)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"false, a deadline", "true, a"})
  void theLeaderAppendsADeadlineUnlessItsQuorumIsShortOfSpace(boolean isShort, String applied) {
    replica.lead();
    replica.machine.deadline = replica.now().plusMillis(250);
    replica.propose("a");
    replica.reports.values().forEach(report -> report.setShortOfSpace(isShort));

    replica.tick(3);

    assertThat(String.join(" ", replica.machine.applied)).isEqualTo(applied);
  }

  // ---- applying

  @Test
  void theCommandsOfAnEntryHaveItsTimeAndItsLastPositions() {
    replica.follow();
    Instant time = replica.now().plusSeconds(5);
    Entry.Builder entry = replica.entry("a", "b");

    replica.append(entry.setData(Timestamps.add(time.toEpochMilli(), entry.getData())));

    assertThat(replica.machine.contexts)
        .extracting(StateMachine.Context::position, StateMachine.Context::time)
        .containsExactly(tuple(4999L, time), tuple(5000L, time));
  }

  @Test
  void anEntryIsChargedWithTheOverheadOfEachCommandUntilItIsApplied() {
    replica.follow();
    replica.hold(Pool.APPLY);
    replica.append("x".repeat(1000), "b", "c");
    assertThat(memory().applying().usedBytes()).isBetween(1600L, 1800L);

    replica.release(Pool.APPLY);

    assertThat(memory().applying().usedBytes()).isZero();
  }

  @Test
  void committedEntriesWaitWhileOtherGroupsHoldTheMemoryForApplying() {
    replica.follow();
    MemoryBudget.Share others = memory().applying().share();
    others.add(memory().applying().maxBytes());
    replica.append("a");
    assertThat(replica.machine.applied).isEmpty();

    others.close();
    replica.tick();

    assertThat(replica.machine.applied).containsExactly("a");
  }

  @Test
  void aRestartReplaysALogOfSeveralBatchesWithoutATick() {
    replica.limits.put("batch bytes", 1024);
    replica.lead();
    proposeKilobytes(20);
    replica.tick(2);

    replica.restart();

    assertThat(replica.machine.applied).hasSize(20);
  }

  // ---- reads

  @Test
  void aReadIndexIsRequestedAgainAtEachTick() {
    replica.follow();
    Call<Long> read = replica.call(replica.node().readIndex());
    replica.sent(MsgReadIndex);

    replica.tick();
    replica.confirmReads();

    assertThat(read.outcome()).isEqualTo(4L);
  }

  @ParameterizedTest
  @CsvSource({"nothing, 1", "a transfer, 0", "a change, 0", "a pending change, 0"})
  void theLeaseEndsWithATransferOrAChangeOfTheMembers(String cause, int leaseReads) {
    replica.lead();
    replica.call(replica.node().read(ReadConsistency.LEASE, machine -> 1));
    if (cause.equals("a transfer")) {
      replica.receive(replica.from(3, MsgTransferLeader));
    } else if (cause.equals("a change")) {
      replica.call(replica.mailbox().propose(put(learner(4))));
    } else if (cause.equals("a pending change")) {
      replica.acknowledging.clear();
      replica.call(replica.mailbox().propose(put(learner(4))));
    }

    Call<Integer> read = replica.call(replica.node().read(ReadConsistency.LEASE, machine -> 2));

    assertThat(read.outcome()).isEqualTo(2);
    assertThat(replica.recorder.events).filteredOn(Event.LEASE_READ::equals).hasSize(leaseReads);
  }

  @ParameterizedTest
  @CsvSource({"true, 6, 1", "true, 5, 0", "false, 5, 0"})
  void aFollowerOnAHostAsksForACommitIndexThatItAwaits(boolean onHost, long index, int requests) {
    (onHost ? replica.onHost() : replica).follow();

    Call<Void> call = replica.call(replica.node().awaitApplied(index));

    assertThat(replica.sent(MsgReadIndex)).hasSize(requests);
    replica.append("a");
    assertThat(call.outcome()).isEqualTo(EMPTY);
  }

  @Test
  void aTimeoutSaysWhetherThereWasALeaderAndHowManyEntriesWait() {
    replica.settings.requestTimeout(ScriptedReplica.TICK);
    replica.start();
    Call<Long> first = replica.call(replica.node().readIndex());
    replica.tick();
    replica.follow();
    replica.hold(Pool.APPLY);
    replica.append("a");
    Call<Long> second = replica.call(replica.node().readIndex());
    replica.tick();

    assertThat(first.outcome()).isEqualTo(Reason.NO_LEADER);
    assertThat(second.outcome()).isEqualTo(Reason.TIMEOUT);
    assertThat(second.error()).hasMessageEndingWith(": 1");
  }

  @Test
  void aWatchLastsWhileTheMemberKeepsUpWithALeader() {
    replica.settings.requestTimeout(Duration.ofSeconds(1));
    replica.follow();
    Call<Integer> watch = replica.call(replica.node().watch(machine -> machine.applied.size()));
    replica.confirmReads();
    replica.append("a");
    replica.tick(35);
    assertThat(watch.values).containsExactly(0, 1);
    assertThat(watch.outcome()).isEqualTo(PENDING);

    replica.heartbeats = false;
    replica.tick(25);

    assertThat(watch.outcome()).isEqualTo(Reason.NO_LEADER);
  }

  // ---- members

  @Test
  void theProposerOfAChangeLearnsItsIndexOrWhyItWasRefused() {
    replica.lead();
    replica.hold(Pool.APPLY);
    Call<Long> first = replica.call(replica.mailbox().propose(put(learner(4))));
    Call<Long> concurrent = replica.call(replica.mailbox().propose(remove(3)));
    replica.release(Pool.APPLY);
    Call<Long> invalid = replica.call(replica.mailbox().propose(remove(0)));

    assertThat(first.outcome()).isEqualTo(5L);
    assertThat(concurrent.outcome()).isEqualTo(Reason.REJECTED);
    assertThat(invalid.outcome()).isEqualTo(IllegalArgumentException.class);
    assertThat(replica.status().members().all()).hasSize(4);
    assertThat(replica.recorder.events).filteredOn(Event.MEMBERS_CHANGED::equals).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeOfTheOwnRoleShowsInTheConditionAtOnce(boolean bySnapshot) throws Exception {
    replica.follow();

    if (bySnapshot) {
      Members members = new Members(Map.of(ONE, LEAVING, TWO, voter(2)), Set.of(THREE));
      replica.sendSnapshot(9, members, SnapshotHeader.getDefaultInstance());
    } else {
      replica.append(entry(put(LEAVING)));
    }

    assertThat(replica.status().condition()).isEqualTo(Condition.LEAVING);
  }

  @Test
  void aRemovedMemberIsBannedOnlyOnceTheCommitOfItsRemovalIsDurable() {
    replica.follow();
    replica.receive(replica.nextAppend(entry(remove(3))).setCommit(4));
    replica.hold(Pool.LOG);
    replica.tick();
    assertThat(replica.status().members().removed()).containsExactly(THREE);
    assertThat(replica.mailbox().isIdRemoved(THREE)).isFalse();

    replica.release(Pool.LOG);

    assertThat(replica.mailbox().isIdRemoved(THREE)).isTrue();
  }

  @Test
  void aRemovedMemberRespondsForAnotherElectionTimeoutAndThenStops() {
    replica.follow();
    replica.append(entry(remove(1)));
    replica.tick(10);
    assertThat(replica.termination()).isNull();

    replica.tick();

    assertThat(replica.termination()).isInstanceOf(MemberRemovedException.class);
  }

  @Test
  void theUrlsKnownAtTheStartApplyUntilTheLogHasReachedTheirIndex() {
    replica.known = new KnownUrls(Map.of(THREE, urls(9)), 4);
    replica.start();
    assertThat(replica.dialled).containsEntry(3L, urls(9));

    replica.follow();

    assertThat(replica.dialled).containsEntry(3L, urls(3));
  }

  @Test
  void aCallerThatIsNotAPeerCountsAsAliveUnlessItWasRemoved() {
    replica.follow();
    replica.append(entry(remove(3)));

    replica.mailbox().peerFound(MemberId.of(4), urls(4), false);
    replica.mailbox().peerFound(THREE, urls(3), false);
    replica.run();

    assertThat(replica.host().monitor().notLost()).containsOnly(TWO, MemberId.of(4));
  }

  @Test
  void anOperationIsRedirectedByAFollowerAndHandledByALeaderThatHasAQuorum() {
    Operation reset = Operation.newBuilder().setKind(Operation.Kind.RESET_TIME).build();
    replica.lead();
    replica.responding.clear();
    Call<ControlResponse> call = replica.call(replica.mailbox().operate(reset));
    assertThat(call.outcome()).isEqualTo(PENDING);
    replica.responding.add(2L);
    replica.tick();
    assertThat(call.value().getTicket().getTerm()).isEqualTo(2);

    replica.follow();

    assertThat(replica.call(replica.mailbox().operate(reset)).value().getLeaderUrls())
        .isEqualTo(urls(2).toString());
  }

  @Test
  void aTransferToAnUnknownMemberIsRefusedOnlyAfterCatchingUp() {
    replica.follow();
    Call<Void> unknown = replica.call(replica.mailbox().transferLeadership(MemberId.of(4)));
    Call<Void> known = replica.call(replica.mailbox().transferLeadership(THREE));
    assertThat(replica.sent(MsgTransferLeader)).hasSize(1);
    assertThat(unknown.outcome()).isEqualTo(PENDING);

    replica.confirmReads();
    replica.follow(3);

    assertThat(unknown.outcome()).isEqualTo(Reason.REJECTED);
    assertThat(known.outcome()).isEqualTo(EMPTY);
  }

  // ---- snapshots

  @ParameterizedTest
  @CsvSource({"5, 1", "1000, 140000"})
  void aSnapshotIsTakenAsSoonAsEnoughEntriesOrBytesAreDispatched(long count, int bytes) {
    replica.settings.snapshotCount(count).memoryBytes(16 << 20);
    replica.follow();
    assertThat(replica.recorder.events).doesNotContain(Event.SNAPSHOT_TAKEN);

    replica.append("x".repeat(bytes));

    assertThat(replica.recorder.events).contains(Event.SNAPSHOT_TAKEN);
  }

  @Test
  void aSnapshotOfAMemberWithoutEntriesTimesOut() {
    replica.settings.requestTimeout(ScriptedReplica.TICK);
    replica.founders = List.of();
    replica.start();
    Call<?> snapshot = replica.call(replica.node().snapshot());

    replica.tick();

    assertThat(snapshot.outcome()).isEqualTo(Reason.TIMEOUT);
  }

  @ParameterizedTest
  @CsvSource({"FINISH, true", "FAILURE, false"})
  void aSnapshotIsSentAfterTheInventoryAsSoonAsThereIsAPermit(SnapshotStatus result, boolean sent) {
    replica.settings.snapshotCatchUpEntries(0);
    replica.lead();
    replica.call(replica.node().snapshot());
    Permits.Permit other = shared().snapshotsSent().request(() -> {});
    replica.call(replica.mailbox().propose(put(learner(4))));
    replica.tick();
    assertThat(replica.sent(KindCase.INVENTORY_REQUEST)).hasSize(1);
    replica.receive(4, Notice.newBuilder().setInventory(ByteString.EMPTY));
    assertThat(replica.sent(MsgSnap)).isEmpty();

    other.release();
    replica.run();
    assertThat(replica.sent(MsgSnap)).extracting(Message::getTo).containsExactly(4L);

    replica.mailbox().reportSnapshot(MemberId.of(4), result);
    assertThat(progress(4).state()).isEqualTo(PeerProgress.State.PROBE);
    assertThat(replica.recorder.events.contains(Event.SNAPSHOT_SENT)).isEqualTo(sent);
  }

  @Test
  void aFollowerSendsItsInventoryAndIgnoresASnapshotWithoutABody() {
    replica.follow();

    replica.receive(2, Notice.newBuilder().setInventoryRequest(1000));
    replica.receive(replica.snapshotMessage(9, replica.status().members()));

    assertThat(replica.sent(KindCase.INVENTORY)).hasSize(1);
    assertThat(replica.log().lastIndex()).isEqualTo(4);
  }

  @Test
  void aSnapshotReplacesTheStateAndTheMembersAndItsRemovalsOutlastARestart() throws Exception {
    replica.follow();
    Call<Void> applied = replica.call(replica.node().awaitApplied(9));
    Members members = new Members(Map.of(ONE, voter(1), TWO, voter(2)), Set.of(THREE));

    replica.sendSnapshot(9, members, SnapshotHeader.getDefaultInstance());

    assertThat(applied.outcome()).isEqualTo(EMPTY);
    assertThat(replica.machine.applied).containsExactly("snapshot");
    assertThat(replica.status().members()).isEqualTo(members);
    assertThat(replica.mailbox().isIdRemoved(THREE)).isTrue();
    replica.restart();
    assertThat(replica.mailbox().isIdRemoved(THREE)).isTrue();
  }

  @Test
  void aProposalThatASnapshotCoversGetsItsResultFromThere() throws Exception {
    replica.follow();
    Call<String> call = replica.propose("a");
    assertThat(replica.recorder.latest).containsEntry("pending", 1);
    ByteString data = replica.sent(MsgProp).get(0).getEntries(0).getData();
    SnapshotHeader.Builder header = SnapshotHeader.newBuilder();
    header
        .addSessionsBuilder()
        .setId(SessionCommand.decode(data).get(0).session())
        .addOutcomesBuilder()
        .setSequence(1)
        .setKind(OutcomeRecord.Kind.VALUE)
        .setData(ByteString.copyFromUtf8("stored"));

    replica.sendSnapshot(9, replica.status().members(), header.build());

    assertThat(call.outcome()).isEqualTo("stored");
    assertThat(replica.recorder.latest).containsEntry("pending", 0);
  }

  @ParameterizedTest
  @CsvSource({"true, 22, true", "true, 19, false", "false, 22, false"})
  void furtherSnapshotsAreRefusedWhileTheStateMachineHangsWithOne(
      boolean installing, int ticks, boolean refuses) throws Exception {
    replica.follow();
    replica.hold(Pool.APPLY);
    replica.append("a");
    if (installing) {
      replica.sendSnapshot(9);
    }

    replica.tick(ticks);

    assertThat(replica.mailbox().refusesSnapshots()).isEqualTo(refuses);
  }

  // ---- status and measurements

  @Test
  void aBurstThatChangesNothingKeepsTheStatusObject() {
    replica.follow();
    NodeStatus status = replica.status();

    replica.tick();

    assertThat(status.ready()).isTrue();
    assertThat(replica.status()).isSameAs(status);
  }

  @Test
  void aReadyMemberHasNoLeaderAsSoonAsANewTermBegins() {
    replica.follow();

    replica.receive(replica.from(3, MsgAppResp).setTerm(3));

    assertThat(replica.status().condition()).isEqualTo(Condition.NO_LEADER);
    assertThat(replica.recorder.leaderChanges).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSilentLeaderIsStillNamedOnlyInAForeignCluster(boolean foreign) {
    replica.randomTicks = 5;
    (foreign ? replica.foreign() : replica).follow();
    replica.heartbeats = false;

    replica.tick(11);

    assertThat(replica.status().condition()).isEqualTo(Condition.NO_LEADER);
    assertThat(replica.status().leader().isPresent()).isEqualTo(foreign);
  }

  @Test
  void aNewLeaderIsNotReadyAndKnowsNoLagUntilItsFollowersAcknowledge() {
    replica.responding.addAll(Set.of(2L, 3L));
    replica.start();
    replica.tick();
    assertThat(replica.status().condition()).isEqualTo(Condition.LAGGING);
    assertThat(replica.status().readyToLead()).isFalse();
    assertThat(replica.recorder.latest).containsEntry("followerLag", -1L);

    replica.acknowledging.add(2L);
    replica.tick();

    assertThat(replica.status().condition()).isEqualTo(Condition.READY);
    assertThat(replica.status().readyToLead()).isTrue();
  }

  @Test
  void aSoleVoterRecordsItsLogItsVolumeItsClusterAndNoLag() {
    replica.founders = List.of(voter(1));

    replica.lead();

    assertThat(replica.recorder.latest)
        .containsKeys("logOpened", "volumeMeasured", "cluster")
        .containsEntry("followerLag", 0L);
  }

  @Test
  void theLeaderKnowsTheLagAndTheSilenceOfEachMember() {
    replica.lead();
    replica.silence(3, 4);
    replica.call(replica.mailbox().propose(put(learner(4))));
    replica.propose("a");
    replica.tick(11);
    replica.receive(replica.from(3, MsgReadIndex).addEntries(Entry.getDefaultInstance()));

    assertThat(view()).isEqualTo("leader 1: 1 lag 0 0 ms, 2 lag 0 0 ms, 3 lag 2 1100 ms, 4 learns");
    assertThat(replica.recorder.latest).containsEntry("followerLag", 2L);
    assertThat(silentMembers()).containsExactly(3L, 4L);
    assertThat(replica.mailbox().leaderUrls()).isEqualTo(urls(1));
  }

  @Test
  void aFollowerMissesOtherMembersOnlyWithoutItsLeader() {
    replica.follow();
    replica.tick();
    assertThat(view()).isEqualTo("leader 0: 1 0 ms, 2 100 ms, 3");
    assertThat(silentMembers()).isEmpty();
    assertThat(replica.mailbox().leaderUrls()).isEqualTo(urls(2));

    replica.heartbeats = false;
    replica.tick(11);

    assertThat(silentMembers()).containsExactly(2L, 3L);
    assertThat(replica.mailbox().leaderUrls()).isNull();
  }

  @Test
  void leadersChangesAndInvalidMessagesAreLogged() {
    try (LoggedLines lines = new LoggedLines(Replica.class.getPackageName())) {
      replica.follow();
      replica.append(entry(remove(0)));
      replica.append(
          Entry.newBuilder()
              .setType(EntryType.EntryConfChangeV2)
              .setData(MemberChanges.enterJoint(List.of(learner(3))).toByteString()));
      replica.receive(replica.from(3, MsgReadIndex));

      assertThat(lines.take())
          .satisfiesExactly(
              line -> assertThat(line).contains("leader is 2"),
              line -> assertThat(line).contains("refused", "index 5"),
              line -> assertThat(line).contains("index 6", "jointly"),
              line -> assertThat(line).contains("MsgReadIndex from 3"));
    }
  }

  // ---- quiescence

  @Test
  void aSleepingLeaderHasNoTicksAndReliesOnTheHostsOfItsFollowers() {
    replica.onHost().lead();
    replica.sleep();
    replica.recorder.latest.clear();

    replica.tick(15);
    replica.receive(2, Notice.newBuilder().setQuiescence(QuiescenceSignal.CALL));

    assertThat(replica.sent(MsgHeartbeat)).extracting(Message::getTo).containsExactly(2L);
    assertThat(replica.recorder.latest).doesNotContainKey("followerLag");
    assertThat(view()).isEqualTo("leader 1: 1 lag 0 0 ms, 2 lag 0 0 ms, 3 lag 0 0 ms");
    assertThat(silentMembers()).isEmpty();
    assertThat(replica.isAsleep()).isTrue();
  }

  @Test
  void aFollowerAgreesWithItsCommitIndexAndWakesOnceItsLeadersHostIsSilent() {
    replica.onHost().follow();
    replica.sleep();
    replica.heartbeat(HeartbeatExtension.newBuilder().setQuiescent(true));
    assertThat(replica.sent(MsgHeartbeatResp)).extracting(Message::getCommit).containsExactly(5L);

    replica.reports.remove(2L);

    assertThat(ticksUntilPreVote()).isBetween(10, 13);
  }

  @Test
  void aFollowersConditionFollowsTheReportsAsItFallsAsleepAndWhileItSleeps() {
    replica.onHost().follow();
    replica.tick(2);
    replica.heartbeats = false;
    replica.reportOf(2).setShortOfSpace(true);
    replica.report();
    replica.heartbeat(HeartbeatExtension.newBuilder().setQuiescent(true));
    assertThat(replica.status().condition()).isEqualTo(Condition.NO_DISK_SPACE);

    replica.advance(ScriptedReplica.TICK);
    replica.reportOf(2).setShortOfSpace(false);
    replica.tick();
    assertThat(replica.status().condition()).isEqualTo(Condition.READY);

    replica.reportOf(2).setShortOfSpace(true);
    replica.tick();
    assertThat(replica.status().condition()).isEqualTo(Condition.NO_DISK_SPACE);
    assertThat(replica.isAsleep()).isTrue();
  }

  @Test
  void aSleepingLeaderWakesForItsDeadline() {
    replica.machine.deadline = replica.now().plusSeconds(2);
    replica.onHost().lead();
    replica.sleep();
    assertThat(replica.isAsleep()).isTrue();
    replica.silence(2, 3);

    replica.tick(15);

    assertThat(replica.isAsleep()).isFalse();
    assertThat(replica.log().lastIndex()).isEqualTo(5);
  }

  @Test
  void aLeaderThatHasLostItsQuorumOffersNoSleep() {
    replica.onHost().lead();
    replica.silence(2, 3);

    replica.tick(15);

    assertThat(replica.sent(MsgHeartbeat))
        .map(PeerMessages::extension)
        .filteredOn(HeartbeatExtension::getNoQuorum)
        .isNotEmpty()
        .noneMatch(HeartbeatExtension::getQuiescent);
  }

  @Test
  void aRemovedMemberDoesNotFallAsleep() {
    replica.onHost().follow();
    replica.append(entry(remove(1)));

    replica.sleep();

    assertThat(replica.isAsleep()).isFalse();
  }

  @Test
  void theRateBeforeASleepDoesNotWidenTheWindowOfProposals() {
    replica.limits.put("window", 1);
    replica.onHost().follow();
    replica.append("other", "other", "other");
    replica.sleep();
    replica.tick(30);

    replica.propose("a");
    replica.propose("b");

    assertThat(replica.sent(MsgProp)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"2, true", "9, false"})
  void aGroupWakesIfAPeerIsFoundAtAnotherUrl(long url, boolean asleep) {
    replica.onHost().follow();
    replica.sleep();

    replica.mailbox().peerFound(TWO, urls(url), false);
    replica.run();

    assertThat(replica.isAsleep()).isEqualTo(asleep);
  }

  // ---- stopping

  @ParameterizedTest
  @CsvSource({"true, 5, a", "false, 0, a b"})
  void aDurableStateMachineEndsWithACheckpoint(boolean durable, long checkpoint, String applied) {
    replica.machine = durable ? new ScriptedReplica.Store() : replica.machine;
    replica.follow();
    replica.append("a");
    List<Long> checkpoints = new ArrayList<>();

    replica
        .mailbox()
        .drain(
            () -> checkpoints.add(replica.log().snapshot().orElseThrow().getMetadata().getIndex()));
    replica.run();
    replica.append("b");

    assertThat(checkpoints).containsOnly(checkpoint);
    assertThat(String.join(" ", replica.machine.applied)).isEqualTo(applied);
  }

  @Test
  void aGroupThatStopsSaysFarewellAndReturnsItsMemoryAndItsPermits() {
    replica.onHost().lead();
    replica.hold(Pool.APPLY);
    replica.forward("unapplied");
    replica.call(replica.node().snapshot());
    replica.hold(Pool.LOG);
    replica.forward("unwritten");
    replica.receive(replica.from(3, MsgTransferLeader));
    replica.forward("waiting");
    List<MemoryBudget> budgets =
        List.of(memory().applying(), memory().unwritten(), memory().requests());
    assertThat(budgets).allMatch(budget -> budget.usedBytes() > 0);

    replica.call(replica.node().kill());

    assertThat(budgets).allMatch(budget -> budget.usedBytes() == 0);
    assertThat(shared().snapshotsTaken().request(() -> {}).isGranted()).isTrue();
    assertThat(replica.dialled).isEmpty();
    assertThat(replica.sent(KindCase.QUIESCENCE))
        .map(Notice::getQuiescence)
        .endsWith(QuiescenceSignal.FAREWELL, QuiescenceSignal.FAREWELL);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGroupThatStopsDuringAReadOfTheLogLetsOtherGroupsRead(boolean replaying) {
    replica.limits.put("batch bytes", 128);
    replica.onHost().lead();
    replica.tick(2);
    if (replaying) {
      replica.crash();
      replica.hold(Pool.IO);
      replica.start();
    } else {
      replica.hold(Pool.IO);
      replica.call(replica.mailbox().propose(put(learner(4))));
      replica.tick();
    }
    replica.call(replica.node().kill());
    replica.release(Pool.IO);
    List<List<Entry>> read = new ArrayList<>();

    shared().reader().submit(9, List::of, read::add, failure -> {});
    replica.run();

    assertThat(read).hasSize(1);
  }

  @Test
  void aGroupThatFailsAtAnAppendReturnsTheSpaceForIt() {
    replica.follow();
    replica.leaveSpace(60_000);

    replica.receive(replica.nextAppend(replica.entry(LARGE)).setLogTerm(1));

    assertThat(replica.termination()).hasMessageContaining("contradicts");
    assertThat(shared().log().volume().tryAdmit(40_000, memory().unwritten().usedBytes())).isTrue();
  }

  private SharedParts shared() {
    return replica.host().shared();
  }

  private HostMemory memory() {
    return shared().memory();
  }

  private PeerProgress progress(long member) {
    return requireNonNull(
        replica.call(replica.mailbox().progress()).value().get(MemberId.of(member)));
  }

  private int ticksUntilPreVote() {
    int ticks = 0;
    for (; ticks < 50 && replica.sent(MsgPreVote).isEmpty(); ticks++) {
      replica.tick();
    }
    return ticks;
  }

  private void grantPreVote() {
    replica.sent(MsgPreVote);
    replica.receive(replica.from(2, MsgPreVoteResp).setTerm(replica.status().term() + 1));
  }

  private List<Message> commitNotices() {
    replica.advance(Duration.ofMillis(10));
    return replica.sent(MsgHeartbeat).stream().filter(RawNode::isCommitNotice).toList();
  }

  private void proposeKilobytes(int count) {
    for (int i = 0; i < count; i++) {
      replica.propose("x".repeat(1024));
    }
  }

  /** Proposes a command that the transport does not accept at first. */
  private void proposeInVain() {
    replica.refused = message -> true;
    replica.propose("a");
    replica.refused = message -> false;
  }

  private List<Long> silentMembers() {
    return replica.mailbox().silentMembers().stream().map(member -> member.id().value()).toList();
  }

  /** Returns the leader, and each member with its lag and its silence, as far as they are known. */
  private String view() {
    ClusterView view = replica.call(replica.mailbox().view()).value();
    List<String> rows = new ArrayList<>();
    for (ClusterView.Row row : view.getMembersList()) {
      rows.add(
          row.getId()
              + (row.getVoter() ? "" : " learns")
              + (row.hasLag() ? " lag " + row.getLag() : "")
              + (row.hasSilentNanos() ? " " + row.getSilentNanos() / 1_000_000 + " ms" : ""));
    }
    return "leader " + view.getLeader() + ": " + String.join(", ", rows);
  }
}
