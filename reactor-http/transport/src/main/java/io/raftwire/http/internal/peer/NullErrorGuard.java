// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.peer;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CorePublisher;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Rejects {@code onError(null)}, as rule 2.13 of Reactive Streams requires. Reactor's operators do
 * not check for it, so the failure of the publisher would be lost.
 */
record NullErrorGuard<T>(CoreSubscriber<? super T> actual) implements CoreSubscriber<T> {

  /** Like {@link Flux#from}, but guards a publisher that is not Reactor's own. */
  static <T> Flux<T> from(Publisher<T> source) {
    Publisher<T> guarded =
        actual -> source.subscribe(new NullErrorGuard<T>(Operators.toCoreSubscriber(actual)));
    return Flux.from(source instanceof CorePublisher ? source : guarded);
  }

  @Override
  public Context currentContext() {
    return actual.currentContext();
  }

  @Override
  public void onSubscribe(Subscription subscription) {
    actual.onSubscribe(subscription);
  }

  @Override
  public void onNext(T item) {
    actual.onNext(item);
  }

  @Override
  public void onError(@Nullable Throwable cause) {
    if (cause == null) {
      NullPointerException violation =
          new NullPointerException("the publisher's error: null (expected: a Throwable)");
      actual.onError(violation);
      throw violation;
    }
    actual.onError(cause);
  }

  @Override
  public void onComplete() {
    actual.onComplete();
  }
}
