// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.codec;

import io.netty.buffer.ByteBuf;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.http.internal.netty.GrowingArray;
import org.jspecify.annotations.Nullable;

/**
 * Incrementally reads the parts of a frame: big-endian 64-bit numbers, and byte arrays prefixed
 * with such a number as their length.
 *
 * <p>The announced length is untrusted, so memory is allocated as data arrives.
 */
public final class PartReader {

  /** The largest array that every JVM can allocate; no protobuf message is longer. */
  private static final int MAX_BYTES = Integer.MAX_VALUE - 8;

  private long number;
  private int numberBytes;
  private final GrowingArray partial = new GrowingArray();

  /** Creates a reader that is at the start of a part. */
  public PartReader() {}

  /** Returns whether nothing has been read since the last complete part. */
  boolean atStart() {
    return numberBytes == 0;
  }

  /** Continues reading a number and returns whether it is complete. */
  boolean hasNumber(ByteBuf in) {
    if (numberBytes == 0 && in.readableBytes() >= Long.BYTES) {
      number = in.readLong();
      numberBytes = Long.BYTES;
    }
    while (numberBytes < Long.BYTES && in.isReadable()) {
      number = number << Byte.SIZE | in.readUnsignedByte();
      numberBytes++;
    }
    return numberBytes == Long.BYTES;
  }

  /** Consumes and returns the completed number, which is unsigned. */
  long takeNumber() {
    numberBytes = 0;
    return number;
  }

  /**
   * Continues reading a length-prefixed byte array.
   *
   * @param name the name of the length in error messages
   * @return an exactly sized array owned by the caller, or null if it is still incomplete
   * @throws CorruptStreamException if the length is over the limit
   */
  public byte @Nullable [] bytes(ByteBuf in, String name, long limit) {
    if (!hasNumber(in)) {
      return null;
    }
    if (Long.compareUnsigned(number, Math.min(limit, MAX_BYTES)) > 0) {
      throw CorruptStreamException.overLimit(name, number, Math.min(limit, MAX_BYTES));
    }
    int length = (int) number;
    partial.append(in, Math.min(length - partial.size(), in.readableBytes()), length);
    if (partial.size() < length) {
      return null;
    }
    numberBytes = 0;
    return partial.take();
  }

  /** Returns the bytes that are allocated for an incomplete array. */
  public int heldBytes() {
    return partial.capacity();
  }
}
