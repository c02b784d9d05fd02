// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Collects bytes in an array that is at most four times as long as what has arrived, whatever
 * length the sender has announced. Used by one thread at a time.
 */
public final class GrowingArray {

  // A large message is copied about 1.3 times in all; with doubling it would be twice.
  private static final long GROWTH = 4;

  private static final byte[] EMPTY = {};

  private byte[] array = EMPTY;
  private int size;

  /** Creates an empty array. */
  public GrowingArray() {}

  /**
   * Consumes bytes from a buffer, which the caller releases.
   *
   * @param expected the final size, or an upper bound; no capacity is reserved beyond it
   */
  public void append(ByteBuf in, int bytes, int expected) {
    int needed = size + bytes;
    if (needed > array.length) {
      int capacity = (int) Math.max(needed, Math.min(expected, GROWTH * needed));
      array = size == 0 ? new byte[capacity] : Arrays.copyOf(array, capacity);
    }
    in.readBytes(array, size, bytes);
    size = needed;
  }

  /** Returns the number of bytes that have been appended. */
  public int size() {
    return size;
  }

  /** Returns the number of bytes that are allocated. */
  public int capacity() {
    return array.length;
  }

  /** Returns the bytes in an exactly sized array that the caller owns, and starts anew. */
  public byte[] take() {
    byte[] bytes = size == array.length ? array : Arrays.copyOf(array, size);
    array = EMPTY;
    size = 0;
    return bytes;
  }
}
