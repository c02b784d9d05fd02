// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemoryTransport.Post;
import io.raftwire.Raft.SnapshotStatus;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;

@Timeout(value = 10, unit = TimeUnit.SECONDS)
class RaftBindingTest {

  private static final LinkFailure BROKEN =
      LinkFailure.of(PeerChannel.PIPELINE, "post", Reason.BROKEN, "gone");

  private final MemoryTransport transport = new MemoryTransport();
  private final FakeRaft raft = new FakeRaft();

  // ---- to the node

  @Test
  void aLambdaCanServeAsTheNode() {
    List<Message> steps = new ArrayList<>();
    RaftBinding binding =
        RaftBinding.bind(message -> Mono.fromRunnable(() -> steps.add(message)), transport);
    Post post = receive(MessageType.MsgApp, 1);
    assertThat(steps).containsExactly(post.message());
    assertThat(post.response).isEqualTo("taken");

    transport.happen(new TransportEvent.PeerUnreachable(MemberId.of(2), BROKEN));
    transport.outcome = SendOutcome.FULL;
    binding.offer(message(MessageType.MsgApp));
    assertThat(transport.takesForRemoved(MemberId.of(2))).isFalse();
  }

  @Test
  void messagesAreProcessedOneAtATimeInOrder() {
    bind();
    Post first = receive(MessageType.MsgApp, 1);
    Post second = receive(MessageType.MsgApp, 2);
    Post third = receive(MessageType.MsgApp, 3);

    assertThat(raft.indexes()).containsExactly(1L);
    assertThat(first.response).isNull();
    raft.complete();
    assertThat(first.response).isEqualTo("taken");
    assertThat(raft.indexes()).containsExactly(1L, 2L);
    assertThat(second.response).isNull();
    raft.complete();
    raft.complete();
    assertThat(raft.indexes()).containsExactly(1L, 2L, 3L);
    assertThat(List.of(second.response, third.response)).containsOnly("taken");
  }

  @Test
  void theNextMessageIsRequestedOnlyAfterThePreviousCompletes() {
    bind();
    receive(MessageType.MsgApp, 1);
    assertThat(transport.requested).isEqualTo(1);
    raft.complete();
    assertThat(transport.requested).isEqualTo(2);
  }

  @Test
  void withConcurrencySeveralMessagesArePendingAndCompleteInAnyOrder() {
    RaftBinding.bind(raft, transport, 2);
    Post first = receive(MessageType.MsgApp, 1);
    Post second = receive(MessageType.MsgApp, 2);
    receive(MessageType.MsgApp, 3);
    assertThat(raft.indexes()).containsExactly(1L, 2L);

    raft.completeLast();
    assertThat(second.response).isEqualTo("taken");
    assertThat(first.response).isNull();
    assertThat(raft.indexes()).containsExactly(1L, 2L, 3L);
  }

  @Test
  void concurrencyMustBePositive() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RaftBinding.bind(raft, transport, 0))
        .withMessage("concurrency: 0 (expected: >= 1)");
  }

  @Test
  void aPendingProposalBlocksOnlyProposals() {
    bind();
    receive(MessageType.MsgProp, 1);
    Post waiting = receive(MessageType.MsgProp, 2);
    Post message = receive(MessageType.MsgHeartbeat, 10);

    assertThat(raft.indexes()).containsExactly(1L, 10L);
    raft.completeLast();
    assertThat(message.response).isEqualTo("taken");
    assertThat(raft.indexes()).containsExactly(1L, 10L);
    raft.complete();
    assertThat(raft.indexes()).containsExactly(1L, 10L, 2L);
    assertThat(waiting.response).isNull();
  }

  @Test
  void aFailureIsPropagatedAndTheNextMessageIsProcessed() {
    bind();
    Post removed = receive(MessageType.MsgApp, 1);
    Post failed = receive(MessageType.MsgApp, 2);
    Post good = receive(MessageType.MsgApp, 3);
    MemberRemovedException gone = new MemberRemovedException(MemberId.of(9));
    IllegalStateException broken = new IllegalStateException("broken");

    raft.fail(gone);
    raft.fail(broken);
    raft.complete();

    assertThat(removed.response).isEqualTo(gone.toString());
    assertThat(failed.response).isEqualTo(broken.toString());
    assertThat(good.response).isEqualTo("taken");
  }

  @Test
  void aNodeThatThrowsGetsTheNextMessage() {
    bind();
    for (MessageType type : List.of(MessageType.MsgApp, MessageType.MsgProp)) {
      raft.thrown = new IllegalArgumentException("thrown");
      Post thrown = receive(type, 1);
      raft.thrown = null;
      Post next = receive(type, 2);
      raft.complete();

      assertThat(thrown.response).isEqualTo("java.lang.IllegalArgumentException: thrown");
      assertThat(next.response).isEqualTo("taken");
    }
  }

  @Test
  void theTransportQueriesRaftForRemovedMembers() {
    bind();
    assertThat(transport.takesForRemoved(MemberId.of(9))).isTrue();
    assertThat(transport.takesForRemoved(MemberId.of(2))).isFalse();
  }

  @Test
  void disposingCancelsSubscriptionsAndFailsInFlightDeliveries() {
    RaftBinding binding = bind();
    assertThat(transport.subscribers()).isEqualTo(3);
    Post done = receive(MessageType.MsgApp, 1);
    raft.complete();
    Post inFlight = receive(MessageType.MsgApp, 2);
    Post proposal = receive(MessageType.MsgProp, 3);
    Post next = receive(MessageType.MsgApp, 4);

    binding.dispose();

    assertThat(binding.isDisposed()).isTrue();
    assertThat(transport.subscribers()).isZero();
    assertThat(done.response).isEqualTo("taken");
    assertThat(inFlight.response).contains("disposed");
    assertThat(proposal.response).contains("disposed");
    assertThat(next.response).as("still in the transport").isNull();

    bind();
    raft.completeLast();
    assertThat(next.response).as("by another binding").isEqualTo("taken");
    assertThat(raft.indexes()).containsExactly(1L, 2L, 3L, 4L);
  }

  // ---- from the node

  @Test
  void anOutgoingFluxIsNeverBackPressured() {
    TestPublisher<Message> engine = TestPublisher.create();
    Message heartbeat = message(MessageType.MsgHeartbeat);
    StepVerifier.create(bind().send(engine))
        .then(() -> engine.assertMinRequested(Long.MAX_VALUE))
        .then(() -> transport.outcome = SendOutcome.FULL)
        .then(() -> engine.next(message(MessageType.MsgApp)))
        .then(() -> transport.outcome = SendOutcome.QUEUED)
        .then(() -> engine.emit(heartbeat, message(MessageType.MsgSnap)))
        .verifyComplete();
    assertThat(raft.reports).containsExactly("unreachable 2");
    assertThat(transport.sent).containsExactly(heartbeat);
    assertThat(transport.transfers).hasSize(1);
  }

  @Test
  void anOutgoingFluxPropagatesItsError() {
    StepVerifier.create(bind().send(Flux.error(new IllegalStateException("engine"))))
        .verifyErrorMessage("engine");
  }

  @Test
  void disposingCancelsTheOutgoingFlux() {
    RaftBinding binding = bind();
    TestPublisher<Message> engine = TestPublisher.create();
    StepVerifier.create(binding.send(engine)).then(binding::dispose).verifyComplete();
    engine.assertCancelled();

    StepVerifier.create(binding.send(Flux.just(message(MessageType.MsgApp)))).verifyComplete();
    assertThat(transport.sent).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "QUEUED")
  void aRejectedMessageReportsThePeerUnreachable(SendOutcome outcome) {
    transport.outcome = outcome;
    bind().offer(message(MessageType.MsgApp));
    assertThat(raft.reports).containsExactly("unreachable 2");
  }

  @Test
  void aSnapshotIsReportedWhenItTerminates() {
    RaftBinding binding = bind();
    List<ByteBuf> body = List.of(Unpooled.buffer(1), Unpooled.buffer(2));
    binding.offer(message(MessageType.MsgSnap));
    binding.offerSnapshot(message(MessageType.MsgSnap), Flux.fromIterable(body));
    binding.offerSnapshot(message(MessageType.MsgSnap), Path.of("db"));
    assertThat(transport.transfers).hasSize(3);
    assertThat(body).allMatch(bytes -> bytes.refCnt() == 0);
    assertThat(raft.reports).isEmpty();

    transport.transfers.get(1).end.tryEmitEmpty();
    assertThat(raft.reports).containsExactly("snapshot 2 FINISH");
    transport.transfers.get(0).end.tryEmitError(new LinkException(MemberId.of(2), BROKEN));
    transport.transfers.get(2).end.tryEmitError(new TransportStoppedException("snapshot"));
    assertThat(raft.reports)
        .containsExactly("snapshot 2 FINISH", "snapshot 2 FAILURE", "snapshot 2 FAILURE");
    assertThat(transport.sent).isEmpty();
  }

  @Test
  void anInFlightSnapshotIsReportedAfterDisposing() {
    RaftBinding binding = bind();
    binding.offer(message(MessageType.MsgSnap));
    binding.dispose();
    transport.transfers.get(0).end.tryEmitEmpty();
    assertThat(raft.reports).containsExactly("snapshot 2 FINISH");
  }

  @Test
  void onlyAnUnreachablePeerAndRemovalAreReported() {
    bind();
    MemberId peer = MemberId.of(2);
    transport.happen(new TransportEvent.PeerActive(peer, PeerChannel.MESSAGE));
    transport.happen(new TransportEvent.PeerUnreachable(peer, BROKEN));
    transport.happen(new TransportEvent.PeerInactive(peer, BROKEN));
    transport.happen(new TransportEvent.MemberRemoved(peer, BROKEN));
    transport.happen(new TransportEvent.ClockDrift(peer, Duration.ofDays(1), Duration.ZERO));
    assertThat(raft.reports).containsExactly("unreachable 2", "error MemberRemovedException");
  }

  @Test
  void aReportThatThrowsDoesNotBreakTheBinding() {
    RaftBinding binding = bind();
    raft.thrown = new IllegalStateException("thrown");
    transport.happen(new TransportEvent.PeerUnreachable(MemberId.of(2), BROKEN));
    transport.outcome = SendOutcome.FULL;
    binding.offer(message(MessageType.MsgApp));
    binding.offer(message(MessageType.MsgSnap));
    transport.transfers.get(0).end.tryEmitEmpty();
    assertThat(raft.reports).isEmpty();

    raft.thrown = null;
    transport.happen(new TransportEvent.PeerUnreachable(MemberId.of(3), BROKEN));
    assertThat(raft.reports).containsExactly("unreachable 3");
  }

  // ---- helpers

  private RaftBinding bind() {
    return RaftBinding.bind(raft, transport);
  }

  private Post receive(MessageType type, long index) {
    return transport.receive(
        Message.newBuilder().setType(type).setIndex(index).setFrom(2).setTo(1).build());
  }

  private static Message message(MessageType type) {
    return Message.newBuilder().setType(type).setFrom(1).setTo(2).build();
  }

  /** Completes each message on demand and records the reports. */
  private static final class FakeRaft implements Raft {

    private final List<Message> processed = new ArrayList<>();
    private final Deque<Sinks.Empty<Void>> pending = new ArrayDeque<>();
    private final List<String> reports = new ArrayList<>();
    private RuntimeException thrown;

    List<Long> indexes() {
      return processed.stream().map(Message::getIndex).toList();
    }

    void complete() {
      pending.removeFirst().tryEmitEmpty();
    }

    void completeLast() {
      pending.removeLast().tryEmitEmpty();
    }

    void fail(Throwable cause) {
      pending.removeFirst().tryEmitError(cause);
    }

    @Override
    public Mono<Void> process(Message message) {
      throwIfSet();
      processed.add(message);
      Sinks.Empty<Void> done = Sinks.empty();
      pending.add(done);
      return done.asMono();
    }

    @Override
    public boolean isIdRemoved(MemberId id) {
      return id.value() == 9;
    }

    @Override
    public void reportUnreachable(MemberId id) {
      throwIfSet();
      reports.add("unreachable " + id);
    }

    @Override
    public void reportSnapshot(MemberId id, SnapshotStatus status) {
      throwIfSet();
      reports.add("snapshot " + id + " " + status);
    }

    @Override
    public void reportError(Throwable cause) {
      reports.add("error " + cause.getClass().getSimpleName());
    }

    private void throwIfSet() {
      if (thrown != null) {
        throw thrown;
      }
    }
  }
}
