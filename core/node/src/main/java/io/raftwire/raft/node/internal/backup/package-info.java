// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Turns the snapshot of a replica into the events of a backup, and those into a file. */
@NullMarked
package io.raftwire.raft.node.internal.backup;

import org.jspecify.annotations.NullMarked;
