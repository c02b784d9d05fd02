// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Charges a replica's {@link Sessions} to its host's budgets, and derives the limits that the
 * commands of its callers carry. A member thus decides as a proposer, and never while it applies.
 *
 * <p>A group may borrow memory for what is in use. What it holds beyond its {@linkplain
 * MemoryBudget.Share#lastingLimit lasting limit} expires within seconds, so idle groups do not take
 * the memory of busy ones. Thread-safe.
 */
public final class SessionBudget {

  /** More request ids might not fit into the header of a snapshot. */
  public static final int MAX_REQUEST_IDS = 1_000_000;

  /** The min time for which a group remembers a request id. */
  public static final int REQUEST_ID_MILLIS = 30_000;

  private static final Logger log = LoggerFactory.getLogger(SessionBudget.class);

  private static final int IDLE_MILLIS = (int) GroupRequest.Session.MIN_TIMEOUT.toMillis();

  // The heap of each item, besides results and the bytes of an id.
  private static final int SESSION_BYTES = 256;
  private static final int OUTCOME_BYTES = 128;
  private static final int REQUEST_ID_BYTES = 220;

  // A group works with these, however many groups share the budgets. The outcomes suffice for the
  // commands that one proposeAll has in flight.
  private static final int MIN_SESSIONS = 16;
  private static final int MIN_OUTCOMES = 256;
  private static final int MIN_REQUEST_IDS = 1000;
  private static final int MIN_RESULT_BYTES = 4096;

  private final NodeContext node;
  private final MemoryBudget.Share results;
  private final MemoryBudget.Share sessions;
  private final MemoryBudget.Share retainedIds;
  private final MemoryBudget.Share recentIds;
  private final LogLimiter warnings;
  private volatile Predicate<ByteString> isKnown = id -> false;
  private volatile int requestIdCount;
  private volatile long bytesPerId = REQUEST_ID_BYTES;
  private long maxResultBytes;

  /** Creates the budget of one replica. */
  public SessionBudget(NodeContext node, HostMemory memory, LogLimiter warnings) {
    this.node = node;
    this.results = memory.results().share();
    this.sessions = memory.sessions().share();
    this.retainedIds = memory.retainedIds().share();
    this.recentIds = memory.recentIds().share();
    this.warnings = warnings;
    this.maxResultBytes = Math.max(MIN_RESULT_BYTES, results.lastingLimit());
  }

  /** Returns the budget of the results as of the latest charge. Called on the apply thread. */
  public long resultBytes() {
    return maxResultBytes;
  }

  /** Sets the charges. Called on the apply thread. */
  public void charge(Sessions stored) {
    results.set(stored.resultBytes());
    maxResultBytes = Math.max(MIN_RESULT_BYTES, results.lastingLimit());

    CallerSessions callers = stored.callers();
    sessions.set(
        (long) SESSION_BYTES * callers.sessionCount()
            + (long) OUTCOME_BYTES * callers.outcomeCount());
    if (callers.takeEvictedEarly()) {
      warnings.warn(
          log,
          "{}: evicting the sessions of clients early, because they exceed the group's share of"
              + " memoryBytes; raise that, or let the callers share fewer clients",
          node);
    }

    RequestIds ids = stored.requestIds();
    isKnown = ids::contains;
    requestIdCount = ids.count();
    bytesPerId = REQUEST_ID_BYTES + ids.idBytes() / Math.max(1, ids.count());
    retainedIds.set(bytesPerId * (ids.count() - ids.surplus()));
    recentIds.set(bytesPerId * ids.surplus());
  }

  /** Returns the limits for a caller's next command. Half of the share is for the outcomes. */
  public SessionCommand.Limits limits() {
    int half = (int) Math.min(Integer.MAX_VALUE, sessions.limit() / 2);
    boolean crowded = sessions.held() > sessions.lastingLimit() / 2;
    return new SessionCommand.Limits(
        node.limit("client sessions", Math.max(MIN_SESSIONS, half / SESSION_BYTES)),
        node.limit("client outcomes", Math.max(MIN_OUTCOMES, half / OUTCOME_BYTES)),
        node.limit("client session millis", crowded ? IDLE_MILLIS : CallerSessions.TIMEOUT_MILLIS));
  }

  /** Returns how many request ids may outlast their min time, after a caller's next one. */
  public int retainedRequestIds() {
    int configured = node.settings().retainedRequestIds();
    long fitting = Math.max(MIN_REQUEST_IDS, retainedIds.lastingLimit() / bytesPerId);
    if (fitting < Math.min(configured, requestIdCount)) {
      warnings.warn(
          log,
          "{}: keeping only {} request ids for more than {} s instead of retainedRequestIds ({}),"
              + " because they exceed the group's share of memoryBytes; raise that, or lower"
              + " retainedRequestIds",
          node,
          fitting,
          REQUEST_ID_MILLIS / 1000,
          configured);
    }
    return (int) Math.min(configured, fitting);
  }

  /** Returns why a command with a request id must not enter the log at present, or null. */
  public @Nullable String findRefusal(ByteString requestId) {
    if (requestId.isEmpty() || !isFullOfRecentIds() || isKnown.test(requestId)) {
      return null;
    }
    String problem =
        "the group remembers each request id for %d s, and has no capacity beyond its %d ids; retry later, or raise memoryBytes"
            .formatted(REQUEST_ID_MILLIS / 1000, requestIdCount);
    warnings.warn(log, "{}: refusing new request ids: {}", node, problem);
    return problem;
  }

  private boolean isFullOfRecentIds() {
    return recentIds.held() > 0
        && requestIdCount > node.limit("min request ids", MIN_REQUEST_IDS)
        && (recentIds.isFull() || requestIdCount > MAX_REQUEST_IDS);
  }

  public void close() {
    results.close();
    sessions.close();
    retainedIds.close();
    recentIds.close();
  }
}
