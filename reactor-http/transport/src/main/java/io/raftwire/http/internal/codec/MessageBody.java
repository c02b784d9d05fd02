// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.internal.ParsedSize;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.List;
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
   * Returns a body of {@link Message#getSerializedSize()} bytes in pieces, which the caller
   * releases. Large byte strings in the message are not copied.
   *
   * @param pieceBytes the maximum size of a piece
   */
  public static List<ByteBuf> pieces(Message message, int pieceBytes) {
    List<ByteBuf> pieces = new ArrayList<>();
    PieceStream.write(message::writeTo, pieceBytes, pieces::add);
    return pieces;
  }
}
