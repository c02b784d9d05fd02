// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import static io.raftwire.raft.TestMember.messageFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeTransition;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What neither the scenarios nor the paper's tests cover: reads, limits, misuse, bad messages. */
class RawNodeTest {

  private static final ByteString DATA = ByteString.copyFromUtf8("data");

  private static ConfChange removal(long id) {
    return ConfChange.newBuilder()
        .setType(ConfChangeType.ConfChangeRemoveNode)
        .setNodeId(id)
        .build();
  }

  private static Message.Builder read(long from) {
    return Message.newBuilder()
        .setType(MessageType.MsgReadIndex)
        .setFrom(from)
        .setTo(1)
        .addEntries(Entry.newBuilder().setData(DATA));
  }

  @Test
  void aBacklogWaitsForThePacerButNewEntriesDoNot() {
    TestMember leader = TestMember.of(2).start(1).lead();
    leader.node.paceBacklogs((to, next, bytes) -> 0);
    Message response = messageFrom(2, MessageType.MsgHeartbeatResp, 1).build();

    leader.node.propose(DATA);
    assertThat(leader.work()).extracting(Message::getEntriesCount).containsExactly(1);
    leader.node.reportUnreachable(2);
    leader.node.step(response);
    List<Message> probes = leader.work();
    assertThat(probes).extracting(Message::getEntriesCount).containsExactly(0);
    leader.acceptAll(probes);
    assertThat(leader.work()).allMatch(sent -> sent.getEntriesCount() == 0);

    leader.node.paceBacklogs((to, next, bytes) -> to == 2 && bytes == DATA.size() ? 1 : 0);
    leader.node.step(response);
    assertThat(leader.work()).extracting(Message::getEntriesCount).containsExactly(1);
  }

  @Test
  void entriesThatWereReadElsewhereAreSentOnlyIfTheyAreTheMembersNext() {
    TestMember leader = TestMember.of(2).start(1).lead();
    leader.node.paceBacklogs((to, next, bytes) -> 0);
    leader.node.propose(DATA);
    Message lost = leader.work().get(0);
    Entry entry = lost.getEntries(0);
    leader.node.reportUnreachable(2);

    leader.node.sendBacklog(2, List.of(entry.toBuilder().setTerm(entry.getTerm() + 1).build()));
    leader.node.sendBacklog(2, leader.storage.entries(entry.getIndex() - 1, entry.getIndex(), 1));
    leader.node.sendBacklog(3, List.of(entry));
    assertThat(leader.work()).isEmpty();

    leader.node.sendBacklog(2, List.of(entry));
    leader.node.sendBacklog(2, List.of(entry));
    assertThat(leader.work()).containsExactly(lost);
  }

  @Test
  void committedEntriesWaitWhileTheLimitIsZeroAndThenFollowInParts() {
    TestMember member = TestMember.of(1).log(1, 1, 1).state(1, 1, 3).start(1);

    member.node.limitApplying(0);
    member.work();
    assertThat(member.applied).isEmpty();

    member.node.limitApplying(1);
    assertThat(member.node.ready().committedEntries())
        .extracting(Entry::getIndex)
        .containsExactly(1L);
    member.node.advance();

    member.node.limitApplying(Long.MAX_VALUE);
    assertThat(member.node.ready().committedEntries())
        .extracting(Entry::getIndex)
        .containsExactly(2L, 3L);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 2", "3, 3", "9, 4"})
  void aReadyJoinsSavedAndUnsavedEntriesUpToItsLimit(int limit, int count) {
    long bytes = (long) limit * TestMember.entries(1, 1).get(0).getSerializedSize();
    TestMember member = TestMember.of(2).log(1).state(1, 0, 0);
    member.start(1, bound -> 0, config -> config.maxApplyingBytes(bytes));

    member.node.step(
        messageFrom(2, MessageType.MsgApp, 1)
            .addAllEntries(TestMember.entries(1, 1, 1, 1, 1))
            .setCommit(4)
            .build());

    assertThat(member.node.ready().committedEntries()).hasSize(count);
  }

  // Elections.

  @Test
  void aLeaderThatLosesItsQuorumStepsDownAfterAnElectionTimeout() {
    TestMember leader =
        TestMember.of(3).start(1, bound -> 0, config -> config.checkQuorum(true)).lead();

    leader.tick(2 * TestMember.ELECTION_TICKS - 1);
    assertThat(leader.role()).isEqualTo(RaftRole.LEADER);
    leader.tick(1);
    assertThat(leader.role()).isEqualTo(RaftRole.FOLLOWER);
  }

  @Test
  void aVoterGivesItsCandidateAWholeElectionTimeout() {
    TestMember voter = TestMember.of(3).state(1, 0, 0).start(1);
    voter.tick(TestMember.ELECTION_TICKS - 1);

    voter.node.step(messageFrom(2, MessageType.MsgVote, 1).build());
    voter.tick(TestMember.ELECTION_TICKS - 1);

    assertThat(voter.role()).isEqualTo(RaftRole.FOLLOWER);
  }

  @ParameterizedTest
  @CsvSource({"2, 3", "3, 0"})
  void removingTheTransfereeAbortsTheTransfer(long removed, long transferee) {
    TestMember leader = TestMember.of(3).start(1).lead();
    leader.node.transferLeadership(3);

    leader.node.applyConfChange(ConfChanges.toV2(removal(removed)));

    assertThat(leader.node.status().leadTransferee()).isEqualTo(transferee);
  }

  @Test
  void aSmallerQuorumCommitsAtOnceAndTheFollowersAreNotified() {
    TestMember leader = TestMember.of(4).start(1).lead();
    leader.node.propose(DATA);
    leader.acceptAll(leader.work().subList(0, 1));
    assertThat(leader.commit()).isEqualTo(1);

    leader.node.applyConfChange(ConfChanges.toV2(removal(4)));

    assertThat(leader.work()).extracting(Message::getCommit).containsExactly(2L, 2L);
  }

  @Test
  void onlyALeaderAbdicates() {
    TestMember leader = TestMember.of(3).start(1).lead();

    leader.node.abdicate(2);
    leader.node.abdicate(3);

    assertThat(leader.role()).isEqualTo(RaftRole.FOLLOWER);
    assertThat(leader.work())
        .containsExactly(messageFrom(1, MessageType.MsgTimeoutNow, 1).setTo(2).build());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberDoesNotCampaignBeforeItHasAppliedACommittedChange(boolean saved) {
    TestMember member = TestMember.of(3).log(1).start(1);
    Entry change =
        Entry.newBuilder().setIndex(2).setTerm(1).setType(EntryType.EntryConfChange).build();
    member.node.limitApplying(0);
    member.node.step(
        messageFrom(2, MessageType.MsgApp, 1)
            .setIndex(1)
            .setLogTerm(1)
            .addEntries(change)
            .setCommit(2)
            .build());
    if (saved) {
      member.work();
    }

    member.node.campaign();

    assertThat(member.role()).isEqualTo(RaftRole.FOLLOWER);
  }

  @Test
  void aNewVoterCountsAsActiveUntilTheNextQuorumCheck() {
    TestMember leader = TestMember.of(1).start(1, bound -> 0, c -> c.checkQuorum(true)).lead();

    leader.node.applyConfChange(ConfChanges.toV2(ConfChange.newBuilder().setNodeId(2).build()));
    leader.tick(TestMember.ELECTION_TICKS);

    assertThat(leader.role()).isEqualTo(RaftRole.LEADER);
  }

  // Log matching and snapshots.

  @ParameterizedTest
  @CsvSource({"true, 1, 2", "false, 1, 1", "true, 2, 1"})
  void unsavedEntriesThatConflictAreReplaced(boolean writing, long firstTerm, int firstWritten) {
    RawNode node = TestMember.of(3).start(1, bound -> 0, c -> c.asyncStorageWrites(true)).node;
    node.step(
        messageFrom(2, MessageType.MsgApp, 1)
            .addAllEntries(TestMember.entries(1, 1, 1, 1))
            .build());
    if (writing) {
      node.ready();
    }
    List<Entry> log = TestMember.entries(1, firstTerm, 2);

    node.step(messageFrom(3, MessageType.MsgApp, 2).addAllEntries(log).build());

    assertThat(node.ready().entries()).isEqualTo(log.subList(firstWritten - 1, 2));
    assertThat(node.termAt(2)).hasValue(2);
    assertThat(node.termAt(3)).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "it replaces a log that differs, 2, 1, 2, 2",
    "it only commits entries that the log has, 1, 1, 2, 3",
    "it is ignored by a member that it does not name, 2, 2, 0, 3"
  })
  void aSnapshotArrives(String name, long term, long voter, long commit, long lastIndex) {
    TestMember member = TestMember.of(3).start(1);
    member.node.step(
        messageFrom(2, MessageType.MsgApp, 1)
            .addAllEntries(TestMember.entries(1, 1, 1, 1))
            .build());
    Message.Builder message = messageFrom(3, MessageType.MsgSnap, 2);
    SnapshotMetadata.Builder snapshot = message.getSnapshotBuilder().getMetadataBuilder();
    snapshot.setIndex(2).setTerm(term).getConfStateBuilder().addVoters(voter);

    member.node.step(message.build());

    assertThat(member.work()).last().extracting(Message::getIndex).isEqualTo(commit);
    assertThat(member.commit()).isEqualTo(commit);
    assertThat(member.node.lastIndex()).isEqualTo(lastIndex);
  }

  @Test
  void anUnsavedSnapshotHidesTheEntriesThatItReplaces() {
    TestMember member = TestMember.of(3).log(1, 1, 1).start(1);
    Message.Builder message = messageFrom(3, MessageType.MsgSnap, 2);
    SnapshotMetadata.Builder snapshot = message.getSnapshotBuilder().getMetadataBuilder();
    snapshot.setIndex(2).setTerm(2).getConfStateBuilder().addVoters(1);

    member.node.step(message.build());

    assertThat(member.node.termAt(1)).isEmpty();
    assertThat(member.node.termAt(2)).hasValue(2);
    assertThat(member.node.termAt(3)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"received, 2", "failed, 1", "newer, 3"})
  void replicationContinuesAfterTheSnapshotThatAMemberHas(String outcome, long previous) {
    TestMember leader = TestMember.of(3).start(1).lead();
    leader.node.propose(List.of(DATA, DATA));
    leader.acceptAll(leader.work().subList(0, 1));
    leader.work();
    leader.storage.recordSnapshot(2, leader.node.status().members(), DATA);
    leader.storage.compact(2);
    leader.node.reportUnreachable(3);
    leader.node.step(messageFrom(3, MessageType.MsgHeartbeatResp, 1).build());
    assertThat(leader.work()).extracting(Message::getType).containsExactly(MessageType.MsgSnap);

    if (outcome.equals("newer")) {
      leader.node.reportSnapshotReceived(3, 3);
    } else {
      leader.node.reportSnapshot(3, outcome.equals("received"));
    }

    PeerProgress progress = leader.node.status().progress().get(3L);
    assertThat(progress.state()).isEqualTo(PeerProgress.State.PROBE);
    assertThat(progress.paused()).isTrue();
    assertThat(progress.next()).isEqualTo(previous + 1);
    assertThat(leader.node.match(3)).as("a report acknowledges nothing").isEqualTo(1);
  }

  @Test
  void aLeaderWithoutASnapshotSendsNoneForCompactedEntries() {
    TestMember leader = TestMember.of(2).start(1).lead();
    leader.node.propose(DATA);
    leader.work();
    leader.storage.compact(2);
    leader.node.reportUnreachable(2);

    leader.node.step(messageFrom(2, MessageType.MsgHeartbeatResp, 1).build());
    leader.node.step(messageFrom(2, MessageType.MsgAppResp, 1).setIndex(1).build());

    assertThat(leader.work()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"MsgHeartbeatResp, 1", "MsgAppResp, 0"})
  void entriesAreCompactedWhileTheLeaderPreparesAnAppend(MessageType response, int snapshots) {
    TestMember leader = TestMember.of(3).start(1).lead();
    leader.node.propose(DATA);
    leader.acceptAll(leader.work().subList(0, 1));
    leader.work();
    leader.node.reportUnreachable(3);
    leader.storage.recordSnapshot(2, leader.node.status().members(), DATA);
    // The leader calls the pacer after it has read the previous term, and before the entries.
    leader.node.paceBacklogs(
        (to, next, bytes) -> {
          leader.storage.compact(2);
          return 1;
        });

    leader.node.step(messageFrom(3, response, 1).setIndex(1).build());

    assertThat(leader.work())
        .hasSize(snapshots)
        .allMatch(sent -> sent.getType() == MessageType.MsgSnap);
  }

  @Test
  void aSilentMemberGetsNoSnapshot() {
    TestMember leader = TestMember.of(3).start(1, bound -> 0, c -> c.checkQuorum(true)).lead();
    leader.node.propose(DATA);
    leader.acceptAll(leader.work().subList(0, 1));
    leader.tick(TestMember.ELECTION_TICKS);
    leader.work();
    leader.storage.recordSnapshot(2, leader.node.status().members(), DATA);
    leader.storage.compact(2);
    leader.node.reportUnreachable(3);

    leader.node.propose(DATA);

    assertThat(leader.work()).extracting(Message::getTo).containsExactly(2L);
    assertThat(leader.events).contains(new RaftEvent.SnapshotPostponed(3, true));
  }

  // Reads.

  @Test
  void singleVoterReadsEntriesCommittedBeforeACrash() {
    // All three entries were committed, but the persisted commit index covers only the first.
    TestMember member = TestMember.of(1).log(1, 1, 1).state(1, 1, 1).start(1);
    member.node.campaign();
    member.storage.setHardState(member.node.ready().hardState());
    member.node.advance();
    assertThat(member.role()).isEqualTo(RaftRole.LEADER);

    member.node.readIndex(DATA);

    member.work();
    assertThat(member.reads).containsExactly(new ReadState(4, DATA));
  }

  @Test
  void aRemovedLeaderAsksTheOneVoterThatIsLeft() {
    TestMember leader =
        TestMember.of(2).start(1, bound -> 0, config -> config.stepDownOnRemoval(false)).lead();
    leader.node.proposeConfChange(removal(1));
    leader.acceptAll(leader.work());
    leader.work();
    assertThat(leader.node.status().members().getVotersList()).containsExactly(2L);

    leader.node.readIndex(DATA);

    assertThat(leader.work())
        .extracting(Message::getType)
        .containsExactly(MessageType.MsgHeartbeat);
    assertThat(leader.reads).isEmpty();
  }

  @Test
  void aReadIsConfirmedOnlyByLaterHeartbeatResponses() {
    TestMember leader = TestMember.of(3).start(1).lead();

    leader.node.readIndex(DATA);

    List<Message> heartbeats = leader.work();
    assertThat(heartbeats).hasSize(2).allMatch(sent -> !sent.getContext().isEmpty());
    // A response to an earlier heartbeat does not confirm the read.
    leader.node.step(messageFrom(2, MessageType.MsgHeartbeatResp, 1).build());
    leader.work();
    assertThat(leader.reads).isEmpty();

    leader.node.step(
        messageFrom(2, MessageType.MsgHeartbeatResp, 1)
            .setContext(heartbeats.get(0).getContext())
            .build());
    leader.work();
    assertThat(leader.reads).containsExactly(new ReadState(1, DATA));
  }

  @Test
  void aFollowersReadGoesThroughTheLeader() {
    TestMember leader = TestMember.of(3).start(1).lead();

    leader.node.step(read(2).build());
    List<Message> heartbeats = leader.work();
    leader.node.step(
        messageFrom(3, MessageType.MsgHeartbeatResp, 1)
            .setContext(heartbeats.get(0).getContext())
            .build());

    Message readResponse =
        leader.work().stream()
            .filter(sent -> sent.getType() == MessageType.MsgReadIndexResp)
            .findAny()
            .orElseThrow();
    assertThat(readResponse.getTo()).isEqualTo(2);
    assertThat(readResponse.getIndex()).isEqualTo(1);

    TestMember follower = TestMember.of(3).start(2);
    follower.node.step(readResponse);
    follower.work();
    assertThat(follower.reads).containsExactly(new ReadState(1, DATA));
  }

  @Test
  void aNewLeaderServesReadsAfterCommittingInItsTerm() {
    TestMember leader = TestMember.of(3).log(1, 1).state(1, 0, 1).start(1);
    leader.node.campaign();
    leader.work();
    leader.node.step(messageFrom(2, MessageType.MsgVoteResp, 2).build());
    leader.node.readIndex(DATA);
    List<Message> sent = leader.work();
    assertThat(sent).allMatch(message -> message.getType() == MessageType.MsgApp);

    leader.node.step(messageFrom(2, MessageType.MsgAppResp, 2).setIndex(3).build());

    ByteString context =
        leader.work().stream()
            .filter(message -> message.getType() == MessageType.MsgHeartbeat)
            .findAny()
            .orElseThrow()
            .getContext();
    leader.node.step(messageFrom(2, MessageType.MsgHeartbeatResp, 2).setContext(context).build());
    leader.work();
    assertThat(leader.reads).containsExactly(new ReadState(3, DATA));
    leader.node.propose(DATA);
    leader.acceptAll(leader.work());
    assertThat(leader.work()).as("no second confirmation").noneMatch(Message::hasContext);
  }

  @Test
  void aLeaderThatCannotCommitKeepsOnlyTheLatestReads() {
    TestMember leader = TestMember.of(3).log(1, 1).state(1, 0, 1).start(1);
    leader.node.campaign();
    leader.work();
    leader.node.step(messageFrom(2, MessageType.MsgVoteResp, 2).build());
    for (int read = 1; read <= 1500; read++) {
      leader.node.readIndex(ByteString.copyFromUtf8("read " + read));
    }
    leader.work();

    leader.node.step(messageFrom(2, MessageType.MsgAppResp, 2).setIndex(3).build());
    for (Message sent : leader.work()) {
      if (sent.hasContext()) {
        leader.node.step(
            messageFrom(2, MessageType.MsgHeartbeatResp, 2).setContext(sent.getContext()).build());
      }
    }
    leader.work();

    assertThat(leader.reads.size()).isEqualTo(1024);
    assertThat(leader.reads).endsWith(new ReadState(3, ByteString.copyFromUtf8("read 1500")));
  }

  @Test
  void leaseBasedReadsAreServedImmediately() {
    TestMember leader =
        TestMember.of(3)
            .start(
                1,
                bound -> 0,
                settings -> settings.checkQuorum(true).readOnlyOption(ReadOnlyOption.LEASE_BASED))
            .lead();

    leader.node.readIndex(DATA);

    assertThat(leader.work()).isEmpty();
    assertThat(leader.reads).hasSize(1);
  }

  // Proposals.

  @Test
  void theLeaderStampsTheFirstEntryOfAProposal() {
    TestMember leader = TestMember.of(1).start(1).lead();
    leader.node.stampProposals(DATA::concat);

    leader.node.propose(List.of(DATA, DATA));
    leader.work();

    assertThat(leader.applied).extracting(Entry::getData).endsWith(DATA.concat(DATA), DATA);
  }

  @Test
  void aDroppedProposalReportsTheReason() {
    TestMember member =
        TestMember.of(3).start(1, bound -> 0, settings -> settings.maxUncommittedBytes(10));
    assertThat(member.node.propose(DATA)).isEqualTo(StepResult.NO_LEADER);

    member.lead();
    assertThat(member.node.propose(List.of(DATA, DATA))).isEqualTo(StepResult.OK);
    assertThat(member.node.propose(DATA)).isEqualTo(StepResult.UNCOMMITTED_LIMIT);
    member.acceptAll(member.work());
    member.work();
    assertThat(member.node.propose(DATA)).isEqualTo(StepResult.OK);

    member.node.transferLeadership(2);
    assertThat(member.node.propose(DATA)).isEqualTo(StepResult.LEADER_TRANSFER);
  }

  @Test
  void aDroppedConfigurationChangeDoesNotBlockTheNextOne() {
    TestMember leader =
        TestMember.of(3).start(1, bound -> 0, settings -> settings.maxUncommittedBytes(10)).lead();
    ConfChange change =
        ConfChange.newBuilder()
            .setType(ConfChangeType.ConfChangeAddLearnerNode)
            .setNodeId(4)
            .build();
    leader.node.propose(List.of(DATA, DATA));
    assertThat(leader.node.proposeConfChange(change)).isEqualTo(StepResult.UNCOMMITTED_LIMIT);
    leader.acceptAll(leader.work());
    leader.work();
    assertThat(leader.node.isConfChangePending()).isFalse();

    assertThat(leader.node.proposeConfChange(change)).isEqualTo(StepResult.OK);

    assertThat(leader.node.isConfChangePending()).isTrue();
    leader.acceptAll(leader.work());
    leader.work();
    assertThat(leader.node.status().members().getLearnersList()).containsExactly(4L);
    assertThat(leader.node.isConfChangePending()).isFalse();
  }

  @Test
  void onlyTheFirstConfigurationChangeOfABatchIsAppended() {
    TestMember leader = TestMember.of(3).start(1).lead();
    Entry change = ConfChanges.propose(removal(3)).getEntries(0);
    List<Entry> batch = List.of(Entry.getDefaultInstance(), change, change);

    leader.node.step(messageFrom(2, MessageType.MsgProp, 0).addAllEntries(batch).build());

    assertThat(leader.node.ready().entries())
        .extracting(Entry::getType)
        .containsExactly(EntryType.EntryNormal, EntryType.EntryConfChange, EntryType.EntryNormal);
  }

  @Test
  void anEmptyChangeWithAJointTransitionDoesNotLeaveJoint() {
    TestMember leader = TestMember.of(1).start(1).lead();
    ConfChangeV2 explicit =
        ConfChangeV2.newBuilder()
            .setTransition(ConfChangeTransition.ConfChangeTransitionJointExplicit)
            .build();
    leader.node.proposeConfChange(
        explicit.toBuilder()
            .addChanges(
                ConfChangeSingle.newBuilder()
                    .setType(ConfChangeType.ConfChangeAddLearnerNode)
                    .setNodeId(2))
            .build());
    leader.work();

    leader.node.proposeConfChange(explicit);
    leader.work();

    assertThat(leader.events).last().isInstanceOf(RaftEvent.ConfChangeRefused.class);
    assertThat(leader.node.status().members().getVotersOutgoingList()).containsExactly(1L);
  }

  @Test
  void initialMembersStartWithTheSameLog() {
    TestMember member = new TestMember().start(1);
    List<ConfChange> founders =
        LongStream.rangeClosed(1, 3)
            .mapToObj(id -> ConfChange.newBuilder().setNodeId(id).setContext(DATA).build())
            .toList();

    member.node.bootstrap(founders);
    assertThat(member.node.status().members().getVotersList()).containsExactly(1L, 2L, 3L);
    assertThat(member.term()).isEqualTo(1);
    member.work();

    assertThat(member.applied)
        .hasSize(3)
        .allMatch(entry -> entry.getTerm() == 1 && entry.getType() == EntryType.EntryConfChange);
    assertThatThrownBy(() -> member.node.bootstrap(founders))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("last index: 3 (expected: 0)");
  }

  // Numbers beyond the sign bit.

  @Test
  void termsIndexesAndIdsUseAll64Bits() {
    long high = Long.MIN_VALUE + 5;
    TestMember member = new TestMember();
    member.storage.applySnapshot(
        Snapshot.newBuilder()
            .setMetadata(
                SnapshotMetadata.newBuilder()
                    .setIndex(high)
                    .setTerm(high)
                    .setConfState(ConfState.newBuilder().addVoters(1).addVoters(high)))
            .build());
    member.state(high, 0, high).start(high);
    member.node.campaign();
    member.work();
    assertThat(member.term()).isEqualTo(high + 1);

    member.node.step(
        Message.newBuilder()
            .setType(MessageType.MsgVoteResp)
            .setFrom(1)
            .setTo(high)
            .setTerm(high + 1)
            .build());
    member.acceptAll(member.work());
    member.work();

    assertThat(member.role()).isEqualTo(RaftRole.LEADER);
    assertThat(member.commit()).isEqualTo(high + 1);
    assertThat(member.node.status().progress().keySet()).containsExactly(1L, high);
  }

  // Misuse.

  @Test
  void eachReadyMustBeReportedOnce() {
    TestMember member = TestMember.of(1).start(1);
    member.node.campaign();

    assertThatThrownBy(member.node::advance).hasMessageContaining("expected: a call of ready()");
    member.node.ready();
    assertThatThrownBy(member.node::ready).hasMessageContaining("expected: a call of advance()");
    member.node.advance();
    assertThatThrownBy(member.node::advance).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aStorageThatHasLostEntriesIsNoticed() {
    TestMember member = TestMember.of(3).log(1, 1).state(1, 0, 5);

    assertThatThrownBy(() -> member.start(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("saved commit index: 5 (expected: 0 to 2)");
    member.state(1, 0, 1);
    assertThatThrownBy(() -> member.start(1, bound -> 0, config -> config.applied(2)))
        .hasMessage("applied index: 2 (expected: 0 to 1)");
    member.start(1, bound -> 0, config -> config.applied(1)).work();
    assertThat(member.applied).isEmpty();
    assertThatThrownBy(() -> member.node.applied(TestMember.entries(2, 1)))
        .hasMessage("applied index: 2 (expected: 0 to 1)");
    member.state(1, 0, 2).storage.compact(2);
    assertThatThrownBy(() -> member.start(1, bound -> 0, config -> config.applied(1)))
        .hasMessage("applied index: 1 (expected: 2 to 2)");
  }

  @Test
  void theLogNeitherReplacesACommittedEntryNorCommitsAMissingOne() {
    RaftLog log = TestMember.of(3).log(1, 1).state(1, 0, 1).start(1).node.core().log();

    assertThatThrownBy(() -> log.append(TestMember.entries(1, 2)))
        .hasMessage("new entry: 1 (expected: 2 to 3)");
    assertThatThrownBy(() -> log.commitTo(3)).hasMessage("commit index: 3 (expected: 1 to 2)");
  }

  @Test
  void inconsistentSettingsAreRejected() {
    Map<String, UnaryOperator<RaftConfig.Builder>> faults =
        Map.of(
            "id: 0", config -> RaftConfig.builder(0, new MemoryStorage(), bound -> 0),
            "electionTicks: 1", config -> config.electionTicks(1),
            "heartbeatTicks: 0", config -> config.heartbeatTicks(0),
            "maxAppendBytes: -1", config -> config.maxAppendBytes(-1),
            "maxApplyingBytes: 0", config -> config.maxApplyingBytes(0),
            "maxUncommittedBytes: 0", config -> config.maxUncommittedBytes(0),
            "maxInflightMessages: 0", config -> config.maxInflightMessages(0),
            "maxInflightBytes: 0", config -> config.maxAppendBytes(0).maxInflightBytes(0),
            "readOnlyOption",
                config -> config.checkQuorum(false).readOnlyOption(ReadOnlyOption.LEASE_BASED));
    faults.forEach(
        (message, fault) ->
            assertThatThrownBy(
                    fault.apply(RaftConfig.builder(1, new MemoryStorage(), bound -> 0))::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message));
  }

  @Test
  void aBuilderDoesNotChangeAConfigurationThatItHasBuilt() {
    RaftConfig.Builder builder = RaftConfig.builder(1, new MemoryStorage(), bound -> 0);
    RaftConfig built = builder.electionTicks(20).build();

    builder.electionTicks(30);

    assertThat(built.electionTicks()).isEqualTo(20);
  }

  @Test
  void onlyASimpleChangeHasTheOldFormat() {
    ConfChange old = removal(2).toBuilder().setContext(DATA).build();
    ConfChangeV2 change = ConfChanges.toV2(old);

    assertThat(ConfChanges.toV1(change)).isEqualTo(old);
    assertThat(ConfChanges.toV1(change.toBuilder().mergeFrom(change).build())).isNull();
  }

  // Messages that no correct member sends. Some of them make etcd's raft panic.

  @Test
  void badMessagesAreRefusedAndChangeNothing() {
    TestMember follower = TestMember.of(3).log(1, 1).state(1, 0, 1).start(1);
    TestMember leader = TestMember.of(3).start(1).lead();
    Entry entry = Entry.newBuilder().setIndex(7).setTerm(1).build();
    Snapshot.Builder learnersOnly =
        Snapshot.newBuilder()
            .setMetadata(
                SnapshotMetadata.newBuilder()
                    .setIndex(9)
                    .setTerm(1)
                    .setConfState(ConfState.newBuilder().addLearners(1)));
    List<Message.Builder> messages =
        List.of(
            messageFrom(2, MessageType.MsgHeartbeat, 5).setCommit(100),
            messageFrom(2, MessageType.MsgApp, 5).setIndex(2).setLogTerm(1).addEntries(entry),
            messageFrom(2, MessageType.MsgApp, 5).setIndex(6).setLogTerm(9).addEntries(entry),
            messageFrom(2, MessageType.MsgApp, 5).setIndex(2).setLogTerm(9),
            messageFrom(2, MessageType.MsgSnap, 5).setSnapshot(learnersOnly),
            messageFrom(2, MessageType.MsgProp, 0),
            messageFrom(2, MessageType.MsgReadIndex, 0),
            messageFrom(2, MessageType.MsgReadIndexResp, 1),
            messageFrom(2, MessageType.MsgHeartbeatResp, 1).setContext(DATA),
            messageFrom(2, MessageType.MsgAppResp, 1).setIndex(50),
            messageFrom(2, MessageType.MsgProp, 0)
                .addEntries(Entry.newBuilder().setType(EntryType.EntryConfChange).setData(DATA)));
    for (Message.Builder message : messages) {
      boolean forLeader =
          message.getType() == MessageType.MsgAppResp || message.getEntriesCount() == 1;
      TestMember member = forLeader && message.getType() != MessageType.MsgApp ? leader : follower;
      member.work();
      RaftStatus before = member.node.status();

      assertThat(member.node.step(message.build()))
          .as(message.toString())
          .isEqualTo(StepResult.INVALID_MESSAGE);

      assertThat(member.events).last().isInstanceOf(RaftEvent.InvalidMessage.class);
      assertThat(member.node.status().toString()).isEqualTo(before.toString());
      assertThat(member.node.hasReady()).isFalse();
    }
  }

  @Test
  void localMessagesFromPeersAreRejected() {
    TestMember member = TestMember.of(3).start(1);

    assertThat(member.node.step(messageFrom(2, MessageType.MsgHup, 0).build()))
        .isEqualTo(StepResult.LOCAL_MESSAGE);
    assertThat(
            member.node.step(
                messageFrom(RawNode.LOCAL_APPEND_THREAD, MessageType.MsgStorageAppendResp, 1)
                    .build()))
        .isEqualTo(StepResult.LOCAL_MESSAGE);
    assertThat(member.node.step(messageFrom(9, MessageType.MsgAppResp, 1).build()))
        .isEqualTo(StepResult.UNKNOWN_PEER);
  }

  @Test
  void aLeaderReleasesEntriesThatAreAppliedAndOnEveryActiveMember() {
    TestMember leader = TestMember.of(3).log(1, 1, 1).state(1, 0, 3).start(1);
    RawNode node = leader.node;
    leader.work();
    node.campaign();
    leader.work();
    node.step(messageFrom(2, MessageType.MsgVoteResp, 2).build());
    leader.work();
    node.step(messageFrom(2, MessageType.MsgAppResp, 2).setIndex(4).build());
    assertThat(node.releasableIndex()).as("entry 4 is not applied").isEqualTo(3);

    leader.work();
    assertThat(node.releasableIndex()).as("member 3 is silent").isEqualTo(4);

    node.step(messageFrom(3, MessageType.MsgAppResp, 2).setIndex(3).build());
    assertThat(node.releasableIndex()).as("member 3 lags").isEqualTo(3);

    node.step(messageFrom(3, MessageType.MsgAppResp, 2).setIndex(4).build());
    assertThat(node.releasableIndex()).isEqualTo(4);
  }
}
