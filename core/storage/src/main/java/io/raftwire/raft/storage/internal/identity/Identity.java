// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;

/**
 * The identity of a group's replica in a data directory.
 *
 * @param member the member's id
 * @param cluster the cluster's id; 0 until the member has founded or joined one
 * @param directoryId random and positive; distinguishes this directory from others of the member
 * @param context opaque and small, such as the initial members that a restart needs
 */
public record Identity(MemberId member, ClusterId cluster, long directoryId, ByteString context) {

  /** Returns whether the replica belongs to a cluster. Until then it stores nothing else. */
  public boolean isAdmitted() {
    return cluster.value() != 0;
  }
}
