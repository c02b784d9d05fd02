// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Where a group's replicas are, according to the hosts' catalog. The sets have host ids, in order.
 *
 * @param cluster the id of the group's cluster, which changes when the group is forced or restored
 * @param voters the hosts whose replicas vote and stay
 * @param joining the hosts whose replicas are not known to vote yet
 * @param leaving the hosts whose replicas are being removed
 * @param atRisk whether the group has no quorum, or would lose it if one more host failed. A
 *     replica counts if its host sends heartbeats to the reporting host, and does not name it there
 *     as stopped or failed. A heartbeat names up to 64 of them; the host itself knows all.
 */
public record Placement(
    ClusterId cluster,
    Set<MemberId> voters,
    Set<MemberId> joining,
    Set<MemberId> leaving,
    boolean atRisk) {

  /** Copies the sets. */
  public Placement {
    voters = Collections.unmodifiableSet(new TreeSet<>(voters));
    joining = Collections.unmodifiableSet(new TreeSet<>(joining));
    leaving = Collections.unmodifiableSet(new TreeSet<>(leaving));
  }

  /** Returns whether no replica is joining or leaving. */
  public boolean isSettled() {
    return joining.isEmpty() && leaving.isEmpty();
  }
}
