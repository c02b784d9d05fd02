// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/** An immutable set of member ids, which are unsigned, in ascending order. */
public final class IdSet {

  /** The empty set. */
  public static final IdSet EMPTY = new IdSet(new long[0]);

  // Ascending as unsigned numbers, without duplicates.
  private final long[] ids;

  private IdSet(long[] ids) {
    this.ids = ids;
  }

  /** Returns the set of the given ids, without duplicates. */
  public static IdSet of(long... ids) {
    return ids.length == 0
        ? EMPTY
        : new IdSet(
            Arrays.stream(ids).map(IdSet::flip).distinct().sorted().map(IdSet::flip).toArray());
  }

  /** Returns the set of the given ids, without duplicates. */
  public static IdSet of(Collection<Long> ids) {
    return ids.isEmpty() ? EMPTY : of(ids.stream().mapToLong(Long::longValue).toArray());
  }

  /** Returns the number of ids. */
  public int size() {
    return ids.length;
  }

  /** Returns whether the set is empty. */
  public boolean isEmpty() {
    return ids.length == 0;
  }

  /** Returns the id at a zero-based position in ascending order. */
  public long get(int position) {
    return ids[position];
  }

  /** Returns the position of an id, or -1. */
  public int indexOf(long id) {
    // For a handful of members, a linear scan is faster than a binary search.
    for (int i = 0; i < ids.length; i++) {
      if (ids[i] == id) {
        return i;
      }
    }
    return -1;
  }

  /** Returns whether the set contains the id. */
  public boolean contains(long id) {
    return indexOf(id) >= 0;
  }

  /** Returns a set that also contains the id. */
  public IdSet with(long id) {
    if (contains(id)) {
      return this;
    }
    long[] more = Arrays.copyOf(ids, ids.length + 1);
    int position = ids.length;
    for (; position > 0 && Long.compareUnsigned(ids[position - 1], id) > 0; position--) {
      more[position] = ids[position - 1];
    }
    more[position] = id;
    return new IdSet(more);
  }

  /** Returns a set without the id. */
  public IdSet without(long id) {
    return contains(id) ? of(Arrays.stream(ids).filter(each -> each != id).toArray()) : this;
  }

  /** Returns the union of both sets. */
  public IdSet union(IdSet other) {
    IdSet union = this;
    for (long id : other.ids) {
      union = union.with(id);
    }
    return union;
  }

  /** Returns the size of the symmetric difference of both sets. */
  public int difference(IdSet other) {
    long common = Arrays.stream(ids).filter(other::contains).count();
    return (int) (size() + other.size() - 2 * common);
  }

  /** Returns the ids in ascending order. */
  public List<Long> toList() {
    return isEmpty() ? List.of() : Arrays.stream(ids).boxed().toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof IdSet set && Arrays.equals(ids, set.ids);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(ids);
  }

  @Override
  public String toString() {
    return Arrays.stream(ids).mapToObj(Long::toHexString).toList().toString();
  }

  // Maps unsigned order to signed order, and back.
  private static long flip(long id) {
    return id ^ Long.MIN_VALUE;
  }
}
