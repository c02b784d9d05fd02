// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The control requests of a running replica, in both directions: membership operations, result
 * lookups, hellos and backups.
 */
@NullMarked
package io.raftwire.raft.node.internal.control;

import org.jspecify.annotations.NullMarked;
