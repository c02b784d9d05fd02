// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * A bbolt meta page (bbolt's internal/common/meta.go). The first two pages of a file are meta
 * pages; the one with the higher transaction ID is current.
 *
 * <pre>
 * magic 4 · version 4 · page size 4 · flags 4 · root page 8 · its sequence 8 · free list's page 8 ·
 * pages 8 · transaction 8 · checksum 8
 * </pre>
 *
 * @param root the root bucket's page, which lists the buckets
 * @param pages the number of pages in the file
 */
record Meta(int pageSize, long root, long freelist, long pages, long transaction) {

  static final int SIZE = 64;
  static final int MIN_PAGE_SIZE = 1 << 10;
  static final int MAX_PAGE_SIZE = 1 << 24;

  private static final int MAGIC = 0xED0CDAED;
  private static final int VERSION = 2;
  private static final int CHECKSUM = 56;

  /** Parses a meta page, or returns null if it is invalid. */
  static @Nullable Meta read(ByteBuffer bytes) {
    if (bytes.remaining() < SIZE
        || bytes.getInt(0) != MAGIC
        || bytes.getInt(4) != VERSION
        || bytes.getLong(CHECKSUM) != checksum(bytes)) {
      return null;
    }
    return new Meta(
        bytes.getInt(8),
        bytes.getLong(16),
        bytes.getLong(32),
        bytes.getLong(40),
        bytes.getLong(48));
  }

  ByteBuffer bytes() {
    ByteBuffer bytes = ByteBuffer.allocate(SIZE).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putInt(MAGIC).putInt(VERSION).putInt(pageSize).putInt(0);
    bytes.putLong(root).putLong(0).putLong(freelist).putLong(pages).putLong(transaction);
    return bytes.putLong(checksum(bytes)).flip();
  }

  /** Computes the 64-bit FNV-1a hash. */
  private static long checksum(ByteBuffer bytes) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < CHECKSUM; i++) {
      hash = (hash ^ Byte.toUnsignedLong(bytes.get(i))) * 0x100000001b3L;
    }
    return hash;
  }
}
