// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * {@link io.raftwire.raft.client.RaftGroup} is the handle of a group, wherever its replicas are. A
 * host returns one, and so does a {@link io.raftwire.raft.client.RaftClient} in a process that is
 * not a member. This module needs neither the node nor the algorithm.
 */
@NullMarked
package io.raftwire.raft.client;

import org.jspecify.annotations.NullMarked;
