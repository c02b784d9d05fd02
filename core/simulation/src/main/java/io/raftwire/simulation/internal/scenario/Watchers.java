// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.raft.client.RequestException;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;

/** The clients that watch a member's position, and the checks of what they receive. */
final class Watchers {

  private final Group group;
  private final Cluster cluster;
  private final SimulationLoop loop;
  private final List<Watcher> watchers = new ArrayList<>();

  Watchers(Group group) {
    this.group = group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
  }

  /** Starts watches on any member, and cancels some, as long as a condition holds. */
  void start(BooleanSupplier active) {
    loop.repeat(
        cluster.settings.duration / 10,
        active,
        () -> {
          if (!group.up().isEmpty()) {
            Watcher watcher = watch(loop.pick(group.up()));
            if (loop.chance(0.2)) {
              loop.after(
                  loop.skewed(cluster.timeouts(5)),
                  () -> watcher.target.process.run(watcher::dispose));
            }
          }
        });
  }

  /** Checks on healthy members that each watch has the latest value, and cancels them all. */
  void finish() {
    loop.note("awaiting watches");
    // A periodic deadline keeps changing the state, so a later value is as good.
    long latest = group.history.horizon();
    cluster.await(
        () -> "watches do not get the value at position " + latest + ": " + open(),
        () -> open().stream().allMatch(watcher -> watcher.last >= latest));
    List<NodeInstance> members = group.up().stream().filter(node -> node.running).toList();
    if (loop.chance(0.25) && group.voters().size() > 1 && !members.isEmpty()) {
      isolate(loop.pick(members));
    }
    open().forEach(Watcher::dispose);
  }

  /** Checks that a member that has lost its cluster ends its watches and feeds. */
  private void isolate(NodeInstance member) {
    Watcher watcher = watch(member);
    Disposable feed =
        member.raft().applied(group.history.horizon() + 1).onErrorComplete().subscribe();
    loop.run(cluster.timeouts(loop.between(1, 4)));
    loop.note(member + " is isolated with a watch");
    loop.count(Statistic.WATCH_ISOLATED);
    setBlocked(member.host, true);
    cluster.await(
        () -> "the watch on the isolated " + member + " stays silent", () -> !watcher.isOpen());
    cluster.await(
        () -> "the feed on the isolated " + member + " stays silent",
        () -> feed.isDisposed() || !member.process.alive());
    setBlocked(member.host, false);
  }

  private void setBlocked(Machine host, boolean blocked) {
    for (Machine other : cluster.hosts) {
      if (!other.equals(host)) {
        cluster.network.link(host.id, other.id).blocked = blocked;
        cluster.network.link(other.id, host.id).blocked = blocked;
      }
    }
  }

  private List<Watcher> open() {
    return watchers.stream().filter(Watcher::isOpen).toList();
  }

  private Watcher watch(NodeInstance target) {
    loop.note(target + " watch()");
    Watcher watcher = new Watcher(target);
    watchers.add(watcher);
    // The query checks the state that it sees. A rejected command does not change its value.
    target
        .raft()
        .watch(replica -> group.history.horizon(replica.observe("a watch")))
        .subscribe(watcher);
    return watcher;
  }

  private final class Watcher extends BaseSubscriber<Long> {
    final NodeInstance target;
    private final long horizon = group.history.horizon();
    private final boolean slow = loop.chance(0.4);
    long last = -1;

    Watcher(NodeInstance target) {
      this.target = target;
    }

    boolean isOpen() {
      return !isDisposed() && target.process.alive();
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      request(slow ? 1 : Long.MAX_VALUE);
    }

    @Override
    protected void hookOnNext(Long position) {
      if (!target.process.alive()) {
        return;
      }
      loop.count(Statistic.WATCH_EMITTED);
      group.history.read(target, "watched", horizon, position);
      if (position <= last) {
        target.violation(
            "a watch emitted the value at position " + position + " after that at " + last);
      }
      last = position;
      if (slow) {
        loop.after(loop.skewed(cluster.timeouts(3)), () -> target.process.run(() -> request(1)));
      }
    }

    @Override
    protected void hookOnComplete() {
      target.violation("a watch has completed");
    }

    @Override
    protected void hookOnError(Throwable error) {
      loop.count(Statistic.WATCH_FAILED);
      if (!(error instanceof RequestException)) {
        target.violation("a watch failed with an undocumented error", error);
      }
    }

    @Override
    public String toString() {
      return target + " at position " + last;
    }
  }
}
