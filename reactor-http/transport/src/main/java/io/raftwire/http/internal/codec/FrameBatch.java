// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import com.google.protobuf.CodedOutputStream;
import io.netty.buffer.ByteBuf;
import java.io.IOException;

/**
 * Collects multiple frames in one buffer. The buffer must not be used otherwise until {@link
 * #finish()}. The caller keeps ownership and releases it.
 */
public final class FrameBatch {

  private final ByteBuf buffer;
  private final CodedOutputStream coded;

  /**
   * Creates a batch that starts at the buffer's writer index.
   *
   * @param buffer a contiguous buffer, preferably direct
   * @param maxBytes the capacity of the batch, at most {@link ByteBuf#writableBytes()}
   */
  public FrameBatch(ByteBuf buffer, int maxBytes) {
    if (buffer.nioBufferCount() != 1) {
      throw new IllegalArgumentException(buffer + " (expected: a contiguous buffer)");
    }
    this.buffer = buffer;
    this.coded = CodedOutputStream.newInstance(buffer.nioBuffer(buffer.writerIndex(), maxBytes));
  }

  /** Returns the remaining capacity in bytes. */
  int remaining() {
    return coded.spaceLeft();
  }

  /** Advances the buffer's writer index past the frames. The batch must not be used afterwards. */
  public void finish() {
    try {
      coded.flush();
    } catch (IOException e) {
      throw new AssertionError("in-memory write failed", e);
    }
    buffer.writerIndex(buffer.writerIndex() + coded.getTotalBytesWritten());
  }

  /**
   * Appends a frame.
   *
   * @param size the frame size in bytes
   * @throws IllegalArgumentException if the frame does not fit; the batch is then unchanged
   */
  public void write(long size, Frame frame) {
    if (size > coded.spaceLeft()) {
      throw new IllegalArgumentException(
          "frame of " + size + " bytes (expected: at most " + coded.spaceLeft() + ")");
    }
    try {
      frame.writeTo(coded);
    } catch (IOException e) {
      throw new AssertionError("in-memory write failed", e);
    }
  }
}
