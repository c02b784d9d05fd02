// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A further type of state machine on a {@link RaftHost}, and the groups that have it. Register it
 * with {@link RaftHostBuilder#groupType}, create its groups through {@link RaftHost#admin}, and
 * reach them through {@link RaftHost#group(long, Codecs)}.
 *
 * <pre>{@code
 * GroupType<String, String, Metadata> metadata =
 *     new GroupType<>(group -> group == 0, group -> new Metadata(), Codec.STRING, Codec.STRING);
 * var host = builder.groupType(metadata).build(); // all other ids have the builder's type
 * host.start().block();
 * host.admin().createGroup(0).block(); // once the cluster is founded
 * RaftGroup<String, String, ?, ?> handle = host.group(0, metadata.codecs());
 * }</pre>
 *
 * @param groups whether a group id has this type. It must be quick, and must give the same result
 *     on all hosts and after restarts, since the type is not stored. Called on any thread.
 * @param stateMachines returns a new instance for a group id, as in {@link RaftHost#builder}
 * @param codecs those of the state machines, which must be {@link Queryable} if they have queries
 * @param <C> the command type
 * @param <R> the result type
 * @param <S> the state machines' type
 */
public record GroupType<C, R extends @Nullable Object, S extends StateMachine<C, R>>(
    LongPredicate groups, LongFunction<S> stateMachines, Codecs<C, R, ?, ?> codecs) {

  /** Checks that no component is null. */
  public GroupType {
    Objects.requireNonNull(groups, "groups");
    Objects.requireNonNull(stateMachines, "stateMachines");
    Objects.requireNonNull(codecs, "codecs");
  }

  /** Creates a type without queries, given the codecs of its commands and their results. */
  public GroupType(
      LongPredicate groups, LongFunction<S> stateMachines, Codec<C> commands, Codec<R> results) {
    this(groups, stateMachines, Codecs.withoutQueries(commands, results));
  }
}
