// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A backend's data from newest to oldest. It is replaced whenever data moves to a lower layer.
 *
 * @param spill a temporary database with the uncommitted writes that did not fit in the overlay
 */
record Layers(Overlay overlay, @Nullable Database spill, Database committed) {

  /** Precedes a spilled value, to distinguish it from a deletion, which is empty. */
  private static final ByteString PRESENT = ByteString.copyFromUtf8("+");

  /** Creates layers without uncommitted writes. */
  Layers(Database committed) {
    this(new Overlay(), null, committed);
  }

  @Nullable ByteString get(Bucket bucket, ByteString key) {
    Cursor.Entry change = overlay.get(bucket, key);
    if (change != null) {
      return change.value();
    }
    ByteString spilled = spill == null ? null : spill.get(bucket, key);
    return spilled == null ? committed.get(bucket, key) : decode(spilled);
  }

  /** Opens the view for {@link #changes}; null if nothing is spilled. */
  Database.@Nullable View spillView() {
    return spill == null ? null : spill.view();
  }

  /** Returns the uncommitted writes of a range. */
  Cursor changes(
      Database.@Nullable View spilled, Bucket bucket, ByteString from, @Nullable ByteString to) {
    Cursor buffered = overlay.cursor(bucket, from, to);
    return spilled == null
        ? buffered
        : Cursor.merge(buffered, spilled.cursor(bucket, from, to).map(Layers::decode));
  }

  /** Moves the overlay to the spill. */
  Layers spilled() {
    Objects.requireNonNull(spill)
        .write(bucket -> overlay.cursor(bucket, ByteString.EMPTY, null).map(Layers::encode));
    return new Layers(new Overlay(), spill, committed);
  }

  /** Commits the uncommitted writes. The caller then retires the spill. */
  Layers commit() {
    try (Database.View spilled = spillView()) {
      committed.write(bucket -> changes(spilled, bucket, ByteString.EMPTY, null));
    }
    return new Layers(committed);
  }

  void retireSpill() {
    if (spill != null) {
      spill.retire();
    }
  }

  void close() {
    committed.close();
    if (spill != null) {
      spill.close();
    }
  }

  private static Cursor.Entry encode(Cursor.Entry change) {
    ByteString value = change.value();
    return new Cursor.Entry(change.key(), value == null ? ByteString.EMPTY : PRESENT.concat(value));
  }

  private static Cursor.Entry decode(Cursor.Entry spilled) {
    return new Cursor.Entry(spilled.key(), decode(Objects.requireNonNull(spilled.value())));
  }

  private static @Nullable ByteString decode(ByteString spilled) {
    return spilled.isEmpty() ? null : spilled.substring(PRESENT.size());
  }
}
