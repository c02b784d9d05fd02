// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Who a data directory and its replicas belong to, and the lock that keeps other processes out. The
 * classes are immutable or thread-safe, and block their caller on the disk.
 */
@NullMarked
package io.raftwire.raft.storage.internal.identity;

import org.jspecify.annotations.NullMarked;
