// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.node.StateMachine;

/**
 * Creates the state machines of a {@link io.raftwire.raft.host.RaftHost}. A bean of this type gives
 * the application a host.
 *
 * @param <S> the state machines' type
 */
@FunctionalInterface
public interface StateMachineFactory<S extends StateMachine<?, ?>> {

  /**
   * Returns a new instance in its initial state. Called on an apply thread at each start of a
   * group, concurrently for different groups. For a {@link JsonStateMachine}, it is also called
   * once for the group 0 while the application starts, to check the state.
   */
  S create(long group);
}
