// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

/** The response of one voter. */
public enum Vote {
  /** The voter has not responded yet. */
  MISSING,
  /** The voter granted its vote. */
  GRANTED,
  /** The voter rejected the request. */
  REJECTED
}
