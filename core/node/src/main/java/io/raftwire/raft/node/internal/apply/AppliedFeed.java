// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import com.google.protobuf.ByteString;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.node.Applied;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftReplica;
import io.raftwire.raft.node.SlowSubscriberException;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raftpb.Entry;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;

/**
 * The subscribers of {@link RaftReplica#applied()}, each with a bounded queue, and those of {@link
 * RaftReplica#applied(long)}, which read the log. The applier waits for neither. Thread-safe.
 */
public final class AppliedFeed<C, R extends @Nullable Object> {

  // The heap of a queued command, besides the encoded size of the command and its result.
  private static final int OVERHEAD_BYTES = 256;

  // With less, a single batch of the applier could overflow the queue of a healthy subscriber.
  private static final long MIN_LAG_BYTES = 1 << 20;

  /** A command, which the queues of all subscribers share. */
  private record Item<C, R extends @Nullable Object>(Applied<C, R> applied, long bytes) {}

  private final long maxLagBytes;
  private final Executor results;
  private final Mono<Void> terminated;
  // A subscription removes itself under its own lock, so it is not called under that of this set.
  private final Set<Subscription> subscriptions =
      Collections.synchronizedSet(new LinkedHashSet<>());
  // The next index of each subscriber that reads the log.
  private final Set<AtomicLong> cursors = ConcurrentHashMap.newKeySet();

  private final Effects effects;

  AppliedFeed(Effects effects, long maxLagBytes, Executor results, Mono<Void> terminated) {
    this.effects = effects;
    this.maxLagBytes = Math.max(MIN_LAG_BYTES, maxLagBytes);
    this.results = results;
    this.terminated = terminated;
  }

  /** Returns what is applied after the subscription. */
  public Flux<Applied<C, R>> live() {
    // A subscription emits only on demand, so the sink needs no buffer.
    return Flux.create(sink -> new Subscription(sink).start(), FluxSink.OverflowStrategy.IGNORE);
  }

  /**
   * Returns what has taken effect, from a position on.
   *
   * @param split returns the commands of an entry that is not a deadline's
   * @param read returns at least one entry from the given index on, once they are applied
   */
  @SuppressWarnings("NullAway") // It does not read the type argument of a constructor call.
  public Flux<Applied<C, @Nullable Void>> from(
      long position,
      boolean hasTime,
      Function<Entry, List<SessionCommand>> split,
      Function<ByteString, C> decode,
      LongFunction<Mono<List<Entry>>> read) {
    long index = Positions.entryIndex(position);
    return Flux.defer(
        () -> {
          AtomicLong next = new AtomicLong(index);
          Effects.Reader reader = effects.new Reader(hasTime, split);
          cursors.add(next);
          // The anchor is known once the index is applied.
          return read.apply(index)
              .doOnNext(entries -> next.set(reader.start(position)))
              .thenMany(Mono.defer(() -> read.apply(next.get())).repeat())
              .concatMap(
                  entries -> {
                    List<Effects.Call> found = reader.read(entries);
                    next.set(entries.get(entries.size() - 1).getIndex() + 1);
                    return Flux.fromIterable(found);
                  },
                  0)
              .filter(each -> each.position() >= position)
              .map(
                  each ->
                      new Applied<C, @Nullable Void>(
                          each.position(),
                          each.term(),
                          each.time(),
                          each.command().map(decode),
                          null))
              // The subscriber's onErrorContinue would leave gaps in the feed.
              .onErrorStop()
              .doFinally(signal -> cursors.remove(next));
        });
  }

  /** Forgets the commands before an index, and possibly some more. No subscriber resumes there. */
  public void forgetBefore(long index) {
    effects.forgetBefore(index);
  }

  /**
   * Returns the first index that a compaction at a snapshot should keep, or {@link Long#MAX_VALUE}.
   * Otherwise a subscriber's entries would be gone before its queue overflows. One that lags by
   * twice the capacity of a queue is ignored, so that it cannot make the log grow.
   */
  public long firstNeededEntry(long snapshotIndex) {
    return LongStream.concat(
            List.copyOf(subscriptions).stream().mapToLong(Subscription::firstQueuedIndex),
            cursors.stream().mapToLong(AtomicLong::get))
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
    effects.mark(call.position(), call.time());
    if (!subscriptions.isEmpty()) {
      Item<C, R> item =
          new Item<>(
              new Applied<C, R>(
                  call.position(), call.term(), call.time(), Optional.ofNullable(command), result),
              OVERHEAD_BYTES + bytes);
      subscriptions.forEach(subscription -> actions.add(() -> subscription.add(item)));
    }
  }

  /** Fails the subscribers, since a snapshot replaces the commands in a range of indexes. */
  void skip(long first, long last) {
    forgetBefore(last + 1);
    List.copyOf(subscriptions)
        .forEach(subscription -> subscription.finish(new CompactedException(first)));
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
        results.execute(this::emit);
      }
    }

    private boolean hasDemand() {
      return sink.requestedFromDownstream() > 0 && !sink.isCancelled();
    }

    private void emit() {
      Item<C, R> item;
      // Later commands wait for the next task, so that a busy subscriber takes turns with others.
      for (int count = size(); count > 0 && (item = poll()) != null; count--) {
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
