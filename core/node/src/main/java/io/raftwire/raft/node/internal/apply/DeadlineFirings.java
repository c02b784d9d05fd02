// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fires the deadlines of a state machine. Accessed on the apply thread. */
final class DeadlineFirings {

  private static final Logger log = LoggerFactory.getLogger(DeadlineFirings.class);

  /** The member warns when the same deadline has fired this many times in a row. */
  private static final int SUSPICIOUS_FIRINGS = 100;

  // A later deadline has no representation in milliseconds.
  private static final Instant NEVER = Instant.ofEpochMilli(Long.MAX_VALUE - 1);

  private final NodeContext node;
  private final StateMachine<?, ?> machine;

  // The deadline that has fired last, and how often in a row.
  private long firedMillis;
  private long firings;

  DeadlineFirings(NodeContext node, StateMachine<?, ?> machine) {
    this.node = node;
    this.machine = machine;
  }

  /** Returns when the next deadline is due, or {@link Long#MAX_VALUE}. */
  long nextMillis() throws Exception {
    Instant deadline = machine.nextDeadline().orElse(Instant.MAX);
    if (deadline.isAfter(NEVER)) {
      return Long.MAX_VALUE;
    }
    return deadline.isBefore(Instant.EPOCH) ? 0 : deadline.plusNanos(999_999).toEpochMilli();
  }

  /** Returns false if a command since the leader's decision has removed the deadline. */
  boolean fireIfDue(StateMachine.Context context) throws Exception {
    // A store may buffer that command's change. Batches differ between members, so without this
    // some would see the change and others would not.
    machine.flush();
    long due = nextMillis();
    boolean isDue = due <= context.time().toEpochMilli();
    node.probe("DEADLINE_NOT_DUE", !isDue);
    if (isDue) {
      count(due);
      machine.onDeadline(context);
    }
    return isDue;
  }

  // A deadline that is never removed would otherwise fill the log unnoticed.
  private void count(long due) {
    firings = due == firedMillis ? firings + 1 : 1;
    firedMillis = due;
    if (firings == SUSPICIOUS_FIRINGS) {
      log.warn(
          "{}: onDeadline has been called {} times for the deadline {}, each with a log entry"
              + " (expected: it removes all deadlines up to and including context.time())",
          node,
          firings,
          Instant.ofEpochMilli(due));
    }
  }
}
