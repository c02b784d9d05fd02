// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Runs replicas of many Raft groups with one port, one write-ahead log, a fixed number of threads
 * and one memory budget. Each replica is an ordinary {@link RaftNode} with its own members.
 *
 * <pre>{@code
 * RaftHost<Long, Long, Sum> host =
 *     RaftHost.builder(group -> new Sum(), Codec.LONG, Codec.LONG)
 *         .directory(Path.of("data"))
 *         .url("http://a:2380")
 *         .initialMembers("http://a:2380,http://b:2380,http://c:2380")
 *         .transport(RaftHttpTransport::multiplex)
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
 * chosen is <i>pinned</i>: its replicas leave only a host that is dead or being removed. The
 * replacement of a dead replica unpins it. The hosts never force a group, and never lower its
 * number of replicas.
 *
 * <p><b>Ids.</b> A group id is 0 to {@link Long#MAX_VALUE}. A replica's member id has its host's id
 * in the low 48 bits, see {@link #hostOf}. The high 16 bits are 0 for the founders of a group, and
 * count its later members.
 *
 * <p><b>Threads.</b> As for {@link RaftNode}: methods may be called from any thread and do not
 * block, and publishers are cold. The operations fail with a {@link RequestException} unless the
 * host is running.
 *
 * <p><b>Errors.</b> A failure of the log stops the host. A failure of a state machine stops its
 * group only, which {@link #startGroup} can start again. A host deletes a replica only when the
 * catalog has no place for it.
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
   * Returns a view of this host for the groups of a further type. A host and its views differ only
   * in the methods that return groups or nodes. Each of those covers the groups of its own type:
   * {@link #replica} and {@link #replicas} omit the others, and the operations fail for them with
   * an {@link IllegalArgumentException}.
   *
   * @throws IllegalArgumentException if the type was not passed to {@link
   *     RaftHostBuilder#groupType}
   */
  <D, T extends @Nullable Object, M extends StateMachine<D, T>> RaftHost<D, T, M> ofType(
      GroupType<D, T, M> type);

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
   * that host's replicas.
   *
   * @return fails with a {@link RaftwireException} if the directory is in use, is damaged or
   *     belongs to another host. Nothing is left open then.
   */
  Mono<Void> start();

  /**
   * Founds the cluster of hosts with its catalog, once per deployment, like {@link RaftNode#found}.
   */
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
   * ready}, not even that of the catalog. {@link #placements} has the health of the groups.
   */
  boolean isReady();

  /**
   * Returns the URLs of all hosts by id, according to this host's copy of the catalog. A lost host
   * is listed until its replicas have other places.
   */
  Map<MemberId, PeerUrls> hosts();

  /** Returns all groups of all hosts by id, according to this host's copy of the catalog. */
  Map<Long, Placement> placements();

  /** Returns the zones of the hosts that have reported one since this host's start, by id. */
  Map<MemberId, String> zones();

  /**
   * Returns the running moves of all hosts, and then the next ones, as this host sees them. It is
   * empty once every replica is in its place. It lists at most 100 moves that wait for their turn,
   * and 100 that cannot start. The call takes time in proportion to the number of groups.
   */
  List<Move> moves();

  /**
   * Creates a group on live hosts that have disk space: in different zones, and on the hosts with
   * the fewest replicas. Call it once, on any host; the replicas appear on the others. If the group
   * exists, it is only started. Does not wait for the group's leader; requests do.
   *
   * @return the group's {@linkplain #group handle}, wherever its replicas are. Fails with a {@link
   *     RequestException} whose reason is {@code REJECTED} if too few hosts are live and have space
   *     for its {@linkplain RaftHostBuilder#replicas replicas}. Fails with an {@link
   *     IllegalArgumentException} if the group was deleted, and like {@link RaftNode#start}.
   */
  <Q, V extends @Nullable Object> Mono<RaftGroup<C, R, Q, V>> createGroup(long group);

  /**
   * Creates a pinned group like {@link #createGroup(long)}, on the {@link #hosts} with the given
   * ids. A majority of those must be live and have disk space.
   */
  <Q, V extends @Nullable Object> Mono<RaftGroup<C, R, Q, V>> createGroup(
      long group, Set<MemberId> hosts);

  /**
   * Founds a group on this host, with its state and request ids in a backup. It then gets as many
   * replicas as it had. {@link BackupInfo#verify} checks a whole file and lists its groups.
   *
   * @param group one that was never created, or was deleted
   * @param backup on the file system provider of the host's directory
   * @return the running node. If the backup lacks the group, or the group's part is damaged, it
   *     fails with a {@link RaftwireException} and stores nothing. If the group does not fit on
   *     this host, it fails with a {@link RequestException} whose reason is {@code REJECTED}.
   */
  Mono<RaftNode<C, R, S>> restoreGroup(long group, Path backup);

  /**
   * Founds all groups of a backup that this cluster lacks, of any type, like {@link #restoreGroup}.
   * Those are the {@linkplain #omittedGroups omitted} ones, and those that were never created.
   * Existing and deleted groups stay as they are, so repeat the call after a failure. A group that
   * does not fit on this host waits, without a timeout, until replicas have moved away; {@link
   * #moves} lists it meanwhile.
   *
   * @return the groups that this call has founded, in order
   */
  Mono<Set<Long>> restoreGroups(Path backup);

  /**
   * Returns the groups that a restored backup has omitted, in order, according to this host's copy
   * of the catalog. Each needs an operator, who restores it from another backup or deletes it.
   * Until then it cannot be created, and a backup of all groups fails.
   */
  Set<Long> omittedGroups();

  /**
   * Makes this host's replica the only member of a group that has lost its majority for good. The
   * group gets a new cluster id and then further replicas. The commands that did not reach this
   * replica are lost to the group. The other hosts set their replicas aside, in {@code
   * ended/GROUP-CLUSTER} within their directories.
   *
   * @param ended the group's current {@link Placement#cluster}, so that the call works only once
   * @return the running node. Fails with an {@link IllegalArgumentException} if the group has
   *     another cluster id or no replica here, and with a {@link RaftwireException} if a majority
   *     of the group is running, if one of its hosts neither responds nor is known to be down, or
   *     if this replica has yet to receive its own admission, or was removed. Nothing changes then.
   *     After an indeterminate {@link RequestException}, the force may still take effect later.
   */
  Mono<RaftNode<C, R, S>> forceGroup(long group, ClusterId ended);

  /**
   * Deletes a group on all hosts. A host that is down deletes its replica when it returns. Only
   * {@link #restoreGroup} can use the id again.
   */
  Mono<Void> deleteGroup(long group);

  /** Gives a group a replica on a further host, like {@link #moveReplica}. */
  Mono<Void> addReplica(long group, MemberId to);

  /**
   * Removes a group's replica from a host, like {@link #moveReplica}, unless it is the only one.
   */
  Mono<Void> removeReplica(long group, MemberId from);

  /**
   * Moves a group's replica to a host that has none. The new replica votes before the former one is
   * removed. Once the catalog has the change, the hosts complete it, even if the caller cancels or
   * its host stops. The call pins the group, and may be repeated. If the new host is dead or being
   * removed, a later change takes the replica elsewhere, or leaves it where it was.
   *
   * @return completes when the group has taken this change and all later ones. That needs a quorum
   *     of the group and the new host, and has no timeout. Fails with a {@link RequestException} if
   *     the group then still has a replica on {@code from}, or has none on {@code to}.
   */
  Mono<Void> moveReplica(long group, MemberId from, MemberId to);

  /** Lets the hosts balance a pinned group again. */
  Mono<Void> unpinGroup(long group);

  /**
   * Moves all replicas of a running or lost host to other hosts, a few at a time, and then removes
   * it. The host then terminates with a {@link MemberRemovedException}, also after each further
   * start, until it is {@linkplain #admitHost(MemberId) admitted}. It also removes a host that has
   * joined but never caught up. {@link #moves} shows the progress.
   *
   * <p>If the caller cancels or fails, the host is still drained but not removed. Repeat the call
   * then, or call {@link #cancelRemoval}.
   *
   * @return completes when the host is removed, or at once if it was removed earlier. The moves
   *     have no timeout. Fails with an {@link IllegalArgumentException} if too few hosts would
   *     remain for the replicas of a group, or the removal is cancelled, and with a {@link
   *     RequestException} if the catalog needs the host's vote because others are down.
   */
  default Mono<Void> removeHost(MemberId former) {
    return removeHost(former, false);
  }

  /**
   * Like {@link #removeHost(MemberId)}, but may remove the replicas that no other host can take.
   * Their groups get them back when a further host joins.
   */
  Mono<Void> removeHost(MemberId former, boolean allowFewerReplicas);

  /**
   * Cancels the removal of a host, if one has begun. The running moves complete, and the host then
   * gets replicas like a new one.
   *
   * @return fails with an {@link IllegalArgumentException} if the removal has reached its last step
   */
  Mono<Void> cancelRemoval(MemberId host);

  /**
   * Like {@link #removeHost(MemberId)}, but moves the replicas to one host, unless that has the
   * group already.
   */
  Mono<Void> replaceHost(MemberId former, MemberId successor);

  /**
   * Lets a removed host join again at its next start, with its old or an empty directory. Until
   * then, its id and its URLs are refused. A further removal needs a further admission.
   *
   * @param former the id that the host's {@link MemberRemovedException} names
   * @return completes when the host may join. It fails with an {@link IllegalArgumentException} if
   *     the host is not removed or is admitted already, and with a {@link RequestException} if the
   *     catalog has no quorum.
   */
  Mono<Void> admitHost(MemberId former);

  /** Like {@link #admitHost(MemberId)}, for the hosts that were removed at one of these URLs. */
  Mono<Void> admitHost(PeerUrls urls);

  /**
   * Writes a backup of all groups of all hosts, like {@link #backup(Path, Set)}. It needs the
   * catalog's quorum, and fails while there are {@linkplain #omittedGroups omitted groups}.
   */
  Mono<Void> backup(Path file);

  /**
   * Writes one backup of some groups of any type, like {@link RaftNode#backup}. Each group is
   * consistent by itself; they are captured one after the other. This host streams a group that is
   * elsewhere from a host that runs it, and turns to another replica if that one fails. The file
   * also names the groups that it {@linkplain #omittedGroups omits}.
   *
   * @return also fails with an {@link IllegalArgumentException} if there is no group, or one does
   *     not exist, and with a {@link RequestException} that names the groups which no replica has
   *     delivered. No file is replaced then.
   */
  Mono<Void> backup(Path file, Set<Long> groups);

  /**
   * Returns this host's node of a group, which it starts with a new state machine unless it is
   * running. That includes a group that another host has just created.
   *
   * @return the running node. Fails with an {@link IllegalArgumentException} if the group has no
   *     replica here, and like {@link RaftNode#start}.
   */
  Mono<RaftNode<C, R, S>> startGroup(long group);

  /** Stops a group like {@link RaftNode#stop}, if it is running, and keeps its data. */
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
   * Returns this host's replica of a group, if it has one that is running. Use it for what only a
   * replica can do, such as a query that is a lambda. The replica may move to another host.
   */
  Optional<RaftNode<C, R, S>> replica(long group);

  /** Returns an immutable copy of this host's running replicas, ordered by group. */
  Map<Long, RaftNode<C, R, S>> replicas();

  /** Returns an immutable, ordered copy of the ids of the stored groups, running or not. */
  Set<Long> storedGroups();

  /**
   * Transfers the leaderships to other hosts, stops all groups, and closes the transport and the
   * directory. Otherwise like {@link RaftNode#stop}.
   */
  Mono<Void> stop();

  /** Stops like a crash, for tests: without leadership transfers and without syncing. */
  Mono<Void> kill();

  /**
   * Terminates once the host has released its resources: normally after {@link #stop}, otherwise
   * with the fatal error, such as a failed fsync. That includes an error during the shutdown. See
   * also {@link RaftNode#onTermination}.
   */
  Mono<Void> onTermination();
}
