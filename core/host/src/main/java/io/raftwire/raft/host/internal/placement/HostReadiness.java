// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * Decides whether a host is ready, from facts alone. After its start, a host awaits each place that
 * the catalog has for it. Places that it gets later, and failures of single groups, do not concern
 * its readiness.
 *
 * @param phase how far the host is
 * @param stalled whether one of its Raft threads stands still
 * @param shortOfSpace whether its volume is short of space
 * @param hung whether its write-ahead log hangs
 * @param awaited a group whose place holds the host back
 * @param catalog the condition of its replica of the catalog
 * @param serves whether any of its replicas is ready, including that of the catalog
 */
public record HostReadiness(
    Phase phase,
    boolean stalled,
    boolean shortOfSpace,
    boolean hung,
    Optional<Long> awaited,
    Condition catalog,
    boolean serves) {

  /** The phases of a host, in order. */
  public enum Phase {
    STARTING,
    /** It has yet to vote in the catalog, or to catch up with it. */
    CATCHING_UP,
    RESTORING,
    RUNNING,
    STOPPING
  }

  /** A constant by which a program decides, and its phrase for an operator. */
  public record Reason(Enum<?> cause, String phrase) {}

  private enum Cause {
    LOG_HANGS,
    AWAITING_REPLICA
  }

  /** What a group means for a host that awaits it. */
  public enum Place {
    /** The replica votes and has caught up, or the group no longer needs this host. */
    TAKEN,
    /** The group runs without this host's replica, so it may not survive the next host's stop. */
    AWAITED,
    /** The group has stopped, and the replica is one of its voters. */
    EXCUSED,
    /**
     * The group has stopped before the replica could vote. The host awaits it again once the group
     * runs, because the loss of the next host's directory would then stop the group for good.
     */
    DEFERRED
  }

  /** Returns whether a group has a ready voter on a host, or needs none there. */
  public static boolean isTaken(GroupRecord group, MemberId host, boolean replicaReady) {
    // A leaving replica counts too. If it replaces a lost one, the group still lacks that voter.
    return GroupRecords.isOn(group, host)
        ? replicaReady && !group.getJoiningList().contains(GroupRecords.wantedOn(group, host))
        : !group.getSuccessorsList().contains(host.value());
  }

  /** Returns what a group means for a host, given whether the replica there is ready. */
  public static Place place(
      GroupRecord group, GroupHealth health, MemberId host, boolean replicaReady) {
    if (isTaken(group, host, replicaReady)) {
      return Place.TAKEN;
    } else if (health != GroupHealth.STOPPED) {
      return Place.AWAITED;
    }
    return group.getVotersList().contains(GroupRecords.wantedOn(group, host))
        ? Place.EXCUSED
        : Place.DEFERRED;
  }

  /** Returns the first of the awaited groups whose place holds the host back. */
  public static Optional<Long> firstAwaited(Set<Long> groups, LongFunction<Place> places) {
    return groups.stream().filter(group -> places.apply(group) != Place.DEFERRED).findFirst();
  }

  /** Removes from the awaited groups those that the host need never await again. */
  public static void release(
      Set<Long> groups, LongFunction<Place> places, BooleanSupplier reachesMostHosts) {
    groups.removeIf(group -> places.apply(group) == Place.TAKEN);
    // To a host that is cut off, all groups seem to have stopped.
    if (!groups.isEmpty()
        && groups.stream().noneMatch(group -> places.apply(group) == Place.AWAITED)
        && reachesMostHosts.getAsBoolean()) {
      groups.removeIf(group -> places.apply(group) == Place.EXCUSED);
    }
  }

  /** Returns "ready", or else the reason why the host is not. */
  public String condition() {
    return reason().phrase();
  }

  /** Returns the same with the constant that has decided. */
  public Reason reason() {
    if (phase == Phase.STARTING || phase == Phase.STOPPING) {
      return new Reason(phase, phase == Phase.STARTING ? "starting" : "stopping");
    } else if (stalled || shortOfSpace) {
      Condition own = stalled ? Condition.STALLED : Condition.NO_DISK_SPACE;
      return new Reason(own, own.label());
    } else if (hung) {
      return new Reason(Cause.LOG_HANGS, "the write-ahead log hangs");
    } else if (phase == Phase.CATCHING_UP || !serves) {
      return catalog == Condition.READY
          ? new Reason(Phase.CATCHING_UP, "catalog: catching up")
          : new Reason(catalog, "catalog: " + catalog.label());
    } else if (phase == Phase.RESTORING) {
      return new Reason(phase, "restoring a backup");
    }
    return awaited
        .map(group -> "the replica of group " + group + " is missing or not ready")
        .map(phrase -> new Reason(Cause.AWAITING_REPLICA, phrase))
        .orElse(new Reason(Condition.READY, Condition.READY.label()));
  }
}
