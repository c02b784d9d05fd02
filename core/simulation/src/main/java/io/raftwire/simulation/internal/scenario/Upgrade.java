// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Machine;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Rolls out the next release of the state machines, one machine at a time, among other faults. */
final class Upgrade {

  private Upgrade() {}

  /** Begins at a random time, and goes on while a condition holds. */
  static void start(Cluster cluster, BooleanSupplier active) {
    SimulationLoop loop = cluster.loop;
    long duration = cluster.settings.duration;
    loop.after(
        loop.between(0, duration / 2),
        () -> loop.repeat(duration / (3L * cluster.hosts.size()), active, () -> next(cluster)));
  }

  /** Upgrades the remaining machines at once, and each later one. */
  static void finish(Cluster cluster) {
    cluster.upgraded = true;
    cluster.hosts.stream().filter(host -> !host.upgraded).forEach(Upgrade::upgrade);
  }

  private static void next(Cluster cluster) {
    List<Machine> waiting = cluster.hosts.stream().filter(host -> !host.upgraded).toList();
    if (!waiting.isEmpty()) {
      upgrade(cluster.loop.pick(waiting));
    }
  }

  private static void upgrade(Machine host) {
    host.upgraded = true;
    if (host.current != null) {
      host.crash(false);
    }
  }
}
