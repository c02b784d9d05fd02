// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import java.lang.reflect.ParameterizedType;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Bounds the work of filling the hash tables of one request, whose client may have chosen equal
 * hashes. It assumes that all hashes are equal. A limit of the actual collisions would differ
 * between members, since the hash of an enum does.
 */
final class HashLimits {

  private static final int MAX_COLLIDING = 1024;
  private static final int MAX_COMPARISONS = 1 << 27;

  private int keys;
  private long comparisons;

  /** Returns whether a hash map is slow for many keys of a class that have the same hash. */
  static boolean mayCollide(Class<?> type) {
    // HashMap sorts them only if their class itself implements Comparable of that class.
    return !Enum.class.isAssignableFrom(type)
        && type != LocalDate.class
        && Stream.of(type.getGenericInterfaces())
            .noneMatch(
                one ->
                    one instanceof ParameterizedType generic
                        && generic.getRawType() == Comparable.class
                        && generic.getActualTypeArguments()[0] == type);
  }

  /** Counts a map key that may collide. */
  void addKey() {
    check("request", ++keys, "map keys", MAX_COLLIDING);
  }

  /** Returns the max comparisons of JSON tokens that the sets have taken so far. */
  long comparisons() {
    return comparisons;
  }

  /**
   * Fills a new hash set, unless that could take too long.
   *
   * @param tokens the set's JSON tokens
   * @param before the value of {@link #comparisons} before the elements were decoded
   */
  @SuppressWarnings("unchecked") // The set is new, and is for these elements.
  Object fill(Object set, List<Object> elements, long tokens, long before) {
    List<?> classes =
        elements.stream().filter(Objects::nonNull).map(Object::getClass).distinct().toList();
    if (classes.size() != 1 || mayCollide((Class<?>) classes.get(0))) {
      check("a set", elements.size(), "elements", MAX_COLLIDING);
      // Each comparison of two elements repeats the comparisons of the sets inside them.
      comparisons = before + elements.size() * (tokens + comparisons - before);
      check("the sets of the request", comparisons, "comparisons", MAX_COMPARISONS);
    }
    ((Set<Object>) set).addAll(elements);
    return set;
  }

  private static void check(String path, long count, String unit, int max) {
    if (count > max) {
      throw new IllegalArgumentException(
          "%s: %d %s (expected: at most %d, or all of one class C that implements Comparable<C>)"
              .formatted(path, count, unit, max));
    }
  }
}
