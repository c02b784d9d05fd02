// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;

/**
 * Identifies a change within a transaction, and serves as the backend key of its record (etcd's
 * mvcc/revision.go).
 *
 * @param main the sequence number of the transaction
 * @param sub the position of the change within the transaction
 * @param tombstone whether the change deleted its key
 */
record Revision(long main, long sub, boolean tombstone) {

  private static final int SIZE = 17;

  /** Returns the inclusive lower bound for the backend keys of a transaction. */
  static ByteString startOf(long main) {
    return new Revision(main, 0, false).toBytes();
  }

  static Revision of(ByteString bytes) {
    if (bytes.size() < SIZE || bytes.size() > SIZE + 1 || bytes.byteAt(8) != '_') {
      throw new IllegalArgumentException(
          "revision: %s (expected: 8 bytes, _, 8 bytes, perhaps t)".formatted(bytes));
    }
    ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
    return new Revision(buffer.getLong(0), buffer.getLong(9), bytes.size() > SIZE);
  }

  ByteString toBytes() {
    ByteBuffer buffer = ByteBuffer.allocate(tombstone ? SIZE + 1 : SIZE);
    buffer.putLong(main).put((byte) '_').putLong(sub);
    if (tombstone) {
      buffer.put((byte) 't');
    }
    return UnsafeByteOperations.unsafeWrap(buffer.array());
  }
}
