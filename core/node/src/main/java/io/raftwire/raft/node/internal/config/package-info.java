// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The validated settings and the ids of a process and of one replica. No thread owns them. */
@NullMarked
package io.raftwire.raft.node.internal.config;

import org.jspecify.annotations.NullMarked;
