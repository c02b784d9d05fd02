// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.catalog;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one host knows about all hosts and groups; see {@code RaftHost.catalog}. Each method returns
 * an immutable copy of the present state, sends no request, and may be called from any thread.
 */
public interface CatalogView {

  /**
   * Returns the URLs of all hosts by id, according to this host's copy of the catalog. A lost host
   * is listed until its replicas have other places.
   */
  Map<MemberId, PeerUrls> hosts();

  /** Returns the zones of the hosts that have reported one since this host's start, by id. */
  Map<MemberId, String> zones();

  /** Returns all groups of all hosts by id, according to this host's copy of the catalog. */
  Map<Long, Placement> placements();

  /**
   * Returns the running moves of all hosts, and then the next ones, as this host sees them. It is
   * empty once every replica is in its place. It lists at most 100 moves that wait for their turn,
   * and 100 that cannot start. The call takes time in proportion to the number of groups.
   */
  List<Move> moves();

  /**
   * Returns the groups that a restored backup has omitted, or that an unfinished restore has not
   * reached, in order, according to this host's copy of the catalog. Unless a restore is running,
   * each needs an operator, who restores it, or deletes it if no backup has it. Until then it
   * cannot be created, and a backup of all groups fails.
   */
  Set<Long> omittedGroups();

  /** Returns the groups of which this host stores a replica, running or not, in order. */
  Set<Long> storedGroups();
}
