// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The writes that are buffered on the heap. One thread writes, and any thread may read. */
final class Overlay {

  static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

  /** The approximate memory overhead of a buffered change, in bytes. */
  private static final long OVERHEAD = 200;

  private final Map<Bucket, ConcurrentNavigableMap<ByteString, Cursor.Entry>> changes =
      new EnumMap<>(Bucket.class);
  private long bytes;

  Overlay() {
    for (Bucket bucket : Bucket.values()) {
      changes.put(bucket, new ConcurrentSkipListMap<>(ORDER));
    }
  }

  /** Buffers a write; a null value deletes the key. */
  void put(Bucket bucket, ByteString key, @Nullable ByteString value) {
    of(bucket).put(key, new Cursor.Entry(key, value));
    bytes += key.size() + (value == null ? 0 : value.size()) + OVERHEAD;
  }

  /** Returns the approximate size of all writes, including overwritten ones. Writer thread only. */
  long bytes() {
    return bytes;
  }

  /** Returns the last write to a key, or null. */
  Cursor.@Nullable Entry get(Bucket bucket, ByteString key) {
    return of(bucket).get(key);
  }

  Cursor cursor(Bucket bucket, ByteString from, @Nullable ByteString to) {
    if (to != null && ORDER.compare(from, to) >= 0) {
      return () -> null;
    }
    var range = to == null ? of(bucket).tailMap(from) : of(bucket).subMap(from, to);
    Iterator<Cursor.Entry> entries = range.values().iterator();
    return () -> entries.hasNext() ? entries.next() : null;
  }

  private ConcurrentNavigableMap<ByteString, Cursor.Entry> of(Bucket bucket) {
    return Objects.requireNonNull(changes.get(bucket));
  }
}
