// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import io.raftwire.Delivery;
import io.raftwire.MemberRemovedException;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.RaftwireException;
import io.raftwire.TransportRecorder;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The inbound queue to Raft, and a second one to which proposals are diverted while it has a
 * subscriber. No subscriber is called with the lock held.
 */
public final class Inbox {

  // Same as maxPendingProposals in etcd's rafthttp/peer.go.
  private static final int MAX_PROPOSALS = 4096;

  // Bounds on the POSTs that wait for Raft. The first one may have any size.
  static final int MAX_POSTS = 4096;
  static final long MAX_POST_BYTES = 64L << 20;

  private final MessageQueue messages;
  private final MessageQueue proposals;
  private final Sinks.Empty<Void> completed = Sinks.empty();

  // Written with the lock held, which also orders proposals while they change queues.
  private volatile boolean diverting;
  private int posts;
  private long postBytes;

  /** Creates empty queues. */
  public Inbox(long maxProposalBytes, TransportRecorder recorder) {
    this.messages = new MessageQueue(Integer.MAX_VALUE, Long.MAX_VALUE, recorder);
    this.proposals =
        new MessageQueue(MAX_PROPOSALS, maxProposalBytes, TransportRecorder.noop(), this::reroute);
  }

  /**
   * Returns the queue of all messages that are not diverted. Its producers bound it: a stream with
   * too many undelivered messages is not read, and {@link #deliver} limits the POSTs.
   */
  public MessageQueue messages() {
    return messages;
  }

  /**
   * Returns the queue of diverted proposals. They never back-pressure their stream, so a full queue
   * rejects them.
   */
  public MessageQueue proposals() {
    return proposals;
  }

  /** Implements {@link io.raftwire.RaftTransport#deliveries}. */
  public Flux<Delivery> deliveries(Selection selection) {
    Objects.requireNonNull(selection, "selection");
    return switch (selection) {
      case ALL -> messages.deliveries();
      case PROPOSALS -> proposals.deliveries();
    };
  }

  /** Returns whether a message would enter the queue of diverted proposals now. */
  public boolean diverts(Message message) {
    return message.getType() == MessageType.MsgProp && diverting;
  }

  /** Enqueues a message, and returns the queue that the caller must drain; null if it is full. */
  public @Nullable MessageQueue offer(InboundMessage inbound) {
    if (!inbound.isProposal()) {
      return messages.offer(inbound) ? messages : null;
    }
    synchronized (this) {
      MessageQueue queue = diverting ? proposals : messages;
      return queue.offer(inbound) ? queue : null;
    }
  }

  /** Moves the waiting proposals after their own subscriber has come or gone. */
  private void reroute() {
    MessageQueue target;
    synchronized (this) {
      diverting = proposals.hasSubscriber();
      target = diverting ? proposals : messages;
      for (InboundMessage proposal :
          (diverting ? messages : proposals).take(InboundMessage::isProposal)) {
        if (diverting) {
          proposal.emitted(); // A diverted proposal does not back-pressure its stream.
        }
        target.add(proposal);
      }
    }
    target.drain();
  }

  /**
   * Delivers a message received by POST. Cancelling removes it, unless it has been emitted.
   *
   * @return completes when Raft has accepted the message; fails with {@link MemberRemovedException}
   *     or {@link RaftFailedException} if Raft fails on it, too many messages wait, or this member
   *     stops
   */
  public Mono<Void> deliver(Message message) {
    return toRaft(message)
        .or(
            completed
                .asMono()
                .then(Mono.error(() -> new RaftFailedException("this member is stopping", null))));
  }

  private Mono<Void> toRaft(Message message) {
    return Mono.create(
        sink -> {
          InboundMessage.Source post =
              new InboundMessage.Source() {
                @Override
                public void emitted(int bytes) {
                  releasePost(bytes);
                }

                @Override
                public void completed(@Nullable Throwable failure) {
                  if (failure == null) {
                    sink.success();
                  } else {
                    sink.error(
                        failure instanceof MemberRemovedException
                            ? failure
                            : new RaftFailedException("raft failed on the message", failure));
                  }
                }
              };
          InboundMessage inbound = new InboundMessage(message, message.getSerializedSize(), post);
          MessageQueue queue = offerPost(inbound);
          if (queue == null) {
            sink.error(new RaftFailedException("too many pending messages", null));
            return;
          }
          sink.onCancel(() -> withdraw(inbound));
          queue.drain();
        });
  }

  private synchronized @Nullable MessageQueue offerPost(InboundMessage inbound) {
    if (posts > 0 && (posts >= MAX_POSTS || postBytes + inbound.bytes() > MAX_POST_BYTES)) {
      return null;
    }
    MessageQueue queue = offer(inbound);
    if (queue != null) {
      posts++;
      postBytes += inbound.bytes();
    }
    return queue;
  }

  private synchronized void releasePost(int bytes) {
    posts--;
    postBytes -= bytes;
  }

  private void withdraw(InboundMessage inbound) {
    synchronized (this) {
      if (!messages.remove(inbound) && !proposals.remove(inbound)) {
        return;
      }
    }
    inbound.emitted();
    messages.drain(); // Records that a stall is over, if nothing else waits.
  }

  /** Completes both queues and fails all pending {@link #deliver} calls. */
  public void complete() {
    completed.tryEmitEmpty();
    messages.complete();
    proposals.complete();
  }

  /** Signals that Raft could not accept a message. */
  public static final class RaftFailedException extends RaftwireException {

    private static final long serialVersionUID = 1L;

    RaftFailedException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
}
