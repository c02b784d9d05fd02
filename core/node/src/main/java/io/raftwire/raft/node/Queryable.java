// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RaftGroup;
import org.jspecify.annotations.Nullable;

/**
 * A {@link StateMachine} whose queries are data, so that a {@link RaftGroup} can send them across
 * the network.
 *
 * @param <Q> the query type
 * @param <V> the type of a query's result
 */
public interface Queryable<Q, V extends @Nullable Object> {

  /**
   * Runs a query on the apply thread, between two commands. It must not change the state, since it
   * has no log entry and runs on one replica. The result is encoded before the next command, so it
   * may be a part of the state.
   *
   * @throws CommandRejectedException to reject the query
   * @throws Exception anything else also fails only this query
   */
  V query(Q query) throws Exception;
}
