// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.lifecycle;

import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import org.jspecify.annotations.Nullable;

/**
 * Everything from which a node is assembled; {@link RaftNodeBuilder} documents the parts.
 *
 * @param discovers whether the replica finds its cluster and its peers through hellos. Otherwise
 *     another implementation or the hosts' catalog decides.
 */
public record NodeSpec<C, R extends @Nullable Object, S extends StateMachine<C, R>>(
    NodeContext node,
    Origin origin,
    ClusterMode clusterMode,
    S machine,
    Codecs<C, R, ?, ?> codecs,
    boolean discovers) {}
