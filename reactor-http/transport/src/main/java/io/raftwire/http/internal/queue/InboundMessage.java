// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import io.raftwire.Delivery;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A received message awaiting delivery to Raft. */
public final class InboundMessage implements Delivery, InboundQueue.Item {

  /** The origin of a message. Each method is called at most once per message, on any thread. */
  public interface Source {

    /** A source that ignores both callbacks. */
    Source NOOP = new Source() {};

    /** Called when the message has left its queue, which frees its capacity. */
    default void emitted(int bytes) {}

    /** Called when Raft has accepted the message or, if {@code failure} is set, failed on it. */
    default void completed(@Nullable Throwable failure) {}
  }

  private final Message message;
  private final int bytes;
  private final Source source;
  private boolean released; // Handed between threads through the queues.
  private final AtomicBoolean completed = new AtomicBoolean();

  /**
   * Creates an inbound message that reports back to the given source.
   *
   * @param bytes what it is charged with while it waits; at least its protobuf size
   */
  public InboundMessage(Message message, int bytes, Source source) {
    this.message = message;
    this.bytes = bytes;
    this.source = source;
  }

  @Override
  public Message message() {
    return message;
  }

  boolean isProposal() {
    return message.getType() == MessageType.MsgProp;
  }

  @Override
  public int bytes() {
    return bytes;
  }

  /** Frees the source's capacity, once. */
  @Override
  public void emitted() {
    if (!released) {
      released = true;
      source.emitted(bytes);
    }
  }

  @Override
  public void acknowledge() {
    complete(null);
  }

  @Override
  public void fail(Throwable cause) {
    complete(cause);
  }

  private void complete(@Nullable Throwable failure) {
    if (completed.compareAndSet(false, true)) {
      source.completed(failure);
    }
  }
}
