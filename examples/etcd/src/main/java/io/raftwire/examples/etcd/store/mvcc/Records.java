// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.examples.etcd.mvccpb.Event;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.Bucket;
import io.raftwire.examples.etcd.store.mvcc.KvRead.Options;
import io.raftwire.examples.etcd.store.mvcc.KvRead.Projection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The backend records, one per change, the index that locates them by key, and the most recent ones
 * in decoded form.
 */
final class Records {

  /** A query for fewer records than this costs more than reading each by itself. */
  private static final int MIN_BATCH = 4;

  private final Backend backend;
  private final KeyIndex index = new KeyIndex();
  private final RecentChanges recent = new RecentChanges();

  /** Set before a compaction deletes anything, so readers can detect it by checking afterwards. */
  private volatile long compacted = -1;

  Records(Backend backend) {
    this.backend = backend;
  }

  KeyIndex index() {
    return index;
  }

  RecentChanges recent() {
    return recent;
  }

  /** Returns the compact revision, or -1. */
  long compacted() {
    return compacted;
  }

  void setCompacted(long revision) {
    compacted = revision;
  }

  void checkKept(long revision) {
    long kept = compacted;
    if (revision < kept) {
      throw new CompactedException(kept);
    }
  }

  /** Adds the latest change of a key. Writer thread only. */
  void add(Revision change, KeyValue record) {
    backend.put(Bucket.KEY, change.toBytes(), record.toByteString());
    index.add(record.getKey(), change);
  }

  /** Returns the state of a key at a revision, or null. */
  @Nullable KeyValue get(ByteString key, long at) {
    Revision newest = index.newest(key, at);
    return newest == null || newest.tombstone() ? null : read(newest, at);
  }

  /** Returns whether a key is absent, or its record is in memory and has at most that size. */
  boolean isCached(ByteString key, long at, int maxBytes) {
    Revision newest = index.newest(key, at);
    KeyValue cached = newest == null ? KeyValue.getDefaultInstance() : recent.get(newest);
    return cached != null && cached.getSerializedSize() <= maxBytes;
  }

  /** Reads the record of a change that is visible at revision {@code at}. */
  private KeyValue read(Revision change, long at) {
    KeyValue cached = recent.get(change);
    if (cached != null) {
      return cached;
    }
    ByteString value = backend.get(Bucket.KEY, change.toBytes());
    if (value == null) {
      checkKept(at);
      throw new IllegalStateException("no record of " + change);
    }
    return recent.remember(change, parse(value));
  }

  /** Visits the records of changes that are visible at a revision, while the visitor accepts. */
  boolean read(List<Revision> changes, long at, BiPredicate<Revision, KeyValue> visitor) {
    if (changes.stream().filter(change -> recent.get(change) == null).count() < MIN_BATCH) {
      return changes.stream().allMatch(change -> visitor.test(change, read(change, at)));
    }
    // A record never changes, so a committed one is current.
    return backend.getAll(
        Bucket.KEY,
        changes.stream().map(Revision::toBytes).toList(),
        (key, value) -> {
          Revision change = Revision.of(key);
          return visitor.test(change, value == null ? read(change, at) : parse(value));
        });
  }

  /** Reads the records of changes that are visible at a revision. */
  interface Reader {
    boolean read(List<Revision> changes, long at, BiPredicate<Revision, KeyValue> visitor);
  }

  /** Scans a range in a view whose latest revision is {@code newest}. */
  long scan(
      long newest,
      ByteString key,
      ByteString end,
      Options options,
      Reader reader,
      Predicate<KeyValue> visitor) {
    long at = options.revision() > 0 ? options.revision() : newest;
    if (at > newest) {
      throw new FutureRevisionException();
    }
    checkKept(at);
    long limit = options.limit() > 0 ? options.limit() : Long.MAX_VALUE;
    boolean[] wanted = {options.projection() != Projection.COUNT};
    boolean keysOnly = options.projection() == Projection.KEYS;
    BiPredicate<Revision, KeyValue> next =
        (change, record) -> visitor.test(keysOnly ? withoutValue(record) : record);
    List<Revision> batch = new ArrayList<>();
    // Batches of 3, 48 and then 768: a visitor that stops early has not caused much needless work.
    int[] batchSize = {3};
    long count =
        index.visit(
            key,
            end,
            at,
            limit,
            (indexKey, change) -> {
              if (wanted[0] && batch.add(change) && batch.size() == batchSize[0]) {
                wanted[0] = reader.read(batch, at, next);
                batch.clear();
                batchSize[0] = Math.min(768, 16 * batchSize[0]);
              }
            });
    reader.read(batch, at, next);
    checkKept(at);
    return count;
  }

  static KeyValue withoutValue(KeyValue record) {
    return record.getValue().isEmpty() ? record : record.toBuilder().clearValue().build();
  }

  /**
   * Visits changes in order, from one main revision to another.
   *
   * @param end if empty, only the key's changes are visited; otherwise at least those of the range
   * @param visitor returns false to stop
   * @return whether all changes were visited
   */
  boolean visit(ByteString key, ByteString end, long from, long to, Predicate<Event> visitor) {
    checkKept(from);
    boolean whole =
        end.isEmpty()
            ? index.visitHistory(
                key, from, to, change -> visitor.test(event(change, read(change, from))))
            : visitAll(from, to, visitor);
    checkKept(from);
    return whole;
  }

  private boolean visitAll(long from, long to, Predicate<Event> visitor) {
    boolean[] whole = {true};
    backend.scan(
        Bucket.KEY,
        Revision.startOf(from),
        Revision.startOf(to + 1),
        (change, value) -> whole[0] = visitor.test(event(Revision.of(change), parse(value))));
    return whole[0];
  }

  /** Converts a change to a watch event, adding the revision that a tombstone record lacks. */
  static Event event(Revision change, KeyValue record) {
    return change.tombstone()
        ? Event.newBuilder()
            .setType(Event.EventType.DELETE)
            .setKv(record.toBuilder().setModRevision(change.main()))
            .build()
        : Event.newBuilder().setKv(record).build();
  }

  static KeyValue parse(ByteString value) {
    try {
      return KeyValue.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("corrupt record: " + value, e);
    }
  }
}
