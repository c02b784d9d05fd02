// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.lease;

/**
 * A point-in-time view of a lease.
 *
 * @param ttl the granted TTL in seconds
 * @param left the remaining TTL in seconds, negative if expired; on members other than the leader,
 *     the value recorded in the log
 * @param checkpoint the remaining TTL at the last checkpoint, or 0 if there is none. A checkpoint
 *     of 0 must be committed before a renewal, or the next leader expires the lease too early
 */
public record LeaseInfo(long id, long ttl, long left, long checkpoint) {}
