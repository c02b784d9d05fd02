// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.internal.concurrent.Subscribers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/**
 * One call of {@code propose}, which all its subscribers share. It is pending from its first
 * subscriber until it is settled, or until it is certain to have no effect. Only then does a
 * subscriber propose it again. Only the driver's tasks use this class.
 */
class SharedProposal<R> {

  private final Executor signals;
  private Collection<MonoSink<R>> subscribers = new ArrayList<>(1);
  private boolean pending;
  private @Nullable Consumer<MonoSink<R>> outcome;

  /** Creates a proposal, given what runs the code of its subscribers. */
  SharedProposal(Executor signals) {
    this.signals = signals;
  }

  /** Adds a subscriber, and returns whether the caller has to queue this proposal. */
  final boolean join(MonoSink<R> subscriber) {
    subscribers = Subscribers.add(subscribers, subscriber);
    if (outcome != null) {
      signal(outcome);
      return false;
    }
    boolean first = !pending;
    pending = true;
    return first;
  }

  final void leave(MonoSink<R> subscriber) {
    subscribers.remove(subscriber);
  }

  final boolean isAwaited() {
    return !subscribers.isEmpty();
  }

  /** Notes that the proposal has had no effect, and is in no queue. */
  final void withdraw() {
    pending = false;
  }

  /** Gives the present and all later subscribers the same signal. */
  final void settle(Consumer<MonoSink<R>> signal) {
    outcome = signal;
    signal(signal);
  }

  /** Terminates the present subscribers only. */
  final void signal(Consumer<MonoSink<R>> signal) {
    // With a task of its own, a subscriber that throws harms no other.
    for (MonoSink<R> subscriber : subscribers) {
      signals.execute(() -> signal.accept(subscriber));
    }
    subscribers.clear();
  }

  /** Withdraws the proposal, and fails its present subscribers. */
  final void refuse(Supplier<Throwable> cause) {
    withdraw();
    signal(subscriber -> subscriber.error(cause.get()));
  }
}
