// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;

/**
 * A drill in which one command crashes every state machine. The operator skips it on each member
 * some time after that has failed, while the others restart and clients go on. All voters must
 * serve again, and the history checks that they still agree.
 */
final class PoisonCommand {

  private PoisonCommand() {}

  /** Runs the drill on a healthy cluster. */
  static void run(Group group, Workload workload) {
    Cluster cluster = group.cluster;
    SimulationLoop loop = cluster.loop;
    group.onPoison =
        (node, position) ->
            loop.after(loop.skewed(cluster.timeouts(6)), () -> skip(group, node.host, position));
    ByteString poison = workload.poison();
    loop.pick(group.up()).raft().propose(poison).onErrorComplete().subscribe();
    Set<MemberId> served = new TreeSet<>();
    cluster.await(
        () -> "only " + served + " serve after a command was skipped",
        () -> {
          group.voters().forEach(id -> workload.probe(cluster.host(id), served));
          return group.voters().stream().allMatch(id -> served.contains(cluster.host(id).id));
        });
  }

  private static void skip(Group group, Machine host, long position) {
    SimulationLoop loop = group.cluster.loop;
    host.crash(loop.chance(0.5));
    loop.after(
        0,
        () -> {
          try {
            RaftFiles.skipCommand(group.cluster.directory(host.disk), group.id, position);
            loop.count(Statistic.COMMAND_SKIPPED);
          } catch (IOException e) {
            // For example, the member has received a snapshot meanwhile. Otherwise it fails again.
            loop.note(host.id + " does not skip position " + position + ": " + e.getMessage());
          }
        });
  }
}
