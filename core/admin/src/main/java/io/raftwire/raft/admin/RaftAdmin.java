// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.raft.admin.internal.DefaultRaftAdmin;
import io.raftwire.raft.catalog.CatalogView;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftReplica;
import io.raftwire.raft.node.internal.serve.AdminService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Administers a running node or host. {@link #connect} reaches one through its peer URL, as the
 * admin tool does, and {@code RaftHost.admin} is that of a host in this process.
 *
 * <pre>{@code
 * var transport = RaftHttpTransport.factory(http -> http.tls(PeerTls.fromSecret(file)));
 * RaftAdmin.connect(transport, PeerUrls.of("https://a:2380"), Duration.ofSeconds(10))
 *     .flatMap(admin -> admin.backup(Path.of("monday.backup"), Set.of(), bytes -> {}))
 *     .block();
 * }</pre>
 *
 * <p>A connected instance is bound to the member and the cluster id that it has found. If the URL
 * later leads to another one, that one refuses every change and backup. On a host, {@link #members}
 * and {@link #status} describe the cluster of hosts unless a {@link #group} is selected, which
 * {@link #snapshot} and {@link #transferLeadership} require. The members of a group change only
 * through {@link #moveReplica} and its like.
 *
 * <p>Instances are immutable and hold no resources. Methods do not block. Publishers are cold, and
 * those of a connected instance signal on the transport's or Reactor's threads; {@code
 * RaftHost.admin} names its own. They fail with an {@link IllegalArgumentException} if they name an
 * unknown group or host, and otherwise with a {@link RaftwireException}; for a change, a {@link
 * RequestException} states whether it may still take effect. Changes may be repeated. A node
 * abandons one when the subscriber cancels or the connection closes. Hosts complete the moves that
 * their catalog has recorded.
 */
public interface RaftAdmin {

  /** The only file from which a host restores groups for a remote caller, within its directory. */
  String GROUPS_BACKUP = AdminService.GROUPS_BACKUP;

  /**
   * Finds the node or host at the first of some URLs that responds.
   *
   * @param transport has the TLS settings of a peer; only its {@link TransportFactory#request} is
   *     used
   * @param timeout for each response, at least a second. Long work takes many responses, so this
   *     does not limit it.
   * @return a {@code Mono} that fails if no URL gives a status. The error of each URL is then a
   *     suppressed exception.
   */
  @CheckReturnValue
  static Mono<RaftAdmin> connect(TransportFactory transport, PeerUrls urls, Duration timeout) {
    return DefaultRaftAdmin.connect(transport, urls, timeout);
  }

  /**
   * Returns an instance for a group that has a replica on this host. It is bound to the group's
   * cluster id, so call this again after the group is forced or restored.
   */
  @CheckReturnValue
  Mono<RaftAdmin> group(long group);

  /** Returns the id of the cluster or the selected group; 0 if the member was waiting for one. */
  ClusterId cluster();

  /**
   * Founds the cluster of nodes or hosts unless it exists, like {@link RaftNode#found}. A connected
   * instance stays bound to the cluster id that it has found, so {@link #connect} again for further
   * changes.
   */
  @CheckReturnValue
  Mono<Void> found();

  /** Returns the id of the node or host. */
  MemberId id();

  /** Returns whether this is a {@code RaftHost}, and not a single node. */
  boolean isHost();

  /** Returns the members as this member reports them; needs no leader. */
  @CheckReturnValue
  Mono<GroupStatus> members();

  /**
   * Returns the {@link #members}, and also asks each of them for its own state. A member has a
   * fifth of the timeout to respond, but at least 3 seconds unless the timeout is shorter.
   */
  @CheckReturnValue
  Mono<GroupStatus> status();

  /** Returns the hosts, like {@link CatalogView#hosts}; none for a single node. */
  @CheckReturnValue
  Mono<Map<MemberId, PeerUrls>> hosts();

  /** Returns the hosts that are removed and not yet {@linkplain #admitHost(MemberId) admitted}. */
  @CheckReturnValue
  Mono<Map<MemberId, PeerUrls>> removedHosts();

  /** Returns the hosts' zones, like {@link CatalogView#zones}. */
  @CheckReturnValue
  Mono<Map<MemberId, String>> zones();

  /** Returns each host's number of replicas, including those that are joining or leaving. */
  @CheckReturnValue
  Mono<Map<MemberId, Integer>> replicaCounts();

  /** Returns the running and the next moves, like {@link CatalogView#moves}. Needs no leader. */
  @CheckReturnValue
  Flux<Move> moves();

  /**
   * Returns all groups of all hosts in order, each with its placement. Those that run on this host
   * also have their {@link #members}. Needs no leader, and wakes no quiescent group.
   */
  @CheckReturnValue
  Flux<GroupStatus> groups();

  /**
   * Adds a member as a learner. It may be started before or afterwards.
   *
   * @param id null for that of the member that has the URLs already, or else a random unused one.
   * @param voter whether the leader promotes it once it has caught up; {@link #promote} waits for
   *     that
   * @return the member's id
   */
  @CheckReturnValue
  Mono<MemberId> add(@Nullable MemberId id, PeerUrls urls, boolean voter);

  /** Promotes a learner, like {@link Membership#promote}. */
  @CheckReturnValue
  Mono<Void> promote(MemberId id);

  /**
   * Removes a member, like {@link Membership#remove}. A member cannot report its own removal, so
   * the request then goes to another member, which this client must be able to reach.
   */
  @CheckReturnValue
  Mono<Void> remove(MemberId id);

  /** Changes a member's URLs, like {@link Membership#updateUrls}. */
  @CheckReturnValue
  Mono<Void> updateUrls(MemberId id, PeerUrls urls);

  /** Transfers the leadership, like {@link Membership#transferLeadership}. */
  @CheckReturnValue
  Mono<Void> transferLeadership(MemberId to);

  /** Makes this member take a {@linkplain RaftReplica#snapshot snapshot}, and returns its index. */
  @CheckReturnValue
  Mono<Long> snapshot();

  /**
   * Downloads a {@linkplain RaftNode#backup backup}, in constant memory on both sides. The member
   * streams its snapshots, and serves two backups at a time to connected instances. The file gets
   * its name once it is durable and verified; after a failure nothing remains, and an earlier file
   * is unchanged.
   *
   * @param groups those of a host to include; empty for the selected group, or else for all groups
   *     of all hosts, which needs the catalog's quorum and no {@link #omittedGroups}. Each group is
   *     consistent by itself; they are captured one after the other. This host streams a group that
   *     is elsewhere from a host that runs it, and turns to another replica if that one fails. The
   *     file also names the groups that it omits.
   * @param progress receives the number of bytes so far, on a thread that may block
   * @return fails with an {@link IllegalArgumentException} if there is no group, or one does not
   *     exist, and with a {@link RequestException} that names the groups which no replica has
   *     delivered
   */
  @CheckReturnValue
  Mono<BackupInfo> backup(Path file, Set<Long> groups, LongConsumer progress);

  /**
   * Sets the replicated time back, like {@link RaftNode#resetTime}. On a host without a selected
   * group, it does so for all groups of all hosts, which this client must be able to reach. A group
   * needs one reachable replica and a quorum. The error names those that have failed, and the
   * others are reset nevertheless.
   */
  @CheckReturnValue
  Mono<Void> resetTime();

  /**
   * Declares this member's state to be the right one, like {@link RaftNode#acceptState}. On a host
   * without a selected group, it does so for each of its replicas whose comparison {@linkplain
   * StateComparison#needsOperator needs an operator}, and fails if there is none. A failure of one
   * does not stop the others.
   */
  @CheckReturnValue
  Mono<Void> acceptState();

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
   *     RequestException} if the catalog needs the host's vote because others are down, or if it
   *     has lost its directory and joined again with another id; remove that one then.
   */
  @CheckReturnValue
  default Mono<Void> removeHost(MemberId former) {
    return removeHost(former, false);
  }

  /**
   * Like {@link #removeHost(MemberId)}, but may remove the replicas that no other host can take.
   * Their groups get them back when a further host joins.
   */
  @CheckReturnValue
  Mono<Void> removeHost(MemberId former, boolean allowFewerReplicas);

  /**
   * Cancels the removal of a host, if one has begun. The running moves complete, and the host then
   * gets replicas like a new one.
   *
   * @return fails with an {@link IllegalArgumentException} if the removal has reached its last step
   */
  @CheckReturnValue
  Mono<Void> cancelRemoval(MemberId id);

  /**
   * Like {@link #removeHost(MemberId)}, but moves the replicas to one host, unless that has the
   * group already.
   */
  @CheckReturnValue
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
  @CheckReturnValue
  Mono<Void> admitHost(MemberId former);

  /** Like {@link #admitHost(MemberId)}, for the hosts that were removed at one of these URLs. */
  @CheckReturnValue
  Mono<Void> admitHost(PeerUrls urls);

  /** Gives a group a replica on a further host, like {@link #moveReplica}. */
  @CheckReturnValue
  Mono<Void> addReplica(long group, MemberId to);

  /**
   * Removes a group's replica from a host, like {@link #moveReplica}, unless it is the only one.
   */
  @CheckReturnValue
  Mono<Void> removeReplica(long group, MemberId from);

  /**
   * Moves a group's replica to a host that has none. The new replica votes before the former one is
   * removed. While all voters run, the new one first restores its state. Once the catalog has the
   * change, the hosts complete it, even if the caller cancels or its host stops. The call pins the
   * group, and may be repeated. If the new host is dead or being removed, a later change takes the
   * replica elsewhere, or leaves it where it was.
   *
   * @return completes when the group has taken this change and all later ones. That needs a quorum
   *     of the group and the new host, and has no timeout. Fails with a {@link RequestException} if
   *     the group then still has a replica on {@code from}, or has none on {@code to}. Fails with
   *     an {@link IllegalArgumentException} if that host's application version is lower than those
   *     of all hosts of the group.
   */
  @CheckReturnValue
  Mono<Void> moveReplica(long group, MemberId from, MemberId to);

  /** Creates a group unless it exists, like {@code RaftHost.createGroup(long)}. */
  @CheckReturnValue
  default Mono<Void> createGroup(long group) {
    return createGroups(group, 1);
  }

  /**
   * Creates consecutive groups like {@link #createGroup}. After a failure, some of them may exist.
   *
   * @param count 1 to 100,000
   */
  @CheckReturnValue
  Mono<Void> createGroups(long first, int count);

  /** Lets the hosts balance a pinned group again. */
  @CheckReturnValue
  Mono<Void> unpinGroup(long group);

  /**
   * Deletes a group on all hosts. A host that is down deletes its replica when it returns. Only
   * {@link #restoreGroup} can use the id again.
   */
  @CheckReturnValue
  Mono<Void> deleteGroup(long group);

  /**
   * Founds a group on this host, with its state and request ids in a backup. It then gets as many
   * replicas as it had. {@link BackupInfo#verify} checks a whole file and lists its groups.
   *
   * @param group one that was never created, or was deleted
   * @param backup a file on the host. A remote caller may only name {@link #GROUPS_BACKUP}. The
   *     host neither changes nor deletes the file.
   * @return completes when the replica runs. If the backup lacks the group, or the group's part is
   *     damaged, it fails with a {@link RaftwireException} and stores nothing. If the group does
   *     not fit on this host, it fails with a {@link RequestException} whose reason is {@code
   *     REJECTED}.
   */
  @CheckReturnValue
  Mono<Void> restoreGroup(long group, Path backup);

  /**
   * Founds all groups of a backup that this cluster lacks, of any type, like {@link #restoreGroup}.
   * Those are the {@linkplain #omittedGroups omitted} ones, and those that were never created.
   * Existing and deleted groups stay as they are, so repeat the call after a failure. A group that
   * does not fit on this host waits, without a timeout, until replicas have moved away; {@link
   * #moves} lists it meanwhile.
   *
   * @return the groups that this call has founded, in order
   */
  @CheckReturnValue
  Mono<List<Long>> restoreGroups(Path backup);

  /** Returns the first 10,000 of the {@link CatalogView#omittedGroups}; none for a single node. */
  @CheckReturnValue
  Mono<List<Long>> omittedGroups();

  /**
   * Makes this host's replica the only member of a group that has lost its majority for good. The
   * group gets a new cluster id and then further replicas. The commands that did not reach this
   * replica are lost to the group. The other hosts set their replicas aside, in {@code
   * ended/GROUP-CLUSTER-MEMBER} within their directories.
   *
   * <p>A host also sets aside a replica that was replaced during its absence, if no majority of the
   * group runs. The copy is a data directory, and stays until you delete it. If the copy does not
   * fit on the volume, the host keeps the replica stopped and logs that. It tries again every ten
   * election timeouts, unless it is short of space.
   *
   * @param ended the group's current {@link Placement#cluster}, so that the call works only once
   * @return completes when the replica runs. Fails with an {@link IllegalArgumentException} if the
   *     group has another cluster id or no replica here, and with a {@link RaftwireException} if a
   *     majority of the group is running, if one of its hosts neither responds nor is known to be
   *     down, or if this replica has yet to receive its own admission, or was removed. Nothing
   *     changes then. After an indeterminate {@link RequestException}, the force may still take
   *     effect later.
   */
  @CheckReturnValue
  Mono<Void> forceGroup(long group, ClusterId ended);

  /**
   * Forces each group that has lost its majority for good, from its most advanced replica on any
   * running host, like {@link #forceGroup}. A stopped replica on a running host is not lost. The
   * catalog needs a quorum; see {@link #forceHosts}.
   *
   * @return for each such group in order, an empty text if it was forced, or else the reason and
   *     the remedy. A group without a surviving replica stays stopped.
   */
  @CheckReturnValue
  Mono<Map<Long, String>> forceGroups();

  /**
   * Makes the given hosts a new cluster, after the catalog has lost its majority for good. They
   * continue from their most advanced catalog, keep their replicas, and remove all other hosts. No
   * group is forced, so call {@link #forceGroups} next. A remote caller must first {@link #connect}
   * again.
   *
   * <p>The new cluster keeps contacting the other hosts. Each one that learns of the force stops
   * its groups, keeps its data, terminates, and does not start again. Hosts that are partitioned
   * from the new cluster may go on acknowledging writes, which the new cluster never receives.
   *
   * <p>Nothing changes unless all survivors respond, they are no running majority of the catalog,
   * and none is in contact with a further host whose log works. After any other failure, repeat the
   * call with the same arguments. A call that has taken effect is refused when it is repeated.
   *
   * @param ended the hosts' {@link #cluster} before the first attempt
   * @param survivors one current peer URL of each host that stays, including this one
   */
  @CheckReturnValue
  Mono<Void> forceHosts(ClusterId ended, Collection<PeerUrl> survivors);
}
