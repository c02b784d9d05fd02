// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import io.netty.buffer.ByteBuf;
import io.raftwire.internal.TransportThreads;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Subscribes to the application's body of a snapshot, and postpones its cancellation until it emits
 * another buffer. If {@code publishOn} is cancelled while its task waits for a thread, it disposes
 * of that task, and never discards the buffers in its queue. Within {@code onNext}, the task is
 * running.
 */
final class BodySubscriber implements CoreSubscriber<ByteBuf>, Subscription {

  private final CoreSubscriber<? super ByteBuf> actual;
  private final Duration maxDelay;
  // Disposed once the body needs no cancellation.
  private final Disposable.Swap timer = Disposables.swap();
  private Subscription body = Operators.emptySubscription();
  private volatile boolean cancelled;

  /**
   * @param maxDelay after which a body that emits nothing is cancelled on a worker
   */
  BodySubscriber(CoreSubscriber<? super ByteBuf> actual, Duration maxDelay) {
    this.actual = actual;
    this.maxDelay = maxDelay;
  }

  @Override
  public void onSubscribe(Subscription subscription) {
    body = subscription;
    actual.onSubscribe(this);
  }

  @Override
  public void request(long count) {
    body.request(count);
  }

  @Override
  public void onNext(ByteBuf bytes) {
    if (cancelled) {
      bytes.release();
      timer.dispose();
      body.cancel();
    } else {
      actual.onNext(bytes);
    }
  }

  @Override
  public void cancel() {
    cancelled = true;
    TransportThreads.WORKERS.schedule(() -> body.request(1));
    timer.update(
        TransportThreads.TIMER.schedule(
            () -> TransportThreads.WORKERS.schedule(body::cancel),
            maxDelay.toNanos(),
            TimeUnit.NANOSECONDS));
  }

  @Override
  public void onError(Throwable cause) {
    timer.dispose();
    actual.onError(cause);
  }

  @Override
  public void onComplete() {
    timer.dispose();
    actual.onComplete();
  }

  @Override
  public Context currentContext() {
    return actual.currentContext();
  }
}
