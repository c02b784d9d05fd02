// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.proto.HostRemoval;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the catalog and the reports say about a host.
 *
 * @param zone its zone, or "" if it has none or that is unknown. Such a host is a zone by itself.
 * @param stoppedGroups the groups whose replicas it stores, but does not run
 * @param stalledGroups the groups whose replicas it runs, but that make no progress
 * @param removal its removal, if that has begun
 * @param version its application version
 * @param spareBytes what further replicas may take of its volume, or less than 0
 * @param unreachable the hosts to which it has reported a cut or broken link
 */
public record HostFacts(
    MemberId id,
    String zone,
    State state,
    Set<Long> stoppedGroups,
    Set<Long> stalledGroups,
    @Nullable HostRemoval removal,
    int version,
    long spareBytes,
    Set<Long> unreachable) {

  /** The states of a host. */
  public enum State {
    LIVE,
    /** It runs its replicas, but gets no further one until it has run steadily. */
    SUSPECT,
    /** It runs its replicas, but gives some away. */
    SHORT_OF_SPACE,
    /** It gives replicas away, because the next group of a backup does not fit on it. */
    RESTORING,
    /** It is silent, stalled or stopping, and is expected back. */
    DOWN,
    /** It has been down for so long that its replicas are rebuilt. */
    DEAD
  }

  /** Returns the facts about a host of which nothing is known. */
  static HostFacts unknown(MemberId id) {
    return new HostFacts(
        id, "", State.DOWN, Set.of(), Set.of(), null, Integer.MAX_VALUE, 0, Set.of());
  }

  /** Returns whether the host is expected to have replicas in the future. */
  public boolean stays() {
    return state != State.DEAD && removal == null;
  }

  /** Returns whether the host wants to give replicas away. */
  boolean needsSpace() {
    return state == State.SHORT_OF_SPACE || state == State.RESTORING;
  }

  boolean isUp() {
    return state != State.DOWN && state != State.DEAD;
  }

  boolean runs(long group) {
    return isUp() && (stoppedGroups.isEmpty() || !stoppedGroups.contains(group));
  }

  /** Returns whether neither of two hosts has reported a fault of their link. */
  boolean isLinkedTo(HostFacts other) {
    return !misses(other) && !other.misses(this);
  }

  private boolean misses(HostFacts other) {
    return !unreachable.isEmpty() && unreachable.contains(other.id.value());
  }

  /** Returns a value that is equal for the hosts that may fail together. */
  Object failureDomain() {
    return zone.isEmpty() ? id : zone;
  }
}
