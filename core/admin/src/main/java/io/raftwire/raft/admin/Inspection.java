// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.raft.node.Members;
import java.util.List;
import java.util.Optional;

/**
 * What a data directory or a backup contains. Immutable.
 *
 * @param kind what was found
 * @param owner the id of the node, host or composed member; empty for the other kinds
 * @param catalog a host's replica of the catalog, whose members are the hosts
 * @param groups the application's groups, in the order of their ids; a single node or a composed
 *     service has group 0
 * @param restorePending whether the directory has a backup to {@linkplain RaftFiles#restore
 *     restore}
 * @param forcePending whether the next start {@linkplain RaftFiles#forceNewCluster forces a new
 *     cluster}. The force of a composed service takes effect at once.
 */
public record Inspection(
    Kind kind,
    Optional<MemberId> owner,
    Optional<StoredReplica> catalog,
    List<StoredReplica> groups,
    boolean restorePending,
    boolean forcePending) {

  /**
   * Copies the groups.
   *
   * @hidden
   */
  @InternalApi
  public Inspection {
    groups = List.copyOf(groups);
  }

  /**
   * Returns the replica that belongs to the cluster of nodes or hosts. Its cluster id is the one
   * that {@link RaftFiles#forceNewCluster} takes. Empty for a {@link Kind#BACKUP}, and until a
   * member has stored that it was admitted. A composed service always has one.
   */
  public Optional<StoredReplica> membership() {
    if (kind == Kind.COMPOSED) {
      return groups.stream().findFirst();
    }
    return (kind == Kind.NODE ? groups.stream().findFirst() : catalog)
        .filter(replica -> replica.members().all().containsKey(replica.member()));
  }

  /** What a path is. */
  public enum Kind {
    /** The directory of a single node. */
    NODE,
    /** The directory of a host. */
    HOST,
    /** A directory that no member has used yet. */
    UNUSED,
    /** A backup, which has one snapshot per group, and no identity, members or entries. */
    BACKUP,
    /** The directory of a composed service's {@code DiskStorage}. */
    COMPOSED
  }

  /**
   * One group's stored state.
   *
   * @param group its id
   * @param cluster 0 in a backup, and before the member is admitted
   * @param member the id of the member that is stored here; 0 in a backup
   * @param term the member's current term
   * @param firstIndex the first entry in the log; {@code lastIndex + 1} if it has none
   * @param commitIndex the highest index that is recorded as committed. It is written lazily, so
   *     later entries may be committed too.
   * @param lastIndex the last entry in the log, or else the snapshot's index
   * @param lastTerm its term. The most recent of several logs has the highest last term, and among
   *     those the highest last index (Raft thesis, section 3.6.1).
   * @param snapshots the indexes of the snapshots and checkpoints, in order
   * @param members the configuration at the last index; none for a member of an etcd cluster
   * @param membersWithoutUrls a composed service's further members, whose URLs are not stored, as
   *     after {@code RaftDriver.bootstrap}
   */
  public record StoredReplica(
      long group,
      ClusterId cluster,
      MemberId member,
      long term,
      long firstIndex,
      long commitIndex,
      long lastIndex,
      long lastTerm,
      List<Long> snapshots,
      Members members,
      List<MemberId> membersWithoutUrls) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public StoredReplica {}
  }

  /**
   * A command or another entry of a log, or a file of a backup's snapshot.
   *
   * @param group the group's id
   * @param index that of the entry, which several commands may share, or the snapshot's
   * @param term its term, or the snapshot's
   * @param committed whether it is recorded as committed
   * @param type {@code command}, {@code empty}, {@code configuration}, {@code unknown} or {@code
   *     file}. A composed service also has {@code plain} for an entry of {@code
   *     RaftDriver.propose}, {@code ignored command} for one that was proposed for another term and
   *     takes no effect, and {@code tombstone} for an entry of {@code Commands} without commands.
   * @param detail for people: the position, session and request id, the change, or the file's name
   *     and size
   * @param data a command as its codec has encoded it, or the bytes of an unknown or plain entry
   */
  public record Item(
      long group,
      long index,
      long term,
      boolean committed,
      String type,
      String detail,
      ByteString data) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public Item {}
  }
}
