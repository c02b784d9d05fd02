// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftwire.http.internal.netty.CorruptStreamException;
import java.util.ArrayDeque;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of a {@link Compressor} in pieces of at most 64 KiB, on demand. So input that
 * expands a thousandfold allocates no more than its reader asks for. Thread-safe.
 */
public final class Decompressor implements AutoCloseable {

  private final Inflater inflater = new Inflater(true);
  private final ArrayDeque<byte[]> input = new ArrayDeque<>();
  private final byte[] output = new byte[64 * 1024];
  private boolean closed;

  /** Copies and consumes the readable bytes. The caller releases the buffer. */
  public synchronized void add(ByteBuf compressed) {
    input.add(ByteBufUtil.getBytes(compressed));
    compressed.skipBytes(compressed.readableBytes());
  }

  /**
   * Returns the next piece, which the caller releases, or null if that needs more input.
   *
   * @throws CorruptStreamException if the input is malformed
   */
  public synchronized @Nullable ByteBuf next() {
    while (!closed) {
      int bytes = inflate();
      if (bytes > 0) {
        return Unpooled.copiedBuffer(output, 0, bytes);
      } else if (inflater.finished()) {
        throw new CorruptStreamException("compressed data: a final block (expected: none)");
      } else if (input.isEmpty()) {
        break;
      }
      inflater.setInput(input.remove());
    }
    return null;
  }

  private int inflate() {
    try {
      return inflater.inflate(output);
    } catch (DataFormatException e) {
      throw new CorruptStreamException(
          "compressed data: " + e.getMessage() + " (expected: DEFLATE)");
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    inflater.end();
  }
}
