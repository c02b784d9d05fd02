// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.InternalApi;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A call that has changed the state machine: a command, or a deadline that has fired; see {@link
 * RaftReplica#applied()}.
 *
 * <p><b>A copy of the state machine that {@linkplain #replay replays} these in order goes through
 * the same states as the replica's.</b> It must start from the state before the first one.
 *
 * @param position the {@link StateMachine.Context#position} of the call
 * @param term the term of its log entry
 * @param time the {@link StateMachine.Context#time} of the call
 * @param command the decoded command; empty for a call of {@link StateMachine#onDeadline}
 * @param result what the state machine returned; null for a deadline, and if the command was read
 *     from the log
 */
public record Applied<C, R extends @Nullable Object>(
    long position, long term, Instant time, Optional<C> command, @Nullable R result) {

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
  public void replay(StateMachine<? super C, ?> mirror) throws Exception {
    StateMachine.Context context = new StateMachine.Context(position, term, time, false);
    if (command.isPresent()) {
      mirror.apply(command.get(), context);
    } else {
      mirror.onDeadline(context);
    }
    mirror.flush();
  }
}
