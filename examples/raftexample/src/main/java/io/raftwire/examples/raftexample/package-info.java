// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * etcd's {@code contrib/raftexample}: a replicated map from the transport, the algorithm and the
 * log. Start reading at {@code RaftLoop}.
 *
 * <p>A member keeps its log in the directory {@code kv-ID}, and takes a snapshot every 100
 * commands. Its heap must hold four copies of the state. A member that has lost its directory must
 * join with a new id. Go's program does not notice such a loss, and its vote can then lose writes.
 * Go's program also keeps no URLs in its snapshots, so list all members when you restart a member
 * of a mixed cluster.
 *
 * <h2>From etcd's names to Raftwire's</h2>
 *
 * <pre>
 * rafthttp.Transport    RaftHttpTransport   has the listener and the peers
 * peer                  HttpPeer            is the sink of the messages for one member
 * streamWriter          StreamWriter        writes messages into a long-lived chunked response
 * streamReader          StreamReader        requests that response, and reconnects
 * pipeline              Pipeline            posts single messages, four at a time
 * raft.Node             RaftDriver          runs the algorithm and its ticks
 * Ready                 messages, saveWith and applyWith, which send, save and apply
 * maybeTriggerSnapshot  snapshotWith        takes snapshots
 * wal, snap             DiskStorage         makes the log and the snapshot durable
 * raftNode              RaftLoop            composes those stages
 * kvstore, kv           KeyValueStore, Put  are the state and a command
 * httpKVAPI             HttpApi             serves the clients
 * </pre>
 *
 * <h2>One message, from {@code send} to {@code step}</h2>
 *
 * <ol>
 *   <li>While the leader saves a new entry, its driver emits the {@code MsgApp} to {@code
 *       RaftBinding.send}.
 *   <li>{@code RaftHttpTransport} finds the follower's {@code HttpPeer}, which offers the message
 *       to a bounded queue, its {@code Lane}.
 *   <li>{@code OutgoingStream} takes messages from the lane while its channel is writable, and
 *       writes them as one HTTP chunk. If no stream is connected, {@code Pipeline} posts the
 *       message instead.
 *   <li>On the follower, {@code IncomingStream} or {@code PipelineHandler} decodes the message into
 *       the {@code InboundQueue}.
 *   <li>The follower's binding subscribes to that queue, and calls {@code RaftDriver.process}.
 *   <li>The driver calls {@code RawNode.step}. It emits the {@code MsgAppResp} once the save stage
 *       has written the entry.
 * </ol>
 */
@NullMarked
package io.raftwire.examples.raftexample;

import org.jspecify.annotations.NullMarked;
