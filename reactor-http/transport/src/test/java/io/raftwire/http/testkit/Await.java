// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.opentest4j.TestAbortedException;

/** Waits, for a condition or for nothing to happen. */
public final class Await {

  private static final Duration BOUND = Duration.ofSeconds(20);
  private static final Duration POLL = Duration.ofMillis(5);

  private Await() {}

  public static void until(String what, Callable<Boolean> condition) {
    until(what, BOUND, condition);
  }

  public static void until(String what, Duration bound, Callable<Boolean> condition) {
    if (holds(condition)) {
      return;
    }
    Awaitility.await(what)
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL)
        .atMost(bound)
        .until(condition);
  }

  /** Avoids a waiting thread, which would be costly for each of thousands of messages. */
  private static boolean holds(Callable<Boolean> condition) {
    try {
      return condition.call();
    } catch (TestAbortedException e) {
      throw e; // The condition cannot be checked on this system.
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** The condition stays true for a time. */
  public static void during(String what, Duration time, Callable<Boolean> condition) {
    Awaitility.await(what)
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL)
        .during(time)
        .atMost(time.plusSeconds(10))
        .failFast(what, () -> !condition.call())
        .until(condition);
  }
}
