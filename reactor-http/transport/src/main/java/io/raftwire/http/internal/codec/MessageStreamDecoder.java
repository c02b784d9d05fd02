// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;

/**
 * Decodes the {@code message} stream. Numbers are big-endian and unsigned.
 *
 * <pre>
 * offset  bytes  field
 * 0       8      n
 * 8       n      Message
 * </pre>
 *
 * <p>A heartbeat from 0 to 0 is a link heartbeat.
 */
public final class MessageStreamDecoder extends FrameDecoder {

  private final long maxMessageBytes;
  private final PartReader part = new PartReader();

  /**
   * Creates a decoder positioned at the start of a stream.
   *
   * @param maxMessageBytes the maximum message size
   */
  public MessageStreamDecoder(long maxMessageBytes) {
    this.maxMessageBytes = maxMessageBytes;
  }

  @Override
  public boolean atFrameBoundary() {
    return part.atStart();
  }

  @Override
  boolean step(ByteBuf in, MessageSink sink) {
    byte[] bytes = part.bytes(in, "frame length", maxMessageBytes);
    if (bytes == null) {
      return false;
    }
    deliver(MessageParser.message(bytes), bytes.length, sink);
    return true;
  }

  @Override
  public long heldBytes() {
    return part.heldBytes();
  }
}
