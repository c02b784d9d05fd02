// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.backend.Bucket;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * Hashes records independently of the progress of the last compaction, by skipping the records that
 * it deletes (etcd's mvcc/hash.go).
 *
 * <p>Two rules provide compatibility with other versions. A tombstone exactly at the compact
 * revision is skipped, since members before 3.4.34 and 3.5.16 delete it. And if no record is
 * retained, etcd skips no other record; this is known only at the end, so two checksums are
 * computed.
 */
final class KvHasher {

  private final CRC32C withDropped = emptySum();
  private final CRC32C sum = emptySum();
  private final long revision;
  private final long compacted;

  private boolean anyKept;

  /**
   * Creates an empty hasher.
   *
   * @param revision the last revision to be hashed
   * @param compacted the revision of the last compaction
   */
  KvHasher(long revision, long compacted) {
    this.revision = revision;
    this.compacted = compacted;
  }

  /**
   * Adds the next record.
   *
   * @param kept whether a compaction at the hashed revision would keep it
   */
  void add(Revision change, ByteString key, ByteString value, boolean kept) {
    anyKept |= kept;
    if (change.tombstone() && change.main() == compacted) {
      return;
    }
    byte[] record = key.concat(value).toByteArray();
    withDropped.update(record);
    if (kept || change.main() > compacted) {
      sum.update(record);
    }
  }

  KvHash result() {
    return new KvHash((int) (anyKept ? sum : withDropped).getValue(), revision, compacted);
  }

  private static CRC32C emptySum() {
    CRC32C sum = new CRC32C();
    sum.update(Bucket.KEY.label().getBytes(StandardCharsets.UTF_8));
    return sum;
  }
}
