// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.peers.ReplicaEndpoint;
import io.raftwire.raft.node.internal.startup.Recovery;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * What the startup hands to a replica. The failure callback may be called from any thread.
 *
 * @param founders the members that an empty log starts with; none if this member has joined
 * @param restarted whether the member has belonged to its cluster before this start
 * @param dial completes if a member responds at its URLs; signals on the Raft thread
 */
public record ReplicaParts(
    SharedParts shared,
    ClusterMode clusterMode,
    List<Member> founders,
    boolean restarted,
    Function<Member, Mono<Void>> dial,
    KnownUrls known,
    Recovery.Recovered recovered,
    Applier<?, ?> applier,
    HostTransport transport,
    ReplicaEndpoint endpoint,
    Consumer<Throwable> onFailure) {}
