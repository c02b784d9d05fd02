// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientRecorder;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.NodeStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Receives a node's measurements. Methods are called on the node's threads and on proposers'
 * threads; they must be quick. Whatever a method throws is logged and otherwise ignored, as is a
 * null result.
 */
public interface NodeRecorder {

  /** A recorder that does nothing. */
  NodeRecorder NONE = new NodeRecorder() {};

  /** Returns the recorder for the node's transport and its client port. Called once. */
  default TransportRecorder transport() {
    return TransportRecorder.noop();
  }

  /** Returns the recorder for the requests of clients. Called once. */
  default ClientRecorder clients() {
    return ClientRecorder.NONE;
  }

  /** Returns the tracer for the node's proposals and reads. Called once. */
  default RequestTracer tracer() {
    return RequestTracer.NONE;
  }

  /**
   * Records the current status, whenever it may have changed. A {@linkplain
   * NodeStatus.Condition#STALLED stall} is recorded on another thread, so two calls may overlap.
   */
  default void status(NodeStatus status) {}

  /** Records that the node has learned of the leader of a later term. */
  default void leaderChanged() {}

  /** Records the number of this node's proposals that are not committed yet. */
  default void pending(int proposals) {}

  /**
   * Records, at each tick, the number of committed entries that the slowest member's log lacks. It
   * is 0 unless this member is the leader, and -1 while a new leader knows no follower's log.
   */
  default void followerLag(long entries) {}

  /**
   * Records that the write-ahead log is open. The groups of a host share one log. Called once.
   *
   * @param bytes returns the log's current size on disk, on any thread
   * @param maxBytes the size above which the log is compacted regardless of slow members
   */
  default void logOpened(LongSupplier bytes, long maxBytes) {}

  /**
   * Records that the volume of the directory reports its size. The groups of a host share one
   * volume. Called once at most. The suppliers return bytes, on any thread and without blocking.
   *
   * @param freeBytes returns the free space, which is measured at least once per election timeout
   * @param requiredBytes returns the free space below which this member refuses commands
   */
  default void volumeMeasured(LongSupplier freeBytes, LongSupplier requiredBytes) {}

  /**
   * Records, at each tick, the cluster as this member sees it. Only a leader knows the lags.
   *
   * @param local this member's id
   * @param view computes the view; it may be called only during this call, on this thread
   */
  default void cluster(MemberId local, Supplier<ClusterStatus> view) {}

  /**
   * Records a successful proposal of this node, and the time from its subscription to its result.
   */
  default void succeeded(Duration duration) {}

  /** Records a failed proposal of this node. */
  default void failed(RequestException.Reason reason) {}

  /**
   * Records the state of the clocks, once per election timeout. Not called for a host's group.
   *
   * @param offset this member's clock minus its peers': the smallest difference within which a
   *     majority of the known clocks lie. Empty while it knows no peer's clock.
   * @param timeAhead by how much the replicated time is ahead of the clocks of a majority; zero
   *     unless that has exceeded a second for an election timeout
   */
  default void clocks(Optional<Duration> offset, Duration timeAhead) {}

  /** Records an fsync of the write-ahead log, and the number of entries that it covered. */
  default void synced(Duration duration, int entries) {}

  /** Records an occurrence of an infrequent event. */
  default void event(Event event) {}

  /** Records that the node has stopped, after its last status. Its suppliers are now outdated. */
  default void stopped() {}

  /** An infrequent event. */
  enum Event {
    /** A proposal was sent again. */
    PROPOSAL_RETRIED,
    /** A committed command was skipped as a duplicate. */
    DUPLICATE_FILTERED,
    /** A committed command was skipped because its session may have expired. */
    SESSION_EXPIRED,
    /** A read was served under the leader's lease. */
    LEASE_READ,
    /** A snapshot was taken, or a durable state machine was synced for compaction. */
    SNAPSHOT_TAKEN,
    /** Taking a snapshot failed. */
    SNAPSHOT_FAILED,
    /** A snapshot was delivered to another member. */
    SNAPSHOT_SENT,
    /** A snapshot from the leader replaced the state. */
    SNAPSHOT_INSTALLED,
    /**
     * A received append or forwarded proposal was dropped, because too many entries wait for the
     * disk. May be recorded on a thread of the transport.
     */
    APPEND_DROPPED,
    /** The disk, the state machine or the replication to a quorum stopped making progress. */
    STALLED,
    /** This leader started a leadership transfer. */
    LEADERSHIP_TRANSFER,
    /** A configuration change took effect. */
    MEMBERS_CHANGED
  }
}
