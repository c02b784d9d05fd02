// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.Inode;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.CheckedDurableStateMachine;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The faults that give a single node a directory with wrong or missing data. */
final class Damage {

  private final Cluster cluster;
  private final Group group;
  private final SimulationLoop loop;
  private final Nemesis nemesis;
  private final Operator operator;

  Damage(Group group, Nemesis nemesis, Operator operator) {
    this.group = group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.nemesis = nemesis;
    this.operator = operator;
  }

  List<Consumer<Incarnation>> faults() {
    return List.of(this::swap, this::wipe, this::flipBit, this::replaceStore, this::shortenLog);
  }

  private void swap(Incarnation target) {
    Machine host = target.host;
    Machine other = loop.pick(cluster.hosts);
    if (!host.equals(other) && intact(host) && intact(other)) {
      nemesis.note(target, Statistic.DIRECTORY_SWAPPED);
      host.swap(other);
      nemesis.later(() -> host.swap(other));
    }
  }

  // A directory that belongs to no cluster has nothing to lose, and any member may take it.
  private boolean intact(Machine host) {
    return host.started
        && cluster.network.isAdmitted(host.id)
        && !host.damaged
        && host.swappedWith == null;
  }

  private void wipe(Incarnation target) {
    Machine host = target.host;
    // Only a founder can pass the cluster on to the initial members that have yet to enter it.
    if (group.initialMembers.keySet().stream().allMatch(cluster.network::isAdmitted)
        && intact(host)
        && operator.doom(host)) {
      nemesis.note(target, Statistic.DIRECTORY_WIPED);
      host.loseDisk();
      host.wiped = true;
    }
  }

  private void flipBit(Incarnation target) {
    Disk disk = target.host.disk;
    // The state machine's own store is not the node's to protect.
    Inode store = disk.store.isEmpty() ? null : disk.find(disk.store);
    List<Inode> files = new ArrayList<>(disk.root.files());
    files.removeIf(
        file -> file.usedBytes() == 0 || (store != null && store.files().contains(file)));
    if (!files.isEmpty() && intact(target.host) && operator.doom(target.host)) {
      nemesis.note(target, Statistic.BIT_FLIPPED);
      Inode file = loop.pick(files);
      file.flip(loop.random.nextInt(file.usedBytes()), loop.random.nextInt(8));
      if (loop.chance(0.7)) {
        nemesis.crash(target);
      }
    }
  }

  private void replaceStore(Incarnation target) {
    Machine host = target.host;
    if (target.started.get(0).replica instanceof CheckedDurableStateMachine
        && intact(host)
        && operator.doom(host)) {
      nemesis.note(target, Statistic.STORE_AHEAD);
      host.crash(false);
      host.disk.storeAhead = true;
      host.evidentDamage = "a store that is ahead of its log";
    }
  }

  private void shortenLog(Incarnation target) {
    Machine host = target.host;
    boolean recovered = target.running;
    if (intact(host) && operator.doom(host)) {
      target.stop(
          () -> {
            Inode log = host.disk.find(List.of(Incarnation.DIRECTORY, "log"));
            // Segments have hexadecimal names, which sort before a leftover segment.tmp.
            Map.Entry<String, Inode> last = log == null ? null : log.children.lowerEntry("s");
            if (last != null) {
              nemesis.note(target, Statistic.LOG_SHORTENED);
              Inode segment = last.getValue();
              int used = segment.usedBytes();
              int kept = (int) loop.between(0, used);
              segment.truncate(kept);
              segment.sync();
              // The damage is certain only under these conditions. Otherwise the truncation may
              // have hit only zeros, a torn tail, or a log that is open again.
              if (kept < used && recovered && !host.disk.failed && host.current == null) {
                host.evidentDamage = "a shortened log";
              }
            }
          });
    }
  }
}
