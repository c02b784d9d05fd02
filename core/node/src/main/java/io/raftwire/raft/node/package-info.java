// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A Raft node for building replicated services: implement a {@link
 * io.raftwire.raft.node.StateMachine} and start with {@link
 * io.raftwire.raft.node.RaftNode#builder}.
 *
 * <h2>Slow and broken links, disks and processes</h2>
 *
 * <ul>
 *   <li>A leader whose fsync, state machine or replication to a quorum stalls for a few election
 *       timeouts transfers its leadership, or else steps down. The log names the cause of each
 *       transfer.
 *   <li>The member that reaches the most members leads. Suppose that the link between the leader
 *       and a follower is cut, or loses only large packets. A third member that reaches both then
 *       takes over, even against priorities and balancing. That takes at most five of the members'
 *       longest election timeouts.
 *   <li>A candidate whose log is too short gets the missing entries from the voters that still have
 *       them. If they have compacted those entries, and no other member reaches a quorum, the group
 *       has no leader until a link returns.
 *   <li>Bytes that move count as progress. So a large entry on a slow link causes no election, and
 *       is sent to each follower once.
 *   <li>Slow disks on all members make the cluster slow, but not leaderless. The timers allow for
 *       fsyncs of up to about eight election timeouts. A slow fsync is logged.
 *   <li>A pause of the process does not count towards these limits, whether its cause is garbage
 *       collection, {@code SIGSTOP} or a suspended virtual machine. A long pause is logged as a
 *       pause.
 * </ul>
 *
 * <h2>Formats</h2>
 *
 * <p>Every later version of Raftwire reads the directories and backups of the first release. A file
 * in a newer format is refused, and left as it is. Members ignore unknown fields and refuse unknown
 * requests, so they can be upgraded one at a time.
 */
@NullMarked
package io.raftwire.raft.node;

import org.jspecify.annotations.NullMarked;
