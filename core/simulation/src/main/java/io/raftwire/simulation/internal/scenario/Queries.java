// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Positions;
import io.raftwire.raftpb.Entry;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.time.Duration;
import java.util.function.Consumer;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * The clients that query a member about its log and its cluster, and the checks of the responses.
 */
final class Queries {

  private final Group group;
  private final Workload workload;
  private final SimulationLoop loop;

  Queries(Group group, Workload workload) {
    this.group = group;
    this.workload = workload;
    this.loop = group.cluster.loop;
  }

  void any(NodeInstance target) {
    switch (loop.random.nextInt(6)) {
      case 0 -> readLog(target);
      case 1 -> awaitApplied(target);
      case 2 -> clusterStatus(target);
      default -> readIndex(target);
    }
  }

  /** Checks the index itself, since a read reveals a stale one only on a member that lags. */
  void readIndex(NodeInstance target) {
    long committed = committed();
    call(
        target,
        "readIndex()",
        target.raft().readIndex(),
        index -> {
          if (index < committed) {
            target.violation(
                "not linearizable: read index "
                    + index
                    + " (expected: at least "
                    + committed
                    + ")");
          }
        });
  }

  /** Checks that a stale read keeps the bound of its age. */
  void readStale(NodeInstance target) {
    long maxAge = 1 + loop.skewed(group.cluster.timeouts(6));
    long horizon = group.history.horizonBefore(group.cluster.settings.withDrift(maxAge));
    call(
        target,
        "readStale(" + maxAge + " ns)",
        target.raft().readStale(Duration.ofNanos(maxAge), replica -> replica.observe("a query")),
        position -> {
          loop.count(Statistic.BOUNDED_READ_SUCCEEDED);
          group.history.read(target, "bounded stale", horizon, position);
        });
  }

  private long committed() {
    long max = Positions.entryIndex(group.history.horizon());
    for (NodeInstance node : group.up()) {
      max =
          Math.max(
              max,
              node.host.damaged || node.host.swappedWith != null
                  ? 0
                  : node.raft().status().commitIndex());
    }
    return max;
  }

  private void awaitApplied(NodeInstance target) {
    long horizon = group.history.horizon();
    long index = Positions.entryIndex(horizon);
    call(
        target,
        "awaitApplied()",
        target.raft().awaitApplied(index).thenReturn(index),
        awaited -> group.history.read(target, "awaited", horizon, target.replica.position()));
  }

  private void clusterStatus(NodeInstance target) {
    loop.note(target + " clusterStatus()");
    target
        .raft()
        .clusterStatus()
        .subscribe(
            status ->
                status.leader().ifPresent(id -> group.consensus.leads(id.value(), status.term())),
            error -> failed(target, "clusterStatus()", error));
  }

  /** Reads committed entries, mostly from the disk. The call has no timeout of its own. */
  private void readLog(NodeInstance target) {
    long commit = target.raft().status().commitIndex();
    // Nearly all indexes have never had an entry, and 1 stands for the first that has.
    long from = Math.max(2, 1 + commit - loop.skewed(200));
    loop.note(target + " reads its log from " + from);
    Disposable read =
        target
            .raft()
            .log()
            .read(from, loop.skewed(4096))
            .subscribe(
                entries -> {
                  loop.count(Statistic.LOG_READ);
                  long expected = from;
                  for (Entry entry : entries) {
                    if (entry.getIndex() != expected++) {
                      target.violation(
                          "a read of its log from " + from + " has index " + entry.getIndex());
                    }
                    group.history.logged(target, entry.getIndex(), entry.getTerm());
                  }
                },
                error -> {
                  if (!(error instanceof CompactedException)) {
                    failed(target, "a read of the log", error);
                  }
                });
    loop.after(group.cluster.timeouts(2), read::dispose);
  }

  private <T> void call(NodeInstance target, String name, Mono<T> request, Consumer<T> onResult) {
    workload.call(target, name, 0.02, request, onResult, error -> failed(target, name, error));
  }

  private static void failed(NodeInstance target, String name, Throwable error) {
    if (!(error instanceof RequestException)) {
      target.violation(name + " failed with an undocumented error", error);
    }
  }
}
