// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.internal.ParsedSize;
import io.raftwire.raftpb.Message;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the message before the database in a snapshot's body. Numbers are big-endian and
 * unsigned.
 *
 * <pre>
 * offset  bytes            field
 * 0       8                n
 * 8       n                Message
 * 8+n     to the body end  the database, not read here
 * </pre>
 */
public final class SnapshotHeadDecoder {

  private final long maxBytes;
  private final PartReader part = new PartReader();
  private boolean done;

  /**
   * Creates a decoder positioned at the start of a body.
   *
   * @param maxBytes the maximum message size
   */
  public SnapshotHeadDecoder(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Reads up to the end of the message; any remaining bytes belong to the database. The caller
   * keeps ownership of the buffer and releases it.
   *
   * @param reserve receives the {@link ParsedSize} before parsing, and may refuse it by throwing
   * @return the message, of any type, or null if it is still incomplete
   * @throws CorruptStreamException if the message is malformed or exceeds the limit
   * @throws IllegalStateException if the message has already been decoded
   */
  public @Nullable Message decode(ByteBuf in, LongConsumer reserve) {
    if (done) {
      throw new IllegalStateException("the snapshot head has already been decoded");
    }
    byte[] bytes = part.bytes(in, "snapshot head length", maxBytes);
    if (bytes == null) {
      return null;
    }
    done = true;
    return MessageParser.message(bytes, reserve);
  }

  /** Returns the bytes of memory that an incomplete message occupies. */
  public long heldBytes() {
    return part.heldBytes();
  }
}
