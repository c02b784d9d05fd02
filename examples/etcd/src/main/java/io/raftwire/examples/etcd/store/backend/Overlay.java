// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The writes since the last commit, layered over the committed state. An absent value marks a
 * deleted key.
 */
final class Overlay {

  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final Map<Bucket, ConcurrentNavigableMap<ByteString, Optional<ByteString>>> changes =
      new ConcurrentHashMap<>();

  /** Returns the changes of one bucket, in key order. */
  ConcurrentNavigableMap<ByteString, Optional<ByteString>> of(Bucket bucket) {
    return changes.computeIfAbsent(bucket, any -> new ConcurrentSkipListMap<>(ORDER));
  }

  boolean isEmpty() {
    return changes.values().stream().allMatch(Map::isEmpty);
  }

  /** Returns the changes of a range, in key order. */
  Iterator<Map.Entry<ByteString, Optional<ByteString>>> range(
      Bucket bucket, ByteString from, @Nullable ByteString to) {
    if (to != null && ORDER.compare(from, to) >= 0) {
      return Collections.emptyIterator();
    }
    var range = of(bucket).tailMap(from, true);
    return (to == null ? range : range.headMap(to, false)).entrySet().iterator();
  }

  /** Receives the committed entries in key order and merges the changes into them. */
  static final class Merge implements BiPredicate<ByteString, ByteString> {

    private final Iterator<Map.Entry<ByteString, Optional<ByteString>>> changes;
    private final BiPredicate<ByteString, ByteString> visitor;
    private Map.@Nullable Entry<ByteString, Optional<ByteString>> change;
    private boolean more = true;

    Merge(
        Iterator<Map.Entry<ByteString, Optional<ByteString>>> changes,
        BiPredicate<ByteString, ByteString> visitor) {
      this.changes = changes;
      this.visitor = visitor;
      this.change = changes.hasNext() ? changes.next() : null;
    }

    @Override
    public boolean test(ByteString key, ByteString value) {
      while (more && change != null) {
        int order = ORDER.compare(change.getKey(), key);
        if (order > 0) {
          break;
        }
        visit(change);
        if (order == 0) {
          return more;
        }
      }
      more = more && visitor.test(key, value);
      return more;
    }

    /** Visits the changes after the last committed key. */
    void finish() {
      while (more && change != null) {
        visit(change);
      }
    }

    private void visit(Map.Entry<ByteString, Optional<ByteString>> current) {
      change = changes.hasNext() ? changes.next() : null;
      more = current.getValue().map(value -> visitor.test(current.getKey(), value)).orElse(true);
    }
  }
}
