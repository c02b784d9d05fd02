// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.wal;

import static java.lang.Long.compareUnsigned;

import java.util.Arrays;

/**
 * Maps ranges of unsigned indexes to a value and a weight per index; each run lasts until the next.
 * Not thread-safe.
 */
final class Runs {

  /** The heap of a run, with the spare capacity that the arrays have after they have grown. */
  static final int HEAP_BYTES = 30;

  private long[] starts = new long[1];
  private long[] values = new long[1];
  private float[] weights = new float[1];
  private int size;

  int size() {
    return size;
  }

  long start(int run) {
    return starts[run];
  }

  long value(int run) {
    return values[run];
  }

  float weight(int run) {
    return weights[run];
  }

  void setWeight(int run, float weight) {
    weights[run] = weight;
  }

  /** Returns the run that contains an index, or -1 if the index precedes all runs. */
  int find(long index) {
    int low = 0;
    int high = size - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (compareUnsigned(starts[middle], index) <= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high;
  }

  void add(long start, long value) {
    splice(size, size, 1);
    set(size - 1, start, value, 0);
  }

  /**
   * Makes one run of the indexes from {@code first} to {@code last}. Later ones, up to {@code
   * limit}, keep their value, which is 0 if they had no run.
   */
  void put(long first, long last, long limit, long value, float weight) {
    int from = find(first - 1) + 1;
    int end = find(last);
    boolean splits = last != limit && (end + 1 == size || starts[end + 1] != last + 1);
    long restValue = end < 0 ? 0 : values[end];
    float restWeight = end < 0 ? 0 : weights[end];
    splice(from, end + 1, splits ? 2 : 1);
    set(from, first, value, weight);
    if (splits) {
      set(from + 1, last + 1, restValue, restWeight);
    }
  }

  /** Drops the indexes outside {@code first} to {@code last}. */
  void retain(long first, long last) {
    splice(last + 1 == first ? 0 : find(last) + 1, size, 0);
    int run = find(first);
    if (run >= 0) {
      splice(0, run, 0);
      starts[0] = first;
    }
  }

  private void set(int run, long start, long value, float weight) {
    starts[run] = start;
    values[run] = value;
    weights[run] = weight;
  }

  /** Replaces the runs from {@code from} until {@code to} with undefined ones. */
  private void splice(int from, int to, int count) {
    int next = size - (to - from) + count;
    if (next > starts.length) {
      resize(next + next / 2);
    }
    System.arraycopy(starts, to, starts, from + count, size - to);
    System.arraycopy(values, to, values, from + count, size - to);
    System.arraycopy(weights, to, weights, from + count, size - to);
    size = next;
    if (size + 1 < starts.length / 4) {
      resize(size + 1);
    }
  }

  private void resize(int capacity) {
    starts = Arrays.copyOf(starts, capacity);
    values = Arrays.copyOf(values, capacity);
    weights = Arrays.copyOf(weights, capacity);
  }
}
