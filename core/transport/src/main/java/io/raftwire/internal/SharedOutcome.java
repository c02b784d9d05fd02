// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * An outcome for which any number of requests wait. Reactor's sinks and {@link Mono#cache} copy an
 * array of all subscribers for each subscription and cancellation. Here, those take constant time.
 * Thread-safe; it signals no subscriber under its lock.
 */
public final class SharedOutcome<T> {

  // Guarded by this. Most outcomes have no subscriber, and a host has several for each replica.
  private @Nullable Set<Sinks.Empty<Void>> waiting;
  private @Nullable Mono<T> outcome;

  /** Creates an outcome that is not known yet. */
  public SharedOutcome() {}

  /** Returns the signal of {@link #close}. */
  public Mono<T> mono() {
    return IsolatedSubscriber.protect(Mono.defer(this::join), IsolatedSubscriber.LOG);
  }

  private synchronized Mono<T> join() {
    if (outcome != null) {
      return outcome;
    }
    Sinks.Empty<Void> own = Sinks.unsafe().empty();
    if (waiting == null) {
      waiting = LinkedHashSet.newLinkedHashSet(1);
    }
    waiting.add(own);
    return own.asMono().doOnCancel(() -> leave(own)).then(Mono.defer(this::join));
  }

  private synchronized void leave(Sinks.Empty<Void> own) {
    if (waiting != null) {
      waiting.remove(own);
    }
  }

  /**
   * Signals the waiting subscribers on this thread, in their order, and all later ones. Only the
   * first call counts.
   */
  public void close(Mono<T> last) {
    List<Sinks.Empty<Void>> present;
    synchronized (this) {
      outcome = outcome == null ? last : outcome;
      present = waiting == null ? List.of() : List.copyOf(waiting);
      waiting = null;
    }
    present.forEach(Sinks.Empty::tryEmitEmpty);
  }
}
