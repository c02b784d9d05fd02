// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import com.google.protobuf.ByteString;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Positioned;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.UnknownGroupException;
import io.raftwire.raft.node.Positions;
import io.raftwire.simulation.internal.check.FeedChecker;
import io.raftwire.simulation.internal.check.History;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The subscribers of a group's feed. Each keeps its position, and resumes elsewhere if its feed
 * fails or its process dies. If the position is gone, it starts again with a read.
 */
final class FeedSubscribers {

  /** A member or a handle, with its process. The read returns the position of the state. */
  record Source(
      SimulatedProcess process,
      LongFunction<Flux<Applied<ByteString, @Nullable Void>>> feed,
      Supplier<Mono<Positioned<Long>>> read) {

    static Source of(NodeInstance node) {
      return new Source(
          node.process,
          node.raft()::applied,
          () -> node.raft().readWithPosition(replica -> replica.query(ByteString.EMPTY)));
    }

    static Source of(SimulatedProcess process, RaftGroup<ByteString, ?, ByteString, Long> handle) {
      return new Source(process, handle::applied, () -> handle.readWithPosition(ByteString.EMPTY));
    }
  }

  private static final int SUBSCRIBERS = 5;

  // No run writes so many entries.
  private static final long UNREACHED_ENTRIES = 1_000_000;

  private final Group group;
  private final Workload workload;
  private final Cluster cluster;
  private final SimulationLoop loop;
  private final History history;
  private final List<Subscriber> subscribers = new ArrayList<>();
  private boolean healed;

  FeedSubscribers(Group group, Workload workload) {
    this.group = group;
    this.workload = workload;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.history = group.history;
  }

  /** Adds subscribers on members and on the workload's handles, as long as a condition holds. */
  void start(BooleanSupplier active) {
    loop.repeat(
        cluster.settings.duration / SUBSCRIBERS,
        active,
        () -> {
          Handles handles = workload.handles();
          if (!group.up().isEmpty()) {
            add(
                handles != null && loop.chance(0.7)
                    ? () -> handles.anySource(healed)
                    : this::anyMember);
          }
        });
  }

  private Optional<Source> anyMember() {
    List<NodeInstance> members = group.up().stream().filter(node -> node.running).toList();
    return members.isEmpty() ? Optional.empty() : Optional.of(Source.of(loop.pick(members)));
  }

  private void add(Supplier<Optional<Source>> sources) {
    Subscriber subscriber = new Subscriber(sources);
    long horizon = history.horizon();
    int kind = loop.random.nextInt(10);
    if (kind < 3) {
      subscriber.startAt(history.horizon(history.anyPosition()) + 1);
    } else if (kind < 5) {
      // Any number is a valid position, also one within an entry or between two.
      subscriber.startAt(history.anyPosition());
    } else if (kind == 5) {
      subscriber.startAt(horizon + Positions.of(UNREACHED_ENTRIES));
      subscriber.unreached = true;
    }
    subscribers.add(subscriber);
    subscriber.supervise();
  }

  /**
   * Checks that each subscriber reaches the end, also that of a later command, and cancels them
   * all. The faults must have been healed.
   *
   * @return whether there were any
   */
  boolean finish() {
    healed = true;
    if (!subscribers.isEmpty()) {
      loop.note("awaiting the feeds of " + group);
      awaitEnd();
      if (!group.deleted && !group.up().isEmpty()) {
        workload.propose(loop.pick(group.up()), () -> {});
        loop.run(cluster.timeouts(1));
        awaitEnd();
      }
    }
    subscribers.forEach(Subscriber::cancel);
    return !subscribers.isEmpty();
  }

  private void awaitEnd() {
    long latest = history.horizon();
    cluster.await(
        () -> "feeds of " + group + " do not reach position " + latest + ": " + subscribers,
        () -> group.deleted || subscribers.stream().allMatch(each -> each.hasReached(latest)));
  }

  /** One consumer, which outlives its subscriptions and their processes. */
  private final class Subscriber {
    private final Supplier<Optional<Source>> sources;
    private final String name = "subscriber " + (subscribers.size() + 1) + " of " + group;
    private final long maxPause = loop.chance(0.4) ? cluster.timeouts(loop.between(1, 4)) : 0;
    private final Disposable.Swap subscription = Disposables.swap();
    // It is null while the subscriber has to read the state.
    private @Nullable FeedChecker checker;
    // It is null between two subscriptions.
    private @Nullable Source source;
    // Whether the group has not reached the position, so that the feed must fail.
    boolean unreached;

    Subscriber(Supplier<Optional<Source>> sources) {
      this.sources = sources;
    }

    FeedChecker startAt(long position) {
      checker =
          new FeedChecker(history, position, problem -> loop.violation(this + ": " + problem));
      return checker;
    }

    boolean hasReached(long position) {
      return checker != null && !unreached && source != null && checker.hasReached(position);
    }

    void cancel() {
      subscription.dispose();
    }

    /** Subscribes whenever there is no subscription, and sometimes replaces a healthy one. */
    void supervise() {
      if (subscription.isDisposed() || group.deleted) {
        return;
      }
      if (source == null || !source.process.alive() || (!healed && loop.chance(0.03))) {
        subscription.update(Disposables.disposed());
        source = null;
        sources.get().filter(next -> !next.process.paused()).ifPresent(this::subscribe);
      }
      loop.after(loop.between(0, cluster.timeouts(1)), this::supervise);
    }

    private void subscribe(Source next) {
      source = next;
      FeedChecker known = checker;
      next.process.run(known == null ? () -> read(next) : () -> follow(next, known, known.next()));
    }

    private void read(Source from) {
      loop.note(this + " reads with its position");
      long horizon = history.horizon();
      subscription.update(
          from.read
              .get()
              .single()
              .filter(result -> from.process.alive())
              .subscribe(
                  result -> {
                    loop.count(Statistic.FEED_STARTED_WITH_READ);
                    history.read(from.process, "positioned", horizon, result.value());
                    // The checker starts at the state that the query saw, so that a wrong position
                    // shows as a gap or a duplicate.
                    follow(from, startAt(result.value() + 1), result.position() + 1);
                  },
                  error -> failed(from, error)));
    }

    private void follow(Source from, FeedChecker checker, long position) {
      loop.note(this + " subscribes from " + position);
      Feed feed = new Feed(from, checker);
      subscription.update(feed);
      from.feed.apply(position).subscribe(feed);
    }

    private void failed(Source from, Throwable error) {
      if (!from.process.alive()) {
        return;
      }
      loop.note(this + " failed: " + Workload.describe(error));
      if (error instanceof CompactedException gone && checker != null) {
        loop.count(unreached ? Statistic.FEED_UNREACHED : Statistic.FEED_COMPACTED);
        checker.compacted(gone.position());
        if (!unreached) {
          checker.requireSaved(gone.position());
        }
        checker = null;
        unreached = false;
      } else if (error instanceof RequestException) {
        loop.count(Statistic.FEED_FAILED);
      } else if (!(error instanceof UnknownGroupException && group.deleted)) {
        loop.violation(this + ": a feed failed with an undocumented error", error);
      }
      source = null;
    }

    @Override
    public String toString() {
      return name
          + (source == null ? "" : " on " + source.process)
          + (checker == null ? "" : " before " + checker.next());
    }

    /** One subscription. A slow subscriber requests a few elements, and then pauses. */
    private final class Feed extends BaseSubscriber<Applied<ByteString, @Nullable Void>> {
      private final Source from;
      private final FeedChecker checker;
      private long demand;

      Feed(Source from, FeedChecker checker) {
        this.from = from;
        this.checker = checker;
      }

      @Override
      protected void hookOnSubscribe(Subscription upstream) {
        proceed();
      }

      private void proceed() {
        demand = maxPause == 0 || healed ? Long.MAX_VALUE : 1 + loop.skewed(7);
        request(demand);
      }

      @Override
      protected void hookOnNext(Applied<ByteString, @Nullable Void> applied) {
        // A signal may follow a cancellation.
        if (isDisposed() || !from.process.alive()) {
          return;
        }
        loop.count(Statistic.FEED_EMITTED);
        loop.hash(applied.position());
        if (loop.tracing()) {
          loop.print("  " + Subscriber.this + " gets " + applied.position());
        }
        checker.emitted(applied);
        if (--demand < 0) {
          loop.violation(Subscriber.this + ": a feed emitted without demand");
        } else if (demand == 0) {
          loop.after(loop.skewed(maxPause), () -> from.process.run(this::proceed));
        }
      }

      @Override
      protected void hookOnComplete() {
        from.process.violation("a feed has completed");
      }

      @Override
      protected void hookOnError(Throwable error) {
        failed(from, error);
      }
    }
  }
}
