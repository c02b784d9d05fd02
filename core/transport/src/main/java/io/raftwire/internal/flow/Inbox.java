// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import io.raftwire.Delivery;
import io.raftwire.MemberRemovedException;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.RaftwireException;
import io.raftwire.internal.SharedOutcome;
import io.raftwire.internal.Turns;
import io.raftwire.raftpb.Message;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The inbound queue to Raft, and a second one to which proposals are diverted while it has a
 * subscriber. Thread-safe. No subscriber is called with the lock held.
 */
public final class Inbox {

  // The bound on the POSTs that wait for Raft. The first one may have any size.
  private static final long POST_BYTES = 64L << 20;

  private final InboundQueue<InboundMessage> messages;
  private final InboundQueue<InboundMessage> proposals;
  private final InboundQueue<InboundMessage>.Backlog posts;
  // Diverted proposals never back-pressure their stream, so a full backlog rejects them.
  private final InboundQueue<InboundMessage>.Backlog diverted;
  private final SharedOutcome<Void> completed = new SharedOutcome<>();

  // Guarded by this, which also orders proposals while they change queues.
  private boolean diverting;

  /**
   * Creates empty queues.
   *
   * @param onStall gets the state of the queue of the messages that are not diverted
   */
  public Inbox(Turns turns, long maxProposalBytes, Consumer<InboundQueue.Stall> onStall) {
    this.messages = new InboundQueue<>(turns, onStall, () -> {});
    this.proposals = new InboundQueue<>(turns, stall -> {}, this::reroute);
    this.posts = messages.new Backlog(POST_BYTES);
    this.diverted = proposals.new Backlog(maxProposalBytes);
  }

  /** Implements {@link io.raftwire.RaftTransport#inbound}. */
  public Flux<Message> inbound() {
    return messages.flux(InboundMessage::message, InboundMessage::acknowledge);
  }

  /** Implements {@link io.raftwire.RaftTransport#deliveries}. */
  public Flux<Delivery> deliveries(Selection selection) {
    Objects.requireNonNull(selection, "selection");
    return (selection == Selection.ALL ? messages : proposals).flux(item -> item, item -> {});
  }

  /** Emits the queued messages on the calling thread while there is demand, for one turn. */
  public void drain() {
    messages.drain();
    proposals.drain();
  }

  /**
   * Completes both queues and fails all pending {@link #deliver} calls.
   *
   * @return the number of messages that will never be emitted
   */
  public int complete() {
    int waiting = messages.complete().size() + proposals.complete().size();
    completed.close(Mono.empty());
    return waiting;
  }

  // ---- streams ----------------------------------------------------------------------------------

  /** The messages of one sender's stream that wait for Raft. It outlives the connections. */
  public final class Stream {

    private final InboundQueue<InboundMessage>.Backlog backlog;

    /** Creates a stream that is full with 4,096 messages, or with the given bytes. */
    public Stream(long maxBytes) {
      this.backlog = messages.new Backlog(maxBytes);
    }

    /**
     * Queues a message for the next {@link Inbox#drain}, even if the stream {@link #isFull}.
     *
     * @return false for a diverted proposal that does not fit
     */
    public boolean add(Message message, int bytes) {
      InboundMessage inbound = new InboundMessage(message, bytes, null);
      if (!inbound.isProposal()) {
        backlog.add(inbound);
        return true;
      }
      synchronized (Inbox.this) {
        if (diverting) {
          return diverted.offer(inbound);
        }
        backlog.add(inbound);
        return true;
      }
    }

    /** Returns whether the sender should be paused. */
    public boolean isFull() {
      return backlog.isFull();
    }

    /** Sets what resumes the sender. It runs on any thread. */
    public void onCapacity(Runnable callback) {
      backlog.onCapacity(callback);
    }
  }

  /** Moves the waiting proposals after their own subscriber has come or gone. */
  private void reroute() {
    synchronized (this) {
      diverting = proposals.hasSubscriber();
      (diverting ? messages : proposals)
          .remove(InboundMessage::isProposal)
          .forEach(diverting ? diverted::add : posts::add);
    }
    drain();
  }

  // ---- POSTs ------------------------------------------------------------------------------------

  /**
   * Delivers a message received by POST. Cancelling removes it, unless it has been emitted.
   *
   * @return completes when Raft has accepted the message; fails with {@link MemberRemovedException}
   *     or {@link RaftFailedException} if Raft fails on it, too many messages wait, or this member
   *     stops
   */
  public Mono<Void> deliver(Message message) {
    return completed
        .mono()
        .then(Mono.<Void>error(() -> new RaftFailedException("this member is stopping", null)))
        .or(Mono.defer(() -> toRaft(message)));
  }

  private Mono<Void> toRaft(Message message) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    InboundMessage post = new InboundMessage(message, message.getSerializedSize(), result);
    if (!offer(post)) {
      return Mono.error(new RaftFailedException("too many pending messages", null));
    }
    drain();
    return Mono.fromFuture(result, /* suppressCancel= */ true)
        .onErrorMap(
            failure -> !(failure instanceof MemberRemovedException),
            failure -> new RaftFailedException("raft failed on the message", failure))
        .doOnCancel(() -> withdraw(post));
  }

  private synchronized boolean offer(InboundMessage post) {
    return (diverting && post.isProposal() ? diverted : posts).offer(post);
  }

  @SuppressWarnings("ReferenceEquality") // Another POST may have an equal message.
  private void withdraw(InboundMessage post) {
    Predicate<InboundMessage> same = waiting -> waiting == post;
    synchronized (this) {
      posts.remove(same);
      diverted.remove(same);
    }
    messages.drain(); // Records that a stall is over, if nothing else waits.
  }

  /** Signals that Raft could not accept a message. */
  public static final class RaftFailedException extends RaftwireException {

    private static final long serialVersionUID = 1L;

    RaftFailedException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }
}
