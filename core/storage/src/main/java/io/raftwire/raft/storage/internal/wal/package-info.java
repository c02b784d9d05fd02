// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The write-ahead log that all groups of a host share: its segments, their recovery, and each
 * group's index of entries. The host's log thread writes it; other threads only read.
 *
 * <p>Segments are deleted oldest first. While more than half of the log is obsolete, what remains
 * in the oldest segment is copied to the newest, a little with each batch. So an idle or stopped
 * group keeps no segment. On average, at most one byte is copied per byte appended. If hundreds of
 * groups write at once, the index takes up to 30 bytes per write that is not compacted yet.
 *
 * <p>The Javadoc of {@code Segment}, {@code LogRecord} and {@code ReplicaRecord} gives the bytes.
 */
@NullMarked
package io.raftwire.raft.storage.internal.wal;

import org.jspecify.annotations.NullMarked;
