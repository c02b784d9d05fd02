// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.StateMachine;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The service that a run replicates.
 *
 * @param stateMachines creates a state machine for each start of a node
 * @param nextRelease does so after an upgrade, or is null if there is none
 * @param commands encodes commands
 * @param results encodes results
 * @param workload returns the next command
 * @param state returns a comparable view of the state
 * @param realFiles whether the state machine needs paths on the default file system
 * @param mayReadClock whether the search for calls of the system's clocks is omitted
 */
public record Application<C, R extends @Nullable Object, S extends StateMachine<C, R>>(
    Supplier<S> stateMachines,
    @Nullable Supplier<? extends S> nextRelease,
    Codec<C> commands,
    Codec<R> results,
    Function<RandomGenerator, C> workload,
    Function<S, Object> state,
    boolean realFiles,
    boolean mayReadClock) {

  /** Returns a command that makes a built-in state machine set, renew or cancel a deadline. */
  public static ByteString timer(RandomGenerator random, long millis) {
    return HashChain.timer(random.nextInt(HashChain.TIMERS), millis);
  }

  /** Picks one of the built-in applications. */
  public static Application<?, ?, ?> builtIn(RandomGenerator random) {
    return builtIn(random, 0);
  }

  /** Picks a built-in application whose state has at least a number of bytes. */
  public static Application<?, ?, ?> builtIn(RandomGenerator random, int bytes) {
    int kind = random.nextInt(4);
    return of(
        () ->
            kind < 2
                ? new HashChain(kind == 1, bytes)
                : new HashChain.Durable(kind == 3, false, bytes));
  }

  /** Returns a built-in application with a store of at least a number of bytes. */
  public static Application<?, ?, ?> durable(boolean directorySnapshot, int bytes) {
    return of(() -> new HashChain.Durable(true, directorySnapshot, bytes));
  }

  private static Application<?, ?, ?> of(Supplier<HashChain> stateMachines) {
    return new Application<ByteString, @Nullable ByteString, HashChain>(
        stateMachines,
        () -> stateMachines.get().withNewRules(),
        Codec.BYTES,
        Codec.BYTES,
        HashChain::command,
        HashChain::state,
        false,
        true);
  }
}
