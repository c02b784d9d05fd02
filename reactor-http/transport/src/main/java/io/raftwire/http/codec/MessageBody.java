// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.http.netty.CorruptStreamException;
import io.raftwire.internal.ParsedSize;
import io.raftwire.raftpb.Message;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Codec for an unframed message that makes up an entire HTTP body, as posted by the pipeline. */
public final class MessageBody {

  private MessageBody() {}

  /**
   * Parses a complete body, whose array the caller must not change afterwards.
   *
   * @param reserve receives the {@link ParsedSize} before parsing, and may refuse it by throwing
   * @throws CorruptStreamException if the bytes are not a valid message
   */
  public static Message parse(byte[] body, LongConsumer reserve) {
    return MessageParser.message(body, reserve);
  }

  /**
   * Emits a body of {@link Message#getSerializedSize()} bytes in pieces. Large byte strings in the
   * message are not copied.
   *
   * @param pieceBytes the maximum size of a piece
   * @param out receives the pieces in order and releases them
   */
  public static void write(Message message, int pieceBytes, Consumer<ByteBuf> out) {
    PieceStream.write(message::writeTo, pieceBytes, out);
  }
}
