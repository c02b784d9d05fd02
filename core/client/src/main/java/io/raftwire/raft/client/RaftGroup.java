// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The handle of a group. A command, a query and a watch mean the same on a replica, on another host
 * and in a {@link RaftClient}:
 *
 * <pre>{@code
 * RaftGroup<Command, Result, Query, Integer> jobs = host.group(7); // or client.group(7)
 * jobs.propose(new Add("a")); // applied at most once, also across a failover
 * jobs.read(new Size());      // linearizable
 * jobs.watch(new Size());     // continues on another replica, and never goes back
 * }</pre>
 *
 * <p>Methods may be called from any thread, and none blocks. Their publishers are cold. They signal
 * on a host's results thread, or on a client's event loop or worker, so a subscriber must not
 * block. They try other replicas until the request timeout, also if a host is full. Only an
 * overloaded group refuses them at once with {@code OVERLOADED}. They fail with:
 *
 * <ul>
 *   <li>a {@link CommandRejectedException} with the message of the state machine's rejection;
 *   <li>a {@link RequestException}, whose {@link RequestException#isIndeterminate} holds for all
 *       attempts together;
 *   <li>an {@link AccessDeniedException}, an {@link UnknownGroupException}, a {@link
 *       CommandTooLargeException}, or an {@link IllegalArgumentException} for what a codec refuses;
 *   <li>a {@link io.raftwire.RaftwireException} if a query throws any other exception.
 * </ul>
 *
 * @param <C> the command type
 * @param <R> the type of a command's result
 * @param <Q> the query type
 * @param <V> the type of a query's result
 */
public interface RaftGroup<C, R extends @Nullable Object, Q, V extends @Nullable Object> {

  /** Returns the group's id. */
  long id();

  /**
   * Proposes a command. One call is one command, which is applied at most once, however often its
   * {@code Mono} is subscribed and whichever connection, leader or replica fails. A subscription
   * after a failure tries again, and one after a result gets the same result. If the outcome can no
   * longer be known, the reason is {@code RESULT_UNAVAILABLE}, and the command is never applied
   * again (Raft thesis, section 6.3).
   *
   * @return the result; empty if that is null
   */
  Mono<R> propose(C command);

  /**
   * Proposes a command that may be repeated by another call, for example after this process has
   * restarted. A repetition gets the first outcome, also if that is a rejection. Another command
   * with that id fails with a {@link RequestIdReusedException}. Each authenticated principal has
   * ids of its own.
   *
   * @param requestId 1 to 256 bytes in UTF-8, or the command fails with an {@link
   *     InvalidRequestIdException}. The group remembers the latest ones by count.
   */
  Mono<R> propose(String requestId, C command);

  /** Runs a linearizable query, without a log entry. Empty if its result is null. */
  default Mono<V> read(Q query) {
    return read(ReadConsistency.LINEARIZABLE, query);
  }

  /**
   * Runs a query. Successive {@code STALE} ones may run on different replicas, and so may go back.
   */
  Mono<V> read(ReadConsistency consistency, Q query);

  /**
   * Emits the result of a query now, and again when it changes. The first value on each replica is
   * linearizable, so the values never go back. A slow subscriber gets the latest value. The flux
   * fails if no replica serves it for the request timeout, or if the result is null. Only an
   * operator who forces or restores the group sets its state back, and with it the values.
   */
  Flux<V> watch(Q query);
}
