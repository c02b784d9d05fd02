// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.raft.RaftConfig;
import io.raftwire.raftpb.Message;
import java.util.concurrent.Executor;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.SignalType;
import reactor.core.publisher.Sinks;

/**
 * Emits the outgoing messages. Except for {@link #flux}, only the driver's tasks use this class.
 */
final class MessageStage {

  private final Sinks.Many<Message> sink = Sinks.many().multicast().directBestEffort();
  private final StallTimer timer;
  private final Executor tasks;
  private final Executor signals;
  private final Runnable terminate;

  // Whether no subscriber took the last message. A sole voter has no messages, and so needs none.
  private volatile boolean missed;
  private volatile boolean closed;

  /**
   * Creates a stage without a subscriber.
   *
   * @param signals completes the subscribers
   * @param terminate runs as a task when the last subscriber has cancelled
   */
  MessageStage(RaftConfig config, Executor tasks, Executor signals, Runnable terminate) {
    this.timer = new StallTimer(config, "messages()");
    this.tasks = tasks;
    this.signals = signals;
    this.terminate = terminate;
  }

  Flux<Message> flux() {
    // A subscriber that repeats after the close spins on one thread, where it is logged.
    return Flux.defer(() -> closed ? Flux.empty() : untilClosed());
  }

  private Flux<Message> untilClosed() {
    return sink.asFlux()
        .doOnRequest(count -> missed = false)
        .doFinally(
            signal -> {
              if (signal == SignalType.CANCEL && sink.currentSubscriberCount() == 0) {
                tasks.execute(terminate);
              }
            })
        // With a task of its own, a subscriber that blocks at the completion holds up no other.
        .concatWith(Mono.create(completion -> signals.execute(completion::success)));
  }

  /** Emits a message, and returns whether a subscriber took it. */
  boolean send(Message message) {
    boolean taken = sink.tryEmitNext(message).isSuccess();
    missed = !taken;
    return taken;
  }

  void tick() {
    timer.tick(missed && !closed ? "had no subscriber with demand" : null);
  }

  boolean hangs() {
    return timer.hangs();
  }

  void close() {
    closed = true;
    sink.tryEmitComplete();
  }
}
