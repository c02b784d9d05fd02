// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads entries in key order, on demand. */
interface Cursor {

  /**
   * A key and its value.
   *
   * @param value null if the key has been deleted
   */
  record Entry(ByteString key, @Nullable ByteString value) {}

  /** Returns the next entry, or null, after which it must not be called again. */
  @Nullable Entry next();

  /** Visits the entries that are not deleted, until the visitor returns false. */
  default void visit(BiPredicate<ByteString, ByteString> visitor) {
    for (Entry entry = next(); entry != null; entry = next()) {
      ByteString value = entry.value();
      if (value != null && !visitor.test(entry.key(), value)) {
        return;
      }
    }
  }

  default Cursor map(UnaryOperator<Entry> mapper) {
    return () -> {
      Entry entry = next();
      return entry == null ? null : mapper.apply(entry);
    };
  }

  /** Merges two cursors. If both have a key, the newer entry hides the older one. */
  static Cursor merge(Cursor newer, Cursor older) {
    return new Cursor() {
      private @Nullable Entry upper = newer.next();
      private @Nullable Entry lower = older.next();

      @Override
      public @Nullable Entry next() {
        Entry first = upper;
        Entry second = lower;
        if (first != null
            && (second == null || Overlay.ORDER.compare(first.key(), second.key()) <= 0)) {
          upper = newer.next();
          if (second != null && second.key().equals(first.key())) {
            lower = older.next();
          }
          return first;
        }
        if (second != null) {
          lower = older.next();
        }
        return second;
      }
    };
  }
}
