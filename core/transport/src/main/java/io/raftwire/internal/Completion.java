// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Like {@code Sinks.empty()}, for any number of subscribers. That sink copies all of them whenever
 * one comes or goes. Thread-safe.
 */
public final class Completion {

  // Guarded by this.
  private final Set<MonoSink<Void>> subscribers = new LinkedHashSet<>();
  private boolean completed;

  /** Creates one that is not complete. */
  public Completion() {}

  /**
   * Returns a mono that completes with the first call of {@link #complete}, even an earlier one.
   */
  public Mono<Void> asMono() {
    return IsolatedSubscriber.protect(
        Mono.create(
            subscriber -> {
              if (add(subscriber)) {
                subscriber.onCancel(() -> remove(subscriber));
              } else {
                subscriber.success();
              }
            }),
        IsolatedSubscriber.LOG);
  }

  /** Completes the subscribers on the calling thread, in the order in which they came. */
  public void complete() {
    List<MonoSink<Void>> waiting;
    synchronized (this) {
      completed = true;
      waiting = List.copyOf(subscribers);
      subscribers.clear();
    }
    waiting.forEach(MonoSink::success);
  }

  private synchronized boolean add(MonoSink<Void> subscriber) {
    return !completed && subscribers.add(subscriber);
  }

  private synchronized void remove(MonoSink<Void> subscriber) {
    subscribers.remove(subscriber);
  }
}
