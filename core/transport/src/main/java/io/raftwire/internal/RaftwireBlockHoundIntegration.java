// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Lets a non-blocking thread take the locks of the JDK's executors, which run the library's timers
 * and hold a lock only briefly. BlockHound finds this class on the class path; nothing else loads
 * it.
 *
 * <p>Without these rules, BlockHound throws an error when two threads contend for such a lock.
 */
@SuppressWarnings("exports") // No module that may read this package uses this class.
public final class RaftwireBlockHoundIntegration implements BlockHoundIntegration {

  private static final String POOL = "java.util.concurrent.ThreadPoolExecutor";
  private static final String TIMERS =
      "java.util.concurrent.ScheduledThreadPoolExecutor$DelayedWorkQueue";

  /** Creates the integration, for the service loader. */
  public RaftwireBlockHoundIntegration() {}

  @Override
  public void applyTo(BlockHound.Builder builder) {
    // Reactor's integration allows the insertion of a timer, but not its cancellation.
    builder.allowBlockingCallsInside(TIMERS, "remove");
    // The library starts its threads on demand, from the caller's thread.
    builder.allowBlockingCallsInside(POOL, "addWorker");
    // An idle thread waits there until it terminates.
    builder.allowBlockingCallsInside(POOL, "getTask");
    // An executor that is shutting down calls these when it rejects a task.
    builder.allowBlockingCallsInside(TIMERS, "size");
    builder.allowBlockingCallsInside(POOL, "tryTerminate");
    builder.allowBlockingCallsInside(POOL, "toString");
  }
}
