// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.raftpb.Message;
import java.util.function.Consumer;

/**
 * Encodes messages into the bytes of one stream. One instance per connection, used by one thread at
 * a time. The encoding of a message depends on earlier ones, so every encoded message must also be
 * written, in the same order.
 */
public interface StreamEncoder {

  /** Returns the exact frame size in bytes if this message is encoded next. Changes no state. */
  long frameSize(Message message);

  /**
   * Appends a message's frame.
   *
   * @throws IllegalArgumentException if the frame does not fit; encoder and batch are then
   *     unchanged
   */
  void encode(Message message, FrameBatch batch);

  /**
   * Appends a link heartbeat.
   *
   * @throws IllegalArgumentException if the frame does not fit
   */
  void encodeLinkHeartbeat(FrameBatch batch);

  /**
   * Emits the frame of a message that is too large for a batch in pieces. Large byte strings are
   * not copied: their pieces reference the message.
   *
   * @param pieceBytes the maximum size of a piece
   * @param out receives the pieces in order and releases them. If it throws, the stream is
   *     unusable.
   */
  void encodeLarge(Message message, int pieceBytes, Consumer<ByteBuf> out);
}
