// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import io.raftwire.ClusterId;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientRecorder;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Receives the measurements of a host and its groups. Methods are called concurrently on the host's
 * threads; they must be quick. Whatever a method throws is logged and otherwise ignored, as is a
 * null result.
 */
public interface HostRecorder {

  /** A recorder that does nothing. */
  HostRecorder NONE = new HostRecorder() {};

  /**
   * Returns the recorder for the host's transport and its client port. It receives the totals of
   * all groups per pair of hosts, with host ids in the place of member ids. Called once.
   */
  default TransportRecorder transport() {
    return TransportRecorder.noop();
  }

  /** Returns the recorder for the requests of clients and of other hosts. Called once. */
  default ClientRecorder clients() {
    return ClientRecorder.NONE;
  }

  /**
   * Returns the recorder for this host's replica of a group. Called at each start of the group,
   * before it is opened; {@link #groupStopped} follows even if the start fails. The recorder's
   * {@link NodeRecorder#transport()} receives the message bytes of this group with all peers
   * together, in its {@code unknownPeers} recorder.
   */
  default NodeRecorder group(long group) {
    return NodeRecorder.NONE;
  }

  /**
   * Records that an error stops a group or prevents its start. Called before {@link #groupStopped}.
   * The group counts as failed until it is started again or removed.
   */
  default void groupFailed(long group) {}

  /** Records that a group has stopped, for whatever reason, and its recorder is no longer used. */
  default void groupStopped(long group) {}

  /** Records that this host's replica of a group was removed, after it has stopped. */
  default void groupRemoved(long group) {}

  /**
   * A group at risk, with its {@linkplain Placement#fatalFailure fatal failure} if that is known.
   */
  record Risk(long group, Optional<String> fatalFailure) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public Risk {}
  }

  /**
   * Provides all hosts' groups that are {@linkplain Placement#isAtRisk at risk}, in order. Called
   * once; the supplier may be called on any thread.
   */
  default void groupsAtRisk(Supplier<List<Risk>> groups) {}

  /**
   * Provides the ids of all hosts' groups that have {@linkplain GroupHealth#STOPPED stopped}, in
   * order. They are not among those at risk. Called once; the supplier may be called on any thread.
   */
  default void groupsStopped(Supplier<List<Long>> ids) {}

  /**
   * Provides the result of {@code CatalogView.zones}. Called once; the supplier may be called on
   * any thread.
   */
  default void zones(Supplier<Map<MemberId, String>> zones) {}

  /**
   * Provides the result of {@code CatalogView.moves}. Called once; the supplier may be called on
   * any thread, and takes time in proportion to the number of groups.
   */
  default void moves(Supplier<List<Move>> moves) {}

  /**
   * Provides "ready" while {@code RaftHost.isReady} is true, and otherwise the reason, such as
   * "starting". Called once, before the transport starts; the supplier may be called on any thread.
   */
  default void readiness(Supplier<String> condition) {}

  /**
   * Provides the same as the name of an enum's constant, by which the dashboard decides.
   *
   * @hidden
   */
  @InternalApi
  default void readinessName(Supplier<String> name) {}

  /**
   * Provides the id of the cluster of hosts, which is the catalog's and not the transport's. It is
   * 0 while the host waits for a cluster. Called once, before the transport starts; the supplier
   * may be called on any thread.
   */
  default void cluster(Supplier<ClusterId> id) {}

  /**
   * Records the state of the clocks, once per election timeout.
   *
   * @param offset this host's clock minus its peers': the smallest difference within which a
   *     majority of the known clocks lie. Empty while it knows no peer's clock.
   * @param timeAhead by how much the replicated time of a running group, at most, is ahead of the
   *     clocks of a majority; zero unless that has exceeded a second for an election timeout
   */
  default void clocks(Optional<Duration> offset, Duration timeAhead) {}

  /** Records an fsync of the shared write-ahead log, and the number of entries that it covered. */
  default void synced(Duration duration, int entries) {}

  /** Records that a running group became quiescent or woke up. A group starts awake. */
  default void quiescent(long group, boolean quiescent) {}

  /** Records that the host has stopped all its groups. All suppliers are now outdated. */
  default void stopped() {}
}
