// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.RaftNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the errors of one kind of application code that the node survives: the first at WARN, and
 * later ones at DEBUG, since there may be one per request. Thread-safe.
 */
public final class Isolation {
  /** How the name of each thread starts that runs subscribers. */
  public static final String RESULTS_THREAD = "raftwire-results-";

  private static final Logger log = LoggerFactory.getLogger(RaftNode.class);

  private final Object owner;
  private final String code;
  private final LogLimiter limiter = LogLimiter.once();

  /**
   * Creates a log that has not warned yet.
   *
   * @param owner the name with which log lines start
   * @param code what throws, such as "a subscriber"
   */
  public Isolation(Object owner, String code) {
    this.owner = owner;
    this.code = code;
  }

  /** Logs an error, and never throws. */
  public void log(Throwable cause) {
    try {
      limiter.warn(
          log, "{}: {} has failed; further errors of it are logged at DEBUG", owner, code, cause);
    } catch (Throwable unloggable) {
      // The heap is full, or the error's own getMessage() throws. The next error gets the warning.
    }
  }

  /** Returns whether the current thread is one that runs subscribers; never in a simulation. */
  public static boolean isOnResultsThread() {
    return Thread.currentThread().getName().startsWith(RESULTS_THREAD);
  }

  /**
   * Clears an interrupt that application code has left on one of our threads. It would close the
   * next file channel that the thread uses.
   */
  public static void clearInterrupt() {
    Thread.interrupted();
  }
}
