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
  private static final int MAX_POSTPONED = 8;

  // A list of the JDK, so that a thread does not keep this class's loader. Null outside of a batch.
  private static final ThreadLocal<List<Runnable>> POSTPONED = new ThreadLocal<>();

  private Wakeups() {}

  /** Runs work on the calling thread, and then the wake-ups that it has caused. */
  public static void batch(Runnable work) {
    if (POSTPONED.get() != null) {
      work.run();
      return;
    }
    List<Runnable> postponed = new ArrayList<>();
    POSTPONED.set(postponed);
    try {
      work.run();
    } finally {
      POSTPONED.set(null);
      postponed.forEach(Runnable::run);
    }
  }

  /**
   * Runs a wake-up now, or once at the end of the calling thread's batch. It must be idempotent.
   */
  public static void wake(Runnable wakeup) {
    List<Runnable> postponed = POSTPONED.get();
    if (postponed == null || postponed.size() == MAX_POSTPONED) {
      wakeup.run();
    } else if (!postponed.contains(wakeup)) {
      postponed.add(wakeup);
    }
  }
}
