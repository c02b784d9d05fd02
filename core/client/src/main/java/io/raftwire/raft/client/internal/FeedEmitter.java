// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import com.google.protobuf.ByteString;
import io.raftwire.group.FeedEvent;
import io.raftwire.internal.Turns;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * Turns the pages of a feed into elements, on a scheduler. It holds at most two pages, and decodes
 * an event only when that is emitted. A failure follows the events that have arrived before it.
 *
 * <p>Signals arrive on any thread. One task at a time emits, and gives way to others after a turn.
 */
final class FeedEmitter<T> implements CoreSubscriber<ByteString>, Subscription {

  // The next page travels while the subscriber works on this one.
  private static final int PAGES = 2;
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final ByteBuffer NO_PAGE = ByteBuffer.allocate(0);

  private final CoreSubscriber<? super T> actual;
  private final Function<FeedEvent, T> decode;
  private final Scheduler scheduler;
  private final Queue<ByteString> pages = new ConcurrentLinkedQueue<>();
  private final AtomicLong demand = new AtomicLong();
  // The signals that the task has yet to see. Once the feed has terminated, it is never 0 again.
  private final AtomicInteger signals = new AtomicInteger();
  private volatile Subscription upstream = Operators.emptySubscription();
  private volatile @Nullable Throwable failure;
  private volatile boolean cancelled;
  // Accessed by the task.
  private ByteBuffer page = NO_PAGE;

  FeedEmitter(
      CoreSubscriber<? super T> actual, Function<FeedEvent, T> decode, Scheduler scheduler) {
    this.actual = actual;
    this.decode = decode;
    this.scheduler = scheduler;
  }

  @Override
  public Context currentContext() {
    return actual.currentContext();
  }

  @Override
  public void onSubscribe(Subscription subscription) {
    upstream = subscription;
    actual.onSubscribe(this);
    subscription.request(PAGES);
  }

  @Override
  public void onNext(ByteString events) {
    if (events.isEmpty()) {
      upstream.request(1);
    } else {
      pages.add(events);
      signal();
    }
  }

  @Override
  public void onError(Throwable cause) {
    failure = cause;
    signal();
  }

  @Override
  public void onComplete() {
    onError(new IllegalStateException("the pages of a feed have completed"));
  }

  @Override
  public void request(long count) {
    if (Operators.validate(count)) {
      demand.accumulateAndGet(count, Operators::addCap);
      signal();
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
    upstream.cancel();
    signal();
  }

  private void signal() {
    if (signals.getAndIncrement() == 0) {
      scheduler.schedule(this::emit);
    }
  }

  private void emit() {
    long start = scheduler.now(TimeUnit.NANOSECONDS);
    for (int seen = 1; seen != 0; seen = signals.addAndGet(-seen)) {
      // Read first, since a page may arrive together with the failure.
      Throwable last = failure;
      while (!cancelled && demand.get() > 0 && hasEvent()) {
        if (!emitEvent()) {
          return;
        } else if (hasEvent() && isTurnOver(start)) {
          scheduler.schedule(this::emit);
          return;
        }
      }
      if (cancelled) {
        // A subscriber that blocks may keep its subscription for long.
        pages.clear();
        page = NO_PAGE;
        return;
      } else if (last != null && !hasEvent()) {
        actual.onError(last);
        return;
      }
    }
  }

  private boolean hasEvent() {
    ByteString next = page.hasRemaining() ? null : pages.poll();
    if (next != null) {
      page = next.asReadOnlyByteBuffer();
    }
    return page.hasRemaining();
  }

  /** Returns false if the event has failed the feed. */
  private boolean emitEvent() {
    T element;
    try {
      element = decode.apply(FeedEvent.read(page));
    } catch (RuntimeException e) {
      cancel();
      actual.onError(e);
      return false;
    }
    if (!page.hasRemaining()) {
      page = NO_PAGE;
      upstream.request(1);
    }
    if (demand.get() != Long.MAX_VALUE) {
      demand.decrementAndGet();
    }
    actual.onNext(element);
    return true;
  }

  // A client's scheduler runs a task on the calling thread while that thread's turn lasts.
  private boolean isTurnOver(long start) {
    return Turns.isInTurn()
        ? Turns.isOver()
        : scheduler.now(TimeUnit.NANOSECONDS) - start > TURN_NANOS;
  }
}
