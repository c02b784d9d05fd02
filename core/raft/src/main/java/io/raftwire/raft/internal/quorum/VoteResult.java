// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

/** The result of a vote. */
public enum VoteResult {
  /** The result depends on voters that have not responded. */
  PENDING,
  /** A majority can no longer be reached. */
  LOST,
  /** A majority has granted its vote. */
  WON
}
