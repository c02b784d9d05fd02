// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Assembles a process with one group, which is what {@code RaftNode.builder} builds. */
@NullMarked
package io.raftwire.raft.node.internal.single;

import org.jspecify.annotations.NullMarked;
