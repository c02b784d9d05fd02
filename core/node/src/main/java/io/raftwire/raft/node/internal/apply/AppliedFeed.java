// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.client.Applied;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftReplica;
import io.raftwire.raft.node.SlowSubscriberException;
import io.raftwire.raft.node.StateMachine;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/**
 * The subscribers of {@link RaftReplica#applied()}, each with a bounded queue, for which the
 * applier never waits. It also decides what a compaction keeps for them and for the {@link
 * FeedPages}. Thread-safe.
 */
public final class AppliedFeed<C, R extends @Nullable Object> {

  // The heap of a queued command, besides the encoded size of the command and its result.
  private static final int OVERHEAD_BYTES = 256;

  // With less, a single batch of the applier could overflow the queue of a healthy subscriber.
  private static final long MIN_LAG_BYTES = 1 << 20;
  // The max number of commands that one task emits.
  private static final int TURN = 32;

  /** A command, which the queues of all subscribers share. */
  private record Item<C, R extends @Nullable Object>(Applied<C, R> applied, long bytes) {}

  private final long maxLagBytes;
  private final Executor emitter;
  private final Mono<Void> terminated;
  // A subscription removes itself under its own lock, so it is not called under that of this set.
  private final Set<Subscription> subscriptions =
      Collections.synchronizedSet(new LinkedHashSet<>());

  private final Effects effects;
  // The next index of each feed that reads pages.
  private final Supplier<LongStream> cursors;

  AppliedFeed(
      Effects effects,
      Supplier<LongStream> cursors,
      long maxLagBytes,
      Executor emitter,
      Mono<Void> terminated) {
    this.effects = effects;
    this.cursors = cursors;
    this.maxLagBytes = Math.max(MIN_LAG_BYTES, maxLagBytes);
    this.emitter = emitter;
    this.terminated = terminated;
  }

  /** Returns what is applied after the subscription. */
  public Flux<Applied<C, R>> live() {
    // A subscription emits only on demand, so the sink needs no buffer.
    return Flux.create(sink -> new Subscription(sink).start(), FluxSink.OverflowStrategy.IGNORE);
  }

  /** Forgets the commands before an index, and possibly some more. No subscriber resumes there. */
  public void forgetBefore(long index) {
    effects.forgetBefore(index);
  }

  /**
   * Returns the first entry with the commands since a replicated time, or {@link Long#MAX_VALUE}.
   */
  public long firstEntrySince(long millis) {
    return effects.firstEntrySince(millis);
  }

  /**
   * Returns the first index that a compaction at a snapshot should keep, or {@link Long#MAX_VALUE}.
   * Otherwise a subscriber's entries would be gone before its queue overflows. One that lags by
   * twice the capacity of a queue is ignored, so that it cannot make the log grow.
   */
  public long firstNeededEntry(long snapshotIndex) {
    return LongStream.concat(
            List.copyOf(subscriptions).stream().mapToLong(Subscription::firstQueuedIndex),
            cursors.get())
        .filter(index -> effects.distance(index, snapshotIndex) <= 2 * maxLagBytes / OVERHEAD_BYTES)
        .map(effects::anchorOf)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Adds the emission of a command or a deadline to the actions that run after the state machine's
   * flush.
   */
  void stage(
      StateMachine.Context call,
      @Nullable C command,
      @Nullable R result,
      long bytes,
      List<Runnable> actions) {
    if (!subscriptions.isEmpty()) {
      Item<C, R> item =
          new Item<>(
              new Applied<C, R>(
                  call.position(),
                  call.term(),
                  call.time(),
                  call.rulesVersion(),
                  Optional.ofNullable(command),
                  result),
              OVERHEAD_BYTES + bytes);
      subscriptions.forEach(subscription -> actions.add(() -> subscription.add(item)));
    }
  }

  /** Fails the subscribers, since a snapshot replaces the commands from a position on. */
  void skip(long position) {
    fail(FeedPages.gone(position, "this member has received a snapshot"));
  }

  /** Fails the present subscribers, after their queued commands. */
  void fail(Throwable cause) {
    List.copyOf(subscriptions).forEach(subscription -> subscription.finish(cause));
  }

  /** A queue and the task that empties it. At most one task exists, so the signals are serial. */
  private final class Subscription {
    private final FluxSink<Applied<C, R>> sink;

    // Guarded by this.
    private Queue<Item<C, R>> queue = new ArrayDeque<>();
    private long bytes;
    private boolean finished;
    private @Nullable Throwable failure;
    private boolean scheduled;

    Subscription(FluxSink<Applied<C, R>> sink) {
      this.sink = sink;
    }

    void start() {
      subscriptions.add(this);
      Disposable termination = terminated.subscribe(null, this::finish, () -> finish(null));
      sink.onRequest(count -> schedule());
      sink.onDispose(
          () -> {
            termination.dispose();
            subscriptions.remove(this);
          });
    }

    synchronized void add(Item<C, R> item) {
      if (finished) {
        return;
      }
      if (bytes > maxLagBytes) {
        long resumePosition = queue.element().applied().position();
        queue = new ArrayDeque<>(0);
        finish(new SlowSubscriberException(resumePosition));
      } else {
        queue.add(item);
        bytes += item.bytes();
        schedule();
      }
    }

    synchronized long firstQueuedIndex() {
      return queue.isEmpty()
          ? Long.MAX_VALUE
          : Positions.entryIndex(queue.element().applied().position());
    }

    /** Terminates the flux after the queued commands. */
    synchronized void finish(@Nullable Throwable cause) {
      if (!finished) {
        finished = true;
        failure = cause;
        subscriptions.remove(this);
        schedule();
      }
    }

    private synchronized void schedule() {
      if (!scheduled && (queue.isEmpty() ? finished : hasDemand())) {
        scheduled = true;
        emitter.execute(this::emit);
      }
    }

    private boolean hasDemand() {
      return sink.requestedFromDownstream() > 0 && !sink.isCancelled();
    }

    private void emit() {
      Item<C, R> item;
      // Later commands wait for the next task, so that a busy subscriber takes turns with others.
      for (int count = Math.min(TURN, size()); count > 0 && (item = poll()) != null; count--) {
        sink.next(item.applied());
      }
      if (!endTurn()) {
        return;
      }
      // The flux has finished, so the failure no longer changes.
      if (failure == null) {
        sink.complete();
      } else {
        sink.error(failure);
      }
    }

    private synchronized int size() {
      return queue.size();
    }

    private synchronized @Nullable Item<C, R> poll() {
      Item<C, R> item = hasDemand() ? queue.poll() : null;
      bytes -= item == null ? 0 : item.bytes();
      return item;
    }

    /** Returns whether only the terminal signal remains, after which no task is scheduled. */
    private synchronized boolean endTurn() {
      boolean last = finished && queue.isEmpty();
      scheduled = last;
      schedule();
      return last;
    }
  }
}
