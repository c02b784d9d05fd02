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
 *   apply    Applier.applySlice        Sessions filters duplicates; StateMachine.apply, flush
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
 * <p>{@code core/docs/architecture.md} shows the packages, and which may use which.
 */
@NullMarked
package io.raftwire.raft.node.internal;

import org.jspecify.annotations.NullMarked;
