// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.support;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map for sequence numbers, which are mostly added at the end and removed at the start.
 * Both take constant time, amortized. With a {@code TreeMap}, they were a sixth of the CPU time of
 * a batched write. Adding a key out of order moves the later entries. Not thread-safe.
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
      if (end == keys.length) {
        compact();
        slot = search(key);
      }
      slot = -slot - 1;
      if (slot < end) {
        System.arraycopy(keys, slot, keys, slot + 1, end - slot);
        System.arraycopy(values, slot, values, slot + 1, end - slot);
      }
      end++;
      keys[slot] = key;
      size++;
    } else if (values[slot] == null) {
      size++;
    }
    values[slot] = value;
  }

  /** Removes a key, and returns its value or null. */
  public @Nullable V remove(long key) {
    int slot = search(key);
    V value = slot < 0 ? null : valueAt(slot);
    if (value == null) {
      return null;
    }
    values[slot] = null;
    if (--size == 0) {
      start = 0;
      end = 0;
    }
    while (start < end && values[start] == null) {
      start++;
    }
    // An idle group must not keep the memory of its last burst.
    if (keys.length > 16 * Math.max(MIN_CAPACITY, size)) {
      compact();
    }
    return value;
  }

  /** Moves the entries to the start of arrays with as much room again. */
  private void compact() {
    int capacity = Math.max(MIN_CAPACITY, 2 * size);
    long[] newKeys = new long[capacity];
    @Nullable Object[] newValues = new Object[capacity];
    int count = 0;
    for (int slot = start; slot < end; slot++) {
      if (values[slot] != null) {
        newKeys[count] = keys[slot];
        newValues[count++] = values[slot];
      }
    }
    keys = newKeys;
    values = newValues;
    start = 0;
    end = count;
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
