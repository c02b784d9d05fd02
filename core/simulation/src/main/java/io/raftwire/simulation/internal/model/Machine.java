// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.network.Network;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A machine, and the supervisor that restarts its program. */
public final class Machine {

  /** The newest version of the application. */
  public static final int MAX_VERSION = 3;

  final Cluster cluster;

  /** The address, which is also the id of a member or host unless that is generated. */
  public MemberId id;

  public PeerUrls urls;
  public final int priority;

  /** The zone of a host, or "". */
  public String zone = "";

  /** The priority of a host, as opposed to that of a node. */
  public int hostPriority = 1;

  /** The nanoseconds that each command takes to apply. */
  public long commandNanos;

  /** The nanoseconds that a digest of the state takes, and how many there have been. */
  public long digestNanos;

  public long digests;

  /** The application version of the latest start. */
  public int version;

  /** Whether the next start runs the next release of the state machines. */
  public boolean upgraded;

  /** Whether any start had a version above 0. */
  public boolean wasUpgraded;

  public Disk disk;
  public @Nullable Incarnation current;

  /** The time before which the node is not restarted. */
  public long downUntil;

  /** Whether a new member joins as a learner. */
  public boolean learner;

  /** Whether a node has started on this host's own directory. */
  public boolean started;

  /** Whether the directory has lost all data. */
  public boolean wiped;

  /** Whether the directory has lost any data, so that the node may fail. */
  public boolean damaged;

  /** The damage, if the node must detect it at its start. */
  public @Nullable String evidentDamage;

  /** Whether the node is never started again, because it was removed or refused. */
  public boolean retired;

  /** Whether the cluster of hosts may have removed the host that a directory here belongs to. */
  public boolean replaced;

  /** Receives the id that the error names whenever the program terminates as a removed one. */
  public Consumer<MemberId> onRefused = removed -> {};

  /** How often the program has terminated because a force has ended its cluster. */
  public int fencings;

  /** The host with which this one has swapped its disk. */
  public @Nullable Machine swappedWith;

  /** Why the node last went down. */
  String downCause = "never started";

  private long clockOffset;
  // The earlier offsets, by the time until which the clock had them.
  private final NavigableMap<Long, Long> earlierOffsets = new TreeMap<>();
  private int starts;

  Machine(Cluster cluster, MemberId id, int priority) {
    this.cluster = cluster;
    this.id = id;
    this.urls = Network.urls(id, 2380);
    this.priority = priority;
    this.upgraded = cluster.upgraded;
    this.disk = new Disk(cluster.loop);
  }

  /** Returns the time of this machine's wall clock, in milliseconds since 1970. */
  public long wallClock() {
    return cluster.loop.millis() + clockOffset;
  }

  /** Lets the wall clock jump to a time, from which it runs on. */
  public void setWallClock(long millis) {
    SimulationLoop loop = cluster.loop;
    loop.note("the clock of " + id + " jumps by " + (millis - wallClock()) + " ms");
    loop.count(millis < wallClock() ? Statistic.CLOCK_JUMPED_BACK : Statistic.CLOCK_JUMPED_FORWARD);
    earlierOffsets.merge(loop.now(), clockOffset, Math::max);
    clockOffset = millis - loop.millis();
    loop.maxClockOffset = Math.max(loop.maxClockOffset, clockOffset);
  }

  /**
   * Returns the milliseconds by which the wall clock was ahead at most, after a time of the loop.
   */
  long maxClockOffset(long since) {
    return earlierOffsets.tailMap(since, false).values().stream().reduce(clockOffset, Math::max);
  }

  String describe() {
    String state =
        current == null
            ? "member " + id + ": down (" + downCause + ")"
            : current.process
                + " "
                + current.describe()
                + (current.running ? "" : ", starting (before: " + downCause + ")");
    return state
        + ", priority "
        + priority
        + (damaged ? ", damaged" : "")
        + (retired ? ", retired" : "");
  }

  /** Starts the node if it is down and due. */
  public void supervise() {
    if (current == null && !retired && downUntil <= cluster.loop.now()) {
      if (cluster.updated
          || (cluster.settings.versions && (starts == 0 || cluster.loop.chance(0.3)))) {
        version = cluster.updated ? MAX_VERSION : (int) cluster.loop.between(0, MAX_VERSION);
        wasUpgraded |= version > 0;
      }
      String name = id + "." + ++starts;
      current = cluster.hosted ? new HostIncarnation(this, name) : new NodeIncarnation(this, name);
      current.start();
    }
  }

  /** Kills every process of this host, possibly from within one of its system calls. */
  public void crash(boolean powerLoss) {
    cluster.loop.note(id + (powerLoss ? " loses power" : " is killed"));
    cluster.loop.count(powerLoss ? Statistic.POWER_LOSS : Statistic.PROCESS_KILL);
    for (Incarnation incarnation : List.copyOf(cluster.incarnations)) {
      if (incarnation.host.equals(this) && incarnation.process.alive()) {
        incarnation.process.kill();
        cluster.loop.after(0, incarnation::release);
      }
    }
    if (powerLoss) {
      disk.losePower();
    }
    downCause = powerLoss ? "lost power" : "killed";
    down();
  }

  /** Kills the program, and gives the next one an empty disk. */
  public void loseDisk() {
    crash(false);
    disk = new Disk(cluster.loop);
    cluster.groups.values().forEach(group -> group.bury(this));
  }

  /** Kills the program, and gives the next one a disk that was lost. */
  public void regain(Disk lost) {
    loseDisk();
    disk = lost;
    replaced = true;
    cluster.groups.values().forEach(group -> group.tombstones.clear());
  }

  /** Changes the address while the program is down. */
  public void moveTo(MemberId address) {
    id = address;
    urls = Network.urls(address, 2380);
  }

  /** Restarts a program that has just crashed, without the usual outage. */
  public void restartNow() {
    downUntil = cluster.loop.now() + 1;
    cluster.loop.after(1, this::supervise);
  }

  /** Notifies the supervisor that the node is gone. */
  void down() {
    current = null;
    long outage = 1 + cluster.loop.skewed(cluster.timeouts(cluster.network.faulty ? 8 : 1));
    downUntil = Math.max(downUntil, cluster.loop.now() + outage);
    cluster.loop.after(outage, this::supervise);
  }

  /** Exchanges the disks of two hosts, or undoes that. */
  public void swap(Machine other) {
    crash(false);
    other.crash(false);
    Disk own = disk;
    disk = other.disk;
    other.disk = own;
    other.swappedWith = swappedWith == null ? this : null;
    swappedWith = swappedWith == null ? other : null;
  }

  /** Removes this host's faults, except for lost data and for its links. */
  public void heal() {
    if (swappedWith != null) {
      swap(swappedWith);
    }
    disk.full = false;
    disk.failNextSync = false;
    downUntil = Math.min(downUntil, cluster.loop.now() + 1);
    for (Incarnation incarnation : cluster.incarnations) {
      if (incarnation.host.equals(this)) {
        incarnation.heal();
      }
    }
  }
}
