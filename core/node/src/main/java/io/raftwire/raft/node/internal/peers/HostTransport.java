// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raftpb.Message;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The transport of a host, as its replicas use it. Losses and results are reported to the {@link
 * ReplicaEndpoint}'s callbacks. Methods may be called from any thread.
 */
public interface HostTransport extends HostMonitor.Transport {

  /** Connects a group's replica, in place of its previous endpoint. */
  Mono<Void> attach(ReplicaEndpoint replica);

  /** Disconnects a group's replica, if it is connected. */
  Mono<Void> detach(long group);

  /** Notes that a replica has crashed. A host's transport goes on for the other groups. */
  default void replicaCrashed() {}

  /** Dials a member at some URLs, until the matching {@link #release}. */
  void retain(ReplicaEndpoint from, MemberId member, PeerUrls urls);

  void release(ReplicaEndpoint from, MemberId member, PeerUrls urls);

  /** Notifies a member that the group has removed it, and disconnects it. */
  void ban(ReplicaEndpoint from, MemberId member);

  /** Sends a message or drops it, but never waits for the recipient. */
  void send(ReplicaEndpoint from, Message message);

  /** Sends a MsgSnap, and releases each buffer of its body. */
  void sendSnapshot(ReplicaEndpoint from, Message snapshot, Flux<ByteBuf> body);

  /** Returns whether an append of a size would be accepted at present. */
  boolean hasCapacity(ReplicaEndpoint from, MemberId to, long bytes);

  /** Returns whether there is a connection to a member's process. */
  boolean isConnected(MemberId member);

  /** Sends a control request to any URL. The response has no timeout. */
  Flux<ByteString> request(PeerUrl url, ByteString request);
}
