// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftwire.raftpb.Message;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/** Encodes messages into byte arrays. */
final class Encoding {

  private Encoding() {}

  /** Encodes through a batch of exactly the announced size. */
  static byte[] frame(StreamEncoder encoder, Message message) {
    int size = Math.toIntExact(encoder.frameSize(message));
    ByteBuf buffer = Unpooled.directBuffer(size, size);
    try {
      FrameBatch batch = new FrameBatch(buffer, buffer.writableBytes());
      encoder.encode(message, batch);
      assertThat(batch.remaining()).isZero();
      batch.finish();
      return ByteBufUtil.getBytes(buffer);
    } finally {
      buffer.release();
    }
  }

  static byte[] linkHeartbeat(StreamEncoder encoder) {
    ByteBuf buffer = Unpooled.buffer(64);
    try {
      FrameBatch batch = new FrameBatch(buffer, buffer.writableBytes());
      encoder.encodeLinkHeartbeat(batch);
      batch.finish();
      return ByteBufUtil.getBytes(buffer);
    } finally {
      buffer.release();
    }
  }

  /** Encodes in pieces. */
  static byte[] largeFrame(StreamEncoder encoder, Message message, int pieceBytes) {
    long size = encoder.frameSize(message);
    List<ByteBuf> pieces = new ArrayList<>();
    encoder.encodeLarge(message, pieceBytes, pieces::add);
    assertThat(pieces)
        .allSatisfy(piece -> assertThat(piece.readableBytes()).isBetween(1, pieceBytes));
    byte[] bytes = join(pieces);
    assertThat(bytes).hasSize(Math.toIntExact(size));
    return bytes;
  }

  /** Concatenates and releases the pieces. */
  static byte[] join(List<ByteBuf> pieces) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (ByteBuf piece : pieces) {
      all.writeBytes(ByteBufUtil.getBytes(piece));
      piece.release();
    }
    return all.toByteArray();
  }
}
