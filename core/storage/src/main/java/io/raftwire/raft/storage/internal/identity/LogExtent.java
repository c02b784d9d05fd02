// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.identity;

/**
 * What the log is known to contain durably. It is kept outside the log, so that a lost segment or
 * an older copy of the log is detected.
 *
 * @param logId distinguishes this log from others
 * @param firstSegment older segments are obsolete, even if their files still exist
 * @param lastSegment the log reaches at least this segment
 * @param offset the end of a record in that segment
 * @param checksum that record's checksum, which depends on all earlier ones
 */
public record LogExtent(long logId, int firstSegment, int lastSegment, int offset, int checksum) {}
