// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.simulation.Simulation.Violation;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Observes one thread of a simulation from another one, and finds a task that never returns. It
 * counts its own inspections instead of reading a clock, so a pause of the JVM does not alarm it.
 */
final class Watchdog {

  /** The time between two inspections. */
  static final Duration INTERVAL = Duration.ofMillis(100);

  /** The number of inspections that one task may take, which is a minute. */
  static final int PATIENCE = 600;

  private record Watched(Thread thread, SimulationLoop loop) {}

  private final int patience;
  private volatile @Nullable Watched current;

  // Accessed by the inspecting thread.
  private @Nullable Watched last;
  private long lastEvents;
  private int inspections;

  Watchdog(int patience) {
    this.patience = patience;
  }

  /** Notes that the calling thread starts a run. */
  void watch(SimulationLoop loop) {
    current = new Watched(Thread.currentThread(), loop);
  }

  /** Notes that the calling thread has finished its run. */
  void rest() {
    current = null;
  }

  /** Returns a violation with the stack of the thread, if its run has stood still for too long. */
  @Nullable Violation inspect() {
    Watched now = current;
    if (now == null) {
      return null;
    }
    long events = now.loop.eventsRun();
    inspections = Objects.equals(now, last) && events == lastEvents ? inspections + 1 : 0;
    last = now;
    lastEvents = events;
    if (inspections < patience) {
      return null;
    }
    Throwable stack = new IllegalStateException("the stack of " + now.thread.getName());
    stack.setStackTrace(now.thread.getStackTrace());
    now.loop.abandon();
    now.thread.interrupt();
    current = null;
    return new Violation(
        now.loop.seed(), "a task does not return: it loops or blocks without end", stack);
  }
}
