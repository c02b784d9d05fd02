// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A running replica. The group's Raft worker owns all of its state. Other threads call only {@code
 * Mailbox}, which passes each operation to {@code ReadyLoop}. The loop drives the algorithm and the
 * classes of the features.
 *
 * <p>On a host, a write takes one append and one response per follower. The commit index travels
 * with the next append, and appends stand in for heartbeats. A follower that waits for the commit
 * index gets it at once.
 */
@NullMarked
package io.raftwire.raft.node.internal.loop;

import org.jspecify.annotations.NullMarked;
