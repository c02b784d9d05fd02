// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import io.raftwire.CheckReturnValue;
import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.RaftNodeBuilder;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of another implementation, such as etcd, whose log a node shares; see {@link
 * RaftNodeBuilder#build(ForeignCluster)}. Create one with {@link #of}.
 *
 * @param clusterId the id that the other implementation has given the cluster
 * @param proposals how its entries store the id of a proposal
 * @param members how its log and snapshots describe members
 * @param knownMembers the current members, for a node that was added and replays the log from the
 *     beginning; may be empty
 * @param knownIndex at least 0; up to this index, the URLs of {@code knownMembers} take precedence
 *     over those in the log
 * @param retainLogFrom returns the first index that a user of {@link LogAccess#read} still needs,
 *     or {@link Long#MAX_VALUE}. The node retains the log and snapshots from there, up to {@code
 *     maxLogBytes}. Called on the Raft thread.
 * @param lock the lock on the node's directory if the caller holds it, which then replaces the
 *     builder's directory. The caller releases it after the node has terminated.
 */
public record ForeignCluster(
    ClusterId clusterId,
    ProposalFormat proposals,
    MemberFormat members,
    Map<MemberId, PeerUrls> knownMembers,
    long knownIndex,
    LongSupplier retainLogFrom,
    @Nullable DirectoryLock lock) {
  /**
   * Validates the index and copies the map.
   *
   * @hidden
   */
  @InternalApi
  public ForeignCluster {
    Objects.requireNonNull(clusterId, "clusterId");
    Objects.requireNonNull(proposals, "proposals");
    Objects.requireNonNull(members, "members");
    Objects.requireNonNull(retainLogFrom, "retainLogFrom");
    if (knownIndex < 0) {
      throw new IllegalArgumentException("knownIndex: " + knownIndex + " (expected: at least 0)");
    }
    knownMembers = Map.copyOf(Objects.requireNonNull(knownMembers, "knownMembers"));
  }

  /** Returns a cluster without known members, a retained log or a lock. */
  public static ForeignCluster of(ClusterId id, ProposalFormat proposals, MemberFormat members) {
    return new ForeignCluster(id, proposals, members, Map.of(), 0, () -> Long.MAX_VALUE, null);
  }

  /** Returns a copy with these {@link #knownMembers}, and this {@link #knownIndex}. */
  @CheckReturnValue
  public ForeignCluster withKnownMembers(Map<MemberId, PeerUrls> known, long index) {
    return new ForeignCluster(clusterId, proposals, members, known, index, retainLogFrom, lock);
  }

  /** Returns a copy with this {@link #retainLogFrom}. */
  @CheckReturnValue
  public ForeignCluster withRetainLogFrom(LongSupplier index) {
    return new ForeignCluster(clusterId, proposals, members, knownMembers, knownIndex, index, lock);
  }

  /** Returns a copy with this {@link #lock}. */
  @CheckReturnValue
  public ForeignCluster withLock(@Nullable DirectoryLock held) {
    return new ForeignCluster(
        clusterId, proposals, members, knownMembers, knownIndex, retainLogFrom, held);
  }
}
