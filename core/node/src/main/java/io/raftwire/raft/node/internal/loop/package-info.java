// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A running replica. The group's Raft worker owns all of its state. Other threads call only {@code
 * Mailbox}, which passes each operation to one of the parts that {@code Replica} has assembled.
 * Start to read at {@code ReadyLoop}.
 *
 * <pre>
 * messages   Inbound, RaftInput ─┐                          ┌─▶ ReplicaLog   persists
 * commands   ProposalGate ───────┼─▶ RawNode ─▶ ReadyLoop ──┼─▶ Outbound     sends
 * queries    ReadBarrier ────────┤                          └─▶ Commits      applies
 * time       Ticks ──────────────┘
 * </pre>
 *
 * <p>On a host, a write takes one append and one response per follower. The commit index travels
 * with the next append, and appends stand in for heartbeats. A follower that waits for the commit
 * index gets it at once.
 */
@NullMarked
package io.raftwire.raft.node.internal.loop;

import org.jspecify.annotations.NullMarked;
