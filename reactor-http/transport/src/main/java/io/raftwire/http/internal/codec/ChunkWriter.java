// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;

/**
 * Writes the framing of an HTTP/1.1 chunk (RFC 9112, section 7.1). The size is zero-padded, so that
 * its space can be reserved before it is known.
 *
 * <pre>
 * offset  bytes  field
 * 0       8      n, in hex
 * 8       2      CR LF
 * 10      n      content
 * 10 + n  2      CR LF
 * </pre>
 */
public final class ChunkWriter {

  /** The number of bytes before the content. */
  public static final int HEAD_BYTES = 10;

  /** The number of bytes after the content. */
  public static final int TAIL_BYTES = 2;

  private ChunkWriter() {}

  /**
   * Sets the head of a chunk without changing the buffer's reader or writer index.
   *
   * @param index where the head begins
   * @param contentBytes at least 1
   */
  public static void setHead(ByteBuf buffer, int index, int contentBytes) {
    buffer.setCharSequence(index, HexFormat.of().toHexDigits(contentBytes) + "\r\n", US_ASCII);
  }

  /** Appends the tail of a chunk. */
  public static void writeTail(ByteBuf buffer) {
    buffer.writeByte('\r').writeByte('\n');
  }

  /** Returns the last chunk, which terminates a body. The caller releases it. */
  public static ByteBuf lastChunk() {
    return Unpooled.copiedBuffer("0\r\n\r\n", US_ASCII);
  }
}
