// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.raft.node.spi.Environment;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/**
 * The only periodic timer of a Raft worker. It ticks the groups that are awake in one pass, so that
 * their heartbeats share frames, and visits a bounded number of the quiescent ones.
 *
 * <p>The interval starts at the end of a pass, and a missed tick is never made up for: on a busy
 * machine, members wait longer for each other. A follower's lease promise relies on that minimum
 * distance. Accessed on the worker, unless noted.
 */
public final class Ticker {

  // The checks per tick are limited, because each may start an election, and a host's failure
  // concerns all of its groups.
  private static final int MAX_CHECKS = 200;

  // The sweeps per tick, of all workers together. They are the only cost of idle groups.
  private static final int MAX_SWEEPS = 16;

  // In election timeouts.
  private static final int MIN_SWEEP_INTERVAL = 10;

  /** A group, or anything else that needs ticks. An exception from it stops the host. */
  public interface Target {

    void tick();

    /**
     * Called while asleep: in the slow sweep, or else for an alarm or a change of a host's status.
     */
    default void check(boolean sweep) {}
  }

  private final RunningClock clock;
  private final Scheduler worker;
  private final Executor loop;

  private final long intervalNanos;
  private final long sweepTicks;
  private final int maxSweeps;
  private final Set<Target> awake = new LinkedHashSet<>();
  // The sleeping groups with the tick of their next sweep, the earliest first.
  private final Map<Target, Long> asleep = new LinkedHashMap<>();
  private final Set<Target> unchecked = new LinkedHashSet<>();
  // They are polled, because a timer would miss a jump of the wall clock.
  private final Map<Target, BooleanSupplier> alarms = new LinkedHashMap<>();
  private long ticks;
  private volatile @Nullable Disposable timer;
  private volatile long scheduledAt;
  private volatile boolean hostsChanged;

  /** Creates the ticker of a Raft worker. It has a timer only while it has a target. */
  Ticker(HostConfig config, RunningClock clock, int worker, Executor loop) {
    this.loop = loop;
    this.clock = clock;
    this.worker = config.environment().scheduler(Environment.Pool.RAFT, worker);
    this.intervalNanos = config.heartbeatInterval().toNanos();
    this.maxSweeps = Math.max(1, MAX_SWEEPS / config.threads());
    this.sweepTicks = MIN_SWEEP_INTERVAL * (config.electionTimeout().toNanos() / intervalNanos);
  }

  /** Ticks a target until the result is disposed of. From any thread. */
  public Disposable register(Target target) {
    worker.schedule(() -> add(target));
    return () -> worker.schedule(() -> remove(target));
  }

  /** Starts or resumes a target's ticks. */
  public void add(Target target) {
    asleep.remove(target);
    unchecked.remove(target);
    alarms.remove(target);
    awake.add(target);
    if (timer == null) {
      clock.countTicker(1);
      schedule();
    }
  }

  /** Replaces a target's ticks with checks. */
  public void suspend(Target target) {
    awake.remove(target);
    asleep.remove(target);
    asleep.put(target, ticks + sweepTicks);
  }

  /** Has a sleeping target checked as soon as a condition holds, which must be cheap. */
  public void setAlarm(Target target, BooleanSupplier isDue) {
    alarms.put(target, isDue);
  }

  public void remove(Target target) {
    alarms.remove(target);
    awake.remove(target);
    asleep.remove(target);
    unchecked.remove(target);
  }

  /** Has all targets checked that are asleep, over the next ticks. From any thread. */
  void hostsChanged() {
    hostsChanged = true;
  }

  /** Returns for how many nanoseconds a tick has been overdue, if positive. From any thread. */
  long overdueNanos() {
    return timer == null ? 0 : clock.nanoTime() - scheduledAt - intervalNanos;
  }

  private void schedule() {
    scheduledAt = clock.nanoTime();
    timer = worker.schedule(() -> loop.execute(this::pass), intervalNanos, TimeUnit.NANOSECONDS);
  }

  private void pass() {
    ticks++;
    for (Target target : List.copyOf(awake)) {
      target.tick();
    }
    if (hostsChanged) {
      hostsChanged = false;
      unchecked.addAll(asleep.keySet());
    }
    alarms.forEach(
        (target, isDue) -> {
          if (isDue.getAsBoolean()) {
            unchecked.add(target);
          }
        });
    for (int i = 0; i < MAX_CHECKS && !unchecked.isEmpty(); i++) {
      Target target = unchecked.iterator().next();
      unchecked.remove(target);
      target.check(false);
    }
    for (int i = 0; i < maxSweeps && !asleep.isEmpty(); i++) {
      Map.Entry<Target, Long> oldest = asleep.entrySet().iterator().next();
      if (oldest.getValue() > ticks) {
        break;
      }
      Target target = oldest.getKey();
      suspend(target);
      target.check(true);
    }
    if (awake.isEmpty() && asleep.isEmpty()) {
      timer = null;
      clock.countTicker(-1);
    } else {
      schedule();
    }
  }
}
