// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

/**
 * A hash of the key history. It must be equal on members with the same revision and compact
 * revision.
 *
 * @param value CRC32C over the records, as an unsigned number
 * @param revision the last revision included
 * @param compactRevision the revision of the preceding compaction, or -1
 */
public record KvHash(int value, long revision, long compactRevision) {}
