// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.concurrent.CountDownLatch;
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

  // A worker checks this often whether the thread of the previous turn has blocked, and gives up on
  // one that spins after 2 s.
  private static final long EXIT_CHECK_MILLIS = 20;
  private static final int MAX_EXIT_CHECKS = 100;

  // The length of a turn without a clock.
  private static final int MAX_STEPS = 1 << 19;

  // Each waiting sender resumes the next one, so thousands of them would overflow the stack.
  private static final int MAX_RESUMED = 64;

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

  /** Returns turns that continue on a limited number of threads at a time, and otherwise queue. */
  public Turns withMaxThreads(int threads) {
    return new Turns(new LimitedExecutor(executor, threads), timed);
  }

  /** Returns whether the calling thread is in a turn. */
  public static boolean isInTurn() {
    return CURRENT.get() != null;
  }

  /** Counts a step, and returns whether the calling thread is in a turn that is over. */
  public static boolean isOver() {
    Turn turn = CURRENT.get();
    return turn != null && turn.step();
  }

  /** Runs work in the calling thread's turn or in a new one. If that is over, runs it later. */
  public void run(Runnable work) {
    Turn current = CURRENT.get();
    if (current == null) {
      new Turn().run(work);
    } else if (current.step()) {
      runLater(work);
    } else {
      work.run();
    }
  }

  /**
   * Returns an executor for the subscriptions to one publisher. They count as one turn, because
   * {@code repeat} and {@code retry} subscribe in a loop. Within a turn, it runs them at once.
   */
  public Executor subscriptions() {
    Turn shared = new Turn(); // A race for its fields only changes when it is over.
    return work -> {
      if (isInTurn()) {
        work.run();
      } else if (shared.step()) {
        runLater(work);
      } else {
        Turn own = new Turn();
        own.run(work);
        shared.steps += timed ? 0 : own.steps;
      }
    };
  }

  /** Runs work in a new turn on another thread. */
  public void runLater(Runnable work) {
    Turn current = CURRENT.get();
    CountDownLatch exit = current == null || !timed ? null : current.exit;
    Thread previous = Thread.currentThread();
    executor.execute(
        () -> {
          if (exit != null) {
            await(exit, previous);
          }
          new Turn().run(work);
        });
  }

  // Demand that arrives before a publisher's loop has returned would keep that loop on its thread.
  private static void await(CountDownLatch exit, Thread previous) {
    try {
      for (int i = 0; i < MAX_EXIT_CHECKS; i++) {
        if (exit.await(EXIT_CHECK_MILLIS, TimeUnit.MILLISECONDS)
            || previous.getState() != Thread.State.RUNNABLE) {
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Continues work that has waited for the transport. The caller may be an event loop or hold a
   * lock, so only a deterministic transport does that on the calling thread.
   */
  public void resume(Runnable work) {
    Turn current = CURRENT.get();
    if (timed || (current != null && current.resumed == MAX_RESUMED)) {
      runLater(work);
    } else if (current == null) {
      run(work);
    } else {
      current.resumed++;
      try {
        run(work);
      } finally {
        current.resumed--;
      }
    }
  }

  private final class Turn {
    private int steps;
    private int resumed; // The calls of resume that are on the stack.
    private long startNanos;
    // Null until the turn is over. It opens when the thread has left the turn.
    private @Nullable CountDownLatch exit;

    void run(Runnable work) {
      Turn outer = CURRENT.get();
      CURRENT.set(this);
      try {
        step();
        work.run();
      } finally {
        CURRENT.set(outer);
        if (exit != null) {
          exit.countDown();
        }
      }
    }

    /** Counts a step, and returns whether the turn is over. */
    boolean step() {
      if (exit == null && isExceeded(steps++)) {
        exit = new CountDownLatch(1);
      }
      return exit != null;
    }

    private boolean isExceeded(int step) {
      if (!timed) {
        return step >= MAX_STEPS;
      }
      if (step == 0) {
        startNanos = System.nanoTime();
        return false;
      }
      // The first steps all read the clock, so that a turn of slow steps ends after one of them.
      return (step < STEPS_PER_READ || step % STEPS_PER_READ == 0)
          && System.nanoTime() - startNanos > MAX_NANOS;
    }
  }
}
