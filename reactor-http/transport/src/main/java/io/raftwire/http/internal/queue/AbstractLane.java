// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import io.raftwire.PeerRecorder;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;

/**
 * A queue that one subscriber at a time consumes as a flux of batches. A subclass decides what is
 * accepted and in which order it leaves, and guards that state with this object's lock.
 *
 * @param <T> the type of the queued items
 */
public abstract class AbstractLane<T> implements PeerRecorder.Lane {

  // Guarded by this. The volatile fields are also read without the lock.
  private volatile @Nullable LaneSubscription<T> subscription;
  private boolean subscriptionIdle;
  private volatile boolean completing;

  /** Creates a lane without a subscriber. */
  protected AbstractLane() {}

  /**
   * Returns the flux of batches. A new subscriber continues with the next item, and the previous
   * one receives a {@code CancellationException}.
   *
   * @param poll removes the next batch for a subscription. Before it returns an empty one to the
   *     attached subscription, it calls {@link #markIdle}.
   * @param executor emits the signals that the subscriber's own calls do not cause
   */
  protected final Flux<List<T>> flux(Function<Subscription, List<T>> poll, Executor executor) {
    return new Flux<>() {
      @Override
      public void subscribe(CoreSubscriber<? super List<T>> subscriber) {
        new LaneSubscription<>(AbstractLane.this, subscriber, poll, executor).start();
      }
    };
  }

  /** Makes the flux complete as soon as the lane is empty, for current and later subscribers. */
  public final void completeWhenDrained() {
    completing = true;
    signal(subscription);
  }

  /** Returns whether nothing is queued. */
  protected boolean isEmpty() {
    return messages() == 0;
  }

  /** Notes that the subscriber has demand and has found the lane empty. Requires the lock. */
  protected final void markIdle() {
    subscriptionIdle = true;
  }

  /** Returns the subscription to {@link #signal} after an item was added. Requires the lock. */
  protected final @Nullable Subscription takeIdle() {
    Subscription idle = subscriptionIdle ? subscription : null;
    subscriptionIdle = false;
    return idle;
  }

  /** Resumes a subscription on its executor. The caller must not hold the lock. */
  protected static void signal(@Nullable Subscription subscription) {
    if (subscription instanceof LaneSubscription<?> idle) {
      idle.signal();
    }
  }

  /** Returns whether the lane has a subscriber. */
  protected final boolean hasSubscriber() {
    return subscription != null;
  }

  /** Returns whether a subscription is neither cancelled nor replaced. */
  protected final boolean isAttached(Subscription candidate) {
    return candidate.equals(subscription);
  }

  /** Removes a cancelled subscription, unless it has been replaced. */
  protected void detach(Subscription cancelled) {
    synchronized (this) {
      if (isAttached(cancelled)) {
        subscription = null;
      }
    }
  }

  final void attach(LaneSubscription<T> next) {
    Subscription previous;
    synchronized (this) {
      previous = subscription;
      subscription = next;
    }
    signal(previous);
  }

  final boolean isDrained() {
    return completing && isEmpty();
  }
}
