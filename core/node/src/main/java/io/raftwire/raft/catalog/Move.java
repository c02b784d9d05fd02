// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.catalog;

import io.raftwire.MemberId;
import java.util.Optional;

/**
 * A change of a group's hosts that is running or waiting; see {@link CatalogView#moves}.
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
