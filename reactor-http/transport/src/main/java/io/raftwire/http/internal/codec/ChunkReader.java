// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.http.internal.netty.CorruptStreamException;

/**
 * Incremental decoder of an HTTP/1.1 chunked body (RFC 9112, section 7.1) whose input may be split
 * at any byte. It neither copies nor buffers content, so a chunk may be of any size.
 *
 * <pre>
 * size, in hex [; extension] CR LF  content  CR LF
 * ...
 * 0 [; extension] CR LF  trailers, CR LF after each  CR LF
 * </pre>
 *
 * <p>Framing overhead may be up to twice the content size, which even the smallest message stays
 * far below. Only link heartbeats exceed that ratio; since they arrive one at a time, each input
 * buffer gets a small allowance. Any further overhead accumulates until the body is rejected.
 */
public final class ChunkReader {

  private static final int MAX_SIZE_DIGITS = 15; // so that a size cannot overflow a long
  private static final int FREE_BYTES = 64; // overhead allowed per input buffer
  private static final int MAX_EXCESS_BYTES = 16 * 1024; // as in Go's chunkedReader

  private Expect expect = Expect.SIZE;
  private long size;
  private int sizeDigits;
  private long excess;

  private enum Expect {
    SIZE,
    EXTENSION,
    SIZE_LF,
    CONTENT,
    CONTENT_CR,
    CONTENT_LF,
    TRAILERS,
    TRAILER,
    LAST_LF,
    NOTHING
  }

  /** Creates a reader positioned at the start of a body. */
  public ChunkReader() {}

  /**
   * Skips framing up to the next content. The caller must consume that content before calling
   * again.
   *
   * @return the number of content bytes at the reader index, or 0 if the buffer holds no more
   * @throws CorruptStreamException if the chunked encoding is malformed or has excessive overhead
   */
  public int next(ByteBuf in) {
    while (in.isReadable()) {
      if (expect == Expect.CONTENT) {
        int available = (int) Math.min(size, in.readableBytes());
        size -= available;
        if (size == 0) {
          expect = Expect.CONTENT_CR;
        }
        excess = Math.max(0, excess - 2L * available);
        return available;
      }
      expect = read(in.readByte());
      if (++excess > MAX_EXCESS_BYTES) {
        throw new CorruptStreamException(
            "chunked body with excessive framing overhead (expected: at most "
                + MAX_EXCESS_BYTES
                + " bytes beyond twice the content size)");
      }
    }
    excess = Math.max(0, excess - FREE_BYTES);
    return 0;
  }

  /** Returns whether the last chunk and its trailers have been read. */
  public boolean ended() {
    return expect == Expect.NOTHING;
  }

  private Expect read(byte b) {
    return switch (expect) {
      case SIZE -> size(b);
      case EXTENSION -> b == '\r' ? Expect.SIZE_LF : Expect.EXTENSION;
      case SIZE_LF -> require(b, '\n', size == 0 ? Expect.TRAILERS : Expect.CONTENT);
      case CONTENT_CR -> require(b, '\r', Expect.CONTENT_LF);
      case CONTENT_LF -> require(b, '\n', Expect.SIZE);
      case TRAILERS -> b == '\r' ? Expect.LAST_LF : Expect.TRAILER;
      case TRAILER -> b == '\n' ? Expect.TRAILERS : Expect.TRAILER;
      case LAST_LF -> require(b, '\n', Expect.NOTHING);
      case CONTENT, NOTHING -> throw notChunked(b, "nothing after the last chunk");
    };
  }

  private Expect size(byte b) {
    int digit = Character.digit(b, 16);
    if (digit >= 0 && sizeDigits < MAX_SIZE_DIGITS) {
      size = size << 4 | digit;
      sizeDigits++;
      return Expect.SIZE;
    }
    if (sizeDigits > 0 && (b == '\r' || b == ';' || b == ' ' || b == '\t')) {
      sizeDigits = 0;
      return b == '\r' ? Expect.SIZE_LF : Expect.EXTENSION;
    }
    throw notChunked(b, "a chunk's size of 1 to " + MAX_SIZE_DIGITS + " hex digits");
  }

  private static Expect require(byte b, char required, Expect next) {
    if (b != required) {
      throw notChunked(b, required == '\r' ? "CR after a chunk" : "LF after CR");
    }
    return next;
  }

  private static CorruptStreamException notChunked(byte b, String expected) {
    return new CorruptStreamException(
        "byte 0x%02x in a chunked body (expected: %s)".formatted(b, expected));
  }
}
