// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.check.ConsensusChecker;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.SimulatedScheduler;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Incarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Injects the kinds of faults that the seed has enabled. */
final class Nemesis {

  private final Cluster cluster;
  private final SimulationLoop loop;
  private final List<Consumer<Incarnation>> faults = new ArrayList<>();
  private final List<Consumer<Incarnation>> enabled = new ArrayList<>();
  private double crashAtRareState;
  private boolean active = true;

  Nemesis(Cluster cluster) {
    this.cluster = cluster;
    this.loop = cluster.loop;
  }

  /** Picks the kinds of faults, from those that suit every program and some more. */
  void enable(List<Consumer<Incarnation>> more) {
    faults.addAll(
        List.of(
            this::isolate,
            this::partition,
            this::slowLink,
            this::thinLinks,
            this::loseLargeMessages,
            this::crash,
            this::restartQuickly,
            this::crashInSystemCall,
            this::blackout,
            this::pause,
            this::stallRaftThread,
            this::stop,
            this::failSync,
            this::fillDisk,
            this::hangDisk,
            this::hangStateMachine,
            this::hangLogReader,
            this::failStateMachine));
    faults.addAll(more);
    double share = loop.pick(List.of(0.15, 0.4, 1.0));
    faults.stream().filter(fault -> loop.chance(share)).forEach(enabled::add);
    crashAtRareState = loop.pick(List.of(0.0, 0.0, 0.03, 0.15));
    cluster.onEvent = this::rareState;
    cluster.onSend = this::sent;
    cluster.onJoint = this::joint;
    cluster.onLargeWrite = this::largeWrite;
  }

  void start() {
    int faults = loop.pick(List.of(0, 2, 4, 4, 8, 8, 20));
    if (faults > 0 && !enabled.isEmpty()) {
      loop.repeat(cluster.settings.duration / faults, this::active, () -> inject(enabled));
    }
  }

  boolean active() {
    return active;
  }

  /** Injects no more faults. Those that are in effect stay until they are healed. */
  void finish() {
    active = false;
  }

  /** Sometimes crashes a node soon after something rare, such as a start or a snapshot. */
  void rareState(Incarnation target) {
    if (active && loop.chance(crashAtRareState)) {
      crashInSystemCall(target);
    }
  }

  /** Often injects faults into a joint configuration, which is too short to meet one by chance. */
  private void joint(Incarnation first) {
    if (active && loop.chance(0.5)) {
      loop.after(
          0,
          () -> {
            if (active && first.equals(first.host.current)) {
              note(first, Statistic.FAULT_IN_JOINT_CONFIGURATION);
              loop.pick(
                      List.<Consumer<Incarnation>>of(
                          this::crash, this::partition, this::blackout, this::pause))
                  .accept(first);
            }
          });
    }
  }

  /** Sometimes has a voter lose power after its vote, or isolates a leader during its transfer. */
  private void sent(Incarnation sender, Message message) {
    if (!active || crashAtRareState == 0) {
      return;
    }
    if (ConsensusChecker.isVote(message) && loop.chance(crashAtRareState)) {
      loop.after(0, () -> sender.host.crash(true));
    } else if (message.getType() == MessageType.MsgTimeoutNow && loop.chance(0.5)) {
      loop.after(0, () -> isolate(sender));
    }
  }

  /** Injects one fault of any kind, enabled or not. */
  void injectAny() {
    inject(faults);
  }

  private void inject(List<Consumer<Incarnation>> kinds) {
    List<Incarnation> up = cluster.up();
    List<Incarnation> leaders =
        up.stream()
            .filter(each -> each.nodes.values().stream().anyMatch(NodeInstance::leads))
            .toList();
    if (!up.isEmpty()) {
      loop.pick(kinds).accept(loop.pick(!leaders.isEmpty() && loop.chance(0.4) ? leaders : up));
    }
  }

  void note(Incarnation target, Statistic fault) {
    loop.count(fault);
    loop.note(target.process + " " + fault);
  }

  /** Undoes a fault later, unless the phase of faults is over by then. */
  void later(Runnable undo) {
    loop.after(
        loop.between(0, cluster.timeouts(loop.pick(List.of(1, 4, 10)))),
        () -> {
          if (active) {
            undo.run();
          }
        });
  }

  void isolate(Incarnation target) {
    split(List.of(target.host));
  }

  private void partition(Incarnation target) {
    split(cluster.hosts.stream().filter(h -> h.equals(target.host) || loop.chance(0.4)).toList());
  }

  /** Blocks the links around some hosts: in one or both directions, and all links or some. */
  private void split(List<Machine> side) {
    loop.count(Statistic.PARTITION);
    int directions = loop.pick(List.of(1, 2, 3, 3));
    double share = loop.pick(List.of(0.5, 1.0, 1.0));
    List<Network.Link> links = new ArrayList<>();
    for (Machine inside : side) {
      for (Machine outside : cluster.hosts) {
        if (!side.contains(outside) && loop.chance(share)) {
          loop.note(inside.id + " x" + directions + " " + outside.id + " PARTITION");
          if (directions != 2) {
            links.add(cluster.network.link(inside.id, outside.id));
          }
          if (directions != 1) {
            links.add(cluster.network.link(outside.id, inside.id));
          }
        }
      }
    }
    links.forEach(link -> link.blocked = true);
    later(() -> links.forEach(link -> link.blocked = false));
  }

  private void slowLink(Incarnation target) {
    note(target, Statistic.SLOW_LINK);
    Network.Link link = cluster.network.link(target.host.id, loop.pick(cluster.hosts).id);
    link.extraDelay = loop.skewed(cluster.timeouts(3));
    later(() -> link.extraDelay = 0);
  }

  /** Limits a host's uplink, so that one of the larger commands takes up to an election timeout. */
  private void thinLinks(Incarnation target) {
    note(target, Statistic.THIN_LINK);
    long bytes =
        (cluster.settings.largeCommands ? SimulatedFileSystem.LARGE_WRITE_BYTES : Network.MTU)
            * loop.between(1, 8);
    List<Network.Link> links = uplinks(target);
    links.forEach(link -> link.bandwidth = bytes * 1_000_000_000L / cluster.timeouts(1));
    later(() -> links.forEach(link -> link.bandwidth = 0));
  }

  private void loseLargeMessages(Incarnation target) {
    loop.note(target.process + " loses its large messages");
    List<Network.Link> links = uplinks(target);
    links.forEach(link -> link.losesLarge = true);
    later(() -> links.forEach(link -> link.losesLarge = false));
  }

  private List<Network.Link> uplinks(Incarnation target) {
    return cluster.hosts.stream().map(to -> cluster.network.link(target.host.id, to.id)).toList();
  }

  void crash(Incarnation target) {
    target.host.crash(loop.chance(0.6));
  }

  /** Restarts a process while the messages from and to its predecessor are still under way. */
  private void restartQuickly(Incarnation target) {
    Machine host = target.host;
    long delay = loop.between(0, cluster.timeouts(1));
    List<Network.Link> links = new ArrayList<>();
    for (Machine other : cluster.hosts) {
      links.add(cluster.network.link(other.id, host.id));
      links.add(cluster.network.link(host.id, other.id));
    }
    links.forEach(link -> link.extraDelay = delay);
    loop.after(
        delay / 2,
        () -> {
          links.forEach(link -> link.extraDelay = 0);
          if (active && target.equals(host.current)) {
            note(target, Statistic.QUICK_RESTART);
            crash(target);
            host.restartNow();
          }
        });
  }

  /** Sometimes causes a power loss before the fsync of a write that has several records. */
  private void largeWrite(Incarnation target) {
    if (active && loop.chance(0.5)) {
      target.fileSystem.crashAt(
          1,
          () -> {
            note(target, Statistic.CRASH_IN_LARGE_WRITE);
            target.host.crash(true);
            target.host.restartNow();
            // What the recovery has made of the torn write shows only at the next start.
            loop.after(
                loop.between(0, cluster.timeouts(2)),
                () -> {
                  if (active) {
                    target.host.crash(false);
                  }
                });
          });
    }
  }

  private void crashInSystemCall(Incarnation target) {
    target.fileSystem.crashAt(1 + (int) loop.skewed(60), () -> crash(target));
  }

  private void blackout(Incarnation target) {
    if (loop.chance(0.5)) {
      cluster.hosts.forEach(host -> host.crash(true));
    } else {
      // Later, so that the power fails when a killed process has left unsynced data behind.
      target.host.crash(false);
      later(() -> target.host.crash(true));
    }
  }

  private void pause(Incarnation target) {
    note(target, Statistic.PROCESS_PAUSE);
    target.process.pause(loop.between(0, cluster.timeouts(4)));
  }

  /** Blocks a Raft thread, and checks that the status has expired if that lasts. */
  private void stallRaftThread(Incarnation target) {
    if (!target.responds()) {
      return;
    }
    note(target, Statistic.RAFT_THREAD_STALL);
    long start = loop.now();
    long duration = loop.between(0, cluster.timeouts(10));
    int threads = target instanceof HostIncarnation ? target.settings.threads : 1;
    target.process.stall(loop.random.nextInt(threads), duration);
    long expiry = cluster.timeouts(9) / 2;
    loop.after(
        expiry,
        () -> {
          if (active
              && duration > expiry
              && target.process.alive()
              && target.responds()
              && target.process.pausedUntil() < start) {
            note(target, Statistic.STATUS_EXPIRED);
            if (target.isReady()
                || (threads == 1 && target.nodes.values().stream().anyMatch(NodeInstance::leads))) {
              target.process.violation("is ready or leads, although its Raft thread stands still");
            }
          }
        });
  }

  private void stop(Incarnation target) {
    target.stop(() -> {});
  }

  private void failSync(Incarnation target) {
    loop.note(target.process + " will fail an fsync");
    target.host.disk.failNextSync = true;
  }

  private void fillDisk(Incarnation target) {
    loop.note(target.process + " has a full disk");
    Disk disk = target.host.disk;
    disk.full = true;
    later(() -> disk.full = false);
  }

  void hangDisk(Incarnation target) {
    note(target, Statistic.DISK_HANG);
    hang(target, Pool.LOG);
    if (loop.chance(0.5)) {
      hang(target, Pool.IO);
    }
  }

  void hangStateMachine(Incarnation target) {
    note(target, Statistic.STATE_MACHINE_HANG);
    hang(target, loop.chance(0.8) ? Pool.APPLY : Pool.SNAPSHOT);
  }

  private void hangLogReader(Incarnation target) {
    note(target, Statistic.LOG_READER_HANG);
    hang(target, Pool.IO);
  }

  private void failStateMachine(Incarnation target) {
    List<NodeInstance> nodes = List.copyOf(target.nodes.values());
    if (!nodes.isEmpty()) {
      (nodes.size() == 1 ? nodes.get(0) : loop.pick(nodes))
          .replica.throwAt((int) loop.between(1, 6));
    }
  }

  private void hang(Incarnation target, Pool pool) {
    loop.note(target.process + " hangs in " + pool);
    int threads = pool == Pool.APPLY ? cluster.settings.threads : 1;
    SimulatedScheduler worker =
        target.process.scheduler(pool, threads == 1 ? 0 : loop.random.nextInt(threads));
    worker.hang();
    later(worker::resume);
  }
}
