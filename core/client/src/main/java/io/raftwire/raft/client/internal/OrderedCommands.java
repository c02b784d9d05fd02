// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client.internal;

import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.internal.TakeUntil;
import io.raftwire.internal.Turns;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * One subscription to {@code proposeAll}: a go-back-N sender. Each command names its predecessor in
 * the session, and the group refuses it unless that one was applied. So if one command fails, all
 * later ones in flight fail too. The sender waits for them, and then sends them again.
 *
 * <p>A rejected command counts as applied, because a durable state machine that replays its log no
 * longer knows which commands it has rejected.
 *
 * <p>Events arrive on any thread, and {@link #serially} runs them one at a time.
 */
public final class OrderedCommands {

  /** One command, which is applied at most once in all of its attempts. */
  interface Attempts {

    /** Starts an attempt, given the sequence number of the predecessor or 0. */
    Mono<GroupResponse> send(long after);

    /** Returns the latest sequence number, or 0 before the first one. */
    long sequence();
  }

  // They bound the commands that were taken from the producer.
  private static final int MAX_COMMANDS = 256;
  private static final long MAX_BYTES = 4 << 20;

  private static final Duration OVERLOAD_PAUSE = Duration.ofMillis(50);
  private static final GroupResponse STOPPED =
      GroupResponse.failure(Status.NOT_RUNNING, false, "the client or the host has stopped");

  private static final class Item {
    final Attempts attempts;
    final int bytes;
    final Sinks.One<GroupResponse> outcome = Sinks.one();

    // These belong to the latest attempt. The response is null while that is running.
    boolean pipelined;
    @Nullable GroupResponse response;

    Item(Attempts attempts, int bytes) {
      this.attempts = attempts;
      this.bytes = bytes;
    }
  }

  private final Function<GroupRequest.Command, Attempts> commands;
  private final Mono<Void> stopped;
  private final Scheduler timers;
  private final Scheduler results;
  private final long maxLatencyNanos;
  private final AtomicLong heldBytes = new AtomicLong();
  private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unprocessed = new AtomicInteger();
  private final Sinks.Empty<Void> rejected = Sinks.empty();
  private volatile @Nullable GroupResponse firstRejection;
  // What follows the last result, unless there is a rejection.
  private volatile Mono<GroupResponse> last = Mono.empty();
  private volatile boolean closed;

  // Accessed serially.
  private final ArrayDeque<Item> sent = new ArrayDeque<>();
  private final ArrayDeque<Item> unsent = new ArrayDeque<>();
  private int window = 1;
  private int running;
  private boolean paused;

  /**
   * Creates a sender.
   *
   * @param stopped completes when the client or the host stops, which discards its timers
   * @param results signals the subscriber, and requests from the producer
   * @param timeout that of an attempt
   */
  OrderedCommands(
      Function<GroupRequest.Command, Attempts> commands,
      Mono<Void> stopped,
      Scheduler timers,
      Scheduler results,
      Duration timeout) {
    this.commands = commands;
    this.stopped = stopped;
    this.timers = timers;
    this.results = results;
    this.maxLatencyNanos = timeout.toNanos() / 8;
  }

  /** Returns the results in order. A response that is no success is the last one. */
  Flux<GroupResponse> exchange(Flux<GroupRequest.Command> requests) {
    Mono<Void> end =
        Mono.firstWithSignal(
            rejected.asMono(),
            stopped.publishOn(results).doOnSuccess(none -> last = Mono.just(STOPPED)));
    return requests
        .transform(TakeUntil.other(end))
        .doOnError(error -> last = Mono.error(error))
        .onErrorComplete()
        .concatMap(this::add, 0)
        .flatMapSequential(item -> item.outcome.asMono().publishOn(results), MAX_COMMANDS, 1)
        .filter(response -> !isDeferred(response))
        .map(this::withRejection)
        .concatWith(Mono.defer(() -> firstRejection == null ? last : Mono.just(firstRejection)))
        .takeUntil(response -> !response.isOk())
        .doFinally(signal -> closed = true);
  }

  // The successors of a rejected command may be applied already, so their results come first.
  private boolean isDeferred(GroupResponse response) {
    if (response.status() != Status.COMMAND_REJECTED) {
      return false;
    } else if (firstRejection == null) {
      firstRejection = response;
      rejected.tryEmitEmpty();
    }
    return true;
  }

  // A caller that never learned of the rejection would take the number of results for the position.
  private GroupResponse withRejection(GroupResponse response) {
    GroupResponse rejection = firstRejection;
    if (response.isOk() || rejection == null) {
      return response;
    }
    String both = response.message() + "; an earlier command was rejected: " + rejection.message();
    return response.indeterminate()
        ? GroupResponse.failure(response.status(), true, both)
        : rejection;
  }

  /** Queues a command, and emits it once the next one may be taken from the producer. */
  private Mono<Item> add(GroupRequest.Command request) {
    Item item = new Item(commands.apply(request), request.body().size());
    boolean full = heldBytes.addAndGet(item.bytes) > MAX_BYTES;
    serially(() -> unsent.add(item));
    return full ? item.outcome.asMono().publishOn(results).thenReturn(item) : inTurn(item, results);
  }

  /**
   * Returns a value for {@code concatMap}, which continues on the scheduler if the calling thread's
   * turn is over. A slow producer or subscriber could otherwise keep that thread for the whole
   * stream.
   */
  public static <T> Mono<T> inTurn(T value, Scheduler results) {
    // Without hide, concatMap could emit a value twice and lose the next (reactor-core, issue
    // 4406).
    Mono<T> next = Mono.just(value).hide();
    return Turns.isOver() ? next.publishOn(results) : next;
  }

  private void serially(Runnable event) {
    events.add(event);
    if (unprocessed.getAndIncrement() == 0) {
      do {
        events.remove().run();
        if (!closed && !paused) {
          advance();
        }
      } while (unprocessed.decrementAndGet() > 0);
    }
  }

  private void advance() {
    for (Item first; (first = sent.peek()) != null && first.response != null; sent.remove()) {
      if (!ClientSession.isOutcome(first.response.status())) {
        failed(first, first.response);
        return;
      }
      heldBytes.addAndGet(-first.bytes);
      first.outcome.tryEmitValue(first.response);
    }
    sendMore();
  }

  private void sendMore() {
    while (!unsent.isEmpty() && sent.size() < window) {
      Item previous = sent.peekLast();
      long after = previous == null ? 0 : previous.attempts.sequence();
      // Without the predecessor's number, the command could be applied before it.
      if (previous != null && (after == 0 || previous.response != null)) {
        return;
      }
      send(unsent.remove(), after);
    }
  }

  private void send(Item item, long after) {
    sent.add(item);
    running++;
    item.pipelined = after != 0;
    item.response = null;
    long sentAt = timers.now(TimeUnit.NANOSECONDS);
    item.attempts.send(after).subscribe(one -> serially(() -> received(item, one, sentAt)));
  }

  private void received(Item item, GroupResponse response, long sentAt) {
    item.response = response;
    running--;
    // In a larger window, the last commands would time out on a thin link or in a slow group.
    boolean prompt = timers.now(TimeUnit.NANOSECONDS) - sentAt < maxLatencyNanos;
    window = prompt ? Math.min(MAX_COMMANDS, window + 1) : Math.max(1, window - 1);
  }

  /** Handles the failure of the oldest command, whose predecessors are all applied. */
  private void failed(Item first, GroupResponse failure) {
    Status status = failure.status();
    boolean overloaded =
        status == Status.OVERLOADED
            || status == Status.HOST_OVERLOADED
            || status == Status.SESSION_EXPIRED;
    // A pipelined attempt may have spent its timeout waiting for the predecessors.
    if (!overloaded && status != Status.OUT_OF_ORDER && !first.pipelined) {
      closed = true;
      first.outcome.tryEmitValue(failure);
    } else if (running == 0) {
      while (!sent.isEmpty()) {
        unsent.addFirst(sent.removeLast());
      }
      window = 1;
      paused = true;
      Mono<?> pause = overloaded ? Mono.delay(OVERLOAD_PAUSE, timers) : Mono.empty();
      Mono.firstWithSignal(stopped, pause.then())
          .onErrorComplete()
          .subscribe(null, null, () -> serially(() -> paused = false));
    }
  }
}
