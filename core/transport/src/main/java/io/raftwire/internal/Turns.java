// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds how long a transport runs the application's code on one thread. For example, the thread
 * that subscribes to the inbound flux emits messages for 2 ms, and a worker emits the rest.
 *
 * <p>A loop that calls the application runs in a <em>turn</em>. It checks {@link #isOver} before
 * each step, and then continues through {@link #runLater}. A turn belongs to its thread, so a loop
 * that is entered from another one shares that loop's turn.
 */
public final class Turns {

  /** Turns of 2 ms, which continue on {@link TransportThreads#WORKERS}. */
  public static final Turns TIMED = new Turns(TransportThreads.WORKERS::schedule, true);

  static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  // Reading the clock for each step would cost small messages a tenth of their rate.
  private static final int STEPS_PER_READ = 8;

  // The length of a turn without a clock.
  private static final int MAX_STEPS = 1 << 18;

  // Null outside of a turn, so that a thread does not keep this class's loader.
  private static final ThreadLocal<@Nullable Turn> CURRENT = new ThreadLocal<>();

  private final Executor executor;
  private final boolean timed;

  private Turns(Executor executor, boolean timed) {
    this.executor = executor;
    this.timed = timed;
  }

  /**
   * Returns turns that read no clock, for a transport that must be deterministic. They are so long
   * that only an endless loop continues on the executor.
   */
  public static Turns counted(Executor executor) {
    return new Turns(executor, false);
  }

  /** Counts a step, and returns whether the calling thread is in a turn that is over. */
  public static boolean isOver() {
    Turn turn = CURRENT.get();
    return turn != null && turn.step();
  }

  /** Runs work in the calling thread's turn or in a new one. If that is over, runs it later. */
  public void run(Runnable work) {
    newTurn().execute(work);
  }

  /**
   * Like {@link #run}, but all work of the returned executor shares one turn. The subscriptions to
   * one publisher need that, because {@code repeat} and {@code retry} subscribe in a loop.
   */
  public Executor newTurn() {
    return new Turn();
  }

  /** Runs work in a new turn on another thread. */
  public void runLater(Runnable work) {
    executor.execute(() -> new Turn().enter(work));
  }

  /**
   * Continues work that has waited for the transport. The caller may be an event loop or hold a
   * lock, so only a deterministic transport does that on the calling thread.
   */
  public void resume(Runnable work) {
    if (timed) {
      runLater(work);
    } else {
      run(work);
    }
  }

  /** Threads that share a turn may race for its fields, which only changes when it is over. */
  private final class Turn implements Executor {
    private int steps;
    private long startNanos;
    private boolean over;

    @Override
    public void execute(Runnable work) {
      Turn current = CURRENT.get();
      Turn turn = current == null ? this : current;
      if (turn.step()) {
        runLater(work);
      } else {
        turn.enter(work);
      }
    }

    void enter(Runnable work) {
      Turn outer = CURRENT.get();
      CURRENT.set(this);
      try {
        work.run();
      } finally {
        CURRENT.set(outer);
      }
    }

    // The first steps all read the clock, so that a turn of slow steps ends after one of them.
    boolean step() {
      if (over) {
        return true;
      }
      int step = steps++;
      if (!timed) {
        over = step >= MAX_STEPS;
      } else if (step == 0) {
        startNanos = System.nanoTime();
      } else if (step < STEPS_PER_READ || step % STEPS_PER_READ == 0) {
        over = System.nanoTime() - startNanos > MAX_NANOS;
      }
      return over;
    }
  }
}
