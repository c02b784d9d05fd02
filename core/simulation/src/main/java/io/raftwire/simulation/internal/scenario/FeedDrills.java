// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.simulation.internal.check.FeedChecker;
import io.raftwire.simulation.internal.check.History;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.kernel.Probe;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.CheckedDurableStateMachine;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The checks of which positions a healthy group's feed has, and which it must not have. */
final class FeedDrills {

  private static final int SAMPLES = 8;

  private final Group group;
  private final Cluster cluster;
  private final SimulationLoop loop;

  FeedDrills(Group group) {
    this.group = group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
  }

  /**
   * Restarts a member, whose feed must still have what it had. Only a compaction beyond the
   * retention excuses a loss, as at the checkpoint of a durable state machine that stops.
   */
  void restart() {
    long horizon = group.history.horizon();
    List<NodeInstance> voters =
        group.up().stream().filter(node -> group.voters().contains(node.id)).toList();
    if (loop.failed() || horizon == 0 || voters.isEmpty()) {
      return;
    }
    NodeInstance before = loop.pick(voters);
    NavigableSet<Long> sample = new TreeSet<>(List.of(1L, horizon));
    for (int i = 0; i < SAMPLES; i++) {
      sample.add(group.history.anyPosition());
    }
    long firstIndex = firstIndex(before);
    boolean retained = retainsAll(before.host);
    NavigableSet<Long> kept = new TreeSet<>(sample);
    kept.removeAll(failing(before, sample, true));
    if (kept.isEmpty() || !before.incarnation.responds()) {
      return;
    }
    loop.count(Statistic.DRILL_FEED_AFTER_RESTART);
    // After a crash, a store may be ahead of what the member knows of its commands.
    boolean durable = before.replica instanceof CheckedDurableStateMachine;
    AtomicBoolean saved = new AtomicBoolean(!durable);
    if (durable || loop.chance(0.4)) {
      // So it may be after a stop, which waits for its checkpoint only for half the request timeout
      // by a clock that may be fast.
      long deadline = loop.now() + cluster.settings.requestTimeout * 2 / 5;
      before.incarnation.stop(() -> saved.compareAndSet(false, loop.now() < deadline));
    } else {
      before.host.crash(loop.chance(0.5));
    }
    cluster.await(() -> before + " does not restart", () -> isReplaced(before));
    NodeInstance after = group.node(before.host);
    if (loop.failed() || after == null || !after.id.equals(before.id)) {
      return;
    }
    NavigableSet<Long> lost = failing(after, kept, false);
    if (lost.isEmpty() || !saved.get()) {
      return;
    }
    // A compaction shortens the feed before it shortens the log.
    loop.run(cluster.timeouts(2));
    if (retained || firstIndex(after) <= firstIndex) {
      after.violation("a restart has shortened its feed by the positions " + lost);
    }
  }

  /** Returns whether the retention covers the whole run, and no limit takes precedence. */
  private boolean retainsAll(Machine host) {
    return cluster.settings.feedRetention / RunSettings.MAX_SPEEDUP > 2 * loop.now()
        && loop.maxClockOffset == 0
        && cluster.settings.lowLimits == 0
        && host.disk.capacity == Disk.UNLIMITED
        && host.disk.used(List.of(Incarnation.DIRECTORY, "log")) < cluster.settings.maxLogBytes / 3;
  }

  // The placement may also have moved the replica away.
  private boolean isReplaced(NodeInstance former) {
    Machine host = former.host;
    NodeInstance current = group.node(host);
    return current == null
        ? !group.voters().contains(former.id)
        : !current.equals(former) && current.running && current.raft().status().ready();
  }

  /** Returns the positions that a member itself lacks, and on request those of any failure. */
  private NavigableSet<Long> failing(
      NodeInstance member, NavigableSet<Long> positions, boolean anyFailure) {
    NavigableSet<Long> failing = new TreeSet<>();
    await(
        member,
        "a feed",
        Flux.fromIterable(positions)
            .concatMap(
                from -> {
                  long lacks = loop.reached(Probe.FEED_CONTINUES_ELSEWHERE);
                  return member
                      .raft()
                      .applied(from)
                      .next()
                      .doOnNext(new FeedChecker(group.history, from, member::violation)::emitted)
                      .thenReturn(false)
                      .onErrorReturn(anyFailure)
                      .filter(
                          failed -> failed || loop.reached(Probe.FEED_CONTINUES_ELSEWHERE) > lacks)
                      .doOnNext(_ -> failing.add(from));
                })
            .then());
    return failing;
  }

  /** Finds the first entry of a member's log by bisection. */
  private long firstIndex(NodeInstance member) {
    AtomicLong low = new AtomicLong(1);
    AtomicLong high = new AtomicLong(member.raft().status().commitIndex() + 1);
    Mono<?> step =
        Mono.defer(
            () -> {
              long middle = (low.get() + high.get()) / 2;
              return member
                  .raft()
                  .log()
                  .read(middle, 0)
                  .doOnSuccess(entries -> high.set(middle))
                  .doOnError(error -> low.set(middle + 1))
                  .onErrorComplete();
            });
    await(member, "a read of the log", step.repeat(() -> low.get() < high.get()).then());
    return low.get();
  }

  private void await(NodeInstance member, String name, Mono<?> request) {
    Disposable running = request.subscribe();
    cluster.await(
        () -> name + " on " + member + " stays silent",
        () -> running.isDisposed() || !member.process.alive());
  }

  /**
   * Checks that a group that was restored or forced refuses the positions of its ancestor. A feed
   * may emit what the ancestor has applied, but nothing of this group's own.
   */
  void resumeFromAncestor() {
    History ancestor = group.history.ancestor();
    if (ancestor != null) {
      long from = loop.chance(0.5) ? ancestor.horizon() + 1 : ancestor.anyPosition();
      requireRefusal(ancestor, from, DeploymentRun.State.EARLIER_POSITION_REFUSED);
    }
  }

  /**
   * Lets a subscriber of a cluster that was wiped keep resuming on this group, which has taken its
   * place. That goes on under faults, and ends with the returned check.
   */
  Runnable resumeFromWiped(History wiped, BooleanSupplier active) {
    // The new group would soon reach that position, if it counted from the same index.
    long from = Objects.requireNonNull(wiped.effectFrom(1)).position() + 1;
    loop.repeat(
        cluster.timeouts(1),
        active,
        () -> {
          List<NodeInstance> members = group.up().stream().filter(node -> node.running).toList();
          if (!members.isEmpty()) {
            NodeInstance member = loop.pick(members);
            Flux<?> feed = sourceOn(member).feed().apply(from);
            member.process.run(
                () ->
                    feed.onErrorComplete()
                        .subscribe(
                            one ->
                                member.violation(
                                    "a feed from position "
                                        + from
                                        + " of a wiped cluster emitted "
                                        + one)));
          }
        });
    return () -> requireRefusal(wiped, from, DeploymentRun.State.WIPED_POSITION_REFUSED);
  }

  private FeedSubscribers.Source sourceOn(NodeInstance member) {
    return member.incarnation instanceof HostIncarnation host && loop.chance(0.5)
        ? FeedSubscribers.Source.of(host.process, host.raft.group(group.id))
        : FeedSubscribers.Source.of(member);
  }

  private void requireRefusal(History former, long from, DeploymentRun.State counter) {
    if (loop.failed() || group.up().isEmpty()) {
      return;
    }
    FeedChecker checker =
        new FeedChecker(former, from, problem -> loop.violation("in a later cluster, " + problem));
    AtomicBoolean refused = new AtomicBoolean();
    for (int attempts = 3; attempts > 0 && !refused.get() && !group.up().isEmpty(); attempts--) {
      NodeInstance member = loop.pick(group.up());
      await(
          member,
          "a feed from the earlier position " + checker.next(),
          sourceOn(member)
              .feed()
              .apply(checker.next())
              .doOnNext(checker::emitted)
              .doOnError(
                  CompactedException.class,
                  gone -> {
                    checker.compacted(gone.position());
                    refused.set(true);
                  })
              .onErrorComplete(
                  e -> e instanceof CompactedException || e instanceof RequestException)
              .then());
    }
    if (refused.get()) {
      loop.count(counter);
    } else {
      loop.violation(group + " does not refuse position " + from + " of a former cluster");
    }
  }
}
