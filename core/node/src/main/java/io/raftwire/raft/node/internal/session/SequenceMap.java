// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map for sequence numbers, which are mostly added at the end and removed at the start.
 * Both take constant time, amortized. With a {@code TreeMap}, they were a sixth of the CPU time of
 * a batched write. Adding another key moves the entries on its shorter side. Not thread-safe.
 */
public final class SequenceMap<V> {

  private static final int MIN_CAPACITY = 4;
  private static final long[] NO_KEYS = {};
  private static final Object[] NO_VALUES = {};

  // The slots from start to end, exclusive, are in use. A removed entry leaves its key and a null
  // value, unless it was the first.
  private long[] keys = NO_KEYS;
  private @Nullable Object[] values = NO_VALUES;
  private int start;
  private int end;
  private int size;

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public long firstKey() {
    if (isEmpty()) {
      throw new NoSuchElementException();
    }
    return keys[start];
  }

  public @Nullable V get(long key) {
    int slot = search(key);
    return slot < 0 ? null : valueAt(slot);
  }

  /** Returns the value of the lowest key that is greater than the given one, or null. */
  public @Nullable V higher(long key) {
    int found = search(key);
    for (int slot = found < 0 ? -found - 1 : found + 1; slot < end; slot++) {
      if (values[slot] != null) {
        return valueAt(slot);
      }
    }
    return null;
  }

  /** Returns a mutable copy of the values, in the order of their keys. */
  public List<V> values() {
    List<V> copy = new ArrayList<>(size);
    forEach((value, key) -> copy.add(value));
    return copy;
  }

  /** Visits the entries in order. The action may replace values, but not add or remove keys. */
  public void forEach(ObjLongConsumer<V> action) {
    for (int slot = start; slot < end; slot++) {
      V value = valueAt(slot);
      if (value != null) {
        action.accept(value, keys[slot]);
      }
    }
  }

  public void put(long key, V value) {
    int slot = search(key);
    if (slot < 0) {
      slot = makeRoom(key, -slot - 1);
      keys[slot] = key;
      size++;
    } else if (values[slot] == null) {
      size++;
    }
    values[slot] = value;
  }

  /** Frees a slot before the given one by moving the shorter side, and returns it. */
  private int makeRoom(long key, int slot) {
    boolean front = slot - start < end - slot;
    if (front ? start == 0 : end == keys.length) {
      compact();
      return makeRoom(key, -search(key) - 1);
    }
    if (front) {
      move(start--, slot, -1);
      return slot - 1;
    }
    move(slot, end++, 1);
    return slot;
  }

  private void move(int from, int to, int distance) {
    if (from < to) {
      System.arraycopy(keys, from, keys, from + distance, to - from);
      System.arraycopy(values, from, values, from + distance, to - from);
    }
  }

  /** Removes a key, and returns its value or null. */
  public @Nullable V remove(long key) {
    int slot = search(key);
    V value = slot < 0 ? null : valueAt(slot);
    if (value == null) {
      return null;
    }
    values[slot] = null;
    size--;
    while (start < end && values[start] == null) {
      start++;
    }
    shrink();
    return value;
  }

  /** Removes the keys that are less than the given one, and passes their values on in order. */
  public void removeBelow(long key, Consumer<V> removed) {
    for (; start < end && (keys[start] < key || values[start] == null); start++) {
      V value = valueAt(start);
      if (value != null) {
        values[start] = null;
        size--;
        removed.accept(value);
      }
    }
    shrink();
  }

  private void shrink() {
    if (size == 0) {
      start = 0;
      end = 0;
    }
    // An idle group must not keep the memory of its last burst.
    if (keys.length > 16 * Math.max(MIN_CAPACITY, size)) {
      compact();
    }
  }

  /** Moves the entries to arrays with as much room again, a quarter of it before them. */
  private void compact() {
    int capacity = Math.max(MIN_CAPACITY, 2 * size);
    long[] newKeys = new long[capacity];
    @Nullable Object[] newValues = new Object[capacity];
    int first = (capacity - size + 3) / 4;
    int next = first;
    for (int slot = start; slot < end; slot++) {
      if (values[slot] != null) {
        newKeys[next] = keys[slot];
        newValues[next++] = values[slot];
      }
    }
    keys = newKeys;
    values = newValues;
    start = first;
    end = next;
  }

  // Has the result of Arrays.binarySearch.
  private int search(long key) {
    if (isEmpty() || key > keys[end - 1]) {
      return -end - 1;
    }
    if (key <= keys[start]) {
      return key == keys[start] ? start : -start - 1;
    }
    return Arrays.binarySearch(keys, start, end, key);
  }

  @SuppressWarnings("unchecked") // Only put adds values.
  private @Nullable V valueAt(int slot) {
    return (V) values[slot];
  }
}
