// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.snapshot;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * What the receiver of a snapshot has already: for the digest of a file, how many of its first
 * bytes. The receiver sends it to the leader, which returns it as the context of the MsgSnap, and
 * omits those bytes from the archive. So both sides agree, even if the inventory is out of date.
 *
 * <pre>
 * for each file: SHA-256 (32)  bytes (8)
 * </pre>
 */
public record Inventory(Map<String, Long> files) {

  public static final Inventory EMPTY = new Inventory(Map.of());

  static final int ITEM_BYTES = Manifest.DIGEST_BYTES + Long.BYTES;

  // Bounds the heap that an inventory takes.
  static final int MAX_FILES = 100_000;

  /** Reads as many items as are complete. */
  public static Inventory parse(ByteString encoded) {
    Map<String, Long> files = new HashMap<>();
    ByteBuffer in = encoded.asReadOnlyByteBuffer();
    while (in.remaining() >= ITEM_BYTES && files.size() < MAX_FILES) {
      files.put(Manifest.readDigest(in), Math.max(0, in.getLong()));
    }
    return new Inventory(files);
  }

  /** Returns the bytes of all files together. */
  public long bytes() {
    return files.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns how many of an item's first bytes the archive omits. */
  long omitted(Manifest.Item item) {
    return item.isReusable() ? Math.min(item.size(), files.getOrDefault(item.digest(), 0L)) : 0;
  }
}
