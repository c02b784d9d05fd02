// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * {@link io.raftwire.raft.storage.DiskStorage} is the write-ahead log for an application with its
 * own Raft loop. The subpackages implement it, and are exported only to Raftwire's own modules.
 */
@NullMarked
package io.raftwire.raft.storage;

import org.jspecify.annotations.NullMarked;
