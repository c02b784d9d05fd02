// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import org.jspecify.annotations.Nullable;

/**
 * The next step that brings a host's replica of a group in line with the {@link Catalog}. {@link
 * #of} is a pure function, which is repeated after each step until nothing is left to do.
 */
public enum ReplicaStep {
  NONE,
  /** Stores and starts the member that the catalog has assigned to the host. */
  CREATE,
  /** Asks the catalog to accept a replica that was forced or restored on the host. */
  ADOPT,
  /** Starts such a replica, which the catalog has accepted. */
  REGISTER,
  /** Makes the replica the only member of the cluster that a force has founded. */
  FORCE,
  /** Deletes the replica. The host keeps a copy first if it may be the last one. */
  REMOVE,
  /**
   * Keeps a copy first, since the replica is not of the group's cluster, and may have unique
   * writes.
   */
  SET_ASIDE;

  /** Whether the catalog knows of a stored replica. */
  public enum Origin {
    /** The catalog has assigned or accepted it. */
    REGISTERED,
    /** A force has given it a new cluster. */
    FORCED,
    /** It comes from a backup or was set aside, and has not run since. */
    RESTORED
  }

  /** The replica that a host stores. */
  public record Stored(long cluster, MemberId member, Origin origin) {

    /** Returns whether a group has this replica among its members. */
    public boolean isIn(@Nullable GroupRecord group) {
      return group != null
          && group.getClusterId() == cluster
          && GroupRecords.members(group).anyMatch(id -> id == member.value());
    }
  }

  /**
   * Returns the next step.
   *
   * @param wanted the catalog's record, or null if it has none
   * @param stored null if the host has no replica
   * @param tombstone the last member that the host has removed, or null
   * @param asked whether the catalog has just processed an {@link #ADOPT} of this replica
   */
  public static ReplicaStep of(
      MemberId host,
      @Nullable GroupRecord wanted,
      @Nullable Stored stored,
      @Nullable MemberId tombstone,
      boolean asked) {
    if (stored == null) {
      return wanted != null && isAfter(memberOn(wanted, host), tombstone) ? CREATE : NONE;
    }
    boolean registered = stored.origin == Origin.REGISTERED;
    if (stored.isIn(wanted)) {
      return registered ? NONE : REGISTER;
    } else if (!registered && !asked) {
      return ADOPT;
    } else if (wanted == null) {
      return NONE;
    } else if (registered && GroupRecords.forces(wanted, stored.cluster, stored.member)) {
      return FORCE;
    } else if (stored.origin == Origin.RESTORED && memberOn(wanted, host).equals(stored.member)) {
      // Its tombstone would bar the member that a concurrent creation has put here with the same
      // id, so that member replaces it directly. The log would refuse that for any other id.
      return isAfter(stored.member, tombstone) ? CREATE : NONE;
    }
    boolean ended = wanted.getReplaces() != 0 && wanted.getClusterId() != stored.cluster;
    // A copy that was set aside counts as restored, and may be the last one.
    return ended || stored.origin == Origin.RESTORED ? SET_ASIDE : REMOVE;
  }

  /** Returns the member that a group has on a host, or the id 0. */
  public static MemberId memberOn(GroupRecord group, MemberId host) {
    // A founder may be leaving before it has ever started, and only it can elect the first leader.
    return MemberId.of(
        GroupRecords.members(group)
            .filter(id -> GroupRecords.hostOf(id).equals(host))
            .findAny()
            .orElse(0L));
  }

  // A member that was removed here must never vote again.
  private static boolean isAfter(MemberId member, @Nullable MemberId tombstone) {
    return Long.compareUnsigned(member.value(), tombstone == null ? 0 : tombstone.value()) > 0;
  }
}
