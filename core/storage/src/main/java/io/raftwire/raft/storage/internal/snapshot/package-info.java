// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A group's snapshots on disk, and their transfer as a flux of buffers. {@code SnapshotDirectory}
 * is thread-safe and blocks its caller; a transfer runs serially on the scheduler that it is given.
 */
@NullMarked
package io.raftwire.raft.storage.internal.snapshot;

import org.jspecify.annotations.NullMarked;
