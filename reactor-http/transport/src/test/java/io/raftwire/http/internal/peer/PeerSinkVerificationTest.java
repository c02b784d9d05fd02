// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.peer;

import static io.raftwire.http.testkit.Member.MAX_DELAY;
import static io.raftwire.http.testkit.Member.WAIT;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import io.raftwire.Peer;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import java.util.concurrent.atomic.AtomicReference;
import org.reactivestreams.Subscriber;
import org.reactivestreams.tck.SubscriberBlackboxVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.testng.annotations.AfterClass;
import org.testng.annotations.BeforeClass;
import org.testng.annotations.Test;
import reactor.core.publisher.Operators;
import reactor.test.StepVerifier;

/** The rules of Reactive Streams for the subscriber that a peer passes to a publisher. */
public class PeerSinkVerificationTest extends SubscriberBlackboxVerification<Message> {

  private Member sender;
  private Member receiver;
  private Peer peer;

  public PeerSinkVerificationTest() {
    super(new TestEnvironment(MAX_DELAY.toMillis(), 50, 50));
  }

  @BeforeClass
  public void start() {
    receiver = Member.start(2);
    sender = Member.start(1).addPeers(receiver);
    receiver.addPeers(sender);
    peer = sender.transport().peer(receiver.id());
  }

  @AfterClass
  public void stop() {
    sender.close();
    receiver.close();
  }

  @Override
  @SuppressWarnings("unchecked") // A subscriber of a supertype accepts messages.
  public Subscriber<Message> createSubscriber() {
    AtomicReference<Subscriber<? super Message>> sink = new AtomicReference<>();
    peer.send(sink::set).onErrorComplete().subscribe();
    return (Subscriber<Message>) sink.get();
  }

  @Override
  public Message createElement(int index) {
    return Sample.append(1, 2, index, 1);
  }

  @Test
  public void aNullErrorAlsoFailsTheSend() {
    AtomicReference<Subscriber<? super Message>> sink = new AtomicReference<>();

    StepVerifier.create(peer.send(sink::set))
        .then(() -> sink.get().onSubscribe(Operators.emptySubscription()))
        .then(() -> assertThatNullPointerException().isThrownBy(() -> sink.get().onError(null)))
        .expectError(NullPointerException.class)
        .verify(WAIT);
  }
}
