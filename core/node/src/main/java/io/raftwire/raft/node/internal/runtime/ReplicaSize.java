// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

/**
 * The disk space of a replica. A new replica needs both parts while it restores a snapshot.
 *
 * @param snapshotBytes the expected size of its next snapshot, or -1 if that is unknown
 * @param storeBytes the size of a durable state machine's store, or 0
 */
public record ReplicaSize(long snapshotBytes, long storeBytes) {

  public static final ReplicaSize UNKNOWN = new ReplicaSize(-1, 0);
  public static final ReplicaSize EMPTY = new ReplicaSize(0, 0);

  public boolean isKnown() {
    return snapshotBytes >= 0;
  }
}
