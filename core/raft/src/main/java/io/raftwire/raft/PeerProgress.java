// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.InternalApi;

/**
 * A member's replication progress, as seen by the leader (etcd: {@code tracker.Progress}).
 *
 * @param state the replication state
 * @param match unsigned; the highest index known to match the leader's log
 * @param next unsigned; the index of the next entry to send
 * @param learner whether it is a learner
 * @param paused whether replication is paused until the member responds
 * @param pendingSnapshot unsigned; the index of the in-flight snapshot, or 0
 * @param recentActive whether the member has responded within the election timeout
 * @param inflight the number of in-flight append messages
 * @param inflightFull whether the in-flight limit is reached
 */
public record PeerProgress(
    State state,
    long match,
    long next,
    boolean learner,
    boolean paused,
    long pendingSnapshot,
    boolean recentActive,
    int inflight,
    boolean inflightFull) {

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public PeerProgress {}

  /** The mode in which the leader replicates to a member. */
  public enum State {
    /** The leader sends one append at a time to find the last matching index. */
    PROBE,
    /** The leader pipelines appends without waiting for responses. */
    REPLICATE,
    /** The leader sends no appends until the member has received a snapshot. */
    SNAPSHOT
  }
}
