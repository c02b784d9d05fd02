// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import io.raftwire.CheckReturnValue;
import io.raftwire.raft.CompactedException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The handle of a group. A command, a query and a watch mean the same on a replica, on another host
 * and in a {@link RaftClient}:
 *
 * <pre>{@code
 * RaftGroup<Command, Result, Query, Integer> jobs = host.group(7); // or client.group(7)
 * jobs.propose(new Add("a")); // applied at most once, also across a failover
 * jobs.proposeAll(commands);  // in order, and back-pressured
 * jobs.read(new Size());      // linearizable
 * jobs.watch(new Size());     // continues on another replica, and never goes back
 * jobs.applied(position + 1); // each command once and in order, also across a failover
 * }</pre>
 *
 * <p>Methods may be called from any thread, and none blocks. Their publishers are cold. They signal
 * on a host's results thread, or on a client's event loop or worker, so a subscriber must not
 * block. One that computes for long or spins leaves the event loop for a worker. They try other
 * replicas until the request timeout, also if a host is full. Only an overloaded group or client
 * refuses them at once with {@code OVERLOADED}. They fail with:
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
 * <p>A later {@code onErrorContinue} turns none of these into a success. It reaches only the
 * operators of the producer that is passed to {@link #proposeAll}.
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
  @CheckReturnValue
  Mono<R> propose(C command);

  /**
   * Proposes a command that may be repeated by another call, for example after this process has
   * restarted. A repetition gets the first outcome, also if that is a rejection. Another command
   * with that id fails with a {@link RequestIdReusedException}. Each authenticated principal has
   * ids of its own.
   *
   * @param requestId well-formed text of 1 to 256 bytes in UTF-8, or the command fails with an
   *     {@link InvalidRequestIdException}. The group remembers it for at least 30 s. While the
   *     group's memory is full of younger ids, a new one fails with {@code OVERLOADED}.
   */
  @CheckReturnValue
  Mono<R> propose(String requestId, C command);

  /**
   * Proposes commands that are applied in order and at most once each, also across a failover.
   * Other commands may be applied between them. Many are in flight at a time, as with Kafka's
   * idempotent producer.
   *
   * <p>A busy group or a slow subscriber slows the producer, so the flux never fails with {@code
   * OVERLOADED}. About 256 commands or 4 MiB are taken ahead of the results.
   *
   * <p>After a failure or a cancellation, the commands that reach the state machine are a prefix of
   * the stream, without gaps. That prefix may include commands whose results were not emitted,
   * unless the failure is definite. The prefix may still grow after a cancellation, even after a
   * linearizable read. To resume, call this method again. Number the commands, and let the state
   * machine ignore each one that does not have the next number.
   *
   * <p><b>One call is one stream, so no further subscription repeats a command.</b> A subscription
   * is refused while another one is active, and after one has taken a command from the producer. It
   * then fails with an indeterminate {@link RequestException}, whose reason is {@code
   * RESULT_UNAVAILABLE}, and whose cause is the stream's failure, if any.
   *
   * @param commands requested on the threads that signal commands, results or demand. A producer
   *     that blocks needs {@code subscribeOn}, as it does before {@code flatMap}.
   * @return the results in order, without those that are null. After the earlier results, it fails
   *     with the producer's error, or like {@link #propose(Object)} for the first command that
   *     fails. It times out only if it makes no progress for the request timeout. A {@link
   *     CommandRejectedException} cancels the producer. It follows the results of the commands that
   *     were taken already, of which further ones may have been rejected.
   */
  @CheckReturnValue
  Flux<R> proposeAll(Publisher<? extends C> commands);

  /** Runs a linearizable query, without a log entry. Empty if its result is null. */
  @CheckReturnValue
  default Mono<V> read(Q query) {
    return read(ReadConsistency.LINEARIZABLE, query);
  }

  /**
   * Runs a query. It never goes back in time: it sees each command whose result this handle has
   * emitted before, and all that its earlier queries, watches, feeds and rejections have seen. A
   * {@code STALE} one therefore needs a leader if its replica lacks one of those commands.
   */
  @CheckReturnValue
  Mono<V> read(ReadConsistency consistency, Q query);

  /**
   * Runs a {@code STALE} query that also sees each command that completed more than a max age
   * before. A replica proves that by the last time at which it has asked the leader for such a
   * query, on its own monotonic clock. If that is too long ago, as for its first one, it asks the
   * leader first, and refuses if it has none. While queries keep coming, it asks in the background.
   *
   * @param maxAge at least 0, in whole milliseconds
   * @throws IllegalArgumentException if the max age is negative
   */
  @CheckReturnValue
  Mono<V> readStale(Duration maxAge, Q query);

  /**
   * Runs a linearizable query, and returns its result with the state's position. That starts a copy
   * of the state without a gap, also after a {@link CompactedException}:
   *
   * <pre>{@code
   * group.readWithPosition(new All()).flatMapMany(all -> {
   *   cache.replace(all.value());
   *   return group.applied(all.position() + 1).doOnNext(cache::update);
   * });
   * }</pre>
   */
  @CheckReturnValue
  Mono<Positioned<V>> readWithPosition(Q query);

  /**
   * Emits the result of a query now, and again when it changes. The first value on each replica is
   * linearizable, so the values never go back. A slow subscriber gets the latest value. The flux
   * fails if no replica serves it for the request timeout, or if the result is null. Only an
   * operator who forces or restores the group sets its state back, and with it the values.
   */
  @CheckReturnValue
  Flux<V> watch(Q query);

  /**
   * Returns the group's feed: the commands and deadlines that have taken effect from a position on,
   * and then each new one. <b>It emits each once and in order, through restarts and changes of the
   * leader, or it fails and names the position that is gone.</b> Rejected commands and duplicates
   * are omitted, and there are no results.
   *
   * <p>Any replica serves it, on demand, and it continues on another one by itself. A slow
   * subscriber delays no command. It holds up to two pages of about 256 KiB, or of one larger
   * command each.
   *
   * @param fromPosition 1 for the start, or the position of the last command that was processed, or
   *     that of {@link #readWithPosition}, plus one. Each subscription starts there.
   * @return never completes. Fails with a {@link CompactedException} if no replica has the next
   *     position any more, or if that is from another cluster. Fails with an {@link
   *     AccessDeniedException} unless the client port allows feeds, and like a watch if no replica
   *     serves it for the request timeout.
   * @throws IllegalArgumentException if the position is below 1, or is {@link Long#MAX_VALUE}
   */
  @CheckReturnValue
  Flux<Applied<C, @Nullable Void>> applied(long fromPosition);
}
