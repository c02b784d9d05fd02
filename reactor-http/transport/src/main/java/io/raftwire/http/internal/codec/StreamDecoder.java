// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.http.internal.netty.CorruptStreamException;

/**
 * Decodes the bytes of one stream, which may be split anywhere, into messages. One instance per
 * connection, used by one thread at a time.
 */
public interface StreamDecoder {

  /**
   * Consumes all readable bytes, passes each complete message to the sink and buffers the
   * remainder. The caller keeps ownership of the buffer and releases it.
   *
   * @throws CorruptStreamException if the bytes violate the protocol. Earlier messages have been
   *     delivered, and every later call throws the same exception.
   */
  void decode(ByteBuf in, MessageSink sink);

  /** Returns whether the input so far ends between two frames, where a peer may close cleanly. */
  boolean atFrameBoundary();

  /** Returns the bytes of memory that an incomplete frame occupies. */
  long heldBytes();
}
