// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxOperator;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoOperator;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Protects a hot publisher from one of its subscribers. Reactor rethrows errors such as a {@link
 * LinkageError} into the publisher, which would then skip its other subscribers or stop emitting. A
 * subscriber that throws is cancelled instead, and receives its own error.
 *
 * <p>Reactor's automatic context propagation restores a subscriber's thread-local values after any
 * operator that is not its own, such as this one. Our schedulers do not restore them.
 */
public final class IsolatedSubscriber<T> implements CoreSubscriber<T>, Subscription {

  /** Learns of the errors that subscribers throw. */
  @FunctionalInterface
  public interface Listener {
    /** Called on the thread of the signal. */
    void subscriberFailed(Throwable cause);
  }

  private static final Logger log = LoggerFactory.getLogger(IsolatedSubscriber.class);

  /** Logs each error. */
  public static final Listener LOG = e -> log.error("a subscriber threw and was cancelled", e);

  private final CoreSubscriber<? super T> actual;
  private final Listener listener;
  private volatile Subscription upstream = Operators.emptySubscription();
  private volatile boolean done;

  /** Wraps a subscriber. */
  public IsolatedSubscriber(CoreSubscriber<? super T> actual, Listener listener) {
    this.actual = actual;
    this.listener = listener;
  }

  /** Returns a flux whose subscribers cannot throw into the given one. */
  public static <T> Flux<T> protect(Flux<T> publisher, Listener listener) {
    return new FluxOperator<T, T>(publisher) {
      @Override
      public void subscribe(CoreSubscriber<? super T> actual) {
        source.subscribe(new IsolatedSubscriber<T>(actual, listener));
      }
    };
  }

  /** Returns a mono whose subscribers cannot throw into the given one. */
  public static <T> Mono<T> protect(Mono<T> publisher, Listener listener) {
    return new MonoOperator<T, T>(publisher) {
      @Override
      public void subscribe(CoreSubscriber<? super T> actual) {
        source.subscribe(new IsolatedSubscriber<T>(actual, listener));
      }
    };
  }

  /** Returns whether the subscriber has thrown, or has received a terminal signal. */
  public boolean isDone() {
    return done;
  }

  @Override
  public Context currentContext() {
    return actual.currentContext();
  }

  @Override
  public void onSubscribe(Subscription subscription) {
    upstream = subscription;
    try {
      actual.onSubscribe(this);
    } catch (Throwable e) {
      failed(e);
    }
  }

  @Override
  public void onNext(T value) {
    try {
      if (!done) {
        actual.onNext(value);
      }
    } catch (Throwable e) {
      failed(e);
    }
  }

  private void failed(Throwable cause) {
    upstream.cancel();
    listener.subscriberFailed(cause);
    onError(cause);
  }

  @Override
  public void onError(Throwable cause) {
    finish(cause);
  }

  @Override
  public void onComplete() {
    finish(null);
  }

  private void finish(@Nullable Throwable cause) {
    if (!done) {
      done = true;
      try {
        if (cause == null) {
          actual.onComplete();
        } else {
          actual.onError(cause);
        }
      } catch (Throwable e) {
        listener.subscriberFailed(e);
      }
    }
  }

  @Override
  public void request(long n) {
    upstream.request(n);
  }

  @Override
  public void cancel() {
    upstream.cancel();
  }
}
