// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import io.raftwire.Delivery;
import io.raftwire.TransportRecorder;
import io.raftwire.raftpb.Message;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/** The inbound queue of a single group's messages. */
public final class MessageQueue extends InboundQueue<InboundMessage> {

  /** Creates an empty queue without a subscriber, with the bounds of an {@link InboundQueue}. */
  public MessageQueue(int maxMessages, long maxBytes, TransportRecorder recorder) {
    super(maxMessages, maxBytes, recorder);
  }

  MessageQueue(
      int maxMessages, long maxBytes, TransportRecorder recorder, Runnable onSubscriberChange) {
    super(maxMessages, maxBytes, recorder, onSubscriberChange);
  }

  /** Returns the messages, each of which is acknowledged automatically once emitted. */
  public Flux<Message> messages() {
    return flux(
        (CoreSubscriber<? super Message> subscriber, InboundMessage inbound) -> {
          subscriber.onNext(inbound.message());
          inbound.acknowledge();
        });
  }

  /** Returns the messages as deliveries that the subscriber acknowledges. */
  public Flux<Delivery> deliveries() {
    return flux(CoreSubscriber::onNext);
  }
}
