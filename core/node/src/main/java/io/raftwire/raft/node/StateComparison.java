// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.InternalApi;
import java.time.Instant;
import java.util.Optional;

/**
 * How a member's state has compared with those of the others; see {@link StateMachine#stateDigest}.
 *
 * @param outcome the result of the latest comparison
 * @param agreedPosition the last {@linkplain Positions position} at which this member had the state
 *     on which a majority agreed, or 0 if none is known
 * @param comparedAt the replicated time of its latest comparison; empty if it has had none since
 *     its start
 */
public record StateComparison(Outcome outcome, long agreedPosition, Optional<Instant> comparedAt) {

  /** That of a member that has yet to start. */
  public static final StateComparison NONE =
      new StateComparison(Outcome.NOT_COMPARED, 0, Optional.empty());

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public StateComparison {}

  /** What is known about a member's state. */
  public enum Outcome {
    /** The state machine returns no digest, so this member cannot be compared. */
    NO_DIGEST,
    /** No command was applied yet, or too few members have had a digest of this one's scheme. */
    NOT_COMPARED,
    /** It had the state of a majority. */
    AGREED,
    /** The states differ, and no majority has the same one. All of these members keep serving. */
    NO_MAJORITY,
    /** It differs from a state on which a majority has agreed, and so serves nothing. */
    DIFFERS
  }

  /** Returns whether the outcome is {@code NO_MAJORITY} or {@code DIFFERS}. */
  public boolean needsOperator() {
    return outcome == Outcome.NO_MAJORITY || outcome == Outcome.DIFFERS;
  }
}
