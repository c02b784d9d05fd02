// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.group;

import io.raftwire.SendOutcome;
import io.raftwire.TransportStoppedException;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** What waits for a {@link GroupPeer}: back-pressured publishers, and its stop. Thread-safe. */
final class PeerSink {

  // The number of messages requested from a publisher ahead of free capacity.
  private static final int PREFETCH = 32;

  // A synchronous publisher that never has to wait yields its thread after this many messages.
  private static final int MESSAGES_PER_TURN = 1024;

  private static final int MIN_RETRY_MILLIS = 200;

  private final GroupPeer peer;
  private final Sinks.Empty<Void> closed = Sinks.empty();
  private Sinks.@Nullable Empty<Void> change;

  PeerSink(GroupPeer peer) {
    this.peer = peer;
  }

  /** Fails the publishers and everything else that is {@link #unlessClosed}. */
  void close() {
    closed.tryEmitEmpty();
  }

  Mono<Void> unlessClosed(Mono<Void> work, Supplier<RuntimeException> failure) {
    // The stop signal first, because subscribing to the work may already send messages.
    return Mono.firstWithSignal(closed.asMono().then(Mono.error(failure)), work);
  }

  Mono<Void> send(Publisher<Message> messages) {
    return unlessClosed(
        Flux.from(messages)
            .index()
            .concatMap(next -> sendWhenCapacity(next.getT2(), next.getT1() + 1), PREFETCH)
            .then(),
        () -> new TransportStoppedException("send to peer " + peer.id()));
  }

  private Mono<Void> sendWhenCapacity(Message message, long number) {
    peer.checkAddress(message);
    if (!tryToSend(message)) {
      return until(() -> tryToSend(message));
    }
    return number % MESSAGES_PER_TURN == 0
        ? Mono.<Void>empty().subscribeOn(Schedulers.parallel())
        : Mono.empty();
  }

  private boolean tryToSend(Message message) {
    if (peer.activeSince().isEmpty()) {
      return false;
    }
    SendOutcome outcome = peer.enqueue(message);
    if (outcome != SendOutcome.QUEUED
        && outcome != SendOutcome.FULL
        && outcome != SendOutcome.STOPPED) {
      throw new IllegalArgumentException(
          message.getType() + " is " + outcome + " (expected: a message that may be sent)");
    }
    return outcome.queued();
  }

  /** Repeats an attempt after each change of capacity or status, off the shared event loops. */
  Mono<Void> until(BooleanSupplier attempt) {
    AtomicBoolean done = new AtomicBoolean();
    return Mono.defer(
            () -> {
              Mono<Void> changed = nextChange();
              done.set(attempt.getAsBoolean());
              return done.get()
                  ? Mono.<Void>empty()
                  : orRetry(changed.publishOn(Schedulers.parallel()));
            })
        .repeat(() -> !done.get())
        .then();
  }

  // Two changes are not signalled: other groups have freed memory, and a member that does not know
  // this one has started. A link that is down needs no timer, however many groups wait for it.
  private Mono<Void> orRetry(Mono<Void> changed) {
    long millis = ThreadLocalRandom.current().nextInt(MIN_RETRY_MILLIS, 4 * MIN_RETRY_MILLIS);
    return peer.isLinkUp()
        ? changed.timeout(Duration.ofMillis(millis), Mono.fromRunnable(peer::greet))
        : changed;
  }

  private synchronized Mono<Void> nextChange() {
    if (change == null) {
      change = Sinks.empty();
    }
    return change.asMono();
  }

  /** Notes that an attempt may succeed now. Runs no subscriber's code. */
  synchronized void onChange() {
    if (change != null) {
      change.tryEmitEmpty();
      change = null;
    }
  }
}
