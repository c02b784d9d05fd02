// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * Postpones the wake-ups of other threads until the end of a batch of work. A thread that is woken
 * for the first item often preempts its producer, and would then process the items one by one, each
 * with a round of messages or a system call of its own.
 */
public final class Wakeups {

  // Beyond this, a search would cost more than a postponement saves.
  private static final int MAX_POSTPONED = 16;

  // Null outside of a batch, so that a thread does not keep this class's loader.
  private static final ThreadLocal<Wakeups> CURRENT = new ThreadLocal<>();

  // They are changed under the lock. Only the batch's own thread adds wake-ups.
  private final List<Runnable> postponed = new ArrayList<>();
  private volatile boolean released;

  /** Creates a batch for one call of {@link #run}. */
  public Wakeups() {}

  /** Runs work on the calling thread, and then the wake-ups that it has caused. */
  public static void batch(Runnable work) {
    new Wakeups().run(work);
  }

  /**
   * Like {@link #batch}, but another thread can {@link #release} the wake-ups if the work blocks.
   */
  public void run(Runnable work) {
    if (CURRENT.get() != null) {
      work.run();
      return;
    }
    CURRENT.set(this);
    try {
      work.run();
    } finally {
      CURRENT.set(null);
      release();
    }
  }

  /** Runs the wake-ups that were postponed, and postpones no further ones. From any thread. */
  public void release() {
    synchronized (this) {
      if (released) {
        return;
      }
      released = true;
    }
    postponed.forEach(Runnable::run);
  }

  /**
   * Runs a wake-up now, or once at the end of the calling thread's batch. It must be idempotent.
   */
  public static void wake(Runnable wakeup) {
    Wakeups batch = CURRENT.get();
    if (batch == null || !batch.postpone(wakeup)) {
      wakeup.run();
    }
  }

  private boolean postpone(Runnable wakeup) {
    return postponed.contains(wakeup) ? !released : add(wakeup);
  }

  private synchronized boolean add(Runnable wakeup) {
    return !released && postponed.size() < MAX_POSTPONED && postponed.add(wakeup);
  }
}
