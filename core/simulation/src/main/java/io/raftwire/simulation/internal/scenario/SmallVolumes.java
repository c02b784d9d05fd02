// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Gives the disks a {@linkplain Disk#capacity capacity}. A write beyond it is not an injected
 * fault, so the run fails if a member stops for a volume that it has filled itself.
 *
 * <p>Only for the built-in state machines, whose snapshots are small.
 */
final class SmallVolumes {
  private static final int KIB = 1024;
  private static final List<String> BALLAST = List.of(Incarnation.DIRECTORY, "raft.ballast");
  private static final int MAX_PADDING = 1000;
  private static final int MAX_ROUNDS = 400;
  // Longer than most commands of a built-in state machine, without their padding.
  private static final int COMMAND_BYTES = 48;

  private SmallVolumes() {}

  /** In some runs, limits every disk from now on, including those that appear later. */
  static void limitSometimes(Cluster cluster) {
    SimulationLoop loop = cluster.loop;
    // A full volume would be a second fault beside a lasting one.
    if (cluster.settings.lastingFaults || !loop.chance(0.3)) {
      return;
    }
    // A few of the largest commands fit, or else a healthy cluster could not serve.
    long unit = (cluster.settings.largeCommands ? 768L : 96L) * KIB;
    Runnable limit =
        () -> {
          for (Machine host : cluster.hosts) {
            // A member that has just measured an unlimited volume would fill it with its ballast.
            boolean starting = host.current != null && host.disk.used(BALLAST) == 0;
            if (host.disk.capacity == Disk.UNLIMITED && !starting) {
              resize(loop, host, loop.between(unit, 3 * unit));
            }
          }
        };
    limit.run();
    loop.repeat(cluster.timeouts(4), () -> true, limit);
  }

  private static void resize(SimulationLoop loop, Machine host, long freeBytes) {
    host.disk.capacity = host.disk.used() + freeBytes;
    loop.note(host.id + " has a volume of " + host.disk.capacity + " bytes");
  }

  /**
   * A drill on a healthy cluster: no snapshot completes, while clients write until all members of a
   * group refuse. Reads must go on, and writes must resume once the logs can be compacted again.
   */
  static void run(Group group, Workload workload) {
    Cluster cluster = group.cluster;
    SimulationLoop loop = cluster.loop;
    for (Incarnation each : cluster.up()) {
      resize(loop, each.host, each.host.disk.used() + loop.between(48, 96) * KIB);
    }
    hangSnapshots(cluster);
    // A member measures its volume at least once per election timeout.
    loop.run(cluster.timeouts(2));
    AtomicLong lastIndex = new AtomicLong();
    group.onSend =
        (sender, message) ->
            message.getEntriesList().stream()
                .filter(entry -> message.getType() == MessageType.MsgApp)
                .forEach(entry -> lastIndex.accumulateAndGet(entry.getIndex(), Math::max));
    fill(group, workload);
    // These volumes are so small that one heartbeat interval's commands may exceed their margin.
    boolean dropped =
        group.up().stream().allMatch(node -> node.raft().status().commitIndex() < lastIndex.get());
    group.onSend = (sender, message) -> {};
    if (loop.chance(0.5)) {
      // The next leader serves reads only after it has committed an entry.
      group.leaders().forEach(leader -> leader.host.crash(loop.chance(0.5)));
    }
    if (!dropped) {
      awaitReads(group, workload);
    }
    cluster.heal();
    awaitWrites(group, workload);
  }

  static void hangSnapshots(Cluster cluster) {
    cluster.loop.note("all members hang in " + Pool.SNAPSHOT);
    for (Incarnation each : cluster.up()) {
      for (int worker = 0; worker < cluster.settings.maxConcurrentSnapshots; worker++) {
        each.process.scheduler(Pool.SNAPSHOT, worker).hang();
      }
    }
  }

  /** Writes through all voters until none is ready. Gives up if the commands are too small. */
  static void fill(Group group, Workload workload) {
    Cluster cluster = group.cluster;
    int padding = Math.min(MAX_PADDING, cluster.settings.maxCommandBytes - COMMAND_BYTES);
    for (int i = 0; i < MAX_ROUNDS && isAnyReady(group) && !cluster.loop.failed(); i++) {
      voters(group).forEach(node -> workload.proposePadded(node, padding));
      cluster.loop.run(cluster.timeouts(1) / 8);
      if (!isAnyReady(group)) {
        // All members refuse while a leader that is short of space has yet to find its successor.
        cluster.loop.run(cluster.timeouts(2));
      }
    }
  }

  static boolean isAnyReady(Group group) {
    return voters(group).stream().anyMatch(node -> node.raft().status().ready());
  }

  static void awaitReads(Group group, Workload workload) {
    Set<MemberId> read = new TreeSet<>();
    group.cluster.await(
        () -> group + ": only " + read + " serve reads while the volumes are short of space",
        () -> {
          for (NodeInstance node : voters(group)) {
            workload.read(node, ReadConsistency.LINEARIZABLE, () -> read.add(node.id));
          }
          // A member that lags may wait for a snapshot, or for space.
          return read.size() > group.voters().size() / 2;
        });
  }

  static void awaitWrites(Group group, Workload workload) {
    Set<MemberId> served = new TreeSet<>();
    group.cluster.await(
        () -> group + ": only " + served + " serve, although the logs can be compacted",
        () -> {
          voters(group).forEach(node -> workload.probe(node.host, served));
          return voters(group).stream()
              .allMatch(node -> served.contains(node.host.id) && node.raft().status().ready());
        });
  }

  private static List<NodeInstance> voters(Group group) {
    return group.up().stream()
        .filter(node -> node.running && group.voters().contains(node.id))
        .toList();
  }
}
