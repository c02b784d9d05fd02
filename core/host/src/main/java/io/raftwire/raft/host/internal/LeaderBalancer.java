// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.MemberId;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.HostedGroup;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.spi.Environment;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/**
 * Transfers leaderships to live hosts that lead at least two groups fewer than this one, so each
 * transfer makes the counts more even and none is undone. All hosts do this without coordination:
 * each covers only its part of a difference per round, and rounds are at random times and further
 * apart than a transfer and a heartbeat take.
 *
 * <p>Only hosts of equal rank are compared. A host that is not slow, or else has a higher priority,
 * is offered all leaderships, since a quiescent group does not look for a better leader by itself.
 * Accessed on the first Raft worker.
 */
public final class LeaderBalancer {

  private static final int MAX_TRANSFERS_PER_ROUND = 200;

  private static final Comparator<Target> BEST_FIRST =
      Comparator.<Target>comparingLong(target -> -target.rank)
          .thenComparingInt(target -> target.leaders);

  /** Another host during one round. */
  private static final class Target {
    long rank;
    int leaders;
    int quota;
  }

  private final HostConfig config;
  private final RunningGroups groups;
  private final HostMonitor monitor;
  // Groups take turns, so that those that refuse do not use up every round.
  private long lastGroup = -1;
  private @Nullable Disposable timer;

  public LeaderBalancer(HostConfig config, RunningGroups groups, HostMonitor monitor) {
    this.config = config;
    this.groups = groups;
    this.monitor = monitor;
  }

  /** Runs rounds until the host stops. From any thread. */
  public void start() {
    worker().schedule(this::scheduleRound);
  }

  /** Cancels the timer of a stopping host, which would keep the thread alive. From any thread. */
  public void stop() {
    worker()
        .schedule(
            () -> {
              if (timer != null) {
                timer.dispose();
              }
            });
  }

  private Scheduler worker() {
    return config.environment().scheduler(Environment.Pool.RAFT);
  }

  private void scheduleRound() {
    if (groups.isStopping()) {
      return;
    }
    long election = config.electionTimeout().toNanos();
    long delay = election + config.environment().random().nextLong(election);
    Runnable task =
        () -> {
          round();
          scheduleRound();
        };
    timer = worker().schedule(task, delay, TimeUnit.NANOSECONDS);
  }

  private void round() {
    int own = groups.leaders();
    long rank = rank(monitor.own());
    Map<MemberId, MemberReport> live = monitor.liveHosts();
    Map<MemberId, Target> targets = new TreeMap<>();
    live.forEach(
        (id, report) -> {
          // The groups would refuse a host with a cut link, or give the leadership back.
          boolean fit =
              !report.getStarting()
                  && !report.getStopping()
                  && report.getSilentCount() <= monitor.own().getSilentCount();
          boolean better = rank(report) > rank;
          if (fit && (better || (rank(report) == rank && config.balanceLeaders()))) {
            Target target = new Target();
            target.rank = rank(report);
            target.leaders = report.getLeaders();
            target.quota =
                better ? own : Math.max(1, (own - report.getLeaders()) / (live.size() + 1));
            targets.put(id, target);
          }
        });
    int transfers = 0;
    for (int visits = own; visits > 0 && transfers < MAX_TRANSFERS_PER_ROUND; visits--) {
      int remaining = own - transfers;
      targets
          .values()
          .removeIf(to -> to.quota == 0 || (to.rank == rank && remaining - to.leaders < 2));
      Map.Entry<Long, HostedGroup> next = groups.leadingAfter(lastGroup);
      if (next == null || targets.isEmpty()) {
        return;
      }
      lastGroup = next.getKey();
      transfers += offer(next.getValue(), targets) ? 1 : 0;
    }
  }

  // The order is that of the groups' own decisions, which would refuse or undo any other transfer.
  private static long rank(MemberReport report) {
    return (report.getSlow() ? 0 : 1L << Integer.SIZE) + report.getPriority();
  }

  private static boolean offer(HostedGroup group, Map<MemberId, Target> targets) {
    MemberId best = null;
    Target fewest = null;
    for (MemberId voter : group.status().members().voters()) {
      Target target = targets.get(RaftHost.hostOf(voter));
      if (target != null && (fewest == null || BEST_FIRST.compare(target, fewest) < 0)) {
        best = voter;
        fewest = target;
      }
    }
    if (best == null || fewest == null) {
      return false;
    }
    fewest.leaders++;
    fewest.quota--;
    group.offerLeadership(best);
    return true;
  }
}
