// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.catalog;

import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Where a group's replicas are, according to the hosts' catalog. The sets have host ids, in order.
 *
 * @param cluster the id of the group's cluster, which changes when the group is forced or restored
 * @param voters the hosts whose replicas vote and stay
 * @param joining the hosts whose replicas are not known to vote yet
 * @param leaving the hosts whose replicas are being removed
 * @param replicas the number of replicas that the group should have
 * @param pinned whether a caller has chosen the hosts, so that the group is not balanced
 * @param health the group's health, judged from the reports of all hosts. A voter runs unless its
 *     host is down, or has reported the replica as stopped or failed. A group whose fatal failure
 *     is a host is always {@link GroupHealth#AT_RISK}. Zones do not count here.
 * @param fatalFailure a host or a zone whose failure alone would stop the group's commands, such as
 *     {@code "host 3"} or {@code "zone c"}. It allows for cut links and for hosts that are short of
 *     space. A zone counts if the hosts have at least three, and a host without a zone may be in
 *     any of them. It is empty for a group that has stopped.
 */
public record Placement(
    ClusterId cluster,
    Set<MemberId> voters,
    Set<MemberId> joining,
    Set<MemberId> leaving,
    int replicas,
    boolean pinned,
    GroupHealth health,
    Optional<String> fatalFailure) {

  /**
   * Copies the sets.
   *
   * @hidden
   */
  @InternalApi
  public Placement {
    voters = Collections.unmodifiableSet(new TreeSet<>(voters));
    joining = Collections.unmodifiableSet(new TreeSet<>(joining));
    leaving = Collections.unmodifiableSet(new TreeSet<>(leaving));
  }

  /**
   * Returns whether the group runs, but one failure of a host or a zone would stop it. Such a group
   * fails {@code status --check}, and the meters count it as at risk.
   */
  public boolean isAtRisk() {
    return health == GroupHealth.AT_RISK || fatalFailure.isPresent();
  }

  /** Returns whether no replica is joining or leaving. */
  public boolean isSettled() {
    return joining.isEmpty() && leaving.isEmpty();
  }
}
