// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.SendOutcome;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.internal.OwnContext;
import io.raftwire.internal.SharedOutcome;
import io.raftwire.internal.Turns;
import io.raftwire.raftpb.MessageType;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Operators;
import reactor.util.concurrent.Queues;
import reactor.util.context.Context;

/**
 * The back-pressured side of a peer: queues the messages of publishers, and makes a publisher wait
 * while its lane is full or the peer is inactive. Thread-safe.
 *
 * <p>{@link #signal} and {@link #close} pass the publishers to other threads, so an event loop may
 * call them, and so may a thread that holds a lock.
 *
 * @param <T> the type of the messages
 */
public final class PeerSink<T> {

  // The number of messages requested from a publisher ahead of free lane capacity.
  private static final int PREFETCH = 32;

  // A publisher that emits by itself gets new demand once it has used this much, which is cheaper.
  private static final int REPLENISH = 8;

  // Thousands of pending sends would otherwise take a thread each. With only one, a subscriber that
  // spins or blocks would delay the others.
  private static final int MAX_THREADS = 8;

  private final MemberId peer;
  private final Turns turns;
  private final Function<T, MessageType> type;
  private final @Nullable ToLongFunction<T> group;
  private final Set<Sender> senders = ConcurrentHashMap.newKeySet();
  private final WaitingSenders waiting = new WaitingSenders();
  private final SharedOutcome<Void> closing = new SharedOutcome<>();
  private volatile boolean closed;
  private volatile boolean removed;

  /**
   * Creates the sink of a peer.
   *
   * @param type names a refused message in the error
   */
  public PeerSink(MemberId peer, Turns turns, Function<T, MessageType> type) {
    this(peer, turns, type, null);
  }

  /**
   * Creates the sink of a host, at which the waiting senders of different groups take turns.
   *
   * @param group null for a peer with one group. Otherwise, no message may change its lane.
   */
  public PeerSink(
      MemberId peer,
      Turns turns,
      Function<T, MessageType> type,
      @Nullable ToLongFunction<T> group) {
    this.group = group;
    this.peer = peer;
    this.turns = turns.withMaxThreads(MAX_THREADS);
    this.type = type;
  }

  /**
   * Queues the messages of a publisher in order, until it terminates or the sink is closed. Each
   * message that the publisher emits is queued, or else passed to the discard hook.
   *
   * @param enqueue tries to queue a message. Unless the outcome is the message's own fault, it is
   *     called again on a {@link #signal}.
   * @param lane identifies the lane that currently carries a message. Messages of one type that
   *     share a lane change it together, and a {@link #signal} follows. It must take no lock.
   */
  public Mono<Void> send(
      Publisher<T> messages, Function<T, SendOutcome> enqueue, Function<T, Object> lane) {
    Objects.requireNonNull(messages, "messages");
    Executor subscribing = turns.subscriptions();
    Mono<Void> sent =
        Mono.create(
            result -> {
              Sender sender = new Sender(enqueue, lane, result);
              senders.add(sender);
              result.onCancel(sender::cancel);
              if (closed) {
                sender.drain(turns::runLater);
              } else {
                subscribing.execute(() -> sender.subscribeTo(messages));
              }
            });
    return IsolatedSubscriber.protect(sent, IsolatedSubscriber.LOG);
  }

  /** Returns a mono that mirrors a snapshot transfer, but fails when the sink is closed. */
  public Mono<Void> unlessClosed(Mono<Void> transfer) {
    Mono<Void> failure =
        Mono.error(
            () -> {
              String detail = removed ? "the peer was removed" : "the transport has stopped";
              return new LinkException(
                  peer, LinkFailure.of(PeerChannel.SNAPSHOT, "post", Reason.LOCAL, detail));
            });
    // The close signal comes first, because subscribing to the transfer already starts it.
    return Mono.firstWithSignal(closing.mono().then(failure), transfer);
  }

  /** Notes that a lane may have capacity, or that the peer's status has changed. */
  public void signal() {
    waiting.resumeEachLane();
  }

  /** Notes that the coming {@link #close} is the peer's removal, and not the transport's stop. */
  public void markRemoved() {
    removed = true;
  }

  /** Fails the publishers and the snapshot transfers. */
  public void close() {
    closed = true;
    senders.forEach(sender -> sender.drain(turns::runLater));
    closing.close(Mono.empty());
  }

  /** One subscription to a publisher. Its drain loop signals the result. */
  private final class Sender implements CoreSubscriber<T> {

    private final Function<T, SendOutcome> enqueue;
    private final Function<T, Object> lane;
    private final MonoSink<Void> result;
    private final Queue<T> queue = Queues.<T>get(PREFETCH).get();
    private final AtomicInteger wip = new AtomicInteger();

    private volatile @Nullable Subscription upstream;
    private volatile boolean subscribed; // Whether the call of subscribe has returned.
    private volatile boolean cancelled;
    private volatile boolean done;
    private @Nullable Throwable error; // Written before done.

    // Only touched inside the drain loop.
    private WaitingSenders.@Nullable Place place; // While the first message is refused.
    private boolean requested;
    private boolean terminated;
    private int pending; // The messages that were requested, and are not in a lane yet.

    Sender(Function<T, SendOutcome> enqueue, Function<T, Object> lane, MonoSink<Void> result) {
      this.enqueue = enqueue;
      this.lane = lane;
      this.result = result;
    }

    // Not inside the drain loop, or a publisher that emits at once would find no demand.
    void subscribeTo(Publisher<T> messages) {
      try {
        OwnContext.source(messages).subscribe(this);
      } catch (Throwable fatal) {
        fail(fatal);
      }
      subscribed = true;
      drain(Runnable::run);
    }

    @Override
    public Context currentContext() {
      return Context.of(result.contextView());
    }

    @Override
    public void onSubscribe(Subscription subscription) {
      if (Operators.validate(upstream, subscription)) {
        upstream = subscription;
        drain(Turns.isInTurn() ? Runnable::run : turns::run);
      }
    }

    // A publisher that emits by itself does so on its own thread, so this begins no turn.
    @Override
    public void onNext(T message) {
      if (!queue.offer(message)) {
        OwnContext.discard(message, currentContext());
        fail(Exceptions.failWithOverflow(Exceptions.BACKPRESSURE_ERROR_QUEUE_FULL));
      }
      drain(Runnable::run);
    }

    @Override
    public void onError(@Nullable Throwable cause) {
      if (cause == null) {
        NullPointerException violation =
            new NullPointerException("the publisher's error: null (expected: a Throwable)");
        onError(violation);
        throw violation; // Reactive Streams 2.13 requires that.
      }
      error = cause;
      onComplete();
    }

    @Override
    public void onComplete() {
      done = true;
      drain(Runnable::run);
    }

    /** Treats a publisher that violates the rules like one that has failed. */
    private void fail(Throwable cause) {
      error = cause;
      cancelUpstream();
      onComplete();
    }

    void cancel() {
      cancelled = true;
      cancelUpstream();
      drain(Runnable::run);
    }

    void drain(Executor executor) {
      if (wip.getAndIncrement() == 0) {
        executor.execute(this::drainLoop);
      }
    }

    private void drainLoop() {
      int missed = 1;
      do {
        if (!advance()) {
          turns.runLater(this::drainLoop);
          return;
        }
        missed = wip.addAndGet(-missed);
      } while (missed != 0);
    }

    /**
     * Repeats the first step that applies, until one returns.
     *
     * <pre>
     *   if                                       then
     * 1 it is cancelled, or the sink is closed   terminate
     * 2 the lane accepts the first message       continue with the next one
     * 3 the publisher is done, and none is left  terminate with the publisher's result
     * 4 the publisher cannot take more demand    return, until it or a lane signals
     * 5 the publisher emits outside of a turn    request in bulk, or return if little is used
     * 6 the turn is over                         return, to a worker unless demand is open
     * 7 otherwise                                request one message
     * </pre>
     *
     * @return false if the turn is over, and nothing else would continue this sender
     */
    private boolean advance() {
      while (!terminated) {
        boolean last = done;
        if (cancelled || closed) {
          terminate(cancelled ? null : closedError());
        } else if (enqueueNext()) {
          pending--;
        } else if (last && queue.isEmpty()) {
          terminate(error);
        } else if (last || pending == PREFETCH || upstream == null) {
          return true;
        } else if (!Turns.isInTurn()) {
          // Demand would keep the source of a publishOn computing on the subscribing thread.
          if (!subscribed || PREFETCH - pending < REPLENISH) {
            return true;
          }
          request(PREFETCH - pending);
        } else if (requested && Turns.isOver()) {
          // The first message is exempt, or successive sends of one message could swap places.
          // Further demand would keep a publisher that is still emitting on this thread.
          return pending > queue.size();
        } else {
          request(1); // A synchronous publisher computes all that is requested.
        }
      }
      discard();
      return true;
    }

    private void request(int count) {
      requested = true;
      pending += count;
      try {
        Objects.requireNonNull(upstream).request(count);
      } catch (Throwable fatal) {
        // Reactor rethrows a publisher's LinkageError, which would leave the result pending.
        fail(fatal);
      }
    }

    /** Moves the first message to its lane, or else waits for a signal. */
    private boolean enqueueNext() {
      T message = queue.peek();
      if (message == null) {
        return false;
      }
      try {
        if (tryToEnqueue(message)) {
          queue.poll();
          stopWaiting();
          return true;
        }
      } catch (RuntimeException invalid) {
        terminate(invalid);
        return true;
      }
      if (place != null) {
        return false;
      }
      place =
          waiting.add(
              group == null ? type.apply(message) : lane.apply(message),
              group == null ? 0 : group.applyAsLong(message),
              () -> lane.apply(message),
              () -> drain(turns::resume));
      return enqueueNext(); // A signal may have come before this sender was in the list.
    }

    private boolean tryToEnqueue(T message) {
      SendOutcome outcome = enqueue.apply(message);
      return switch (outcome) {
        case QUEUED -> true;
        case FULL, STOPPED, UNKNOWN_PEER -> false;
        case TOO_LARGE, LOCAL_TYPE, WRONG_SENDER, SNAPSHOT ->
            throw new IllegalArgumentException(
                type.apply(message) + " is " + outcome + " (expected: a message that may be sent)");
      };
    }

    private void stopWaiting() {
      if (place != null) {
        waiting.remove(place);
        place = null;
      }
    }

    private RuntimeException closedError() {
      return removed
          ? new UnknownPeerException(peer)
          : new TransportStoppedException("send to peer " + peer);
    }

    private void terminate(@Nullable Throwable failure) {
      terminated = true;
      senders.remove(this);
      stopWaiting();
      discard();
      turns.run(failure == null ? result::success : () -> result.error(failure));
    }

    // Runs again for a subscription or a message that arrives after the termination.
    private void discard() {
      cancelUpstream();
      for (T message = queue.poll(); message != null; message = queue.poll()) {
        OwnContext.discard(message, currentContext());
      }
    }

    private void cancelUpstream() {
      Subscription subscription = upstream;
      if (subscription != null && !done) {
        done = true;
        subscription.cancel();
      }
    }
  }
}
