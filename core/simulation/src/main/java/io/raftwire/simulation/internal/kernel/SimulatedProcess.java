// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.kernel;

import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.Environment.Pool;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One start of a node: its threads, clock and randomness. */
public final class SimulatedProcess implements Environment {

  private record Worker(Pool pool, int index) {}

  public final SimulationLoop loop;
  private final String name;
  private final SplittableRandom random;
  private final long clockOffset;
  private final double clockRate;
  private final RunSettings settings;
  private final Map<Worker, SimulatedScheduler> schedulers = new LinkedHashMap<>();
  private final LongSupplier wallClock;
  private boolean alive = true;
  // The pool whose task is running, if any.
  @Nullable Pool running;
  private long pausedUntil = -1;
  private long stalledUntil = -1;
  // The time that the running task has taken, which the other threads have yet to see.
  long taskNanos;

  public SimulatedProcess(SimulationLoop loop, String name, RunSettings settings) {
    this(loop, name, settings, loop::millis);
  }

  /** Creates a process that reads its machine's wall clock, in milliseconds since 1970. */
  public SimulatedProcess(
      SimulationLoop loop, String name, RunSettings settings, LongSupplier wallClock) {
    this.wallClock = wallClock;
    this.loop = loop;
    this.name = name;
    this.random = loop.random.split();
    this.clockOffset = loop.random.nextLong();
    this.clockRate = 1 + settings.clockDrift * loop.between(-1, 1);
    this.settings = settings;
  }

  @Override
  public SimulatedScheduler scheduler(Pool pool) {
    return scheduler(pool, 0);
  }

  @Override
  public SimulatedScheduler scheduler(Pool pool, int worker) {
    return schedulers.computeIfAbsent(
        new Worker(pool, worker), key -> new SimulatedScheduler(this, pool, settings));
  }

  @Override
  public long nanoTime() {
    loop.called();
    return clockOffset + (long) ((loop.now() + taskNanos) * clockRate);
  }

  /** Lets the running task take some time, for which its thread then runs no other. */
  public void spend(long nanos) {
    taskNanos += running == null ? 0 : nanos;
  }

  @Override
  public long currentTimeMillis() {
    return wallClock.getAsLong();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public int limit(String name, int usual) {
    // Most runs are over before the usual minimum has passed.
    return name.equals("min stall") ? 1 : Math.min(usual, settings.limit(loop, name));
  }

  @Override
  public void probe(String name, boolean reached) {
    if (reached && alive) {
      loop.reach(Probe.valueOf(name));
    }
  }

  /** Returns the simulated time in which this process's clock advances by at least a duration. */
  long toSimulated(long nanos) {
    return (long) (Math.min(nanos, Long.MAX_VALUE / 4) / clockRate) + 2;
  }

  /** Returns whether the current task is one of a Raft thread. */
  public boolean isOnRaftThread() {
    return running == Pool.RAFT;
  }

  public boolean alive() {
    return alive;
  }

  /** Stops running tasks. The current one continues, but no longer has any effect. */
  public void kill() {
    alive = false;
  }

  /** Lets a killed process release what it holds in this JVM, such as its directory's lock. */
  public void drain() {
    boolean busy = true;
    for (int round = 0; busy && round < 10_000; round++) {
      busy = false;
      for (SimulatedScheduler scheduler : List.copyOf(schedulers.values())) {
        busy |= scheduler.drainOne();
      }
    }
  }

  public boolean paused() {
    return pausedUntil > loop.now();
  }

  public boolean hangs() {
    return schedulers.values().stream().anyMatch(SimulatedScheduler::hangs);
  }

  public boolean isSlow() {
    return schedulers.values().stream().anyMatch(SimulatedScheduler::isSlow);
  }

  /** Lets all hanging threads continue. */
  public void heal() {
    schedulers.values().forEach(SimulatedScheduler::heal);
  }

  public void pause(long duration) {
    pausedUntil = Math.max(pausedUntil, loop.now() + duration);
  }

  public long pausedUntil() {
    return pausedUntil;
  }

  /** Blocks one Raft thread for some nanoseconds, while the other threads run. */
  public void stall(int worker, long duration) {
    SimulatedScheduler thread = scheduler(Pool.RAFT, worker);
    thread.hang();
    loop.after(duration, thread::resume);
    stalledUntil = Math.max(stalledUntil, loop.now() + duration);
  }

  /** Returns the time until which a pause or a stall keeps a Raft thread from running, or -1. */
  public long raftBlockedUntil() {
    return Math.max(pausedUntil, stalledUntil);
  }

  /** Returns whether a Raft thread has stalled, and has since run for at most some nanoseconds. */
  public boolean hasStalledWithin(long duration) {
    return stalledUntil >= 0 && loop.now() - raftBlockedUntil() <= duration;
  }

  /** Runs a task of this process now, or after its pause. */
  public void run(Runnable task) {
    if (!alive) {
      return;
    }
    if (paused()) {
      loop.after(pausedUntil - loop.now(), () -> run(task));
      return;
    }
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      violation("an exception escaped from a task", e);
    }
  }

  public void violation(String message) {
    violation(message, null);
  }

  public void violation(String message, @Nullable Throwable cause) {
    if (alive) {
      loop.violation(name + ": " + message, cause);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
