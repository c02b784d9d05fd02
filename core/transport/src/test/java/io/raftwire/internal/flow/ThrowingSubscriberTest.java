// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.RaftTransport.Selection;
import io.raftwire.internal.Turns;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.SignalType;
import reactor.test.subscriber.TestSubscriber;

/** A subscriber that throws from any signal counts as cancelled (Reactive Streams 2.13). */
class ThrowingSubscriberTest {

  private static final Message PROPOSAL = Message.newBuilder().setType(MessageType.MsgProp).build();

  private final Inbox inbox = new Inbox(Turns.counted(Runnable::run), 100, stall -> {});

  @ParameterizedTest
  @EnumSource(Selection.class)
  void theNextSubscriberGetsTheMessagesAfterAnErrorInOnSubscribe(Selection selection) {
    CompletableFuture<Throwable> first = new CompletableFuture<>();
    inbox
        .deliveries(selection)
        .doOnSubscribe(subscription -> fail())
        .subscribe(delivery -> {}, first::complete);
    inbox.deliver(PROPOSAL).subscribe();

    assertThat(first).isCompletedWithValueMatching(NoClassDefFoundError.class::isInstance);
    assertThat(inbox.inbound().next().toFuture()).isCompletedWithValue(PROPOSAL);
  }

  @ParameterizedTest
  @EnumSource(names = {"ON_ERROR", "ON_COMPLETE"})
  void theNextSubscriberIsServedAfterAnErrorInATerminalSignal(SignalType signal) {
    TestSubscriber<Message> first = TestSubscriber.builder().initialRequest(0).build();
    Flux<Message> failing = inbox.inbound().doOnTerminate(ThrowingSubscriberTest::fail);
    if (signal == SignalType.ON_ERROR) {
      failing.doOnSubscribe(subscription -> subscription.request(0)).subscribe(first);
    } else {
      failing.subscribe(first);
    }
    inbox.complete();

    assertThat(inbox.inbound().then().toFuture()).isCompleted();
  }

  @Test
  void aPostIsNotAcknowledgedIfItsSubscriberThrows() {
    inbox.inbound().doOnNext(message -> fail()).onErrorComplete().subscribe();

    assertThat(inbox.deliver(PROPOSAL).toFuture()).isNotCompleted();
  }

  // Reactor rethrows this kind of error.
  private static void fail() {
    throw new NoClassDefFoundError("a logger");
  }
}
