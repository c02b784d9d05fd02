// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Calls the state machine. One apply thread at a time owns the state of a group; other threads
 * submit work through {@code Applier}.
 */
@NullMarked
package io.raftwire.raft.node.internal.apply;

import org.jspecify.annotations.NullMarked;
