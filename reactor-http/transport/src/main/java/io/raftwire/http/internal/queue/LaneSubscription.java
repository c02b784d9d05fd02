// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.Function;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;

/**
 * The drain loop of {@link AbstractLane#flux}. It has no queue of its own: a message stays in the
 * lane, and counts against its bounds, until the subscriber has requested it.
 */
final class LaneSubscription<T> implements Subscription {

  @SuppressWarnings("rawtypes")
  private static final AtomicLongFieldUpdater<LaneSubscription> REQUESTED =
      AtomicLongFieldUpdater.newUpdater(LaneSubscription.class, "requested");

  private final AbstractLane<T> lane;
  private final CoreSubscriber<? super List<T>> subscriber;
  private final Function<Subscription, List<T>> poll;
  private final Executor executor;
  private final Runnable drainLoop = this::drainLoop;
  // Starts at 1, so that nothing is emitted from within onSubscribe.
  private final AtomicInteger wip = new AtomicInteger(1);

  private volatile long requested;
  private volatile boolean done;

  LaneSubscription(
      AbstractLane<T> lane,
      CoreSubscriber<? super List<T>> subscriber,
      Function<Subscription, List<T>> poll,
      Executor executor) {
    this.lane = lane;
    this.subscriber = subscriber;
    this.poll = poll;
    this.executor = executor;
  }

  /** Attaches the subscriber to the lane and emits what it requests in {@code onSubscribe}. */
  void start() {
    lane.attach(this);
    subscriber.onSubscribe(this);
    drainLoop();
  }

  /** Runs the drain loop on the executor because the lane has changed. Called by any thread. */
  void signal() {
    if (wip.getAndIncrement() == 0) {
      try {
        executor.execute(drainLoop);
      } catch (RejectedExecutionException e) {
        // The event loop has shut down and closed its channel; the lane keeps the messages.
      }
    }
  }

  @Override
  public void request(long n) {
    if (Operators.validate(n)) {
      Operators.addCap(REQUESTED, this, n);
      if (wip.getAndIncrement() == 0) {
        drainLoop();
      }
    }
  }

  @Override
  public void cancel() {
    done = true;
    lane.detach(this);
  }

  private void drainLoop() {
    int missed = 1;
    do {
      emit();
      terminateIfFinished();
      missed = wip.addAndGet(-missed);
    } while (missed != 0);
  }

  private void emit() {
    while (requested > 0) {
      List<T> batch = poll.apply(this);
      if (batch.isEmpty()) {
        return;
      }
      if (done) {
        Operators.onDiscardMultiple(batch, subscriber.currentContext());
        return;
      }
      Operators.produced(REQUESTED, this, 1);
      subscriber.onNext(batch);
    }
  }

  private void terminateIfFinished() {
    boolean replaced = !lane.isAttached(this);
    if (done) {
      return;
    }
    if (replaced) {
      done = true;
      subscriber.onError(new CancellationException("replaced by a newer subscriber of the lane"));
    } else if (lane.isDrained()) {
      cancel();
      subscriber.onComplete();
    }
  }
}
