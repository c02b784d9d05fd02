// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.lease;

import com.google.protobuf.ByteString;
import java.util.TreeSet;

/** A lease and, on the leader, its expiry time. Guarded by {@link Leases}. */
final class Lease {

  /** No deadline: only the leader has one. */
  static final long NEVER = Long.MAX_VALUE;

  final long id;
  final long ttl;
  final TreeSet<ByteString> keys = new TreeSet<>(ByteString.unsignedLexicographicalComparator());

  /** The remaining TTL in seconds at the last checkpoint; 0 for the full TTL. */
  long checkpoint;

  /** The expiry time on the leader's clock, in milliseconds. */
  long deadline = NEVER;

  /** When the lease is next reported as expired, unless it is renewed or revoked. */
  long nextExpiryReport = NEVER;

  /** When the next checkpoint is due. */
  long nextCheckpoint = NEVER;

  Lease(long id, long ttl, long checkpoint) {
    this.id = id;
    this.ttl = ttl;
    this.checkpoint = checkpoint;
  }

  /** Returns the remaining TTL in seconds as recorded in the log. */
  long secondsLeft() {
    return checkpoint > 0 ? checkpoint : ttl;
  }

  void expireAt(long time) {
    deadline = time;
    nextExpiryReport = time;
  }

  LeaseInfo info(long now) {
    long left = deadline == NEVER ? secondsLeft() : (deadline - now) / 1000;
    return new LeaseInfo(id, ttl, left, checkpoint);
  }
}
