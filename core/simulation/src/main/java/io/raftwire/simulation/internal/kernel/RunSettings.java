// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.kernel;

import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.spi.Environment.Pool;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What a seed picks for a whole run; a script may change it beforehand. Times are in nanoseconds.
 */
public final class RunSettings {

  public static final int MAX_SPEEDUP = 10;

  public int size;
  public long heartbeat;
  public long electionTimeout;
  public long requestTimeout;
  public int maxCommandBytes;
  public long memoryBytes;
  public int retainedRequestIds;
  public long snapshotCount;
  public long snapshotCatchUpEntries;
  public long feedRetention;
  public long maxLogBytes;
  public boolean priorities;

  /** Whether members and hosts generate their ids, instead of using their machine's. */
  public boolean generatedIds;

  /** Whether programs restart with other application versions. */
  public boolean versions;

  /** Whether the built-in state machines have digests. */
  public boolean digests;

  /** Whether each start of a program has its own settings; see {@link #mix}. */
  public boolean mixed;

  // The following settings apply only to hosts with many groups.
  public int threads = 1;
  public int maxConcurrentSnapshots = 1;
  public boolean quiescence;
  public boolean balanceLeaders;
  public boolean balanceReplicas = true;
  public long deadHostTimeout = Duration.ofMinutes(10).toNanos();

  public long networkLatency;
  public int laneCapacity;
  public double loss;
  public double duplication;
  public double reordering;

  /**
   * The rate at which a request is met by a copy of an old message, mostly from before a restart.
   */
  public double stragglers;

  /** Whether some commands are so large that the log splits a write into several records. */
  public boolean largeCommands;

  /** Whether the connections compress what they carry. */
  public boolean compression;

  public double clockDrift;
  public double restoreFailure;
  public long threadLatency;
  public long diskLatency;
  public long applyLatency;
  public long snapshotLatency;

  /** The latency at the start. A writer that began then may still run after a speedup. */
  public final long maxSnapshotLatency;

  /** Whether the run spends most of its time under faults that are held constant. */
  public boolean lastingFaults;

  /** The probability with which each internal limit of the node is lowered. */
  public double lowLimits;

  private final Map<String, Integer> limits = new HashMap<>();

  /** The length of the phase with faults. */
  public long duration;

  public RunSettings(SimulationLoop loop, boolean smallCommands) {
    digests = loop.seed() % 4 >= 2;
    size = loop.pick(List.of(1, 1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5, 6, 7));
    heartbeat = loop.pick(List.of(10, 50, 100)) * 1_000_000L;
    electionTimeout = heartbeat * loop.pick(List.of(2, 2, 3, 3, 3, 3, 4, 4, 5, 10));
    requestTimeout = electionTimeout * loop.pick(List.of(1, 3, 7, 7));
    maxCommandBytes = smallCommands ? loop.pick(List.of(64, 512, 4 << 20, 4 << 20)) : 4 << 20;
    memoryBytes = loop.pick(List.of(4096, 16_384, 1 << 20, 64 << 20));
    retainedRequestIds = loop.pick(List.of(1, 4, 30, 100_000));
    snapshotCount = loop.pick(List.of(1, 5, 20, 20, 60, 100_000));
    snapshotCatchUpEntries = loop.pick(List.of(0, 1, 5, 30, 5000));
    maxLogBytes = loop.pick(List.of(4096, 16_384, 65_536, 262_144));
    priorities = loop.chance(0.3);
    versions = loop.chance(0.3);
    networkLatency = electionTimeout / loop.pick(List.of(10, 30, 100, 1000));
    laneCapacity = loop.pick(List.of(4, 32, 4096, 4096));
    loss = loop.pick(List.of(0.0, 0.0, 0.01, 0.05, 0.2));
    duplication = loop.pick(List.of(0.0, 0.0, 0.02, 0.2));
    reordering = loop.pick(List.of(0.0, 0.0, 0.02, 0.2));
    stragglers = loop.pick(List.of(0.0, 0.1, 0.7));
    largeCommands =
        smallCommands && maxCommandBytes > 512 && memoryBytes > 16_384 && loop.chance(0.4);
    compression = loop.chance(0.5);
    clockDrift = loop.pick(List.of(0.0, 0.01, 0.045));
    restoreFailure = loop.pick(List.of(0.0, 0.0, 0.0, 0.3));
    threadLatency = heartbeat / loop.pick(List.of(50, 1000));
    diskLatency = electionTimeout / loop.pick(List.of(8, 30, 500));
    applyLatency = electionTimeout / loop.pick(List.of(10, 100, 1000));
    snapshotLatency = electionTimeout * 2 / loop.pick(List.of(1, 10, 100));
    maxSnapshotLatency = snapshotLatency;
    duration = electionTimeout * loop.between(8, loop.chance(0.2) ? 40 : 20);
  }

  /** Picks the settings for hosts with many groups, whose links are ordered connections. */
  public static RunSettings forHosts(SimulationLoop loop) {
    RunSettings settings = new RunSettings(loop, true);
    settings.size = loop.pick(List.of(3, 3, 4, 4, 4, 5));
    settings.priorities = false;
    settings.laneCapacity = loop.pick(List.of(32, 4096, 4096));
    settings.maxLogBytes = loop.pick(List.of(4096, 8192, 16_384, 65_536));
    settings.loss = loop.pick(List.of(0.0, 0.0, 0.01, 0.03));
    settings.duplication = 0;
    settings.reordering = loop.pick(List.of(0.0, 0.0, 0.01));
    settings.stragglers = settings.reordering > 0 ? settings.stragglers : 0;
    settings.restoreFailure = loop.pick(List.of(0.0, 0.0, 0.0, 0.1));
    settings.threads = (int) loop.between(1, 3);
    settings.maxConcurrentSnapshots = (int) loop.between(1, 2);
    settings.quiescence = loop.chance(0.75);
    settings.balanceLeaders = loop.chance(0.5);
    return settings;
  }

  /** Picks the settings for deployments, which spend their time on the operator's steps. */
  public static RunSettings forDeployments(SimulationLoop loop, boolean hosts) {
    RunSettings settings = hosts ? forHosts(loop) : new RunSettings(loop, true);
    settings.generatedIds = true;
    settings.priorities = false;
    settings.versions = false;
    settings.largeCommands = false;
    settings.electionTimeout = Math.min(settings.electionTimeout, 3 * settings.heartbeat);
    settings.requestTimeout = 7 * settings.electionTimeout;
    settings.networkLatency = Math.min(settings.networkLatency, settings.electionTimeout / 10);
    settings.diskLatency = Math.min(settings.diskLatency, settings.electionTimeout / 8);
    settings.applyLatency = Math.min(settings.applyLatency, settings.electionTimeout / 10);
    settings.snapshotLatency = Math.min(settings.snapshotLatency, settings.electionTimeout);
    settings.snapshotCount = Math.max(settings.snapshotCount, 5);
    settings.duration = 6 * settings.electionTimeout;
    return settings;
  }

  /** Picks what kind of run this is, if it has a built-in state machine. */
  public RunSettings vary(SimulationLoop loop) {
    feedRetention = electionTimeout * loop.pick(List.of(0, 0, 0, 2, 10, 100_000));
    if (loop.chance(0.3)) {
      pickLastingFaults(loop);
      return mix(loop);
    }
    lowLimits = loop.pick(List.of(0.0, 0.25, 0.25, 0.7));
    return mix(loop);
  }

  /** Gives an internal limit a value for the whole run. */
  public void lower(String name, int value) {
    limits.put(name, value);
  }

  /** Returns whether an internal limit has got a low value so far. */
  public boolean isLowered(String name) {
    return limits.getOrDefault(name, Integer.MAX_VALUE) != Integer.MAX_VALUE;
  }

  /** Returns the run's value of an internal limit, which is picked at its first use. */
  int limit(SimulationLoop loop, String name) {
    return limits.computeIfAbsent(
        name,
        any -> {
          if (!loop.chance(lowLimits)) {
            return Integer.MAX_VALUE;
          }
          int value =
              loop.pick(List.of(1, 2, 3, 8))
                  * (name.endsWith("bytes") || name.endsWith("millis") ? 100 : 1);
          loop.count(Statistic.LIMIT_LOWERED);
          loop.note("the limit of " + name + " is " + value);
          return value;
        });
  }

  // The limits let a few requests wait for an election. The random faults only prepare the state.
  private void pickLastingFaults(SimulationLoop loop) {
    lastingFaults = true;
    size = loop.pick(List.of(3, 3, 3, 4, 5, 5, 5));
    electionTimeout = heartbeat * loop.pick(List.of(4, 5, 5, 10));
    requestTimeout = 12 * electionTimeout;
    maxCommandBytes = 4 << 20;
    memoryBytes = loop.pick(List.of(1 << 20, 64 << 20));
    maxLogBytes = Math.max(maxLogBytes, 65_536);
    snapshotCount = Math.max(snapshotCount, 20);
    // With fewer sessions than members, a command that has waited for an election may expire.
    retainedRequestIds = Math.max(retainedRequestIds, 30);
    largeCommands = false;
    duplication = 0;
    duration = electionTimeout * loop.between(2, 5);
  }

  /**
   * Makes threads, disks and links so fast that only the timers decide how long recovery takes.
   *
   * @return the action that undoes this
   */
  public Runnable speedUp() {
    long network = networkLatency;
    long thread = threadLatency;
    long disk = diskLatency;
    long apply = applyLatency;
    long snapshot = snapshotLatency;
    long limit = electionTimeout / 2000;
    networkLatency = Math.min(networkLatency, limit);
    threadLatency = Math.min(threadLatency, limit / 10);
    diskLatency = Math.min(diskLatency, limit);
    applyLatency = Math.min(applyLatency, limit);
    snapshotLatency = Math.min(snapshotLatency, limit);
    return () -> {
      networkLatency = network;
      threadLatency = thread;
      diskLatency = disk;
      applyLatency = apply;
      snapshotLatency = snapshot;
    };
  }

  /**
   * Lets some runs give each start of a program its own settings, as during a rolling change. The
   * run's timeouts are then the longest ones, and its limits the lowest ones.
   */
  public RunSettings mix(SimulationLoop loop) {
    mixed = loop.chance(0.3);
    if (mixed) {
      networkLatency /= MAX_SPEEDUP;
      threadLatency /= MAX_SPEEDUP;
      diskLatency /= MAX_SPEEDUP;
      applyLatency /= MAX_SPEEDUP;
      snapshotLatency /= MAX_SPEEDUP;
    }
    return this;
  }

  /** Returns the settings for one start of a program. */
  public RunSettings forStart(SimulationLoop loop) {
    if (!mixed) {
      return this;
    }
    RunSettings own = new RunSettings(loop, true);
    int speedup = loop.pick(List.of(1, 1, 1, 2, 2, 4, MAX_SPEEDUP));
    own.heartbeat = heartbeat / speedup;
    own.electionTimeout = electionTimeout / speedup;
    own.requestTimeout = requestTimeout;
    own.maxCommandBytes = Math.max(own.maxCommandBytes, maxCommandBytes);
    own.memoryBytes = Math.max(own.memoryBytes, memoryBytes);
    own.retainedRequestIds = Math.max(own.retainedRequestIds, retainedRequestIds);
    own.feedRetention = feedRetention / speedup;
    own.maxLogBytes = maxLogBytes;
    own.threads = threads;
    own.maxConcurrentSnapshots = (int) loop.between(1, 2);
    own.quiescence = quiescence || loop.chance(0.5);
    own.balanceLeaders = balanceLeaders;
    return own;
  }

  /** Returns for how long a follower promises neither to vote nor to campaign. */
  public long promise() {
    return electionTimeout - heartbeat;
  }

  /** Returns the time that may pass while the slowest clock advances by a duration. */
  public long withDrift(long duration) {
    return (long) Math.ceil(duration / (1 - clockDrift));
  }

  /** Returns the maximum time that a pool's task takes without a fault. */
  long latency(Pool pool) {
    return switch (pool) {
      case RAFT, RESULTS, TIMER -> threadLatency;
      case LOG, IO -> diskLatency;
      case APPLY -> applyLatency;
      case SNAPSHOT -> snapshotLatency;
    };
  }

  public void configure(AbstractRaftBuilder<?> builder) {
    builder
        .heartbeatInterval(Duration.ofNanos(heartbeat))
        .electionTimeout(Duration.ofNanos(electionTimeout))
        .requestTimeout(Duration.ofNanos(requestTimeout))
        .maxCommandBytes(maxCommandBytes)
        .memoryBytes(memoryBytes)
        .retainedRequestIds(retainedRequestIds)
        .snapshotCount(snapshotCount)
        .snapshotCatchUpEntries(snapshotCatchUpEntries)
        .feedRetention(Duration.ofNanos(feedRetention))
        .maxLogBytes(maxLogBytes);
  }

  public void configureHost(RaftHostBuilder<?, ?, ?> builder) {
    configure(builder);
    builder
        .threads(threads)
        .maxConcurrentSnapshots(maxConcurrentSnapshots)
        .quiescence(quiescence)
        .balanceLeaders(balanceLeaders)
        .balanceReplicas(balanceReplicas)
        .deadHostTimeout(Duration.ofNanos(deadHostTimeout));
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "size=%d heartbeat=%dms electionTimeout=%dms requestTimeout=%dms maxCommandBytes=%d"
            + " memoryBytes=%d retainedRequestIds=%d snapshotCount=%d snapshotCatchUpEntries=%d"
            + " maxLogBytes=%d laneCapacity=%d loss=%.2f duplication=%.2f reordering=%.2f"
            + " stragglers=%.2f largeCommands=%b threads=%d quiescence=%b balanceLeaders=%b"
            + " balanceReplicas=%b deadHostTimeout=%dms mixed=%b compression=%b"
            + " feedRetention=%dms",
        size,
        heartbeat / 1_000_000,
        electionTimeout / 1_000_000,
        requestTimeout / 1_000_000,
        maxCommandBytes,
        memoryBytes,
        retainedRequestIds,
        snapshotCount,
        snapshotCatchUpEntries,
        maxLogBytes,
        laneCapacity,
        loss,
        duplication,
        reordering,
        stragglers,
        largeCommands,
        threads,
        quiescence,
        balanceLeaders,
        balanceReplicas,
        deadHostTimeout / 1_000_000,
        mixed,
        compression,
        feedRetention / 1_000_000);
  }
}
