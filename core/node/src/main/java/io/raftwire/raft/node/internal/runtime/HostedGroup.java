// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.MemberId;
import io.raftwire.raft.node.NodeStatus;

/** A running replica, as its host sees it. Methods may be called from any thread. */
public interface HostedGroup {
  NodeStatus status();

  /** Notifies the subscribers if the Raft thread has stalled or recovered. Never blocks. */
  void publishStall();

  /** Notifies the recorder likewise, which may block. */
  void recordStall();

  /** Wakes a quiescent group, unless its Raft thread is stalled. */
  void wake();

  /** Returns the replicated time in milliseconds since 1970, extrapolated to the present. */
  long timeMillis();

  /** Transfers the leadership for the sake of balance, if the voter has caught up. */
  void offerLeadership(MemberId to);

  /** Compacts most of the group's entries, because the host's log is large. */
  void shrinkLog();

  /** Measures the store of a durable state machine if it may have grown. Wakes no group. */
  void measureStore();

  /** Deletes the files that a store's replica only keeps to shorten a transfer. Wakes no group. */
  void deleteReusable();
}
