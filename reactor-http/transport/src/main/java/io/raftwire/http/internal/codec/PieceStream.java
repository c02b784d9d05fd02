// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Consumer;

/**
 * Splits protobuf output into buffers: large arrays are wrapped, and the small writes between them
 * are coalesced by copying.
 */
public final class PieceStream extends OutputStream {

  // Protobuf passes either its own buffer of this size, which it reuses, or the larger, immutable
  // array of a ByteString.
  private static final int PROTOBUF_BYTES = 4096;

  private final int pieceBytes;
  private final Consumer<ByteBuf> out;
  private ByteBuf collected;

  private PieceStream(int pieceBytes, Consumer<ByteBuf> out) {
    this.pieceBytes = pieceBytes;
    this.out = out;
    this.collected = Unpooled.buffer(0, pieceBytes);
  }

  /**
   * Emits a frame in pieces.
   *
   * @param pieceBytes the maximum size of a piece
   * @param out receives the pieces in order and releases them
   */
  public static void write(Frame frame, int pieceBytes, Consumer<ByteBuf> out) {
    if (pieceBytes < 1) {
      throw new IllegalArgumentException("pieceBytes: " + pieceBytes + " (expected: at least 1)");
    }
    PieceStream pieces = new PieceStream(pieceBytes, out);
    try {
      CodedOutputStream coded = CodedOutputStream.newInstance(pieces, PROTOBUF_BYTES);
      frame.writeTo(coded);
      coded.flush();
      pieces.emitCollected();
    } catch (IOException e) {
      throw new AssertionError("in-memory write failed", e);
    } finally {
      pieces.collected.release();
    }
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    if (length > PROTOBUF_BYTES) {
      wrap(bytes, offset, length);
    } else {
      collect(bytes, offset, length);
    }
  }

  private void wrap(byte[] bytes, int offset, int length) {
    emitCollected();
    for (int done = 0; done < length; ) {
      int size = Math.min(pieceBytes, length - done);
      out.accept(Unpooled.wrappedBuffer(bytes, offset + done, size));
      done += size;
    }
  }

  private void collect(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      int size = Math.min(collected.maxWritableBytes(), length - done);
      collected.writeBytes(bytes, offset + done, size);
      done += size;
      if (collected.maxWritableBytes() == 0) {
        emitCollected();
      }
    }
  }

  private void emitCollected() {
    if (collected.isReadable()) {
      ByteBuf piece = collected;
      collected = Unpooled.buffer(0, pieceBytes);
      out.accept(piece);
    }
  }
}
