// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import io.raftwire.InternalApi;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call that has changed the state machine: a command, or a deadline that has fired; see {@link
 * RaftGroup#applied}.
 *
 * <p><b>A copy of the state machine that {@linkplain #replay replays} these in order goes through
 * the same states as the replica's.</b> It must start from the state before the first one.
 *
 * @param position that of the call's {@code StateMachine.Context}; unique in the group, and
 *     increasing with gaps
 * @param term the term of its log entry
 * @param time the replicated time of the call
 * @param rulesVersion the version of the rules that the call has followed
 * @param command the decoded command; empty for a call of {@code StateMachine.onDeadline}
 * @param result what the state machine returned; null for a deadline, and in a feed that starts at
 *     a position
 */
public record Applied<C, R extends @Nullable Object>(
    long position,
    long term,
    Instant time,
    int rulesVersion,
    Optional<C> command,
    @Nullable R result) {

  /** What can repeat a call. Every {@code StateMachine} is one. */
  public interface Mirror<C> {

    /** Repeats a call, on the calling thread. */
    void mirror(Applied<? extends C, ?> call) throws Exception;
  }

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public Applied {}

  /**
   * Repeats the call on another state machine, and flushes it, on the calling thread.
   *
   * @throws Exception whatever that state machine throws
   */
  public void replay(Mirror<? super C> mirror) throws Exception {
    mirror.mirror(this);
  }
}
