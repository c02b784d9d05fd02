// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import io.raftwire.CheckReturnValue;
import io.raftwire.MemberId;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.RaftReplica;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raftpb.ConfChange;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A member of a {@link ForeignCluster}. It sends no control requests, so it has no client sessions
 * and retries, no leases, no priorities of other members, and no check of an empty directory. A
 * snapshot is one file that is transferred as it is.
 *
 * <p>It has no request ids, application versions, {@link Membership} or {@code proposeAll}. If
 * {@code maxCommandBytes} exceeds 14 MiB, give all members the same value, as with etcd's {@code
 * --max-request-bytes}. The member can be ready for a moment before it learns that it lags.
 */
public interface ForeignNode<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    extends RaftReplica<C, R, S> {
  /**
   * Proposes a configuration change once, without the safety checks of {@link Membership}.
   *
   * @param change the node replaces its {@code id}
   * @return the entry's index, once it is applied on this member. Fails with what {@link
   *     MemberFormat#read(ConfChange, Members)} throws, or with {@code REJECTED} if this member
   *     leads and another change is pending.
   */
  @CheckReturnValue
  Mono<Long> proposeConfChange(ConfChange change);

  /** Transfers the leadership like {@link Membership#transferLeadership}. */
  @CheckReturnValue
  Mono<Void> transferLeadership(MemberId to);
}
