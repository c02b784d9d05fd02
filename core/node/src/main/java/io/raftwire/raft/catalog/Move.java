// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.catalog;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import java.util.Optional;

/**
 * A change of a group's hosts that is running or waiting; see {@link CatalogView#moves}.
 *
 * <p>A host gets no replica while its link to one of the group's hosts is down, or while another
 * new replica makes no progress on it. A repair or a creation that has no other host accepts both,
 * and a removal accepts the second. {@code RaftAdmin.replaceHost} overrides the rule on links.
 *
 * <p>The group's leader carries out the move. The move waits without an obstacle while that host
 * cannot receive the catalog's snapshot, which the catalog's leader logs.
 *
 * <p>The new replica has no timeout for restoring its snapshot, but a long restore is an obstacle.
 * While a voter is down, the move waits for the restore only if the new quorum depends on the new
 * replica. If that replica replaces a voter, the wait counts as progress for about 600 election
 * timeouts. Entries count as progress only while its lag falls.
 *
 * @param group the group's id
 * @param from the host that loses a replica; empty if the group only gains one
 * @param to the host that gains a replica; empty if the group only loses one, or no host can take
 *     it
 * @param cause why the replica moves
 * @param running whether the catalog has recorded the move. Otherwise its hosts may still change.
 * @param obstacle why the move cannot proceed; empty if it proceeds, or only waits for its turn
 */
public record Move(
    long group,
    Optional<MemberId> from,
    Optional<MemberId> to,
    Cause cause,
    boolean running,
    Optional<String> obstacle) {

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public Move {}

  /** The causes of a move, from the most urgent one on. */
  public enum Cause {
    /** The group lacks a replica, or has one on a dead host. */
    REPAIR,
    /** The host is being removed. */
    REMOVAL,
    /** A caller has chosen the hosts. */
    REQUEST,
    /** The move spreads the replicas more evenly over the zones or the hosts. */
    BALANCE
  }
}
