// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

/** How current the state must be that a read sees. */
public enum ReadConsistency {
  /**
   * Includes every command that completed before the read began. Costs a round trip from the leader
   * to a quorum, shared by concurrent reads (Raft thesis, section 6.4).
   */
  LINEARIZABLE,
  /**
   * As {@link #LINEARIZABLE}, but without the round trip on a leader that holds a lease (section
   * 6.4.1). Correct if the members' monotonic clocks advance at rates within 10 % of each other.
   */
  LEASE,
  /**
   * Whatever this member has applied. Needs no leader. On a node it may go back in time after a
   * restart, but through a {@link RaftGroup} it never does. A follower on a host of many groups may
   * learn of a commit one heartbeat interval late.
   */
  STALE
}
