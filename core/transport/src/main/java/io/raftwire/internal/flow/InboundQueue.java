// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.internal.OwnContext;
import io.raftwire.internal.Turns;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;

/**
 * Merges the messages of any number of streams into a flux with a single subscriber. Each stream
 * has a {@link Backlog}, and the backlogs are served round-robin. So a heartbeat waits for one
 * message of each other stream, however many appends are queued.
 *
 * <p>One drain loop emits while there is demand. It is entered by the producers and by the
 * subscriber's requests, and moves to another thread after one turn. Thread-safe.
 *
 * @param <M> the type of the queued items
 */
public final class InboundQueue<M extends InboundQueue.Item> {

  /** What the queue holds: a message, or a frame of messages. */
  public interface Item {

    /** Returns what the item is charged with while it waits. */
    int bytes();
  }

  /** Whether items wait for the subscriber, and why. */
  public enum Stall {
    NONE,
    NO_DEMAND,
    NO_SUBSCRIBER
  }

  private static final Logger log = LoggerFactory.getLogger(InboundQueue.class);

  // Same as recvBufSize and maxPendingProposals in etcd's rafthttp/peer.go.
  static final int BACKLOG_ITEMS = 4096;

  private final Turns turns;
  private final Executor subscribing;
  private final Consumer<Stall> onStall;
  private final Runnable onSubscriberChange;
  private final AtomicReference<@Nullable InboundSubscription<?>> subscription =
      new AtomicReference<>();
  private final AtomicInteger wip = new AtomicInteger();
  private final Runnable drainLoop = this::drainLoop;
  private volatile boolean completed;

  // The backlogs that have items. Guarded by this, like their state.
  private final ArrayDeque<Backlog> round = new ArrayDeque<>();

  // Only touched inside the drain loop.
  private Stall stall = Stall.NONE;

  /**
   * Creates an empty queue without a subscriber.
   *
   * @param onStall gets each change of the state, one at a time
   * @param onSubscriberChange runs when a subscriber has come or gone
   */
  public InboundQueue(Turns turns, Consumer<Stall> onStall, Runnable onSubscriberChange) {
    this.turns = turns;
    this.subscribing = turns.subscriptions();
    this.onStall = onStall;
    this.onSubscriberChange = onSubscriberChange;
  }

  // ---- the streams ------------------------------------------------------------------------------

  /** The waiting items of one stream, in order. The next {@link #drain} emits them. */
  public final class Backlog {

    private final long maxBytes;
    private final ArrayDeque<M> items = new ArrayDeque<>();
    private long bytes;
    private volatile boolean full;
    private volatile Runnable onCapacity = () -> {};

    /** Creates a backlog that is full with 4,096 items, or with the given bytes. */
    public Backlog(long maxBytes) {
      this.maxBytes = maxBytes;
    }

    /** Returns whether the stream should pause. */
    public boolean isFull() {
      return full;
    }

    /** Sets what runs, on any thread, whenever the backlog ceases to be full. */
    public void onCapacity(Runnable callback) {
      onCapacity = callback;
    }

    /** Adds an item regardless of the bounds, for a stream that pauses while it is full. */
    public void add(M item) {
      synchronized (InboundQueue.this) {
        if (items.isEmpty()) {
          round.add(this);
        }
        items.add(item);
        count(item.bytes());
      }
    }

    /** Adds an item if it fits, and returns whether it did. The first one may have any size. */
    boolean offer(M item) {
      synchronized (InboundQueue.this) {
        boolean fits = items.isEmpty() || (!full && bytes + item.bytes() <= maxBytes);
        if (fits) {
          add(item);
        }
        return fits;
      }
    }

    /** Removes the items that match, and returns them in order. */
    List<M> remove(Predicate<M> filter) {
      synchronized (InboundQueue.this) {
        List<M> removed = items.stream().filter(filter).toList();
        if (items.removeIf(filter) && items.isEmpty()) {
          round.remove(this);
        }
        if (count(-removed.stream().mapToLong(Item::bytes).sum())) {
          turns.runLater(onCapacity);
        }
        return removed;
      }
    }

    /** Accounts for a change of the items, and returns whether it has freed a full backlog. */
    private boolean count(long addedBytes) {
      bytes += addedBytes;
      if (full == (bytes >= maxBytes || items.size() >= BACKLOG_ITEMS)) {
        return false;
      }
      boolean freed = full;
      full = !freed;
      return freed;
    }
  }

  private @Nullable M poll() {
    Backlog first;
    M item;
    boolean freed;
    synchronized (this) {
      first = round.poll();
      if (first == null) {
        return null;
      }
      item = first.items.remove();
      freed = first.count(-item.bytes());
      if (!first.items.isEmpty()) {
        round.add(first);
      }
    }
    if (freed) {
      first.onCapacity.run();
    }
    return item;
  }

  /** Removes the waiting items that match, and returns them in the order of each stream. */
  synchronized List<M> remove(Predicate<M> filter) {
    return List.copyOf(round).stream().flatMap(backlog -> backlog.remove(filter).stream()).toList();
  }

  private synchronized boolean isEmpty() {
    return round.isEmpty();
  }

  /** Emits items on the calling thread while there is demand, for at most one turn. */
  public void drain() {
    if (wip.getAndIncrement() == 0) {
      turns.run(drainLoop);
    }
  }

  /**
   * Completes the current or a future subscriber, on another thread. The items that still wait go
   * to its discard hook.
   *
   * @return those items
   */
  public List<M> complete() {
    List<M> waiting;
    synchronized (this) {
      completed = true;
      waiting = round.stream().flatMap(backlog -> backlog.items.stream()).toList();
    }
    if (wip.getAndIncrement() == 0) {
      turns.runLater(drainLoop);
    }
    return waiting;
  }

  // ---- the subscriber ---------------------------------------------------------------------------

  /**
   * Returns the flux of the items' values.
   *
   * @param emitted runs after the subscriber has received an item's value
   */
  public <T> Flux<T> flux(Function<M, T> value, Consumer<M> emitted) {
    Flux<T> values =
        new Flux<>() {
          @Override
          public void subscribe(CoreSubscriber<? super T> subscriber) {
            InboundSubscription<T> candidate =
                new InboundSubscription<>(subscriber, value, emitted);
            if (!trySetSubscription(candidate)) {
              String problem =
                  "there is a subscriber already (expected: one at a time for a transport's inbound"
                      + " messages, and one for its proposals)";
              // On the calling thread, a retry would spin for as long as the other subscriber
              // stays.
              turns.runLater(() -> Operators.error(subscriber, new IllegalStateException(problem)));
              return;
            }
            onSubscriberChange.run();
            candidate.subscriber.onSubscribe(candidate);
            candidate.ready = true;
            if (wip.getAndIncrement() == 0) {
              subscribing.execute(drainLoop);
            }
          }
        };
    // With automatic context propagation, this restores the subscriber's thread-local values.
    return Flux.from(values);
  }

  private boolean trySetSubscription(InboundSubscription<?> candidate) {
    // A running drain loop may remove a cancelled subscription at any moment, so this may repeat.
    while (true) {
      InboundSubscription<?> current = subscription.get();
      if (current != null && !current.cancelled) {
        return false;
      }
      if (subscription.compareAndSet(current, candidate)) {
        return true;
      }
    }
  }

  boolean hasSubscriber() {
    InboundSubscription<?> out = subscription.get();
    return out != null && !out.cancelled;
  }

  private void drainLoop() {
    int missed = 1;
    do {
      while (step()) {
        if (Turns.isOver()) {
          turns.runLater(drainLoop);
          return;
        }
      }
      missed = wip.addAndGet(-missed);
    } while (missed != 0);
  }

  /** Sends at most one signal, and returns false if there is nothing to do. */
  private boolean step() {
    InboundSubscription<?> out = subscription.get();
    if (out == null) {
      setStall(completed || isEmpty() ? Stall.NONE : Stall.NO_SUBSCRIBER);
      return false;
    }
    if (!out.ready) {
      return false;
    }
    if (out.checkTerminated()) {
      subscription.compareAndSet(out, null);
      onSubscriberChange.run();
      return true;
    }
    if (out.requested.get() == 0) {
      setStall(isEmpty() ? Stall.NONE : Stall.NO_DEMAND);
      return false;
    }
    setStall(Stall.NONE);
    M item = poll();
    if (item != null) {
      out.emit(item);
    }
    return item != null;
  }

  private void setStall(Stall next) {
    if (stall != next) {
      stall = next;
      onStall.accept(next);
    }
  }

  /** The subscription of the single subscriber. */
  private final class InboundSubscription<T> implements Subscription {

    private final IsolatedSubscriber<T> subscriber;
    private final Function<M, T> value;
    private final Consumer<M> emitted;

    final AtomicLong requested = new AtomicLong();
    volatile boolean ready;
    volatile boolean cancelled;
    private volatile boolean invalidRequest;

    InboundSubscription(
        CoreSubscriber<? super T> subscriber, Function<M, T> value, Consumer<M> emitted) {
      this.subscriber =
          new IsolatedSubscriber<>(
              subscriber,
              e -> log.error("the subscriber of inbound messages threw and was cancelled", e));
      this.value = value;
      this.emitted = emitted;
    }

    @Override
    public void request(long n) {
      if (n > 0) {
        requested.accumulateAndGet(n, Operators::addCap);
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
        setStall(Stall.NONE);
        for (M item = poll(); item != null; item = poll()) {
          OwnContext.discard(value.apply(item), subscriber.currentContext());
        }
        subscriber.onComplete();
      }
      return cancelled;
    }

    void emit(M item) {
      if (requested.get() != Long.MAX_VALUE) {
        requested.decrementAndGet();
      }
      subscriber.onNext(value.apply(item));
      if (!subscriber.isDone()) {
        emitted.accept(item);
      }
    }
  }
}
