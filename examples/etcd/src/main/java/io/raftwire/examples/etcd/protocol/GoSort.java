// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.protocol;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Sorts equal elements into the same order as Go's {@code sort.Sort}, a pattern-defeating quicksort
 * (Orson Peters, 2021) that is not stable. etcd exposes that order: it decides which keys a sorted
 * range returns within its limit, and whether a grant replaces a permission or adds one. Every
 * threshold and every swap here therefore follows Go's sort/zsortinterface.go.
 */
public final class GoSort<T> {

  private static final int MAX_INSERTION_SORT = 12;
  private static final int MIN_LARGE = 50;
  private static final int MAX_REPAIRS = 5;

  /** The inversions that the pivot's four medians of three meet in a descending range. */
  private static final int ALL_INVERSIONS = 12;

  private final List<T> list;
  private final Comparator<? super T> order;
  private int inversions;

  private GoSort(List<T> list, Comparator<? super T> order) {
    this.list = list;
    this.order = order;
  }

  /** Sorts a list with random access in place, in O(n log n) time. */
  public static <T> void sort(List<T> list, Comparator<? super T> order) {
    new GoSort<>(list, order).sort(0, list.size(), bitLength(list.size()));
  }

  /** Sorts a range, and falls back to heapsort after {@code budget} unbalanced partitions. */
  private void sort(int from, int to, int budget) {
    boolean balanced = true;
    boolean partitioned = true;
    while (to - from > MAX_INSERTION_SORT) {
      if (budget == 0) {
        heapsort(from, to - from);
        return;
      }
      if (!balanced) {
        shuffleMiddle(from, to - from);
        budget--;
      }
      int pivot = pivot(from, to - from);
      if (inversions == ALL_INVERSIONS) {
        Collections.reverse(list.subList(from, to));
        pivot = to - 1 - (pivot - from);
        inversions = 0;
      }
      if (balanced && partitioned && inversions == 0 && repair(from, to)) {
        return;
      }
      boolean repeatsPivot = from > 0 && !less(from - 1, pivot);
      swap(from, pivot);
      int first = from;
      if (repeatsPivot) {
        from = partition(from + 1, to, i -> !less(first, i)).boundary;
        continue;
      }
      Partition partition = partition(from + 1, to, i -> less(i, first));
      int middle = partition.boundary - 1;
      swap(from, middle);
      partitioned = partition.unchanged;
      balanced = Math.min(middle - from, to - middle) >= (to - from) / 8;
      if (middle - from < to - middle) {
        sort(from, middle, budget);
        from = middle + 1;
      } else {
        sort(middle + 1, to, budget);
        to = middle;
      }
    }
    list.subList(from, to).sort(order); // Go's insertion sort is stable, too.
  }

  private record Partition(int boundary, boolean unchanged) {}

  private Partition partition(int from, int to, IntPredicate belongsLeft) {
    int left = from;
    int right = to - 1;
    for (boolean unchanged = true; ; unchanged = false) {
      while (left <= right && belongsLeft.test(left)) {
        left++;
      }
      while (left <= right && !belongsLeft.test(right)) {
        right--;
      }
      if (left > right) {
        return new Partition(left, unchanged);
      }
      swap(left++, right--);
    }
  }

  /** Moves a few misplaced elements, and returns whether the range is then known to be sorted. */
  private boolean repair(int from, int to) {
    int next = from + 1;
    for (int repairs = 0; repairs < MAX_REPAIRS; repairs++) {
      while (next < to && !less(next, next - 1)) {
        next++;
      }
      if (next == to || to - from < MIN_LARGE) {
        return next == to;
      }
      swap(next, next - 1);
      for (int i = next - 1; i > from && less(i, i - 1); i--) {
        swap(i, i - 1);
      }
      for (int i = next + 1; i < to && less(i, i - 1); i++) {
        swap(i, i - 1);
      }
    }
    return false;
  }

  private int pivot(int from, int length) {
    inversions = 0;
    int[] samples = new int[3];
    for (int i = 0; i < samples.length; i++) {
      int at = from + length / 4 * (i + 1);
      samples[i] = length < MIN_LARGE ? at : median(at - 1, at, at + 1);
    }
    return median(samples);
  }

  private int median(int... positions) {
    for (int step = 0; step < 3; step++) {
      int i = step % 2;
      int first = positions[i];
      if (less(positions[i + 1], first)) {
        positions[i] = positions[i + 1];
        positions[i + 1] = first;
        inversions++;
      }
    }
    return positions[1];
  }

  private void shuffleMiddle(int from, int length) {
    long xorshift = length;
    for (int i = -1; i <= 1; i++) {
      xorshift ^= xorshift << 13;
      xorshift ^= xorshift >>> 7;
      xorshift ^= xorshift << 17;
      long other = (xorshift & ((1L << bitLength(length)) - 1)) % length;
      swap(from + length / 4 * 2 + i, from + (int) other);
    }
  }

  private void heapsort(int from, int length) {
    for (int root = (length - 1) / 2; root >= 0; root--) {
      siftDown(from, root, length);
    }
    for (int size = length - 1; size > 0; size--) {
      swap(from, from + size);
      siftDown(from, 0, size);
    }
  }

  private void siftDown(int from, int root, int size) {
    int child = 2 * root + 1;
    if (child + 1 < size && less(from + child, from + child + 1)) {
      child++;
    }
    if (child < size && less(from + root, from + child)) {
      swap(from + root, from + child);
      siftDown(from, child, size);
    }
  }

  private boolean less(int i, int j) {
    return order.compare(list.get(i), list.get(j)) < 0;
  }

  private void swap(int i, int j) {
    Collections.swap(list, i, j);
  }

  private static int bitLength(int value) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(value);
  }
}
