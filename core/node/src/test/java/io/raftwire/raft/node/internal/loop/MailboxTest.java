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
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.voter;
import static io.raftwire.raftpb.MessageType.MsgHeartbeat;
import static io.raftwire.raftpb.MessageType.MsgReadIndexResp;
import static io.raftwire.raftpb.MessageType.MsgTimeoutNow;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.RaftwireException;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** After {@code lead} or {@code follow}, the term is 2, and the log is applied up to index 4. */
class MailboxTest {

  private static final MemberId TWO = MemberId.of(2);
  private static final MemberId THREE = MemberId.of(3);

  @AutoClose private final ScriptedReplica replica = new ScriptedReplica();

  // ---- before and after the loop

  @Test
  void requestsFailUnlessTheLoopRuns() {
    assertNotRunning("not started");

    replica.lead();
    assertThat(mailbox().isOpen()).isTrue();
    assertThat(mailbox().isRunning()).isTrue();
    assertThat(mailbox().lastIndex()).isEqualTo(4);
    assertThat(mailbox().peers()).isPresent();

    replica.call(replica.node().kill());
    assertNotRunning("stopped");
  }

  private void assertNotRunning(String why) {
    assertThat(replica.call(mailbox().readIndex()).error()).hasMessageContaining(why);
    assertThat(replica.call(mailbox().view()).outcome()).isEqualTo(Reason.NOT_RUNNING);
    assertThat(mailbox().isOpen()).isFalse();
    assertThat(mailbox().isRunning()).isFalse();
    assertThat(mailbox().lastIndex()).isNull();
    assertThat(mailbox().leaderUrls()).isNull();
    assertThat(mailbox().peers()).isEmpty();
    assertThat(mailbox().isIdRemoved(TWO)).isFalse();
    assertThat(replica.host().running.size()).isZero();
  }

  @Test
  void heldRequestsStartWithTheLoop() {
    replica.founders = List.of(voter(1));
    mailbox().holdRequests();
    Call<String> proposal = replica.propose("a");
    replica.tick(2);
    assertThat(proposal.outcome()).isEqualTo(PENDING);
    assertThat(replica.call(mailbox().view()).value()).isEqualTo(ClusterView.getDefaultInstance());
    assertThat(mailbox().isOpen()).isTrue();
    assertThat(replica.host().running.size()).isEqualTo(1);

    replica.start();

    assertThat(proposal.outcome()).isEqualTo("a");
  }

  @Test
  void heldRequestsTimeOutAndThenNeedNoTimer() {
    replica.settings.requestTimeout(Duration.ofMillis(300));
    mailbox().holdRequests();
    List<Call<?>> calls = List.of(replica.propose("a"), replica.call(replica.node().snapshot()));

    replica.tick(5);

    assertThat(calls).extracting(Call::outcome).containsOnly(Reason.NO_LEADER);
    assertThat(replica.hasTimers()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"true, 5", "false, 4"})
  void onlyACleanStopWritesTheCommitIndex(boolean clean, long commit) {
    replica.follow();
    replica.receive(replica.nextAppend(replica.entry("a")).setCommit(4));
    replica.receive(replica.from(2, MsgHeartbeat).setCommit(5));

    replica.call(clean ? replica.node().stop() : replica.node().kill());

    assertThat(replica.log().hardState().getCommit()).isEqualTo(commit);
  }

  @Test
  void aStopEndsTheRequestsTheStatusesAndTheTimer() {
    replica.lead();
    assertThat(replica.host().running.size()).isEqualTo(1);
    assertThat(replica.host().running.leaders()).isEqualTo(1);
    Call<Void> request = replica.call(mailbox().awaitApplied(9));
    Call<List<Entry>> read = replica.call(mailbox().read(9, 1));
    Call<NodeStatus> statuses = replica.call(mailbox().statuses());

    replica.call(replica.host().kill());
    replica.advance(Duration.ofSeconds(1));

    assertThat(request.outcome()).isEqualTo(Reason.NOT_RUNNING);
    assertThat(read.outcome()).isEqualTo(EMPTY);
    assertThat(statuses.outcome()).isEqualTo(replica.status());
    assertThat(replica.status())
        .extracting(NodeStatus::role, NodeStatus::term, NodeStatus::appliedIndex)
        .containsExactly(RaftRole.FOLLOWER, 2L, 4L);
    assertThat(replica.recorder.latest).containsKey("stopped");
    assertThat(replica.host().running.leaders()).isZero();
    assertThat(replica.hasTimers()).isFalse();
  }

  @Test
  void anErrorOfTheTransportStopsTheReplica() {
    replica.follow();
    RaftwireException error = new RaftwireException("broken");

    mailbox().reportError(error);
    replica.run();

    assertThat(replica.termination()).isSameAs(error);
  }

  @Test
  void anErrorInTheLoopStopsTheReplica() {
    replica.follow();

    replica.append(Entry.newBuilder().setData(ByteString.copyFromUtf8("garbage")));

    assertThat(replica.termination()).hasMessageContaining("entry 5 is malformed");
    assertNotRunning("has failed");
  }

  // ---- requests

  @Test
  void onlyTheReadsOfTheLogWaitWithoutATimeout() {
    replica.settings.requestTimeout(ScriptedReplica.TICK);
    replica.follow();
    Call<Void> change = replica.call(mailbox().awaitChange(5));
    Call<List<Entry>> read = replica.call(mailbox().read(5, 1));
    replica.tick(2);
    assertThat(change.outcome()).isEqualTo(Reason.TIMEOUT);

    replica.append("a");

    assertThat(read.value()).extracting(Entry::getIndex).containsExactly(5L);
  }

  @Test
  void aBlockedSubscriberHoldsUpNeitherTheNodesOwnRequestsNorDirectReads() {
    replica.follow();
    replica.hold(Pool.RESULTS);

    assertThat(replica.call(mailbox().awaitChange(4)).outcome()).isEqualTo(EMPTY);
    assertThat(replica.call(mailbox().read(ReadConsistency.STALE, true, () -> 1)).outcome())
        .isEqualTo(1);
    assertThat(replica.call(mailbox().read(4, 1)).outcome()).isEqualTo(PENDING);
  }

  @Test
  void aCancelledQueryAndFinishedWorkReturnTheirMemory() {
    replica.follow();
    MemoryBudget budget = replica.host().shared().memory().requests();
    ByteString command = ByteString.copyFromUtf8(LARGE);
    Call<Long> query = replica.call(mailbox().readIndex());
    Call<Object> work = replica.call(mailbox().retaining(command, Mono.never()));
    assertThat(replica.call(mailbox().retaining(command, Mono.just(1))).outcome()).isEqualTo(EMPTY);
    assertThat(replica.propose(LARGE).outcome()).isEqualTo(Reason.OVERLOADED);

    query.cancel();
    work.cancel();

    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void aProposalThatIsAppliedReturnsItsResultAgainEvenAfterAStop() {
    replica.lead();
    Mono<String> proposal = replica.node().propose("a");
    replica.call(proposal);
    replica.call(replica.node().kill());

    assertThat(replica.call(proposal).outcome()).isEqualTo("a");
    assertThat(replica.machine.applied).containsExactly("a");
  }

  @Test
  void theResultOfAnUnknownRequestIdIsUnavailable() {
    replica.follow();
    OutcomeRecord wanted =
        OutcomeRecord.newBuilder().setRequestId(ByteString.copyFromUtf8("id")).build();

    assertThat(replica.call(mailbox().findResult(wanted)).value().getKind())
        .isEqualTo(OutcomeRecord.Kind.UNAVAILABLE);
  }

  @Test
  void theTimeIsThatOfTheLog() {
    replica.lead();
    replica.propose("a");

    assertThat(mailbox().timeMillis()).isEqualTo(replica.now().toEpochMilli());
  }

  // ---- the host's calls

  @ParameterizedTest
  @CsvSource({"a request, false", "a task, false", "a view, true", "a measurement, true"})
  void onlyWhatMayLeaveWorkWakesTheGroup(String call, boolean asleep) {
    replica.machine = new ScriptedReplica.Store();
    replica.onHost().follow();
    replica.sleep();

    switch (call) {
      case "a request" -> replica.call(mailbox().awaitApplied(1));
      case "a task" -> mailbox().offerLeadership(TWO);
      case "a view" -> replica.call(mailbox().view());
      default -> mailbox().measureStore();
    }
    replica.run();

    assertThat(replica.isAsleep()).isEqualTo(asleep);
  }

  @Test
  void aLeaderAcceptsAnOfferToBalanceTheLeaderships() {
    replica.lead();
    replica.tick(20);

    mailbox().offerLeadership(THREE);
    replica.run();

    assertThat(replica.sent(MsgTimeoutNow)).extracting(Message::getTo).containsExactly(3L);
  }

  @Test
  void aResignationEndsWhenTheStatusNamesTheSuccessor() {
    replica.lead();
    List<NodeStatus> seen = new ArrayList<>();
    mailbox().resign(() -> seen.add(mailbox().status()));
    replica.run();

    replica.follow(replica.sent(MsgTimeoutNow).get(0).getTo());

    assertThat(seen).singleElement().extracting(NodeStatus::term).isEqualTo(3L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStoreIsMeasuredWhenItsReplicaBecomesTheLeader(boolean durable) throws Exception {
    replica.machine = durable ? new ScriptedReplica.Store() : replica.machine;
    replica.onHost().follow();
    replica.append("a");
    replica.tick(10);
    Path store = replica.node().node.stateDirectory().apply(replica.node().id());
    Files.write(Files.createDirectories(store).resolve("file"), new byte[100]);
    replica.responding.add(2L);

    replica.receive(replica.from(2, MsgTimeoutNow));

    assertThat(replica.host().running.sizeOf(0).storeBytes()).isEqualTo(durable ? 100 : 0);
  }

  @Test
  void aHostDeletesTheCopyOfAStoreOnceItIsReleased() {
    replica.machine = new ScriptedReplica.Store();
    replica.onHost().follow();
    long index = replica.call(mailbox().snapshotCovering(4)).value().index();
    assertThat(replica.snapshots().hasData(index)).isTrue();

    mailbox().releaseSnapshot(index);
    replica.run();

    assertThat(replica.snapshots().hasData(index)).isFalse();
  }

  @Test
  void theHostCanHaveTheLogShrunkAndTheFilesOfAnEarlierSnapshotDeleted() {
    replica.machine = new ScriptedReplica.Store();
    replica.follow();
    replica.call(mailbox().snapshotCovering(4));
    replica.append("a");

    mailbox().shrinkLog();
    replica.run();
    assertThat(replica.log().firstIndex()).isGreaterThan(1);
    assertThat(replica.snapshots().hasReusable(0, true)).isTrue();

    mailbox().deleteReusable();
    replica.run();
    assertThat(replica.snapshots().hasReusable(0, true)).isFalse();
  }

  // ---- status

  @Test
  void theStatusesOmitMereChangesOfTheIndexesWhichTheRecorderStillGets() {
    replica.follow();
    Call<NodeStatus> statuses = replica.call(mailbox().statuses());

    replica.append("a");
    replica.append(entry(put(learner(4))));
    replica.append("b");

    assertThat(statuses.values).extracting(NodeStatus::commitIndex).containsExactly(4L, 6L);
    assertThat(replica.recorder.latest).containsEntry("status", replica.status());
  }

  @Test
  void theStatusCoversWhatIsAppliedBeforeTheRaftThreadKnowsOfIt() {
    replica.follow();
    replica.hold(Pool.APPLY);
    replica.append("a");
    assertThat(mailbox().status().appliedIndex()).isEqualTo(4);
    replica.hold(Pool.RAFT);

    replica.release(Pool.APPLY);

    assertThat(mailbox().status())
        .extracting(NodeStatus::commitIndex, NodeStatus::appliedIndex)
        .containsExactly(5L, 5L);
  }

  // ---- messages

  @ParameterizedTest
  @CsvSource({
    "2, MsgReadIndex,     false, 1",
    "3, MsgReadIndex,     false, 0",
    "3, MsgHeartbeatResp, true,  0"
  })
  void aRemovedMemberIsIgnoredAndInformedUnlessAnotherMayHaveForwardedItsMessage(
      long from, MessageType type, boolean informed, int responses) {
    replica.lead();
    replica.call(mailbox().propose(remove(3)));
    Message message = replica.from(from, type).addEntries(Entry.getDefaultInstance()).build();

    Call<Void> call = replica.call(mailbox().process(message));

    assertThat(call.outcome()).isEqualTo(informed ? MemberRemovedException.class : EMPTY);
    assertThat(replica.sent(MsgReadIndexResp)).hasSize(responses);
  }

  @Test
  void proposalsKeepTheirPlaceAmongTheOtherMessages() {
    assertThat(mailbox().holdsProposals()).isFalse();
  }

  private Mailbox mailbox() {
    return replica.mailbox();
  }
}
