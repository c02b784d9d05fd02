// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.group.GroupRequest;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.config.NodeContext;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges a replica's {@link Sessions} to its host's budgets, and derives the limits that the
 * commands of its callers carry. A member thus decides as a proposer, and never while it applies.
 * Thread-safe.
 */
public final class SessionBudget {

  private static final Logger log = LoggerFactory.getLogger(SessionBudget.class);

  // The heap of each item, besides results and the bytes of an id.
  private static final int SESSION_BYTES = 256;
  private static final int OUTCOME_BYTES = 128;
  private static final int REQUEST_ID_BYTES = 200;

  // A group works with these, however many groups share the budgets.
  private static final int MIN_SESSIONS = 16;
  private static final int MIN_OUTCOMES = 64;
  private static final int MIN_REQUEST_IDS = 1000;

  private final NodeContext node;
  private final LongSupplier resultBytes;
  private final MemoryBudget.Share sessions;
  private final MemoryBudget.Share requestIds;
  private final LogLimiter warnings;
  private volatile int requestIdCount;
  private long latestResultBytes;

  /** Creates the budget of one replica, given that of its results. */
  public SessionBudget(
      NodeContext node,
      LongSupplier resultBytes,
      MemoryBudget sessions,
      MemoryBudget requestIds,
      LogLimiter warnings) {
    this.node = node;
    this.resultBytes = resultBytes;
    this.latestResultBytes = resultBytes.getAsLong();
    this.sessions = sessions.share();
    this.requestIds = requestIds.share();
    this.warnings = warnings;
  }

  /** Returns the budget of the results as of the latest charge. Called on the apply thread. */
  long resultBytes() {
    return latestResultBytes;
  }

  /** Sets the charges. Called on the apply thread. */
  void charge(Sessions stored) {
    latestResultBytes = resultBytes.getAsLong();
    CallerSessions callers = stored.callers();
    long bytes =
        (long) SESSION_BYTES * callers.sessionCount()
            + (long) OUTCOME_BYTES * callers.outcomeCount();
    sessions.add(bytes - sessions.held());
    requestIdCount = stored.requestIdCount();
    requestIds.add(
        (long) REQUEST_ID_BYTES * requestIdCount + stored.requestIdBytes() - requestIds.held());
  }

  /** Returns the limits for a caller's next command. Half of the share is for the outcomes. */
  public SessionCommand.Limits limits() {
    long half = Math.min(Integer.MAX_VALUE, sessions.lastingLimit() / 2);
    return new SessionCommand.Limits(
        node.limit("client sessions", Math.max(MIN_SESSIONS, (int) half / SESSION_BYTES)),
        node.limit("client outcomes", Math.max(MIN_OUTCOMES, (int) half / OUTCOME_BYTES)),
        node.limit("client session millis", (int) GroupRequest.Session.TIMEOUT.toMillis()));
  }

  /** Returns how many request ids the group may keep after a caller's next one. */
  public int retainedRequestIds() {
    int configured = node.settings().retainedRequestIds();
    long held = requestIds.held();
    long limit = requestIds.lastingLimit();
    int fitting =
        held <= limit
            ? configured
            : Math.max(MIN_REQUEST_IDS, (int) ((double) requestIdCount * limit / held));
    if (fitting < Math.min(configured, requestIdCount)) {
      warnings.warn(
          log,
          "{}: keeping {} request ids instead of retainedRequestIds ({}), because they exceed the"
              + " group's share of memoryBytes; raise that, or lower retainedRequestIds",
          node,
          fitting,
          configured);
    }
    return Math.min(configured, fitting);
  }

  void close() {
    sessions.close();
    requestIds.close();
  }
}
