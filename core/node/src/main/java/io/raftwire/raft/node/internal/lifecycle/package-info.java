// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles, starts and stops replicas. A {@code ReplicaRuntime} owns what the replicas of a
 * process share.
 */
@NullMarked
package io.raftwire.raft.node.internal.lifecycle;

import org.jspecify.annotations.NullMarked;
