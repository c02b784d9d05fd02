// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import io.raftwire.TransportRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;

/**
 * Merges the messages of any number of connections into a flux with a single subscriber. One drain
 * loop, entered by producers and by the subscriber's requests, emits messages while there is
 * demand.
 *
 * @param <M> the type of the queued items
 */
public class InboundQueue<M extends InboundQueue.Item> {

  /** What the queue holds: a message, or a frame of messages. */
  public interface Item {

    /** Returns what the item is charged with while it waits. */
    int bytes();

    /** Called when the item has been emitted, on the emitting thread. */
    void emitted();
  }

  private static final Logger log = LoggerFactory.getLogger(InboundQueue.class);

  // After this many messages, an event loop yields to serve its connections.
  private static final int MAX_MESSAGES_PER_TURN = 512;

  private final int maxMessages;
  private final long maxBytes;
  private final TransportRecorder recorder;
  private final Queue<M> queue = new ConcurrentLinkedQueue<>();
  private final Runnable onSubscriberChange;
  private final AtomicInteger messages = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicReference<@Nullable InboundSubscription> subscription =
      new AtomicReference<>();
  private final AtomicInteger wip = new AtomicInteger();
  private volatile boolean completed;

  // Only touched inside the drain loop.
  private boolean stalled;
  private long stalledSinceNanos;

  /**
   * Creates an empty queue without a subscriber.
   *
   * @param maxMessages the maximum number of queued messages
   * @param maxBytes their maximum total size; an empty queue accepts a message of any size
   * @param recorder notified when messages stall for lack of demand
   */
  public InboundQueue(int maxMessages, long maxBytes, TransportRecorder recorder) {
    this(maxMessages, maxBytes, recorder, () -> {});
  }

  InboundQueue(
      int maxMessages, long maxBytes, TransportRecorder recorder, Runnable onSubscriberChange) {
    this.onSubscriberChange = onSubscriberChange;
    this.maxMessages = maxMessages;
    this.maxBytes = maxBytes;
    this.recorder = recorder;
  }

  // ---- connections ------------------------------------------------------------------------------

  /**
   * Enqueues a message if there is capacity; {@link #drain} emits it. Callable from any thread.
   *
   * @return whether the message was accepted
   */
  public boolean offer(M inbound) {
    int waiting = messages.incrementAndGet();
    long waitingBytes = bytes.addAndGet(inbound.bytes());
    if (waiting > 1 && (waiting > maxMessages || waitingBytes > maxBytes)) {
      release(inbound);
      return false;
    }
    queue.add(inbound);
    return true;
  }

  /** Removes a message, and returns false if it is not waiting here. */
  boolean remove(M inbound) {
    boolean removed = queue.remove(inbound);
    if (removed) {
      release(inbound);
    }
    return removed;
  }

  /** Removes the waiting items that match, and returns them in order. */
  List<M> take(Predicate<M> filter) {
    List<M> taken = new ArrayList<>();
    for (M inbound : queue) {
      if (filter.test(inbound) && remove(inbound)) {
        taken.add(inbound);
      }
    }
    return taken;
  }

  /** Enqueues a message that another queue has accepted, regardless of the bounds. */
  void add(M inbound) {
    messages.incrementAndGet();
    bytes.addAndGet(inbound.bytes());
    queue.add(inbound);
  }

  boolean hasSubscriber() {
    InboundSubscription out = subscription.get();
    return out != null && !out.cancelled;
  }

  /** Emits queued messages on the calling thread while there is demand. */
  public void drain() {
    drain(null);
  }

  /**
   * Like {@link #drain()}, but yields periodically so that an event loop can serve its connections.
   *
   * @param executor schedules the continuation on the calling thread; null to drain without
   *     yielding
   */
  public void drain(@Nullable Executor executor) {
    if (wip.getAndIncrement() == 0) {
      drainLoop(executor);
    }
  }

  /** Completes the current or a future subscriber. Messages still queued are never emitted. */
  public void complete() {
    completed = true;
    drain();
  }

  private void release(M inbound) {
    messages.decrementAndGet();
    bytes.addAndGet(-inbound.bytes());
  }

  // ---- the subscriber ---------------------------------------------------------------------------

  private void drainLoop(@Nullable Executor executor) {
    int missed = 1;
    do {
      InboundSubscription out = subscription.get();
      if (out != null && out.ready && !drainTo(out)) {
        if (executor == null) {
          continue;
        }
        try {
          executor.execute(() -> drainLoop(executor));
          return;
        } catch (RejectedExecutionException e) {
          // The event loop has shut down, so there is no reason to yield.
          continue;
        }
      }
      missed = wip.addAndGet(-missed);
    } while (missed != 0);
  }

  /**
   * Emits queued messages while there is demand.
   *
   * @return false if the limit per turn was reached and messages may remain
   */
  private boolean drainTo(InboundSubscription out) {
    for (int turn = 0; turn < MAX_MESSAGES_PER_TURN; turn++) {
      if (out.checkTerminated()) {
        resumed();
        subscription.compareAndSet(out, null);
        onSubscriberChange.run();
        return true;
      }
      if (out.requested == 0 && !queue.isEmpty()) {
        stall();
        return true;
      }
      resumed();
      M inbound = out.requested == 0 ? null : queue.poll();
      if (inbound == null) {
        return true;
      }
      release(inbound);
      Operators.produced(InboundSubscription.REQUESTED, out, 1);
      out.emit(inbound);
      inbound.emitted();
    }
    return false;
  }

  private void stall() {
    if (!stalled) {
      stalled = true;
      stalledSinceNanos = System.nanoTime();
      recorder.inboundStallBegan();
    }
  }

  private void resumed() {
    if (stalled) {
      stalled = false;
      recorder.inboundStalled(Duration.ofNanos(System.nanoTime() - stalledSinceNanos));
    }
  }

  /** Returns the flux of what an emitter makes of each item. */
  public <T> Flux<T> flux(Emitter<M, T> emitter) {
    return new Flux<T>() {
      @Override
      public void subscribe(CoreSubscriber<? super T> subscriber) {
        InboundSubscription candidate =
            new InboundSubscription(subscriber, inbound -> emitter.emit(subscriber, inbound));
        if (!trySetSubscription(candidate)) {
          Operators.error(
              subscriber,
              new IllegalStateException(
                  "there is a subscriber already (expected: one at a time for a transport's inbound"
                      + " messages, and one for its proposals)"));
          return;
        }
        onSubscriberChange.run();
        subscriber.onSubscribe(candidate);
        candidate.ready = true;
        drain();
      }
    };
  }

  private boolean trySetSubscription(InboundSubscription candidate) {
    // A running drain loop may remove a cancelled subscription at any moment, so this may repeat.
    while (true) {
      InboundSubscription current = subscription.get();
      if (current != null && !current.cancelled) {
        return false;
      }
      if (subscription.compareAndSet(current, candidate)) {
        return true;
      }
    }
  }

  /** Emits a message to a subscriber. */
  @FunctionalInterface
  public interface Emitter<M, T> {
    void emit(CoreSubscriber<? super T> subscriber, M inbound);
  }

  /** The subscription of the single subscriber. */
  private final class InboundSubscription implements Subscription {

    @SuppressWarnings("rawtypes")
    static final AtomicLongFieldUpdater<InboundQueue.InboundSubscription> REQUESTED =
        AtomicLongFieldUpdater.newUpdater(InboundQueue.InboundSubscription.class, "requested");

    private final CoreSubscriber<?> subscriber;
    private final Consumer<M> emitter;

    volatile long requested;
    volatile boolean ready;
    volatile boolean cancelled;
    private volatile boolean invalidRequest;

    InboundSubscription(CoreSubscriber<?> subscriber, Consumer<M> emitter) {
      this.subscriber = subscriber;
      this.emitter = emitter;
    }

    @Override
    public void request(long n) {
      if (n > 0) {
        Operators.addCap(REQUESTED, this, n);
      } else {
        invalidRequest = true;
      }
      drain();
    }

    @Override
    public void cancel() {
      cancelled = true;
      drain();
    }

    /**
     * Returns whether the subscription has terminated, sending the terminal signal if one is due.
     */
    boolean checkTerminated() {
      if (!cancelled && invalidRequest) {
        cancelled = true;
        subscriber.onError(
            new IllegalArgumentException("requested <= 0 (expected: > 0, Reactive Streams 3.9)"));
      } else if (!cancelled && completed) {
        cancelled = true;
        subscriber.onComplete();
      }
      return cancelled;
    }

    void emit(M inbound) {
      try {
        emitter.accept(inbound);
      } catch (Throwable e) {
        // A subscriber must not throw (Reactive Streams 2.13); one that does is cancelled.
        log.error("the subscriber of inbound messages threw and was cancelled", e);
        cancelled = true;
        try {
          // Without this error, an engine would go on without messages, and never learn why.
          subscriber.onError(e);
        } catch (Throwable again) {
          log.debug("the subscriber of inbound messages threw again", again);
        }
      }
    }
  }
}
