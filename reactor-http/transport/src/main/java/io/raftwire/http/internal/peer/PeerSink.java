// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.peer;

import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.SendOutcome;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.http.internal.queue.Admission;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The back-pressured side of a peer: queues the messages of publishers, and makes a publisher wait
 * while its lane is full or the peer is inactive. It also holds the rules for outgoing messages.
 * Thread-safe.
 */
public final class PeerSink {

  private static final Logger log = LoggerFactory.getLogger(PeerSink.class);

  // The number of messages requested from a publisher ahead of free lane capacity.
  private static final int PREFETCH = 32;

  // A synchronous publisher that is slower than the network never waits for capacity, and would
  // occupy the event loop that resumed it forever. It yields after this many messages, which is
  // more than a stream removes from its lane at once.
  private static final int MESSAGES_PER_TURN = 2048;

  private final MemberId peer;
  private final Executor resumer;
  private final Scheduler yielding;
  private final List<Waiter> waiters = new CopyOnWriteArrayList<>();
  private final Sinks.Empty<Void> closed = Sinks.empty();
  private volatile boolean removed;

  /**
   * Creates the sink of a peer.
   *
   * @param resumer runs the publishers that continue after a {@link #signal}
   * @param yielding runs the publishers that have yielded
   */
  public PeerSink(MemberId peer, Executor resumer, Executor yielding) {
    this.yielding = Schedulers.fromExecutor(yielding);
    this.peer = peer;
    this.resumer = resumer;
  }

  // ---- validation -------------------------------------------------------------------------------

  /** Returns why a message that has its sender can never be queued, or null if it is valid. */
  public static @Nullable SendOutcome validate(
      Message message, MessageClass messageClass, MemberId local, RemoteMember receiver) {
    if (messageClass == MessageClass.LOCAL) {
      return SendOutcome.LOCAL_TYPE;
    }
    if (messageClass == MessageClass.SNAPSHOT) {
      return SendOutcome.SNAPSHOT;
    }
    if (message.getFrom() != local.value() && !Admission.isForwarded(message.getType())) {
      return SendOutcome.WRONG_SENDER;
    }
    int size = message.getSerializedSize();
    // protobuf returns the size as an int, so 2 to 4 GiB overflow to a negative value.
    if (size < 0 || size > receiver.maxMessageBytes()) {
      receiver.tooLarge(size);
      return SendOutcome.TOO_LARGE;
    }
    return null;
  }

  /**
   * Returns whether a type takes the stream of appends between two Raftwire transports. On the
   * other stream, a follower's proposals would hold up its responses to the leader.
   */
  public static boolean isBulk(MessageType type) {
    return type == MessageType.MsgApp
        || type == MessageType.MsgProp
        || type == MessageType.MsgBulkPayload;
  }

  // ---- publishers -------------------------------------------------------------------------------

  /**
   * Queues the items of a publisher in order, until it completes or the sink is closed.
   *
   * @param enqueue tries to queue an item. After FULL or STOPPED, it is called again on a {@link
   *     #signal}.
   * @param lane identifies the lane that currently carries an item
   * @param type names a refused item in the error
   */
  public <T> Mono<Void> send(
      Publisher<T> messages,
      Function<T, SendOutcome> enqueue,
      Function<T, Object> lane,
      Function<T, MessageType> type) {
    return unlessClosed(
        Mono.defer(
            () ->
                NullErrorGuard.from(messages)
                    .concatMap(new Sender<>(enqueue, lane, type)::send, PREFETCH)
                    .then()),
        () ->
            removed
                ? new UnknownPeerException(peer)
                : new TransportStoppedException("send to peer " + peer));
  }

  /** Returns a mono that mirrors a snapshot transfer, but fails when the sink is closed. */
  public Mono<Void> unlessClosed(Mono<Void> transfer) {
    return unlessClosed(
        transfer,
        () -> {
          String detail = removed ? "the peer was removed" : "the transport has stopped";
          return new LinkException(
              peer, LinkFailure.of(PeerChannel.SNAPSHOT, "post", Reason.LOCAL, detail));
        });
  }

  private Mono<Void> unlessClosed(Mono<Void> work, Supplier<RuntimeException> failure) {
    // The close signal comes first, because subscribing to the work may already send messages.
    return Mono.firstWithSignal(closed.asMono().then(Mono.error(failure)), work);
  }

  /** Notes that the coming {@link #close} is the peer's removal, and not the transport's stop. */
  public void markRemoved() {
    removed = true;
  }

  /** Fails the publishers and the snapshot transfers. */
  public void close() {
    closed.tryEmitEmpty();
  }

  /** One subscription to a publisher. Accessed serially. */
  private final class Sender<T> {

    private final Function<T, SendOutcome> enqueue;
    private final Function<T, Object> lane;
    private final Function<T, MessageType> type;
    private int sentWithoutWaiting;

    Sender(
        Function<T, SendOutcome> enqueue, Function<T, Object> lane, Function<T, MessageType> type) {
      this.enqueue = enqueue;
      this.lane = lane;
      this.type = type;
    }

    /** Completes when the message is queued, possibly immediately. */
    Mono<Void> send(T message) {
      if (tryToSend(message)) {
        return ++sentWithoutWaiting % MESSAGES_PER_TURN == 0
            ? Mono.<Void>empty().subscribeOn(yielding)
            : Mono.empty();
      }
      sentWithoutWaiting = 0;
      return until(() -> tryToSend(message), () -> lane.apply(message));
    }

    private boolean tryToSend(T message) {
      SendOutcome outcome = enqueue.apply(message);
      if (!outcome.queued() && outcome != SendOutcome.FULL && outcome != SendOutcome.STOPPED) {
        throw new IllegalArgumentException(
            type.apply(message) + " is " + outcome + " (expected: a message that may be sent)");
      }
      return outcome.queued();
    }
  }

  // ---- waiting ----------------------------------------------------------------------------------

  /**
   * Makes an attempt now and after each {@link #signal}, and completes when one succeeds.
   *
   * @param lane identifies what the attempt waits for. Attempts that wait for the same lane are
   *     repeated in order, because small messages would otherwise starve a large one. One may
   *     overtake another that a second thread is repeating at that moment.
   */
  private Mono<Void> until(BooleanSupplier attempt, Supplier<Object> lane) {
    return Mono.create(
        sink -> {
          Waiter waiter = new Waiter(attempt, lane, sink);
          waiters.add(waiter);
          sink.onDispose(waiter::dispose);
          waiter.retry();
        });
  }

  /** Notes that a lane may have capacity, or that the peer's status has changed. */
  public void signal() {
    if (!waiters.isEmpty()) {
      resumer.execute(this::retryAll);
    }
  }

  private void retryAll() {
    Set<Object> full = new HashSet<>();
    for (Waiter waiter : waiters) {
      Object lane = waiter.lane.get();
      try {
        if (!full.contains(lane) && !waiter.retry()) {
          full.add(lane);
        }
      } catch (Throwable fatal) {
        // Reactor rethrows a publisher's LinkageError, which would stop the stream of all senders.
        log.error("a publisher for peer {} has failed, and sends nothing further", peer, fatal);
      }
    }
  }

  private final class Waiter {
    private final BooleanSupplier attempt;
    private final Supplier<Object> lane;
    private final MonoSink<Void> sink;

    // Guarded by this.
    private boolean done;
    private boolean attempting;
    private boolean signalled;

    Waiter(BooleanSupplier attempt, Supplier<Object> lane, MonoSink<Void> sink) {
      this.attempt = attempt;
      this.lane = lane;
      this.sink = sink;
    }

    /** Repeats the attempt. Returns false if this thread has found that it still has to wait. */
    boolean retry() {
      if (!begin()) {
        return true;
      }
      try {
        // The lane may emit the message and signal at once. With a lock held here, two threads
        // could each wait for the other's waiter.
        while (!attempt.getAsBoolean()) {
          if (!repeats()) {
            return false;
          }
        }
      } catch (Throwable e) {
        sink.error(e);
        return true;
      }
      sink.success();
      return true;
    }

    /**
     * Returns whether this thread makes the attempt. Otherwise a running one is repeated if it
     * fails.
     */
    private synchronized boolean begin() {
      signalled = attempting;
      boolean first = !attempting && !done;
      attempting = true;
      return first;
    }

    /** Returns whether a signal has arrived during an attempt that has failed. */
    private synchronized boolean repeats() {
      attempting = signalled && !done;
      signalled = false;
      return attempting;
    }

    void dispose() {
      waiters.remove(this);
      synchronized (this) {
        done = true;
      }
    }
  }
}
