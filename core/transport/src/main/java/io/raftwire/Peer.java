// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.raftwire.raftpb.Message;
import java.time.Instant;
import java.util.Optional;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * Another member of the cluster, as a sink for a {@code Flux<Message>}:
 *
 * <pre>{@code
 * Flux<Message> messages = ...;
 * transport.peer(id).send(messages).subscribe();
 * }</pre>
 *
 * All methods may be called from any thread, and none blocks.
 */
public interface Peer {

  /** Returns the peer's member id. */
  MemberId id();

  /** Returns the URLs at which the peer is dialled, as last added or updated. */
  PeerUrls urls();

  /** Returns the time at which the peer became active, or empty while it is inactive. */
  Optional<Instant> activeSince();

  /**
   * Sends the messages of a publisher with back-pressure. The publisher is paused while the peer's
   * lane is full or the peer is inactive, so no message is dropped for lack of capacity; at most 32
   * messages are requested ahead of the lane. Messages in flight are lost if a connection breaks,
   * which {@link TransportEvent.PeerUnreachable} reports. Order is kept within one stream, but not
   * while a stream connects or fails.
   *
   * <p>Demand is signalled on the subscribing thread, on the emitting one and on workers, so the
   * publisher must not block. It may be synchronous, slow and infinite: after about 2 ms, it gets
   * further demand only from a worker. One that starts to emit on a thread of its own stays there.
   * A source without back-pressure, such as an interval, needs an {@code onBackpressure} operator.
   *
   * <p>Several publishers may send to one peer at the same time, and their messages may interleave.
   * A Raft engine must never wait for one peer, and uses {@link RaftBinding#send(Publisher)}
   * instead.
   *
   * <p>The publisher's error waits until the messages before it are queued. After any other failure
   * or a cancellation, those that are not queued go to a {@code doOnDiscard} on the result.
   *
   * @param messages a {@code to} of 0 means this peer, and a {@code from} of 0 means this member
   * @return a cold {@code Mono} that completes when the last message has been queued. It fails with
   *     the publisher's error, with {@link IllegalArgumentException} for a message that has another
   *     recipient or may not be sent (see {@link SendOutcome}), with {@link UnknownPeerException}
   *     once the peer is removed, or with {@link TransportStoppedException} once the transport has
   *     stopped. Cancelling it cancels the publisher.
   */
  @CheckReturnValue
  Mono<Void> send(Publisher<Message> messages);

  /**
   * Returns a count that grows while an append from this peer is arriving, or 0 if none is partly
   * received. An engine can use it to distinguish a slow link from a stalled one. The count may
   * start again with each connection. By default it is always 0.
   *
   * @hidden
   */
  @InternalApi
  default long receiveProgress() {
    return 0;
  }

  /**
   * Returns the size of the largest message that this peer accepts, as far as it has stated one.
   *
   * @hidden
   */
  @InternalApi
  default long maxMessageBytes() {
    return Long.MAX_VALUE;
  }
}
