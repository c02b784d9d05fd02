// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The links between hosts of many groups, a Raftwire extension without a counterpart in etcd.
 *
 * <p>The {@code HostLink} to a host has a control stream and a data stream in each direction, and
 * {@code HostLinks} holds all links. The streams are those of {@code
 * io.raftwire.http.internal.stream}:
 *
 * <pre>
 * LinkPeer → FairLane → OutgoingStream → chunked response → IncomingStream → InboundFrames
 *                       requests while writable             reads while there is demand
 * </pre>
 *
 * One worker owns the state of all links. A stream belongs to its event loop. Peers, lanes and the
 * budget are thread-safe.
 *
 * <p>The endpoints are below {@code /raftwire/groups/v2/}, with ids in hexadecimal. Each request
 * names the host that it is meant for in {@code X-Raft-To}, and any other host refuses it. A host
 * with a cluster name sends its hash in {@code X-Raftwire-Cluster-Name}, and a host with another
 * name refuses the request.
 *
 * <pre>
 * GET stream/control               heartbeats, votes and responses
 * GET stream/data                  MsgApp, MsgProp and MsgBulkPayload
 * POST snapshot/{group}/{cluster}  as /raft/snapshot; status 429 if the host is at its limit
 * </pre>
 *
 * <p>{@code GroupFrames} gives the bytes of a stream. A frame holds what was queued when it was
 * written, and never waits for more. Every stream begins with an empty frame, a link heartbeat.
 *
 * <p>A host that is dialled dials back: first at the URLs with which the caller was added, and then
 * at the advertised ones.
 *
 * <p>A group has its own queue per stream while it has messages. The queue holds at most 4,096
 * messages. Queues take turns by bytes, and a new one goes first. The control stream has socket
 * buffers of 128 KiB. They bound what a flooded group can put ahead of a heartbeat, and also the
 * bytes per round trip.
 *
 * <p>A queue grows only while it is smaller than what is left of the budget. The same holds for all
 * queues of one stream together. Beyond the budget, a queue accepts up to 16 messages of at most 1
 * KiB, if they are votes or heartbeats or the queue is empty, and a stream up to 65,536. A message
 * counts as at most 1/8 of {@code memoryBytes}, so that any size can pass. Frames that are being
 * written do not count, and neither does a message that finds the lane to an added host empty.
 *
 * <p>A stream is not read while its frames that wait for demand occupy 512 KiB of heap. Any client
 * can pose as a host that was never added, so such hosts have two further limits: their waiting
 * frames share 16 MiB and one message, and a stream to one of them that stalls for two link
 * timeouts is closed.
 */
@NullMarked
package io.raftwire.http.multiplex.internal;

import org.jspecify.annotations.NullMarked;
