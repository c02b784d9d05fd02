// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import static io.raftwire.http.testkit.Member.MAX_DELAY;
import static io.raftwire.http.testkit.Member.PATIENT_LINK_TIMEOUT;
import static io.raftwire.http.testkit.Member.WAIT;

import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.support.Function;
import org.testng.annotations.AfterMethod;
import org.testng.annotations.Test;
import reactor.core.publisher.Flux;

/** The rules of Reactive Streams for {@code inbound()}, with messages from a real peer. */
@Test(groups = "long")
public class InboundVerificationTest extends PublisherVerification<Message> {

  // The TCK asks for longer publishers, but cancels them after a few elements.
  private static final int MAX_MESSAGES = 1000;

  private final List<Member> members = new ArrayList<>();

  public InboundVerificationTest() {
    super(new TestEnvironment(MAX_DELAY.toMillis(), 50, 50));
  }

  /** The flux completes when the transport stops, so the last message stops it. */
  @Override
  public Publisher<Message> createPublisher(long elements) {
    Member receiver = start(2);
    if (elements == 0) {
      receiver.close();
      return receiver.transport().inbound();
    }
    Member sender = start(1).addPeers(receiver);
    receiver.addPeers(sender);
    Flux<Message> messages =
        Flux.range(0, MAX_MESSAGES).take(elements).map(i -> Sample.append(1, 2, i, 1));
    sender.transport().peer(receiver.id()).send(messages).block(WAIT);
    AtomicLong remaining = new AtomicLong(elements);
    return receiver
        .transport()
        .inbound()
        .doOnNext(
            message -> {
              if (remaining.decrementAndGet() == 0) {
                receiver.transport().stop().subscribe();
              }
            });
  }

  /** A second concurrent subscriber is rejected. */
  @Override
  public Publisher<Message> createFailedPublisher() {
    return start(2).takingAll().transport().inbound();
  }

  /** The TCK would start a hundred pairs of transports. */
  @Override
  @Test(enabled = false) // Otherwise TestNG takes this public method for a test.
  public void stochasticTest(int rounds, Function<Integer, Void> body) throws Throwable {
    super.stochasticTest(5, body);
  }

  private Member start(long id) {
    Member member =
        Member.create(
            id,
            config -> config.linkTimeout(PATIENT_LINK_TIMEOUT).drainTimeout(Duration.ofMillis(1)));
    members.add(member);
    return member.started();
  }

  @AfterMethod
  public void stop() {
    members.forEach(Member::close);
    members.clear();
  }
}
