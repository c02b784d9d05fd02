// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of the node's API. Not exported. This package assembles, starts and stops
 * replicas: a {@code Host} owns what they share, and a single node is a host with one group.
 *
 * <h2>The path of one write</h2>
 *
 * <pre>
 * on the proposer, here a follower
 *   caller   AbstractReplica.propose   encodes the command, and returns a ProposalMono
 *            ProposalMono.subscribe    Mailbox.propose; Requests.admit charges the memory budget
 *   raft     ReadyLoop.propose         the last Decision may refuse; Proposals.add queues it
 *            Proposals.send            within Throttle's window: one entry; RawNode.propose
 *            ReadyLoop.send            MsgProp (a); a leader skips this line and the next two
 * on the leader
 *   raft     ReadyLoop.step            ForwardedProposals holds it while the log has no capacity
 *            ReadyLoop.stepForwarded   RawNode.step stamps the batch with the time, and appends it
 *            ReadyLoop.process         MsgApp (a); meanwhile, LogAppender.append queues the entry
 *   log      LogWriter.write, commit   GroupLog.append; one fsync for the writes of all groups
 *   raft     ReadyLoop.appended        RawNode.stepLocal counts the leader's own copy
 * on each follower
 *   raft     ReadyLoop.step, process   RawNode.step; LogAppender and LogWriter as above
 *            ReadyLoop.appended        MsgAppResp (a)
 * on the leader, at a quorum
 *   raft     ReadyLoop.step, appended  commits; a MsgApp or heartbeat (a) has the index
 * on each member, once the entry is committed and in its own log
 *   raft     ReadyLoop.dispatch        on the proposer, Proposals.committed finds the Proposal
 *   apply    Applier.applySlice        Sessions filters duplicates; StateMachine.apply, flush
 *            Proposal.applied          on the proposer, Request.finish
 *            Watches.run               runs the queries of watch
 * then, concurrently
 *   results  Request.run               releases the budget; ProposalMono.done signals the result
 *   raft     ReadyLoop.applied         RawNode.applied; releases memory and waiting reads
 *
 * (a) from Peers.send on one member to ReadyLoop.step on another
 *            a single node                       a host of many groups
 *   raft     MemberTransport, RaftBinding.send   HostRouter.send, HostPeer.send
 *   netty    Lane, OutgoingStream or Pipeline    FairLane, OutgoingStream
 *   netty    Inbox, RaftTransport.deliveries     InboundFrames, MultiplexTransport.inbound
 *            RaftBinding, Mailbox.process        FrameSubscriber splits a frame by worker
 *   raft     Mailbox.step                        HostRouter.deliver, Mailbox.receive
 * </pre>
 *
 * <p>The first column names the thread. A change of the thread is a queued task, so no thread waits
 * for another. On a single node, raft and netty are the same thread. A {@code RaftWorker} runs a
 * burst of tasks, and then calls {@code ReadyLoop.afterBurst} for each group that they have
 * touched. That call sends the proposals and processes the {@code Ready}, so the writes of one
 * burst share messages and an fsync.
 *
 * <h2>Who leads, refuses, and is ready</h2>
 *
 * <p>{@code HostMonitor} exchanges one report per process with all peers. On each tick, {@code
 * Leadership} passes the reports and the replica's own observations to the pure function {@code
 * Decision.of}, and carries out the result. The path of a write only reads that result.
 *
 * <h2>Packages</h2>
 *
 * <p>Each package uses only those before it: {@code support}, {@code host}, {@code transport},
 * {@code apply}, {@code cluster}, {@code state}, {@code replication}, {@code proposal}, {@code
 * read}, {@code membership}, {@code leadership}, {@code startup}, {@code snapshot}, {@code
 * replica}, {@code control}, {@code admin}, and this one.
 *
 * <p>On a host, a member id has the host's id in its low 48 bits. The high 16 bits count that
 * host's earlier replicas of the group. The group id chooses a new group's first leader.
 */
@NullMarked
package io.raftwire.raft.node.internal;

import org.jspecify.annotations.NullMarked;
