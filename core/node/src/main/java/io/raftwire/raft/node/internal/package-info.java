// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of the node. Not API.
 *
 * <h2>The path of one write</h2>
 *
 * <pre>
 * on the proposer
 *   caller   AbstractReplica.propose   encodes the command; each subscription is Mailbox.propose
 *   raft     Proposals.add, send       within Throttle's window, a batch becomes one entry
 *            Outbound.send             only on a follower: MsgProp (a), then ForwardedProposals
 * on the leader, and then on each follower
 *   raft     ReadyLoop.process         the leader sends MsgApp (a); LogAppender queues the entry
 *   log      LogWriter.write, commit   GroupLog.append; one fsync for the writes of all groups
 *   raft     ReadyLoop.persisted       MsgAppResp (a); the leader commits at a quorum
 * on each member, once a MsgApp or a heartbeat (a) has brought the commit index
 *   raft     Commits.dispatch          on the proposer, Proposals.committed finds the Proposal
 *   apply    Applier, Calls.apply      Sessions filters duplicates; StateMachine.apply, flush
 *   results  ProposalMono.done         on the proposer, signals the result
 *
 * (a) from Peers.send on one member to Inbound.step on another
 *            a single node                       a host of many groups
 *   raft     MemberTransport, RaftBinding.offer  HostRouter.send, HostPeer.offer
 *   netty    Lane, OutgoingStream or Pipeline    FairLane, OutgoingStream
 *   netty    Inbox, RaftTransport.deliveries     InboundFrames, MultiplexTransport.inbound
 *            RaftBinding, Mailbox.process        FrameSubscriber splits a frame by worker
 *   raft     Mailbox.step                        HostRouter.deliver, Mailbox.receive
 * </pre>
 *
 * <p>The first column names the thread. A change of the thread is a queued task, so no thread waits
 * for another. On a single node, raft and netty are the same thread. A {@code RaftWorker} runs a
 * burst of tasks, and then calls {@code Replica.afterBurst} for each group that they have touched.
 * That call sends the proposals and processes the {@code Ready}, so the writes of one burst share
 * messages and an fsync.
 *
 * <h2>Who leads, refuses, and is ready</h2>
 *
 * <p>{@code HostMonitor} exchanges one report per process with all peers. When a fact changes,
 * {@code Leadership} passes the reports and the replica's own observations to the pure function
 * {@code Decision.of}, and carries out the result. The path of a write only reads that result.
 *
 * <h2>Replication and forwarding</h2>
 *
 * <p>A busy single node sends an entry at once only to the followers that it needs. If it commits
 * several times within 10 ms, the followers outside of its latest quorum get their entries
 * together, every 10 ms. So a commit can be delayed by 10 ms if a follower in that quorum stalls.
 * The leader holds nothing back from a follower that waits for a forwarded command or for a
 * linearizable read. A host never holds entries back.
 *
 * <p>A follower forwards commands with Raft's own {@code MsgProp}. The exchange that handles use
 * would be slower, because it has a frame and a response for each command. So the entry of a
 * handle's command names two sessions. The handle's session filters the handle's retries through
 * another replica, and the replica's session filters the replica's retries to a new leader.
 *
 * <p>A member drops the messages that a link cannot take, so TCP's back-pressure does not reach the
 * caller. {@code Throttle} and {@code LinkWindows} limit the forwarded commands instead.
 *
 * <h2>Further threads</h2>
 *
 * <p>{@code core/docs/architecture.md} has a picture of the main threads. There are also these:
 *
 * <ul>
 *   <li>An extra {@code io} thread frees the space of the log's deleted segments, which can take a
 *       second.
 *   <li>{@code ElasticPool} starts a spare thread in place of a blocked {@code results} thread. On
 *       a host, it does the same for {@code apply} and {@code snapshot} threads.
 *   <li>{@code StopSignals} lets the signals of a stop overtake results that are held up.
 *   <li>One timer thread runs {@code StallDetector}, which notices blocked threads, including the
 *       raft thread. Another one runs the timeouts of the handles.
 *   <li>A {@code RaftClient} signals on its connector's event loops, but signals a timeout on a
 *       worker thread. All clients share one timer thread, which terminates when it is idle.
 * </ul>
 *
 * <h2>The layers of the packages</h2>
 *
 * <p>A package uses only those of lower layers, which {@code NodeArchitectureTest} enforces.
 *
 * <pre>
 * 11  serve       serves the requests of handles, clients and operators
 * 10  lifecycle   assembles, starts and stops replicas
 *  9  control     has the control requests between members, and takes backups
 *  8  loop        runs a replica: other threads call its Mailbox, and its ReadyLoop drives Raft
 *  7  leadership  decides who leads and who is ready
 *     snapshot    takes, sends and installs snapshots
 *     read        has linearizable reads and lease reads
 *  6  proposal    takes a command to its commit
 *     startup     founds, joins and recovers
 *     log         appends and reads entries
 *     compare     compares the members' states, and changes their rules
 *  5  apply       calls the state machine
 *     foreign     has what differs in a cluster with etcd members
 *  4  membership  changes the members
 *     time        keeps the replicated time
 *  3  session     filters duplicate commands
 *     peers       has the algorithm's state, the members and the contact with them
 *  2  runtime     has what the groups of a process share: settings, threads, memory, the log's
 *                 writer and the reports
 *  1  concurrent  has executors, permits and the guards around application code
 * </pre>
 */
@NullMarked
package io.raftwire.raft.node.internal;

import org.jspecify.annotations.NullMarked;
