// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.catalog;

import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import java.util.Optional;

/**
 * A change of a group's hosts that is running or waiting; see {@link CatalogView#moves}.
 *
 * <p>The new replica catches up, and then takes the former one's vote in one step. So the loss of a
 * zone during a move stops no group.
 *
 * <p>A host takes a replica only if it has the disk space, is not suspect (see {@code
 * RaftHostBuilder.deadHostTimeout}), and has at least the lowest application version of the group's
 * hosts. Otherwise the move waits, and its obstacle names each host's reason. A removal also waits
 * for a host that keeps the group spread over the zones, unless no such host stays or {@code
 * RaftAdmin.replaceHost} has named the successor.
 *
 * <p>The disk space must hold the replica, the log and the host's next snapshots. A replica's size
 * is that of its last snapshot, or that of its store if that is larger, and a move waits until the
 * group's leader has reported it. A host that is short of space gives replicas to hosts that have
 * space. No space is planned for a store's temporary files. A store that copies its snapshot in
 * {@code restore}, instead of linking the files, needs three times its size when its replica lags,
 * and the replica stops if that space is missing.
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
 * <p>A new replica that makes no progress for three request timeouts becomes the move's obstacle.
 * If the move repairs a group, drains a host or frees space, it then goes to another host.
 *
 * <p>If a host loses its directory during a move, its rebuilt replica and the move's new replica
 * begin to vote together. So if either hangs, the group stays at risk.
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
