// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.netty.buffer.ByteBuf;
import io.raftwire.raftpb.Message;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Stores the body of a received snapshot before raft is notified. Supplied by the user. */
public interface SnapshotStore {

  /**
   * Saves one body durably.
   *
   * @param snapshot the MsgSnap that preceded the body
   * @param body the content, which allows a single subscription and propagates backpressure to the
   *     sender. On error the store must discard the partial body. The subscriber must release every
   *     buffer. Signals arrive on an I/O thread, which must not be blocked. A buffer may be a slice
   *     of a larger allocation of up to about 1 MiB, which is freed when all its slices are
   *     released. Copy and release it before {@code publishOn}, which can leak its queue when it is
   *     cancelled.
   * @return the body's length in bytes, emitted once it is durable; the message is then delivered
   *     to raft. An error or an empty result rejects the snapshot; a {@link
   *     java.io.StreamCorruptedException} or an {@link IllegalArgumentException} means that the
   *     body is malformed. Cancelled if the sender disconnects.
   */
  @CheckReturnValue
  Mono<Long> save(Message snapshot, Flux<ByteBuf> body);

  /** Returns a store that rejects every body, for a raft implementation that sends none. */
  static SnapshotStore refusing() {
    return (snapshot, body) ->
        body.doOnNext(ByteBuf::release)
            .then(
                Mono.error(
                    new RaftwireException("no snapshot store is configured on this member")));
  }
}
