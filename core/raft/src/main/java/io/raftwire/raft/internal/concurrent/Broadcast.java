// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

/**
 * A hot publisher of a changing value, whose subscriptions and cancellations take constant time.
 * Reactor's sinks copy an array of all subscribers for each, so this replaces those that the
 * callers' requests join.
 *
 * <p>Subscribers are signalled in the order of their arrival, on the thread of the call.
 * Thread-safe, except that {@link #emit} must not overlap with itself or with {@link #close}.
 */
public final class Broadcast<T> {

  // Guarded by this. The latest value no longer changes after the close.
  private final Set<FluxSink<T>> subscribers = LinkedHashSet.newLinkedHashSet(1);
  private @Nullable T latest;
  private boolean closed;

  /**
   * Returns the latest value, the later ones, and completes at the {@link #close}. A subscriber
   * without demand skips to the latest value. Before the close, it gets its first one under a lock,
   * so it must not block.
   */
  public Flux<T> flux() {
    return Flux.create(this::add, FluxSink.OverflowStrategy.LATEST);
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
    if (closed) {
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
      if (closed) {
        return;
      }
      latest = value;
      present = List.copyOf(subscribers);
    }
    present.forEach(subscriber -> subscriber.next(value));
  }

  /** Completes the present and all later subscribers, after the latest value. */
  public void close() {
    List<FluxSink<T>> present;
    synchronized (this) {
      closed = true;
      present = List.copyOf(subscribers);
    }
    present.forEach(FluxSink::complete);
  }
}
