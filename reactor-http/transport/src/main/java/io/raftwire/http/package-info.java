// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * etcd's peer protocol (rafthttp) over Reactor Netty. The entry point is {@link
 * io.raftwire.http.RaftHttpTransport}. The following packages are below {@code internal}, and are
 * not API.
 *
 * <pre>
 * package   contents                                       in rafthttp
 * peer      the channels to one member                     peer.go, remote.go
 * stream    long-lived responses; Redialer reconnects      stream.go
 * pipeline  one POST per message, four at a time           pipeline.go
 * snapshot  a snapshot message with its database           snapshot_sender.go
 * probe     round-trip time and clock difference           probing_status.go
 * control   Raftwire's requests outside of Raft
 * remote    the status and the URLs of a member            peer_status.go, urlpick.go
 * queue     the lanes to a peer
 * codec     the wire format                                msg_codec.go, msgappv2_codec.go
 * </pre>
 *
 * <p>The settings, TLS, dialling and the server are in the module {@code io.raftwire.http.base}. A
 * peer's sink and the queue to Raft are in {@code io.raftwire.internal.flow}.
 */
@NullMarked
package io.raftwire.http;

import org.jspecify.annotations.NullMarked;
