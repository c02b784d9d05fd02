// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.multiplex;

import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.SendOutcome;
import io.raftwire.TransportEvent;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * Another host, as a sink for the messages of all groups:
 *
 * <pre>{@code
 * transport.addPeer(hostId, urls).send(outgoing).subscribe();
 * }</pre>
 *
 * <p>The appends and proposals of a group keep their order, and so do its other messages. Groups
 * take turns by bytes, so a busy group does not hold up a quiet one. A heartbeat without a context
 * may be replaced by such a heartbeat of the same group that directly follows it. Any other loss of
 * a queued message is reported as {@link TransportEvent.PeerUnreachable}.
 *
 * <p>All methods may be called from any thread, and none blocks.
 */
public interface HostPeer {

  /** Returns the host's id. */
  MemberId id();

  /** Returns whether messages can be sent to the host and received from it at present. */
  boolean isConnected();

  /**
   * Sends the messages of a publisher with back-pressure. The publisher is paused while the host is
   * not connected, or while its next message does not fit into the queue of its group. The threads
   * and the discarded messages are those of {@link io.raftwire.Peer#send}.
   *
   * @return a cold {@code Mono} that completes when the last message has been queued. It fails with
   *     the publisher's error, with an {@link IllegalArgumentException} for a message that may not
   *     be sent (see {@link SendOutcome}), with an {@link UnknownPeerException} once the peer is
   *     removed, or with a {@link TransportStoppedException} once the transport has stopped.
   */
  @CheckReturnValue
  Mono<Void> send(Publisher<GroupMessage> messages);

  /**
   * Offers one message without back-pressure, for a Raft engine, which must never wait for a peer.
   *
   * @return whether the message was queued, or why not. Nothing is queued for a host that is not
   *     connected; the result is then {@link SendOutcome#FULL}. After the host's removal, it is
   *     {@link SendOutcome#UNKNOWN_PEER}.
   */
  SendOutcome offer(GroupMessage message);

  /**
   * Returns false if a group's MsgApp of this many bytes would be refused now, so that an engine
   * need not read it from its log. The result is only a hint, and reserves nothing.
   */
  boolean hasCapacity(long group, long bytes);

  /**
   * Returns a count that grows while an append from this host is arriving, or 0 if none is partly
   * received. An engine can use it to distinguish a slow link from a stalled one. The count may
   * start again with each connection. By default it is always 0.
   *
   * @hidden
   */
  @InternalApi
  default long receiveProgress() {
    return 0;
  }
}
