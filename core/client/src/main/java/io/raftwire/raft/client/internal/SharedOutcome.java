// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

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
final class SharedOutcome<T> {

  // Guarded by this.
  private final Set<Sinks.Empty<Void>> waiting = new LinkedHashSet<>();
  private @Nullable Mono<T> outcome;

  /** Returns the signal of {@link #close}. */
  Mono<T> mono() {
    return Mono.defer(this::join);
  }

  private synchronized Mono<T> join() {
    if (outcome != null) {
      return outcome;
    }
    Sinks.Empty<Void> own = Sinks.unsafe().empty();
    waiting.add(own);
    return own.asMono().doOnCancel(() -> leave(own)).then(mono());
  }

  private synchronized void leave(Sinks.Empty<Void> own) {
    waiting.remove(own);
  }

  /** Signals the waiting subscribers on this thread, in their order, and all later ones. */
  void close(Mono<T> last) {
    List<Sinks.Empty<Void>> present;
    synchronized (this) {
      outcome = last;
      present = List.copyOf(waiting);
      waiting.clear();
    }
    present.forEach(Sinks.Empty::tryEmitEmpty);
  }
}
