// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.CheckReturnValue;
import io.raftwire.MemberId;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.InvalidRequestIdException;
import io.raftwire.raft.client.RequestException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One member of a replicated service.
 *
 * <pre>{@code
 * RaftNode<Long, Long, Sum> node =
 *     RaftNode.builder(new Sum(), Codec.LONG, Codec.LONG)
 *         .directory(Path.of("data"))
 *         .url("https://a:2380")
 *         .initialMembers("https://a:2380,https://b:2380,https://c:2380")
 *         .transport(RaftHttpTransport.factory(http -> http.tls(PeerTls.fromSecret(file))))
 *         .build();
 * node.start().block();
 * node.found().block(); // once per deployment, on one member
 * node.propose(5L).then(node.read(Sum::value)).block();
 * }</pre>
 *
 * <p>{@link RaftReplica} describes the threads and errors.
 *
 * @param <C> the command type
 * @param <R> the result type
 * @param <S> the state machine's type
 */
public interface RaftNode<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    extends RaftReplica<C, R, S> {

  /**
   * Returns a builder of a node whose id is generated and kept in its directory.
   *
   * @param stateMachine a new instance in its initial state, used by this node only
   * @param commands encodes commands for the log
   * @param results encodes the results that are stored for retried proposals
   */
  static <C, R extends @Nullable Object, S extends StateMachine<C, R>>
      RaftNodeBuilder<C, R, S> builder(S stateMachine, Codec<C> commands, Codec<R> results) {
    return new RaftNodeBuilder<>(null, stateMachine, Codecs.withoutQueries(commands, results));
  }

  /** Returns a builder of a node with a generated id, whose clients can send queries. */
  static <
          C,
          R extends @Nullable Object,
          Q,
          V extends @Nullable Object,
          S extends StateMachine<C, R> & Queryable<Q, V>>
      RaftNodeBuilder<C, R, S> builder(S stateMachine, Codecs<C, R, Q, V> codecs) {
    return new RaftNodeBuilder<>(null, stateMachine, codecs);
  }

  /**
   * Returns a builder of a node with a given id. A cluster never uses an id twice, so a member that
   * was removed or has lost its directory needs a new one.
   *
   * @param id this member's id, not 0
   */
  static <C, R extends @Nullable Object, S extends StateMachine<C, R>>
      RaftNodeBuilder<C, R, S> builder(
          MemberId id, S stateMachine, Codec<C> commands, Codec<R> results) {
    return new RaftNodeBuilder<>(
        Objects.requireNonNull(id, "id"), stateMachine, Codecs.withoutQueries(commands, results));
  }

  /** Returns a builder of a node with a given id, whose clients can send queries. */
  static <
          C,
          R extends @Nullable Object,
          Q,
          V extends @Nullable Object,
          S extends StateMachine<C, R> & Queryable<Q, V>>
      RaftNodeBuilder<C, R, S> builder(MemberId id, S stateMachine, Codecs<C, R, Q, V> codecs) {
    return new RaftNodeBuilder<>(Objects.requireNonNull(id, "id"), stateMachine, codecs);
  }

  /**
   * Founds the cluster with its {@linkplain RaftNodeBuilder#initialMembers initial members}, like
   * {@code raftwire-admin init}. Call it once per deployment, on a started initial member. It may
   * be repeated, also on several members at a time or after a crash, and does nothing if the
   * cluster exists.
   *
   * <p>Do not call it at each start. If all initial members have lost their directories, it would
   * found an empty cluster where a restore is needed.
   *
   * @return completes when the cluster exists, possibly before it has a leader. Fails with {@code
   *     TIMEOUT} unless all initial members respond within the request timeout. Fails with {@code
   *     REJECTED} if this is no initial member, or if a living cluster has contacted one of them.
   */
  @CheckReturnValue
  Mono<Void> found();

  /**
   * Proposes a command that the caller may retry, on any member and after restarts. A repeated id
   * returns the first result without applying the command again. That holds for 30 s, and then as
   * long as the id is among the latest {@link RaftNodeBuilder#retainedRequestIds}. While the memory
   * is full of younger ids, a new one fails with {@code OVERLOADED}. With a different command, it
   * fails with a {@link io.raftwire.raft.client.RequestIdReusedException}.
   *
   * <p>A rejection is stored under the id too, so a rejected command needs a new id. If the members
   * have different values of {@code retainedRequestIds}, the lowest one among the proposing members
   * applies.
   *
   * @param requestId unique in the cluster, such as a UUID; well-formed text of 1 to 256 bytes in
   *     UTF-8, or the proposal fails with an {@link InvalidRequestIdException}
   */
  @CheckReturnValue
  Mono<R> propose(String requestId, C command);

  /**
   * Proposes commands that are applied in order and at most once each, through this process's
   * handle of the group. {@link io.raftwire.raft.client.RaftGroup#proposeAll} has the guarantees.
   *
   * @return the results in order, as the result codec decodes them. It also fails if a single node
   *     or a host terminates while the producer is idle. On a host, it outlives this replica, like
   *     the handle.
   */
  @CheckReturnValue
  Flux<R> proposeAll(Publisher<? extends C> commands);

  /**
   * Asks the leader for every member's role, lag and last contact. It takes one request, writes
   * nothing, and does not wake a quiescent group.
   *
   * @return the leader's view. If this member knows no leader, or the one request fails or times
   *     out, its own view without a leader. Fails only if this node is not running.
   */
  @CheckReturnValue
  Mono<ClusterStatus> clusterStatus();

  /**
   * Sets the {@linkplain StateMachine.Context#time replicated time} back to the clocks of a
   * majority, if it is more than a second ahead of them. Use it after most clocks were wrong, once
   * they are right again. The state stays, and so do its deadlines: those that were computed from
   * the wrong time fire correspondingly late. It may be called on any member, and may be repeated.
   *
   * @return completes when the leader's time is not ahead. Fails with a {@link RequestException} if
   *     there is no leader, or no majority of the voters whose clocks agree within a second.
   */
  @CheckReturnValue
  Mono<Void> resetTime();

  /**
   * Declares this member's present state to be the right one, whatever the majority has. <b>Each
   * member with another state then serves nothing,</b> until it has this one. Use it after a
   * deliberate change that a replay shows, or if no majority agrees; see {@link
   * StateMachine#stateDigest}. The members that have this state take a snapshot and discard their
   * logs, so that a rebuilt member copies it. Their feeds lose their history.
   *
   * @return completes when the leader has applied the decision. Fails with a {@link
   *     RequestException} if there is no leader, or if this member has no digest.
   */
  @CheckReturnValue
  Mono<Void> acceptState();

  /**
   * Returns the operations on the cluster's members. On a {@code RaftHost}, only the leadership can
   * be transferred here, because the host's methods place the replicas.
   */
  Membership membership();

  /**
   * Writes a backup, from which the admin tool's {@code restore} founds a new cluster. It has the
   * state and the request ids at one index, with every command that any member acknowledged before
   * the subscription. Any member that reaches a quorum can write one, in constant memory, while
   * commands continue. It takes a snapshot unless the latest one is recent enough.
   *
   * <p>Restore the file into the empty directory of one stopped initial member, with the admin tool
   * or {@code RaftFiles.restore}. A damaged file is refused before the directory is created. At its
   * next start, that member founds a new cluster, which the others join with empty directories.
   *
   * <ul>
   *   <li>The restored member waits if it finds a living cluster or another backup at the initial
   *       URLs. It then founds the cluster only once all other initial members run with empty
   *       directories, because a silent cluster may still live.
   *   <li>A restored member whose URL is not among the initial members never joins them, so a
   *       rehearsal can run beside the live cluster. With given ids, it also needs another id,
   *       unless its directory is a forced copy.
   *   <li>The new cluster filters only the retries of the commands in the backup. It applies the
   *       retry of a lost command as a new one.
   * </ul>
   *
   * <p>A member that finds its snapshot damaged, in a backup or a transfer, logs a warning and
   * takes a new one. If its store shares the damaged file through a hard link, the state itself is
   * damaged, and the member terminates.
   *
   * @param file in an existing directory, preferably on another volume than the log. A tenth of
   *     that volume stays free, but no more than 256 MiB. The file appears, or replaces an existing
   *     file, only when it is complete. Until then its name has the suffix {@code .<id>.tmp}; a
   *     failure or cancellation deletes that file, but a crash does not.
   * @return completes when the file is durable. Fails like {@link #readIndex} and {@link
   *     #snapshot}, or with a {@code RaftwireException} if the file cannot be written.
   */
  @CheckReturnValue
  Mono<Void> backup(Path file);
}
