// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;

/**
 * The owner of a data directory, which never changes.
 *
 * @param id the host's id, or the first member id of a node; its {@link Identity} has the current
 *     one
 * @param cluster the cluster of a node that was given its id, as with etcd's members; otherwise 0
 * @param directoryId random and positive; distinguishes this directory from others of the owner
 */
public record Owner(Kind kind, MemberId id, ClusterId cluster, long directoryId) {

  /** What runs on a directory. */
  public enum Kind {
    /** A single node, in {@code DataDirectory#DEFAULT_GROUP}. */
    NODE,
    /** A host of many groups. */
    HOST,
    /** An application's own Raft loop, on a {@code DiskStorage}. */
    APPLICATION
  }
}
