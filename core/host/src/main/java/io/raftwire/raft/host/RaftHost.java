// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host;

import io.raftwire.CheckReturnValue;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.catalog.CatalogView;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Runs replicas of many Raft groups with one port, one write-ahead log, a fixed number of threads
 * and one memory budget. Each replica is an ordinary {@link RaftNode} with its own members.
 *
 * <pre>{@code
 * RaftHost<Long, Long, Sum> host =
 *     RaftHost.builder(group -> new Sum(), Codec.LONG, Codec.LONG)
 *         .directory(Path.of("data"))
 *         .url("https://a:2380")
 *         .initialMembers("https://a:2380,https://b:2380,https://c:2380")
 *         .transport(HttpMultiplexTransport.factory(http -> http.tls(PeerTls.fromSecret(file))))
 *         .build();
 * host.start().block();
 * host.found().block(); // once per deployment, on one host
 * host.createGroup(7).flatMap(group -> group.propose(5L)).block(); // on any host
 * }</pre>
 *
 * <p><b>The catalog.</b> The hosts form one cluster, which replicates a record of all hosts and
 * groups. Every change of a group's hosts goes through it, needs a majority of its voters, and
 * fails with an {@link IllegalArgumentException} if it names an unknown group or host. Up to seven
 * hosts vote, spread over the zones. A running group does not depend on the catalog.
 *
 * <p><b>Placement.</b> The hosts keep each group's number of replicas on live hosts, in different
 * {@linkplain RaftHostBuilder#zone zones}, and evenly spread. A group whose hosts a caller has
 * chosen is <i>pinned</i>: its replicas leave only a host that is dead or being removed. A repair
 * by the planner, or a force, unpins it. The hosts never force a group, and never lower its number
 * of replicas.
 *
 * <p><b>Replicas.</b> The catalog owns a group's members, so a replica's {@link
 * RaftNode#membership} only transfers the leadership. A replica's {@link RaftNode#stop} is the same
 * as {@link #stopGroup}. A message never creates a group. Wait for one operation on a group before
 * you start the next. A busy catalog slows its callers instead of refusing them.
 *
 * <p><b>The shared log.</b> One fsync covers a batch of writes of all groups. From half of {@code
 * maxLogBytes} on, the groups with many old entries take snapshots in turn. A slow read for a
 * lagging replica delays only that replica. A follower may apply a command about one heartbeat
 * interval after the leader. Stale reads and feeds show that delay, but proposals, other reads and
 * {@code awaitApplied} do not.
 *
 * <p><b>Shared links and memory.</b> For each link, the groups share one window of bytes in flight,
 * and take turns when it is full. A stuck group does not hold the window, and a small command goes
 * ahead of large ones. A stuck group's requests fail with {@code OVERLOADED} while the other groups
 * continue. The pending commands of the handles may take another {@code memoryBytes}, and those of
 * one group about a quarter of that.
 *
 * <p><b>Slow hosts.</b> A host that applies commands much more slowly than a peer logs a warning.
 * Whatever its priority, it gives its leaderships to replicas without a backlog, and its pending
 * commands are repeated on other hosts. It may lead again once it has recovered.
 *
 * <p><b>Logging.</b> Events that all groups can have at once, such as elections, are logged at
 * DEBUG. Warnings about invalid messages are rate-limited.
 *
 * <p><b>Ids.</b> A group id is 0 to {@link Long#MAX_VALUE}. A replica's member id has its host's id
 * in the low 48 bits, see {@link #hostOf}. The high 16 bits are 0 for the founders of a group, and
 * count its later members.
 *
 * <p><b>Threads.</b> As for {@link RaftNode}: methods may be called from any thread and do not
 * block, and publishers are cold. The operations fail with a {@link RequestException} unless the
 * host is running.
 *
 * <p><b>Errors.</b> A failure of the log stops the host. A failure of a state machine, its factory
 * or its recovery stops its group only. It is logged, and fails that replica's {@link
 * RaftNode#onTermination}. {@link #startGroup} can start the group again. A host deletes a replica
 * only when the catalog has no place for it.
 *
 * @param <C> the command type
 * @param <R> the result type
 * @param <S> the state machines' type
 */
public interface RaftHost<C, R extends @Nullable Object, S extends StateMachine<C, R>> {

  /** The maximum host id, which is also the mask of the host id in a member id. */
  long MAX_ID = (1L << 48) - 1;

  /**
   * Returns a builder of a host whose id is generated and kept in its directory.
   *
   * @param stateMachines returns a new instance in its initial state for a group id. Called on an
   *     apply thread at each start of a group, concurrently for different groups.
   * @param commands encodes commands for the log
   * @param results encodes the results that are stored for retried proposals
   */
  static <C, R extends @Nullable Object, S extends StateMachine<C, R>>
      RaftHostBuilder<C, R, S> builder(
          LongFunction<S> stateMachines, Codec<C> commands, Codec<R> results) {
    return new RaftHostBuilder<>(null, stateMachines, Codecs.withoutQueries(commands, results));
  }

  /** Returns a builder of a host with a generated id, whose state machines have queries. */
  static <
          C,
          R extends @Nullable Object,
          Q,
          V extends @Nullable Object,
          S extends StateMachine<C, R> & Queryable<Q, V>>
      RaftHostBuilder<C, R, S> builder(LongFunction<S> stateMachines, Codecs<C, R, Q, V> codecs) {
    return new RaftHostBuilder<>(null, stateMachines, codecs);
  }

  /**
   * Returns a builder of a host with a given id.
   *
   * @param id this host's id, 1 to {@link #MAX_ID}
   */
  static <C, R extends @Nullable Object, S extends StateMachine<C, R>>
      RaftHostBuilder<C, R, S> builder(
          MemberId id, LongFunction<S> stateMachines, Codec<C> commands, Codec<R> results) {
    return new RaftHostBuilder<>(
        Objects.requireNonNull(id, "id"), stateMachines, Codecs.withoutQueries(commands, results));
  }

  /** Returns a builder of a host with a given id, whose state machines have queries. */
  static <
          C,
          R extends @Nullable Object,
          Q,
          V extends @Nullable Object,
          S extends StateMachine<C, R> & Queryable<Q, V>>
      RaftHostBuilder<C, R, S> builder(
          MemberId id, LongFunction<S> stateMachines, Codecs<C, R, Q, V> codecs) {
    return new RaftHostBuilder<>(Objects.requireNonNull(id, "id"), stateMachines, codecs);
  }

  /** Returns the id of the host on which a member of a group runs. */
  static MemberId hostOf(MemberId member) {
    Objects.requireNonNull(member, "member");
    return MemberId.of(member.value() & MAX_ID);
  }

  /**
   * Returns this host's id.
   *
   * @throws IllegalStateException if the id was not given, and {@link #start} has not completed
   */
  MemberId id();

  /**
   * Opens the directory, starts the transport, and starts every stored group, also those that were
   * stopped. A group that fails to start is logged and stays stopped. Does not wait for leaders, or
   * longer than the request timeout for any one group. Runs once, and a host cannot be restarted.
   *
   * <p>A host with an empty directory joins the other hosts, or waits until they are {@linkplain
   * #found founded}. If it has the URL or the id of a host that has lost its directory, it gets
   * that host's replicas. After a change of addresses, the hosts find each other through the
   * initial members. The catalog lists a new host only after that has caught up, so wait for {@link
   * #isReady} before you create a group on it or move a replica to it.
   *
   * <p>A host whose directory has a restored backup restores the groups that fit on its volume, and
   * lets the other hosts join. It restores the remaining groups as replicas move away, so a
   * deployment can be restored onto the volumes on which it ran. A group that waits is listed among
   * the moves and the {@linkplain CatalogView#omittedGroups omitted groups}; do not delete it. Its
   * requests wait for a leader, and {@link #createGroup} does not change it. If this host is lost
   * or forced meanwhile, continue with {@link RaftAdmin#restoreGroups}. If a restored group cannot
   * start, the host logs the cause, and keeps {@code raft.backup} if the group still needs it. Fix
   * the cause, and restart the host.
   *
   * @return fails with a {@link RaftwireException} if the directory is in use, is damaged or
   *     belongs to another host. Nothing is left open then.
   */
  @CheckReturnValue
  Mono<Void> start();

  /**
   * Founds the cluster of hosts with its catalog, once per deployment, like {@link RaftNode#found}.
   */
  @CheckReturnValue
  Mono<Void> found();

  /**
   * Returns whether this host should get traffic. It sends no message, so use it as a readiness
   * probe. A rolling update or replacement that waits for it stops no group.
   *
   * <p>A host becomes ready once its replicas vote and have caught up after its start: that of the
   * catalog, and those for which the catalog then has a place. A group does not count while it is
   * {@linkplain GroupHealth#STOPPED stopped}. The host then stays ready while it can serve, also
   * while it gets new replicas or groups fail. It cannot serve while it is stopping, it is short of
   * disk space, its write-ahead log hangs, or none of its replicas is {@linkplain NodeStatus#ready
   * ready}, not even that of the catalog. {@link #catalog} has the health of the groups.
   */
  boolean isReady();

  /** Returns this host's view of all hosts and groups, their health and their moves. */
  CatalogView catalog();

  /**
   * Returns the operations of an operator, such as moving a replica or taking a backup. They run on
   * this host without a connection, and signal on its results threads. The instance may be kept,
   * also across a force.
   */
  RaftAdmin admin();

  /**
   * Creates a group on live hosts that have disk space: in different zones, and on the hosts with
   * the fewest replicas. Call it once, on any host; the replicas appear on the others. If the group
   * exists, it is only started. Does not wait for the group's leader; requests do.
   *
   * @return the group's {@linkplain #group handle}, wherever its replicas are. Fails with a {@link
   *     RequestException} whose reason is {@code REJECTED} if too few hosts are live and have space
   *     for its {@linkplain RaftHostBuilder#replicas replicas}. Fails with an {@link
   *     IllegalArgumentException} if the group was deleted or has a {@linkplain GroupType further
   *     type}, and like {@link RaftNode#start}.
   */
  @CheckReturnValue
  <Q, V extends @Nullable Object> Mono<RaftGroup<C, R, Q, V>> createGroup(long group);

  /**
   * Creates a pinned group like {@link #createGroup(long)}, on the {@linkplain CatalogView#hosts
   * hosts} with the given ids. A majority of those must be live and have disk space.
   */
  @CheckReturnValue
  <Q, V extends @Nullable Object> Mono<RaftGroup<C, R, Q, V>> createGroup(
      long group, Set<MemberId> hosts);

  /**
   * Returns this host's node of a group, which it starts with a new state machine unless it is
   * running. That includes a group that another host has just created.
   *
   * @return the running node, or nothing if it has a {@linkplain GroupType further type}. Fails
   *     with an {@link IllegalArgumentException} if the group has no replica here, and like {@link
   *     RaftNode#start}.
   */
  @CheckReturnValue
  Mono<RaftNode<C, R, S>> startGroup(long group);

  /**
   * Stops a group like {@link RaftNode#stop}, if it is running, and keeps its data. Its entries
   * stay in the host's log. If they take a quarter of the available space, the host can stay short
   * of space until you start or remove that replica.
   */
  @CheckReturnValue
  Mono<Void> stopGroup(long group);

  /**
   * Returns the handle of any group, without a request. It uses this host's replica while that is
   * ready, and otherwise another host's. Its requests fail if the group is unknown.
   *
   * @param <Q> the query type of the group's {@link Codecs}, which the compiler cannot check
   * @param <V> the type of a query's result, likewise
   */
  <Q, V extends @Nullable Object> RaftGroup<C, R, Q, V> group(long group);

  /**
   * Returns the handle of a group that has a {@linkplain GroupType further type}.
   *
   * @param codecs must match those of the group's type, which the host cannot check
   */
  <D, T extends @Nullable Object, Q, V extends @Nullable Object> RaftGroup<D, T, Q, V> group(
      long group, Codecs<D, T, Q, V> codecs);

  /**
   * Runs a job for each group that this host leads, like {@link RaftNode#whileLeader}. That
   * includes the groups that are created or move here later, but none of a {@linkplain GroupType
   * further type}.
   *
   * <pre>{@code
   * host.whileLeader(group -> relayOutbox(host.group(group))).subscribe();
   * }</pre>
   *
   * @param job returns the job for a group id. It is called on a results thread whenever this host
   *     begins to lead that group, and the job is cancelled when the host stops leading it. If a
   *     job fails, the host logs the error, and calls this again after an election timeout if it
   *     still leads the group. The other groups' jobs continue.
   * @return the elements of all jobs; completes when the host terminates
   */
  @CheckReturnValue
  <T> Flux<T> whileLeader(LongFunction<? extends Publisher<T>> job);

  /**
   * Returns this host's replica of a group, if it has one that is running. Use it for what only a
   * replica can do, such as a query that is a lambda. The replica may move to another host. It is
   * empty for a group of a {@linkplain GroupType further type}.
   */
  Optional<RaftNode<C, R, S>> replica(long group);

  /** Returns an immutable copy of this host's running replicas of the builder's type, in order. */
  Map<Long, RaftNode<C, R, S>> replicas();

  /**
   * Transfers the leaderships to other hosts, stops all groups, and closes the transport and the
   * directory. Otherwise like {@link RaftNode#stop}.
   */
  @CheckReturnValue
  Mono<Void> stop();

  /** Stops like a crash, for tests: without leadership transfers and without syncing. */
  @CheckReturnValue
  Mono<Void> kill();

  /**
   * Terminates once the host has released its resources: normally after {@link #stop}, otherwise
   * with the fatal error, such as a failed fsync. That includes an error during the shutdown. See
   * also {@link RaftNode#onTermination}.
   */
  @CheckReturnValue
  Mono<Void> onTermination();
}
