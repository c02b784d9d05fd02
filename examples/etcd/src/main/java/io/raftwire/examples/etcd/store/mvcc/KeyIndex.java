// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory index of every key's revisions; all other key data is in the backend records.
 * Supports one writer and any number of readers.
 *
 * <p>A key's revisions are stored as pairs in an array, oldest first: the main revision, then the
 * sub revision with a tombstone bit. Unused slots at the end are zero. Readers need no lock,
 * because they look up only revisions that were fully written before the read began.
 */
final class KeyIndex {

  private static final long[] NONE = new long[0];

  /** The memory use of a key's node and of the headers of its two arrays. */
  private static final int BYTES_PER_KEY = 72;

  private final ConcurrentNavigableMap<byte[], long[]> keys =
      new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong footprint = new AtomicLong();

  /** Adds a key's newest revision. */
  void add(ByteString key, Revision revision) {
    byte[] bytes = key.toByteArray();
    long[] history = keys.getOrDefault(bytes, NONE);
    int size = 2 * countUpTo(history, Long.MAX_VALUE);
    boolean existed = size > 0 && (history[size - 1] & 1) == 0;
    count.addAndGet((revision.tombstone() ? 0 : 1) - (existed ? 1 : 0));
    long[] longer =
        size < history.length ? history : Arrays.copyOf(history, size == 0 ? 2 : 2 * size);
    longer[size + 1] = revision.sub() << 1 | (revision.tombstone() ? 1 : 0);
    longer[size] = revision.main();
    if (longer != history) {
      replace(bytes, history, longer);
    }
  }

  private void replace(byte[] key, long[] before, long[] after) {
    footprint.addAndGet(footprint(key, after) - footprint(key, before));
    if (after.length == 0) {
      keys.remove(key);
    } else {
      keys.put(key, after);
    }
  }

  private static long footprint(byte[] key, long[] history) {
    return history.length == 0
        ? 0
        : (long) Long.BYTES * history.length + key.length + BYTES_PER_KEY;
  }

  /** Returns the approximate heap use in bytes. */
  long footprint() {
    return footprint.get();
  }

  /** Returns the number of keys, excluding deleted ones. */
  long count() {
    return count.get();
  }

  /** Returns a key's latest revision up to a main revision, including tombstones, or null. */
  @Nullable Revision newest(ByteString key, long upTo) {
    long[] history = keys.getOrDefault(key.toByteArray(), NONE);
    int count = countUpTo(history, upTo);
    return count == 0 ? null : revision(history, count - 1);
  }

  /** Visits a key's revisions between two main revisions, until the visitor returns false. */
  boolean visitHistory(ByteString key, long from, long to, Predicate<Revision> visitor) {
    long[] history = keys.getOrDefault(key.toByteArray(), NONE);
    int end = countUpTo(history, to);
    for (int i = countUpTo(history, from - 1); i < end; i++) {
      if (!visitor.test(revision(history, i))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Visits, in order, the keys of a range that exist at a revision.
   *
   * @param end the range end, as for {@link KvRead#range}
   * @param limit the maximum number of keys to visit
   * @return the number of keys in the range, regardless of the limit
   */
  long visit(
      ByteString key, ByteString end, long at, long limit, BiConsumer<byte[], Revision> visitor) {
    byte[] from = key.toByteArray();
    byte[] to = end.isEmpty() ? Arrays.copyOf(from, from.length + 1) : end.toByteArray();
    boolean open = Watch.isOpen(end);
    long found = 0;
    for (var entry : keys.tailMap(from, true).entrySet()) {
      if (!open && Arrays.compareUnsigned(entry.getKey(), to) >= 0) {
        break;
      }
      long[] history = entry.getValue();
      int count = countUpTo(history, at);
      if (count > 0 && (history[2 * count - 1] & 1) == 0) {
        if (found < limit) {
          visitor.accept(entry.getKey(), revision(history, count - 1));
        }
        found++;
      }
    }
    return found;
  }

  /**
   * Removes a key's compacted revisions: all but the latest at or below the compaction revision,
   * and that one too if it is a tombstone below the compaction revision.
   */
  void compact(ByteString key, long at) {
    byte[] bytes = key.toByteArray();
    long[] history = keys.getOrDefault(bytes, NONE);
    int upTo = countUpTo(history, at);
    if (upTo == 0) {
      return;
    }
    int first = isKept(revision(history, upTo - 1), at) ? upTo - 1 : upTo;
    int size = countUpTo(history, Long.MAX_VALUE);
    if (first > 0) {
      replace(bytes, history, Arrays.copyOfRange(history, 2 * first, 2 * size));
    }
  }

  /** Returns whether a compaction, finished or not, retains a change of a key. */
  boolean isKept(ByteString key, Revision change, long compaction) {
    return change.main() > compaction
        || (change.equals(newest(key, compaction)) && isKept(change, compaction));
  }

  /** Returns whether a compaction retains the latest revision of a key. */
  private static boolean isKept(Revision newest, long compaction) {
    return !newest.tombstone() || newest.main() == compaction;
  }

  private static Revision revision(long[] history, int position) {
    long sub = history[2 * position + 1];
    return new Revision(history[2 * position], sub >>> 1, (sub & 1) == 1);
  }

  private static int countUpTo(long[] history, long main) {
    int low = 0;
    int high = history.length / 2;
    while (low < high) {
      int middle = (low + high) >>> 1;
      long candidate = history[2 * middle];
      if (candidate != 0 && candidate <= main) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
