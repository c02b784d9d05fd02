// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.zip.Deflater;

/**
 * Compresses with DEFLATE (RFC 1951), so that each piece can be read as soon as it has arrived. The
 * output has no final block, so that of several compressors can be concatenated. Not thread-safe.
 */
public final class Compressor implements AutoCloseable {

  private static final int MIN_FREE_BYTES = 1024;

  private final Deflater deflater = new Deflater(Deflater.BEST_SPEED, true);

  /** Consumes the readable bytes of {@code in}, and appends to {@code out}. Releases neither. */
  public void compress(ByteBuf in, ByteBuf out) {
    deflater.setInput(in.nioBuffer());
    ByteBuffer free;
    do {
      out.ensureWritable(Math.max(MIN_FREE_BYTES, in.readableBytes() / 2));
      free = out.nioBuffer(out.writerIndex(), out.writableBytes());
      out.writerIndex(out.writerIndex() + deflater.deflate(free, Deflater.SYNC_FLUSH));
    } while (!free.hasRemaining());
    in.skipBytes(in.readableBytes());
  }

  @Override
  public void close() {
    deflater.end();
  }
}
