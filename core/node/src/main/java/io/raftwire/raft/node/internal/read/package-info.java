// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Linearizable and lease reads. The Raft worker of the group owns all but the batcher. */
@NullMarked
package io.raftwire.raft.node.internal.read;

import org.jspecify.annotations.NullMarked;
