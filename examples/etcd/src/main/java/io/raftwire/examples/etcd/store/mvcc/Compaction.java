// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.Bucket;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes, in batches, the records that are not needed to read at or after a revision (etcd's
 * mvcc/kvstore_compaction.go).
 */
final class Compaction {

  private static final int BATCH_SIZE = 1000;
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final Backend backend;
  private final KeyIndex index;
  private final long revision;
  private final KvHasher hasher;

  private ByteString position = ByteString.EMPTY;

  /**
   * Creates a compaction that starts at the first record.
   *
   * @param previous the revision of the previous compaction, or -1
   */
  Compaction(Backend backend, KeyIndex index, long revision, long previous) {
    this.backend = backend;
    this.index = index;
    this.revision = revision;
    this.hasher = new KvHasher(revision, previous);
  }

  long revision() {
    return revision;
  }

  /** Returns the hash of the records scanned so far. */
  KvHash hash() {
    return hasher.result();
  }

  /** Processes the next batch of records; returns whether more remain. */
  boolean step(KvRecorder recorder) {
    List<ByteString> seen = new ArrayList<>();
    List<ByteString> dropped = new ArrayList<>();
    backend.scan(
        Bucket.KEY,
        position,
        Revision.startOf(revision + 1),
        (key, value) -> {
          seen.add(key);
          Revision change = Revision.of(key);
          ByteString changed = Records.parse(value).getKey();
          boolean kept = index.isKept(changed, change, revision);
          index.compact(changed, revision);
          hasher.add(change, key, value, kept);
          if (!kept) {
            dropped.add(key);
          }
          return seen.size() < BATCH_SIZE;
        });
    dropped.forEach(key -> backend.delete(Bucket.KEY, key));
    recorder.compacted(dropped.size());
    if (seen.size() < BATCH_SIZE) {
      return false;
    }
    position = seen.get(seen.size() - 1).concat(ZERO);
    return true;
  }
}
