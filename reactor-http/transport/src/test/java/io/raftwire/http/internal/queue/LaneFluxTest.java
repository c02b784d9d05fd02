// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.TransportRecorder;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.test.StepVerifier;
import reactor.test.subscriber.TestSubscriber;
import reactor.test.util.RaceTestUtils;

@Timeout(30)
class LaneFluxTest {

  private final Lane lane =
      new Lane(
          PeerChannel.PIPELINE,
          100,
          1 << 20,
          TransportRecorder.noop().peer(MemberId.of(1), MemberId.of(2)),
          () -> {});

  private static Message message(long index) {
    return Message.newBuilder().setType(MessageType.MsgAppResp).setIndex(index).build();
  }

  private void offer(long index) {
    assertThat(lane.offer(message(index), MessageClass.OTHER)).isTrue();
  }

  @Test
  void messagesAreEmittedOnDemand() {
    IntStream.range(0, 10).forEach(this::offer);
    StepVerifier.create(lane.flux().map(Message::getIndex), 0)
        .thenRequest(2)
        .expectNext(0L, 1L)
        .then(() -> assertThat(lane.messages()).isEqualTo(8))
        .thenRequest(Long.MAX_VALUE)
        .expectNextCount(8)
        .then(() -> offer(10))
        .expectNext(10L)
        .thenCancel()
        .verify();
    offer(11);
    assertThat(lane.messages()).as("left to the next consumer").isEqualTo(1);
  }

  @Test
  void aNewSubscriberReplacesThePreviousOne() {
    TestSubscriber<Message> previous = TestSubscriber.builder().initialRequest(1).build();
    lane.flux().subscribe(previous);
    IntStream.range(0, 3).forEach(this::offer);
    TestSubscriber<Message> next = TestSubscriber.create();
    lane.flux().subscribe(next);
    previous.request(5);
    previous.cancel();
    offer(3);

    assertThat(previous.getReceivedOnNext()).containsExactly(message(0));
    assertThat(previous.expectTerminalError()).isInstanceOf(CancellationException.class);
    assertThat(next.getReceivedOnNext()).containsExactly(message(1), message(2), message(3));
  }

  @Test
  void messagesOfferedBeforeTheExecutorRunsFormOneBatch() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    TestSubscriber<List<Message>> subscriber = TestSubscriber.create();
    lane.batches(10, Long.MAX_VALUE, tasks::add).subscribe(subscriber);
    offer(1);
    offer(2);
    assertThat(subscriber.getReceivedOnNext()).isEmpty();
    assertThat(tasks).hasSize(1);

    tasks.remove().run();
    assertThat(subscriber.getReceivedOnNext()).containsExactly(List.of(message(1), message(2)));
    offer(3);
    assertThat(tasks).hasSize(1);
  }

  @Test
  void completesWhenTheLaneIsEmptyAndNotBefore() {
    IntStream.range(0, 3).forEach(this::offer);
    StepVerifier.create(lane.flux().map(Message::getIndex), 1)
        .expectNext(0L)
        .then(lane::completeWhenDrained)
        .then(() -> offer(3))
        .thenRequest(2)
        .expectNext(1L, 2L)
        .then(() -> assertThat(lane.messages()).isEqualTo(1))
        .thenRequest(1)
        .expectNext(3L)
        .verifyComplete(); // with nothing more requested
  }

  @Test
  void anEmptyLaneCompletesImmediately() {
    StepVerifier.create(lane.flux()).then(lane::completeWhenDrained).verifyComplete();
    offer(1);
    assertThat(lane.messages()).as("left to the next consumer").isEqualTo(1);
  }

  @Test
  void completionMayBeRequestedBeforeSubscription() {
    lane.completeWhenDrained();
    offer(1);
    StepVerifier.create(lane.flux()).expectNext(message(1)).verifyComplete();
  }

  @RepeatedTest(300)
  void completingRacesWithOffering() {
    TestSubscriber<Message> subscriber = TestSubscriber.create();
    lane.flux().subscribe(subscriber);
    offer(1);
    RaceTestUtils.race(lane::completeWhenDrained, () -> offer(2));
    assertThat(subscriber.isTerminatedComplete()).isTrue();
    assertThat(subscriber.getReceivedOnNext().size() + lane.messages()).isEqualTo(2);
  }

  @RepeatedTest(300)
  void completingRacesWithRequesting() {
    TestSubscriber<Message> subscriber = TestSubscriber.builder().initialRequest(0).build();
    lane.flux().subscribe(subscriber);
    offer(1);
    RaceTestUtils.race(lane::completeWhenDrained, () -> subscriber.request(1));
    assertThat(subscriber.getReceivedOnNext()).containsExactly(message(1));
    assertThat(subscriber.isTerminatedComplete()).isTrue();
  }

  @RepeatedTest(300)
  void requestingRacesWithOffering() {
    TestSubscriber<Message> subscriber = TestSubscriber.builder().initialRequest(0).build();
    lane.flux().subscribe(subscriber);
    RaceTestUtils.race(() -> subscriber.request(2), () -> offer(1), () -> offer(2));
    assertThat(subscriber.getReceivedOnNext()).hasSize(2);
    assertThat(lane.messages()).isZero();
  }
}
