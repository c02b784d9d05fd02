// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Takes one snapshot at a time. The calls of the apply stage use {@link #applied}. */
final class SnapshotStage {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  private record Policy(LongPredicate isDue, Function<Checkpoint, Mono<Void>> take) {}

  private final MemberId id;
  private final Sinks.Many<Mono<Void>> due = Sinks.many().unicast().onBackpressureBuffer();
  private final AtomicReference<@Nullable Policy> policy = new AtomicReference<>();
  private volatile boolean writing;
  private long commands;

  SnapshotStage(MemberId id) {
    this.id = id;
  }

  /** Returns a {@code Mono} whose subscription runs the stage. */
  Mono<Void> run(LongPredicate isDue, Function<Checkpoint, Mono<Void>> take) {
    return Mono.defer(
        () ->
            policy.compareAndSet(null, new Policy(isDue, take))
                ? due.asFlux().concatMap(this::write).then()
                : Mono.error(
                    new IllegalStateException("the snapshot stage allows only one subscriber")));
  }

  // The log still has the entries, so the member loses nothing.
  private Mono<Void> write(Mono<Void> snapshot) {
    return snapshot
        // The subscriber's onErrorContinue would let a snapshot with gaps replace the log.
        .onErrorStop()
        .doOnError(cause -> log.warn("{}: a snapshot has failed, keeping the log", id, cause))
        .onErrorComplete()
        .doOnTerminate(() -> writing = false);
  }

  /** Starts a snapshot if one is due. The state does not change until this returns. */
  void applied(Committed work) {
    Policy current = policy.get();
    boolean restored = work.snapshot().isPresent();
    commands = restored ? 0 : commands + work.commandCount();
    if (current != null && !writing && !restored && current.isDue().test(commands)) {
      commands = 0;
      writing = true;
      due.tryEmitNext(current.take().apply(work.checkpoint()));
    }
  }

  /** Terminates the subscriber. Without an error, that waits for the snapshot in progress. */
  void close(@Nullable Throwable cause) {
    if (cause == null) {
      due.tryEmitComplete();
    } else {
      due.tryEmitError(cause);
    }
  }
}
