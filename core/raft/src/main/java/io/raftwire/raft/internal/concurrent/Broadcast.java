// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/**
 * A hot publisher whose subscriptions and cancellations take constant time. Reactor's sinks copy an
 * array of all subscribers for each, so this replaces those that the callers' requests join.
 *
 * <p>Subscribers are signalled in the order of their arrival, on the thread of the call.
 * Thread-safe, except that {@link #emit} must not overlap with itself or with {@link #close}.
 */
public final class Broadcast<T> {

  // Guarded by this. The latest value no longer changes after the close.
  private final Set<FluxSink<T>> subscribers = new LinkedHashSet<>();
  private @Nullable T latest;
  private volatile @Nullable Mono<T> ending;

  /**
   * Returns the latest value, the later ones, and then the signal of {@link #close}. A subscriber
   * without demand skips to the latest value. Before the close, it gets its first one under a lock,
   * so it must not block.
   */
  public Flux<T> flux() {
    return Flux.create(this::add, FluxSink.OverflowStrategy.LATEST)
        .concatWith(Mono.defer(() -> requireNonNull(ending)));
  }

  /** Returns the signal of {@link #close}, if {@link #emit} is never called. */
  public Mono<T> mono() {
    return flux().singleOrEmpty();
  }

  private void add(FluxSink<T> subscriber) {
    if (join(subscriber)) {
      subscriber.onDispose(() -> leave(subscriber));
    } else {
      replay(subscriber);
      subscriber.complete();
    }
  }

  private synchronized boolean join(FluxSink<T> subscriber) {
    if (ending != null) {
      return false;
    }
    subscribers.add(subscriber);
    // Without the lock, a later value could overtake this one.
    replay(subscriber);
    return true;
  }

  private void replay(FluxSink<T> subscriber) {
    if (latest != null) {
      subscriber.next(latest);
    }
  }

  private synchronized void leave(FluxSink<T> subscriber) {
    subscribers.remove(subscriber);
  }

  /** Emits a value, unless this is closed. */
  public void emit(T value) {
    List<FluxSink<T>> present;
    synchronized (this) {
      if (ending != null) {
        return;
      }
      latest = value;
      present = List.copyOf(subscribers);
    }
    present.forEach(subscriber -> subscriber.next(value));
  }

  /** Continues the present and all later subscribers with a last signal. The first call counts. */
  public void close(Mono<T> last) {
    List<FluxSink<T>> present;
    synchronized (this) {
      if (ending != null) {
        return;
      }
      ending = last;
      present = List.copyOf(subscribers);
    }
    present.forEach(FluxSink::complete);
  }
}
