// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemoryTransport;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftEvent;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.Ready;
import io.raftwire.raft.driver.RequestDroppedException.Reason;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;
import reactor.util.retry.Retry;

@Timeout(120)
class RaftDriverTest {

  private static final ByteString DATA = ByteString.copyFromUtf8("data");
  private static final ByteString LARGE = ByteString.copyFrom(new byte[100_000]);

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final List<Member> members = new ArrayList<>();

  /** A member with the loop of the guide, which the test can pause or partition. */
  private final class Member {
    final MemoryStorage storage = new MemoryStorage();
    final List<ByteString> applied = new ArrayList<>();
    final RaftDriver raft;
    CompletableFuture<Void> loop;
    CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    boolean partitioned;
    boolean broken;
    int maxMessages;

    Member(int id, int size, Scheduler scheduler) {
      RaftConfig config =
          RaftConfig.builder(id, storage, bound -> 2 * id).listener(this::onEvent).build();
      raft =
          RaftDriver.builder(config)
              .scheduler(scheduler)
              .bootstrap(LongStream.rangeClosed(1, size).mapToObj(MemberId::of).toList())
              .build();
      members.add(this);
    }

    void onEvent(RaftEvent event) {
      if (broken) {
        throw new LinkageError("broken");
      }
    }

    void start() {
      loop =
          raft.readies()
              .concatMap(
                  ready ->
                      Mono.fromFuture(resumed, true)
                          .then(storage.save(ready))
                          .then(Mono.fromRunnable(() -> send(ready)))
                          .thenMany(
                              Flux.fromIterable(ready.committedEntries()).concatMap(this::apply))
                          .then(raft.advance()))
              .then()
              .toFuture();
    }

    void send(Ready ready) {
      maxMessages = Math.max(maxMessages, ready.messages().size());
      for (Message message : ready.messages()) {
        Member to = members.get((int) message.getTo() - 1);
        if (!partitioned && !to.partitioned) {
          to.raft.process(message).onErrorComplete().subscribe();
        }
      }
    }

    Mono<?> apply(Entry entry) {
      if (entry.getType() != EntryType.EntryNormal) {
        return raft.applyConfChange(ConfChanges.decode(entry));
      }
      return Mono.just(entry.getData()).filter(data -> !data.isEmpty()).doOnNext(applied::add);
    }

    void pause() {
      resumed = new CompletableFuture<>();
    }

    void resume() {
      resumed.complete(null);
    }

    RaftStatus status() {
      return raft.status().block();
    }
  }

  /** Starts a cluster, and returns member 1, which has the shortest election timeout. */
  private Member elect(int size) {
    for (int id = 1; id <= size; id++) {
      new Member(id, size, time).start();
    }
    time.advanceTimeBy(Duration.ofSeconds(2));
    assertThat(members.get(0).status().softState().role()).isEqualTo(RaftRole.LEADER);
    return members.get(0);
  }

  private static ConfChange remove(long id) {
    return ConfChange.newBuilder()
        .setType(ConfChangeType.ConfChangeRemoveNode)
        .setNodeId(id)
        .build();
  }

  private static void assertDropped(Mono<?> request, Reason reason) {
    StepVerifier.create(request)
        .verifyErrorMatches(
            e -> e instanceof RequestDroppedException dropped && dropped.reason() == reason);
  }

  @Test
  void aFollowersProposalIsAppliedEverywhere() {
    elect(3);
    members.get(2).raft.propose(DATA).block();
    assertThat(members).allSatisfy(member -> assertThat(member.applied).containsExactly(DATA));
  }

  @Test
  void requestsWithoutALeaderAreDropped() {
    Member member = new Member(1, 3, time);
    member.start();
    assertDropped(member.raft.propose(DATA), Reason.NO_LEADER);
    assertDropped(member.raft.proposeConfChange(remove(2)), Reason.NO_LEADER);
    assertDropped(member.raft.readIndex(), Reason.NO_LEADER);
  }

  @Test
  void aLeaderNamesItsReasonForDroppingAProposal() {
    Member leader = elect(3);
    leader.partitioned = true;
    leader.raft.proposeConfChange(remove(2)).block();
    assertDropped(leader.raft.proposeConfChange(remove(3)), Reason.CONF_CHANGE_PENDING);
    leader.raft.transferLeadership(MemberId.of(2)).block();
    assertDropped(leader.raft.propose(DATA), Reason.LEADER_TRANSFER);
  }

  @Test
  void anInvalidChangeFailsOnlyItsCaller() {
    Member leader = elect(1);
    long lastIndex = leader.storage.lastIndex();
    StepVerifier.create(leader.raft.proposeConfChange(remove(1)))
        .verifyError(IllegalArgumentException.class);
    assertThat(leader.storage.lastIndex()).isEqualTo(lastIndex);

    leader.pause();
    leader.raft.propose(DATA).block();
    StepVerifier.create(leader.raft.applyConfChange(ConfChanges.toV2(remove(1))))
        .verifyError(IllegalArgumentException.class);
    leader.resume();
    assertThat(leader.applied).containsExactly(DATA);
  }

  @Test
  void aReadWaitsUntilItsIndexIsApplied() {
    Member leader = elect(3);
    Member follower = members.get(2);
    follower.partitioned = true;
    Flux.range(0, 50).concatMap(i -> leader.raft.propose(LARGE)).blockLast();
    follower.partitioned = false;

    var seen = follower.raft.readIndex().map(index -> follower.applied.size()).toFuture();
    time.advanceTimeBy(Duration.ofSeconds(1));
    assertThat(seen).isCompletedWithValue(50);
  }

  @Test
  void aPartitionedLeaderConfirmsNoRead() {
    Member leader = elect(3);
    leader.partitioned = true;
    var read = leader.raft.readIndex().toFuture();
    assertThat(read).isNotDone();
    time.advanceTimeBy(Duration.ofSeconds(3));
    assertDropped(Mono.fromFuture(read), Reason.NO_LEADER);
  }

  @Test
  void aSlowLoopSlowsProposalsAndKeepsTheirOrder() {
    Member leader = elect(3);
    List<ByteString> proposals =
        LongStream.range(0, 200)
            .mapToObj(i -> ByteString.copyFromUtf8("" + i).concat(LARGE))
            .toList();
    AtomicInteger accepted = new AtomicInteger();
    leader.pause();
    Flux.fromIterable(proposals)
        .flatMap(data -> leader.raft.propose(data).doOnSuccess(v -> accepted.incrementAndGet()))
        .subscribe();
    leader.raft.propose(DATA).subscribe().dispose();
    assertThat(accepted).hasValueBetween(1, 20);

    leader.resume();
    assertThat(leader.applied).isEqualTo(proposals);
  }

  @Test
  void aSlowLoopSlowsTheTransportUntilTheDriverStops() {
    Member member = new Member(1, 3, time);
    MemoryTransport transport = new MemoryTransport();
    member.raft.bind(transport);
    member.pause();
    member.start();
    Message.Builder heartbeat =
        Message.newBuilder().setType(MessageType.MsgHeartbeat).setFrom(2).setTo(1).setTerm(2);
    for (int i = 0; i < 200; i++) {
      transport.receive(heartbeat.setContext(LARGE).build());
    }
    assertThat(transport.requested).isBetween(10L, 40L);

    member.raft.stop().block();
    assertThat(transport.subscribers()).isZero();
  }

  @Test
  void aStalledLeaderStepsDownAndAccumulatesFewMessages() {
    Member leader = elect(3);
    leader.pause();
    time.advanceTimeBy(Duration.ofMinutes(2));
    assertThat(leader.status().softState().role()).isNotEqualTo(RaftRole.LEADER);

    members.forEach(member -> member.partitioned = true);
    Member follower = members.get(2);
    follower.pause();
    time.advanceTimeBy(Duration.ofMinutes(10));
    follower.resume();
    assertThat(follower.maxMessages).isLessThan(100);
  }

  @Test
  void aSnapshotDoesNotOvertakeTheChangesOfTheOutstandingReady() {
    Member member = new Member(1, 3, time);
    new Member(2, 3, time);
    member.pause();
    member.start();
    Message.Builder snapshot =
        Message.newBuilder().setType(MessageType.MsgSnap).setFrom(2).setTo(1).setTerm(2);
    snapshot
        .getSnapshotBuilder()
        .getMetadataBuilder()
        .setIndex(10)
        .setTerm(2)
        .setConfState(ConfState.newBuilder().addVoters(1).addVoters(2));
    member.raft.process(snapshot.build()).subscribe();
    member.resume();
    assertThat(member.status().applied()).isEqualTo(10);
    assertThat(member.status().members().getVotersList()).containsExactly(1L, 2L);
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop", "cancel", "reported error", "thrown error", "scheduler"})
  void everyTerminationFailsThePendingRequests(String how) {
    Member leader = elect(3);
    leader.pause();
    List<CompletableFuture<?>> pending = new ArrayList<>();
    pending.add(leader.raft.readIndex().toFuture());
    pending.add(leader.raft.propose(LARGE).repeat().then().toFuture());
    pending.add(leader.raft.readIndex().toFuture());
    assertThat(pending).noneMatch(CompletableFuture::isDone);

    switch (how) {
      case "stop" -> leader.raft.stop().block();
      case "cancel" -> leader.loop.cancel(false);
      case "reported error" -> leader.raft.reportError(new IllegalStateException("reported"));
      case "thrown error" -> {
        leader.broken = true;
        pending.add(leader.raft.campaign().toFuture());
      }
      default -> time.dispose();
    }
    pending.add(leader.raft.propose(DATA).toFuture());
    for (CompletableFuture<?> request : pending) {
      assertThatThrownBy(() -> request.getNow(null))
          .hasCauseInstanceOf(DriverStoppedException.class);
    }
    leader.resume();
    assertThat(leader.loop).isDone();
    assertThat(leader.loop.isCompletedExceptionally()).isEqualTo(!how.equals("stop"));
    leader.raft.stop().block();
  }

  @Test
  void misuseFailsOnlyItsCaller() {
    Member leader = elect(1);
    StepVerifier.create(leader.raft.readies())
        .verifyErrorMessage("readies() allows only one subscriber");
    StepVerifier.create(leader.raft.advance())
        .verifyErrorMessage(
            "advance() without a Ready (expected: an outstanding one from readies())");
    assertThatThrownBy(() -> new Member(2, 3, time).raft.bind(new MemoryTransport()))
        .hasMessage("id of the transport: 1 (expected: 2)");
    leader.raft.propose(DATA).block();
    assertThat(leader.applied).containsExactly(DATA);
  }

  @Test
  void concurrentCallersOnManyThreadsLoseNothing() {
    Member member = new Member(1, 1, Schedulers.parallel());
    member.start();
    member
        .raft
        .readIndex()
        .retryWhen(
            Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(50))
                .filter(RequestDroppedException.class::isInstance))
        .block();
    Flux.range(0, 10_000)
        .flatMap(i -> member.raft.propose(DATA).subscribeOn(Schedulers.boundedElastic()), 16)
        .blockLast();
    member.raft.status().repeat().any(status -> status.applied() == 10_002).block();
    member.raft.stop().then(Mono.fromFuture(member.loop)).block();
    assertThat(member.applied).hasSize(10_000);
  }
}
