// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import io.netty.buffer.ByteBuf;
import io.raftwire.http.internal.netty.GrowingArray;
import java.nio.ByteBuffer;

/** Splits a body into {@link Frames}, wherever its parts end. Used by one thread at a time. */
final class FrameReader {

  /** Receives the frames. An exception of either method is fatal for the body. */
  interface Listener {

    /**
     * Returns whether a frame is read, or else skipped, before anything is allocated for it.
     *
     * @param length that of the payload, up to 2<sup>32</sup> - 1
     */
    boolean accept(int type, long id, long length);

    /** Receives a frame that was accepted, and owns its payload. */
    void receive(int type, long id, byte[] payload);
  }

  private final Listener listener;
  private final ByteBuffer header = ByteBuffer.allocate(Frames.HEADER_BYTES);
  private GrowingArray payload = new GrowingArray();
  private int type;
  private long id;
  private long missing;
  private boolean accepted;

  FrameReader(Listener listener) {
    this.listener = listener;
  }

  /** Consumes a part of the body, which the caller releases. */
  void read(ByteBuf part) {
    while (part.isReadable()) {
      if (header.hasRemaining()) {
        int bytes = Math.min(header.remaining(), part.readableBytes());
        part.readBytes(header.array(), header.position(), bytes);
        if (header.position(header.position() + bytes).hasRemaining()) {
          return;
        }
        missing = Integer.toUnsignedLong(header.getInt(0));
        type = Byte.toUnsignedInt(header.get(Integer.BYTES));
        id = header.getLong(Integer.BYTES + 1);
        accepted = listener.accept(type, id, missing);
      }
      int bytes = (int) Math.min(missing, part.readableBytes());
      if (accepted) {
        payload.append(part, bytes, Math.toIntExact(payload.size() + missing));
      } else {
        part.skipBytes(bytes);
      }
      missing -= bytes;
      if (missing == 0) {
        header.clear();
        if (accepted) {
          listener.receive(type, id, payload.take());
        }
      }
    }
  }

  /** Returns the bytes that are allocated for an incomplete frame. */
  int heldBytes() {
    return payload.capacity();
  }

  /** Skips the rest of an incomplete frame. */
  void skip() {
    accepted = false;
    payload = new GrowingArray();
  }

  /** Returns whether the last frame is complete. */
  boolean isBetweenFrames() {
    return header.position() == 0;
  }
}
