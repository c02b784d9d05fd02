// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The keys that a user may read, or write: the union of the ranges of all the user's roles. A
 * request may span adjacent ranges (etcd's auth/range_perm_cache.go).
 */
final class KeyRanges {

  static final Comparator<ByteString> BYTES = ByteString.unsignedLexicographicalComparator();
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** An empty range end sorts after all keys. */
  static final Comparator<ByteString> ENDS =
      Comparator.comparing(ByteString::isEmpty).thenComparing(BYTES);

  /** Maps the start of each range to its end. Ranges neither overlap nor touch. */
  private final NavigableMap<ByteString, ByteString> ranges = new TreeMap<>(BYTES);

  /** Returns whether the range may be granted to a role. */
  static boolean isValid(ByteString key, ByteString end) {
    return !key.isEmpty() && (end.isEmpty() || end.equals(ZERO) || BYTES.compare(key, end) < 0);
  }

  /**
   * Adds a range in request notation: an empty end for a single key, a zero byte for an open end.
   */
  void add(ByteString key, ByteString end) {
    ByteString from = key;
    ByteString to = end(key, end);
    if (ENDS.compare(to, from) <= 0) {
      return;
    }
    var before = ranges.floorEntry(from);
    if (before != null && ENDS.compare(before.getValue(), from) >= 0) {
      from = before.getKey();
    }
    for (var next = ranges.ceilingEntry(from);
        next != null && (to.isEmpty() || BYTES.compare(next.getKey(), to) <= 0);
        next = ranges.ceilingEntry(from)) {
      to = ENDS.compare(to, next.getValue()) < 0 ? next.getValue() : to;
      ranges.remove(next.getKey());
    }
    ranges.put(from, to);
  }

  /** Returns whether all keys of a {@linkplain #isValid valid} range are covered. */
  boolean contain(ByteString key, ByteString end) {
    ByteString to = end(key, end);
    var range = ranges.floorEntry(key);
    return range != null && ENDS.compare(range.getValue(), to) >= 0;
  }

  static ByteString end(ByteString key, ByteString end) {
    if (end.isEmpty()) {
      return key.concat(ZERO);
    }
    return end.equals(ZERO) ? ByteString.EMPTY : end;
  }
}
