// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The log, as the algorithm writes and reads it. The group's Raft worker owns these classes, and
 * never waits for the disk.
 *
 * <p>A leader reads a lagging member's entries only when the transport has capacity for them. Those
 * that are not cached are read on an I/O thread, by a few groups at a time and in turn.
 */
@NullMarked
package io.raftwire.raft.node.internal.log;

import org.jspecify.annotations.NullMarked;
